import { describeRecovery, journalName } from '#model/hosts/migration.js'
import { isStopped, listStarted } from './docker-services.js'
import type { Entry, Journal } from './journal.js'
import { findObjects, type Objects } from './requests.js'
import { findGroups, unitOf, type Group, type Service } from './services.js'
import { isUsersNetwork, listShareable, type Survey, type Surveys } from './survey.js'

/** The groups that the journal has, and then those that are at home in Docker. */
export function listGroups(docker: Survey, journal: Journal): Group[] {
  const known = journal.entries.filter(({ Phase }) => Phase !== 'in-docker')
  const others = docker.services.filter((service) => !journal.find(unitOf(service)))
  return [
    ...known.map(({ Names }) => ({ names: Names, shared: [] })),
    ...findGroups(others, (service) => listShareable(docker, service)),
  ]
}

/** Without names, all of them. */
export function selectGroups(groups: readonly Group[], names: readonly string[]): Group[] {
  return groups.filter((group) => names.length === 0 || group.names.some((name) => names.includes(name)))
}

export function findUnknownNames(groups: readonly Group[], names: readonly string[]): string[] {
  return names
    .filter((name) => !groups.some((group) => group.names.includes(name)))
    .map((name) => `Docker has no stack or standalone service ${JSON.stringify(name)}: "skep migrate plan" lists them`)
}

/** No stack pauses unless the user has named it. */
export function findUnnamed(groups: readonly Group[], names: readonly string[], verb: 'stack' | 'back'): string[] {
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

/** The services that were added in Docker to a stack that has moved. They would go with Docker's swarm. */
export function findLeftBehind({ docker, skep }: Surveys, { Names, Services }: Entry): string[] {
  const known = [...Services, ...skep.services.map(({ Spec }) => Spec.Name)]
  return docker.services
    .filter((service) => Names.includes(unitOf(service)) && !known.includes(service.Spec.Name))
    .map(
      ({ Spec }) =>
        `${Spec.Name} was added in Docker after the move, so skep lacks it and its data: remove it there, or run "skep migrate back ${Names.join(' ')}" and move again`,
    )
}

/** Whoever finds a stack down after an interruption may deploy it to Docker, which then has newer data than the phase says. */
export function findRestarted(inDocker: readonly Service[], { Names, Places }: Entry): string[] {
  return listStarted(inDocker, Places).map(
    ({ Spec }) =>
      `${Spec.Name} was started in Docker after the interruption, so either swarm may have the current data: run "skep migrate back ${Names.join(' ')}" with --data docker or --data skep`,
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
