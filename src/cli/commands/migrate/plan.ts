import { describeRecovery, serviceNameLabel } from '#model/hosts/migration.js'
import { verb } from '../../command.js'
import { listOwnContainers, type Container } from '../../migrate/containers/containers.js'
import { withContainerVolumes } from '../../migrate/containers/plan.js'
import { describeSettings } from '../../migrate/docker-settings.js'
import { Sessions, type Swarms } from '../../migrate/hosts.js'
import { Journal } from '../../migrate/journal.js'
import { checkObjects } from '../../migrate/objects.js'
import { planMove } from '../../migrate/plan.js'
import { describePlan, describeRows } from '../../migrate/plan-text.js'
import { connectFor } from '../../migrate/scope.js'
import {
  findLeftBehind,
  findUnknownNames,
  findUnused,
  listGroups,
  listRestarted,
  selectGroups,
} from '../../migrate/selection.js'
import { surveyBoth, type Surveys } from '../../migrate/survey.js'
import { findVolumes, type Remarks } from '../../migrate/volumes.js'
import { from, skipAnonymousVolumes } from './flags.js'

export const plan = verb({
  name: 'plan',
  summary: 'Show what would be migrated, without changing anything',
  details:
    'NAME is a stack or service, or a Compose project or container on the host of this daemon. Without a name it shows all stacks, or all projects if Docker has no swarm. Exits with 1 if one cannot be migrated, or its migration is unfinished.',
  usage: '[NAME...]',
  maxArgs: Infinity,
  flags: { from, 'skip-anonymous-volumes': skipAnonymousVolumes },
  async run({ context, args, flags }) {
    const { stdout } = context
    using sessions = new Sessions(context, false)
    const swarms = await connectFor(sessions, context, flags.from, args)
    const [journal, surveys] = await Promise.all([Journal.read(swarms), surveyBoth(swarms)])
    const groups = selectGroups(listGroups(swarms, surveys.docker, journal), args)
    const faults = [...swarms.faults, ...findUnknownNames(swarms, groups, args, surveys.docker.standalone)]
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
        const containers = entry.Phase === 'in-skep' ? await listOwnContainers(swarms, 'docker', entry) : []
        const note = listRestarted(moved, containers, entry).map(
          (name) =>
            `${name} was started in Docker again: "skep migrate ${swarms.isLocal ? 'compose' : 'stack'}" stops it`,
        )
        const cannot = entry.Phase === 'in-skep' ? findLeftBehind(surveys, entry) : []
        hasFaults ||= entry.Phase !== 'in-skep' || cannot.length > 0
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
      const moving = surveys.docker.standalone.filter(({ unit }) => groups.some(({ names }) => names.includes(unit)))
      const unused: Remarks = { faults: [], notes: [] }
      await checkObjects(swarms, findUnused(surveys.docker, surveys.skep), [], surveys.skep, unused)
      hasFaults ||= unused.faults.length > 0
      stdout.write(describeRest(swarms, surveys, moving, unused))
    }
    return hasFaults ? 1 : 0
  },
})

/** `moving` are the containers that the plan has shown. */
function describeRest(
  { hosts, isLocal }: Swarms,
  { docker, skep }: Surveys,
  moving: readonly Container[],
  { faults, notes }: Remarks,
): string {
  const { networks, secrets, configs } = findUnused(docker, skep)
  const used = new Set(
    withContainerVolumes(findVolumes(hosts, docker, docker.services, []), moving, docker).map(({ volume }) => volume),
  )
  const unused = describeRows('Used by no service (moves with --all)', {
    networks: networks.map(({ Name }) => Name),
    secrets: secrets.map(({ Spec }) => Spec?.Name),
    configs: configs.map(({ Spec }) => Spec?.Name),
    note: notes,
    cannot: faults,
  })
  const left = describeRows(`Part of no ${isLocal ? 'container' : 'service'} (stays in Docker)`, {
    running: hosts.flatMap(({ id, name }) =>
      (docker.containers.get(id) ?? [])
        .filter(({ Id, Labels }) => !Labels?.[serviceNameLabel] && !moving.some((one) => one.id === Id))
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
