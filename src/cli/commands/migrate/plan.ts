import { describeRecovery, serviceNameLabel } from '#model/hosts/migration.js'
import { verb } from '../../command.js'
import { listStarted } from '../../migrate/docker-services.js'
import { describeSettings } from '../../migrate/docker-settings.js'
import { Sessions, type Swarms } from '../../migrate/hosts.js'
import { Journal } from '../../migrate/journal.js'
import { checkObjects } from '../../migrate/objects.js'
import { planMove } from '../../migrate/plan.js'
import { describePlan, describeRows } from '../../migrate/plan-text.js'
import { findLeftBehind, findUnknownNames, findUnused, listGroups, selectGroups } from '../../migrate/selection.js'
import { surveyBoth, type Surveys } from '../../migrate/survey.js'
import { findVolumes, type Remarks } from '../../migrate/volumes.js'
import { from, skipAnonymousVolumes } from './flags.js'

export const plan = verb({
  name: 'plan',
  summary: 'Show what would be migrated, without changing anything',
  details: 'Exits with 1 if a stack cannot be migrated.',
  usage: '[NAME...]',
  maxArgs: Infinity,
  flags: { from, 'skip-anonymous-volumes': skipAnonymousVolumes },
  async run({ context, args, flags }) {
    const { stdout } = context
    using sessions = new Sessions(context, false)
    const swarms = await sessions.connect(flags.from)
    const [journal, surveys] = await Promise.all([Journal.read(swarms), surveyBoth(swarms)])
    const groups = selectGroups(listGroups(surveys.docker, journal), args)
    const faults = [...swarms.faults, ...findUnknownNames(groups, args)]
    const options = { skipsAnonymousVolumes: flags['skip-anonymous-volumes'] }
    let hasFaults = faults.length > 0
    for (const group of groups) {
      const entry = journal.find(group.names[0] ?? '')
      if (entry) {
        const state =
          entry.Phase === 'in-skep' ? 'moved to skep' : `unfinished (${entry.Phase}): ${describeRecovery(entry)}`
        const moved = surveys.docker.services.filter(
          ({ Spec }) => entry.Phase === 'in-skep' && entry.Services.includes(Spec.Name),
        )
        const note = listStarted(moved, entry.Places).map(
          ({ Spec }) => `${Spec.Name} was started in Docker again: "skep migrate stack" stops it`,
        )
        const cannot = entry.Phase === 'in-skep' ? findLeftBehind(surveys, entry) : []
        hasFaults ||= cannot.length > 0
        stdout.write(describeRows(group.names.join(', '), { state: [state], note, cannot }))
        continue
      }
      const made = await planMove(swarms, surveys, group, undefined, options)
      hasFaults ||= made.faults.length > 0
      stdout.write(await describePlan(swarms, made))
    }
    const labels = swarms.hosts.flatMap(({ name, dockerNode }) =>
      Object.entries(dockerNode.Spec?.Labels ?? {}).map(([key, value]) => `${key}=${value} on ${name}`),
    )
    stdout.write(
      describeRows('Hosts', {
        nodes: [swarms.hosts.map(({ name }) => name).join(', ')],
        labels,
        note: await describeSettings(swarms.hosts),
        cannot: faults,
      }),
    )
    if (args.length === 0) {
      const unused: Remarks = { faults: [], notes: [] }
      await checkObjects(swarms, findUnused(surveys.docker, surveys.skep), [], surveys.skep, unused)
      hasFaults ||= unused.faults.length > 0
      stdout.write(describeRest(swarms, surveys, unused))
    }
    return hasFaults ? 1 : 0
  },
})

function describeRest({ hosts }: Swarms, { docker, skep }: Surveys, { faults, notes }: Remarks): string {
  const { networks, secrets, configs } = findUnused(docker, skep)
  const used = new Set(findVolumes(hosts, docker, docker.services, []).map(({ volume }) => volume))
  const unused = describeRows('Used by no service (moves with --all)', {
    networks: networks.map(({ Name }) => Name),
    secrets: secrets.map(({ Spec }) => Spec?.Name),
    configs: configs.map(({ Spec }) => Spec?.Name),
    note: notes,
    cannot: faults,
  })
  const left = describeRows('Part of no service (stays in Docker)', {
    running: hosts.flatMap(({ id, name }) =>
      (docker.containers.get(id) ?? [])
        .filter(({ Labels }) => !Labels?.[serviceNameLabel])
        .map(({ Names }) => `${Names?.[0]?.slice(1)} on ${name}`),
    ),
    volumes: hosts.flatMap(({ id, name }) =>
      (docker.volumes.get(id) ?? [])
        .filter((volume) => !used.has(volume) && !/^[0-9a-f]{64}$/.test(volume.Name ?? ''))
        .map(({ Name }) => `${Name} on ${name}`),
    ),
  })
  return unused + left
}
