import { describeRecovery, journalName } from '#model/hosts/migration.js'
import { movedSuffix } from '#model/hosts/moved-containers.js'
import { findRecord, isRenamed, isUp, type Container } from './containers/containers.js'
import { listShared } from './containers/sharing.js'
import { isStopped, listStarted } from './docker-services.js'
import type { Swarms } from './hosts.js'
import type { Entry, Journal } from './journal.js'
import { findObjects, type Objects } from './requests.js'
import { findGroups, unitOf, type Group, type Service } from './services.js'
import { isUsersNetwork, listShareable, type Survey, type Surveys } from './survey.js'

/**
 * The groups that the journal has, and then those that are at home in Docker. A session with the swarm sees only the
 * containers that are tied to a service, or to one of its networks.
 */
export function listGroups({ isLocal }: Swarms, docker: Survey, journal: Journal): Group[] {
  const known = journal.entries.filter(({ Phase }) => Phase !== 'in-docker')
  const services = docker.services.filter((service) => !journal.find(unitOf(service)))
  const sharedBy = (service: Service): string[] => listShareable(docker, service)
  const networks = docker.networks.filter(isUsersNetwork).map(({ Name }) => `the network ${Name}`)
  const ofSwarm = new Set([...services.flatMap(sharedBy), ...networks])
  const containers = docker.standalone
    .filter((one) => !journal.find(one.unit) && !isRenamed(one))
    .map((one) => ({
      ...one,
      things: listShared(docker.standalone, one, ofSwarm, isLocal ? '' : ` on ${one.host.name}`),
    }))
  const tied = containers.filter(({ things }) => isLocal || things.some((thing) => ofSwarm.has(thing)))
  const units = [...services.map(unitOf), ...tied.map(({ unit }) => unit)]
  return [
    ...known.map(({ Names }) => ({ names: Names, shared: [] })),
    ...findGroups(services, sharedBy, containers).filter(({ names }) => names.some((name) => units.includes(name))),
  ]
}

/** Without names, all of them. */
export function selectGroups(groups: readonly Group[], names: readonly string[]): Group[] {
  return groups.filter((group) => names.length === 0 || group.names.some((name) => names.includes(name)))
}

/** `containers` are Docker's, also those that are in no group. */
export function findUnknownNames(
  { isLocal }: Swarms,
  groups: readonly Group[],
  names: readonly string[],
  containers: readonly Container[] = [],
): string[] {
  return names
    .filter((name) => !groups.some((group) => group.names.includes(name)))
    .map((name) => {
      const one = containers.find(({ unit }) => unit === name) ?? containers.find((other) => other.name === name)
      if (!one) {
        const kinds = isLocal ? 'Compose project or container' : 'stack or standalone service'
        return `Docker has no ${kinds} ${JSON.stringify(name)}: "skep migrate plan" lists them`
      }
      if (one.unit !== name) return `${name} is a container of the project ${one.unit}: name the project`
      if (isRenamed(one))
        return `${name} has moved before, ${isLocal ? 'with a stack, or its record is lost' : `by "skep migrate compose" on ${one.host.name}`}. Only if Docker has its current data, remove "${movedSuffix}" from the names of its containers there`
      return `${name} shares nothing with a stack: run "skep --node ${one.host.name} migrate compose ${name}"`
    })
}

/** No stack pauses unless the user has named it. */
export function findUnnamed(
  groups: readonly Group[],
  names: readonly string[],
  verb: 'stack' | 'compose' | 'back',
): string[] {
  return groups
    .filter((group) => names.length > 0 && group.names.some((name) => !names.includes(name)))
    .map(({ names: all, shared }) => {
      const reason = shared.length > 0 ? `share ${shared.join(', ')}` : 'have moved together'
      return `${all.join(', ')} ${reason}: run "skep migrate ${verb} ${all.join(' ')}"`
    })
}

/** Why the group cannot go on to skep, if it is on its way back. */
export function findReturning(journal: Journal, { names: [name = ''] }: Group): string[] {
  const entry = journal.find(name)
  if (entry?.Phase !== 'leaving-skep') return []
  return [`the return of ${entry.Names.join(', ')} to Docker was interrupted: ${describeRecovery(entry)}`]
}

/** For Docker's services of which the journal knows nothing. Nobody can tell which swarm has the data of a stopped one. */
export function findUnrecorded(services: readonly Service[]): string[] {
  return services
    .filter(isStopped)
    .map(
      ({ Spec }) =>
        `${Spec.Name} was moved before, but the config ${journalName} has no record of it. If Docker has its current data, remove the service there and deploy it again`,
    )
}

/** Finds objects that were added in Docker to a stack or project after its move. Removing Docker would delete them. */
export function findLeftBehind({ docker, skep }: Surveys, entry: Entry): string[] {
  const { Names, Services, Containers = [] } = entry
  const known = [...Services, ...skep.services.map(({ Spec }) => Spec.Name)]
  const services = docker.services.filter(
    (service) => Names.includes(unitOf(service)) && !known.includes(service.Spec.Name),
  )
  const containers = docker.standalone.filter(
    (one) => Names.includes(one.unit) && Containers.some(({ Host }) => Host === one.host.id) && !findRecord(entry, one),
  )
  return [...services.map(({ Spec }) => Spec.Name), ...containers.map(({ name }) => name)].map(
    (name) =>
      `${name} was added in Docker after the move, so skep lacks it and its data: remove it there, or run "skep migrate back ${Names.join(' ')}" and move again`,
  )
}

/** The names of those among a migration's services and containers in Docker that are not stopped. */
export function listRestarted(
  services: readonly Service[],
  containers: readonly Container[],
  { Places }: Entry,
): string[] {
  return [
    ...listStarted(services, Places).map(({ Spec }) => Spec.Name),
    ...containers.filter(isUp).map(({ name }) => name),
  ]
}

/** Whoever finds a stack down after an interruption may deploy it to Docker, which then has newer data than the phase says. */
export function findRestarted(services: readonly Service[], containers: readonly Container[], entry: Entry): string[] {
  const { Names } = entry
  return listRestarted(services, containers, entry).map(
    (name) =>
      `${name} was started in Docker after the interruption, so either swarm may have the current data: run "skep migrate back ${Names.join(' ')}" with --data docker or --data skep`,
  )
}

/** The objects that move with no stack, and that skep lacks. They would go with Docker's swarm. */
export function findUnused(docker: Survey, skep: Survey): Objects {
  const used = findObjects(docker, docker.services, docker.services.map(unitOf))
  const isMissing = (kind: 'secrets' | 'configs', name?: string): boolean =>
    ![...used[kind], ...skep[kind]].some(({ Spec }) => Spec?.Name === name)
  const known = [...used.networks, ...skep.networks].map(({ Name }) => Name)
  return {
    networks: docker.networks.filter((network) => isUsersNetwork(network) && !known.includes(network.Name)),
    secrets: docker.secrets.filter(({ Spec }) => isMissing('secrets', Spec?.Name)),
    configs: docker.configs.filter(({ Spec }) => isMissing('configs', Spec?.Name)),
  }
}
