import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { verb } from '../../command.js'
import { describeRows } from '../../migrate/plan-text.js'
import { checkRemoval } from '../../migrate/removal/check-removal.js'
import { from } from './flags.js'

const neverExamined =
  'Other callers of Docker were not examined: systemd services, compiled programs, CI jobs and scripts that you run by hand.'

export const check = verb({
  name: 'check',
  summary: 'List what would break or be lost if Docker were removed',
  details: [
    "On a manager it examines every node, and otherwise this host. It changes nothing, and does not start a stopped Docker. It exits with 1 unless Docker's packages and directories can be removed.",
    '',
    "  breaks   Docker still runs it, or it runs in skep and needs Docker's directories, socket, programs,",
    '           certificates, plugins or bridge addresses; or a cron job or systemd timer calls docker',
    '  lost     only Docker has it: a volume, container, built image, service, secret, config or network',
    '  unknown  it could not be examined',
    '',
    'It finds addresses in the settings of containers and in configs, but not in secrets, images or other files. What it never examines is under "Check yourself", and does not change the exit code.',
  ].join('\n'),
  flags: {
    from,
    'docker-root': flag.string(
      "Docker's data directory, for hosts where it is stopped (default: as in its daemon.json)",
      {
        valueName: 'path',
      },
    ),
  },
  async run({ context, flags }) {
    const dockerRoot = flags['docker-root']?.replace(/(?<=.)\/+$/, '')
    if (dockerRoot?.startsWith('/') === false)
      throw invalid(`invalid --docker-root ${JSON.stringify(dockerRoot)}: give the full path on the hosts`)
    const { hosts, swarm } = await checkRemoval(context, { from: flags.from, dockerRoot })
    for (const [name, { isClear, rows }] of hosts)
      context.stdout.write(
        describeRows(name, { ok: isClear ? ['Nothing that was examined would break or be lost.'] : [], ...rows }),
      )
    context.stdout.write(describeRows('Swarm', swarm.rows))
    context.stdout.write(describeRows('Check yourself', { unknown: [neverExamined] }))
    const isClear = swarm.isClear && hosts.every(([, verdict]) => verdict.isClear)
    context.stdout.write(
      isClear ? 'Docker can be removed. After that, nothing can go back to it.\n' : 'Do not remove Docker yet.\n',
    )
    return isClear ? 0 : 1
  },
})
