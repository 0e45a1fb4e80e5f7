/** Checks the objects that belong to a swarm rather than a host: all of Docker's, and skep's services and configs. */
import type { EngineApi } from '#client/engine.js'
import type { Config, Secret } from '#model/engine-api/secret.js'
import type { Network } from '#model/engine-api/network.js'
import { listAddressesIn, type Dependent } from '#model/hosts/docker-removal.js'
import { isSameSocket } from '#model/hosts/migration.js'
import type { Entry } from '#model/hosts/migration-entry.js'
import { withOwnStack } from '../docker-services.js'
import { mountsOf, unitOf, type Service } from '../services.js'
import { isUsersNetwork } from '../survey.js'
import type { HostSurvey } from './survey-host.js'
import type { Verdict } from './verdict.js'

export interface SwarmObjects {
  services: Service[]
  secrets: Secret[]
  configs: Config[]
  networks: Network[]
}

export const noObjects: SwarmObjects = { services: [], secrets: [], configs: [], networks: [] }

export async function listObjects(api: EngineApi): Promise<SwarmObjects> {
  const [services, secrets, configs, networks] = await Promise.all([
    api.services.list() as Promise<Service[]>,
    api.secrets.list(),
    api.configs.list(),
    api.networks.list({ scope: ['swarm'] }),
  ])
  return { services, secrets, configs, networks }
}

/** Checks the swarm of which `manager` is a manager in Docker. Throws if that does not answer. */
export async function checkDockersSwarm(
  manager: EngineApi,
  surveys: readonly HostSurvey[],
  skep: SwarmObjects,
  entries: readonly Entry[],
  { lost, unknown }: Verdict,
): Promise<void> {
  const [docker, nodes] = await Promise.all([listObjects(manager), manager.nodes.list()])
  const moved = entries.filter(({ Phase }) => Phase === 'in-skep').flatMap(({ Services }) => Services)
  for (const service of docker.services.filter(({ Spec }) => !moved.includes(Spec.Name))) {
    const unit = unitOf({ ...service, Spec: withOwnStack(service.Spec) })
    lost.push(`Docker's service ${service.Spec.Name} has not moved. Run "skep migrate stack ${unit}", or remove it.`)
  }
  const ownNames = namesOf(skep)
  for (const [kind, names] of namesOf(docker))
    for (const name of names.filter((one) => !ownNames.get(kind)?.includes(one)))
      lost.push(`Only Docker has the ${kind} ${name}. Run "skep migrate stack --all", or remove it.`)
  for (const { ID: id, Description: description } of nodes)
    if (!surveys.some(({ docker: engine }) => engine?.info.Swarm?.NodeID === id))
      unknown.push(
        `Docker was not examined on its node ${description?.Hostname}. Start Docker and skepd there and join skep's swarm, or run "docker node rm ${id}".`,
      )
}

function namesOf({ secrets, configs, networks }: SwarmObjects): Map<string, (string | undefined)[]> {
  return new Map([
    ['secret', secrets.map(({ Spec }) => Spec?.Name)],
    ['config', configs.map(({ Spec }) => Spec?.Name)],
    ['network', networks.filter(isUsersNetwork).map(({ Name }) => Name)],
  ])
}

/**
 * The configs that services use, and the services that no host has told of, such as scheduled jobs and those that are
 * scaled to zero. A moved service gets skep's socket in place of Docker's.
 */
export function listSwarmDependents(
  { services, configs }: SwarmObjects,
  surveys: readonly HostSurvey[],
  entries: readonly Entry[],
): Dependent[] {
  const told = new Set(surveys.flatMap(({ facts }) => facts.Dependents.map(({ Name }) => Name)))
  const moved = [...entries, ...surveys.flatMap((one) => one.entries)].flatMap(({ Names }) => Names)
  const isSocket = (path: string): boolean => surveys.some(({ host }) => isSameSocket(path, host.socket))
  const ofServices = services
    .filter(({ Spec }) => !told.has(Spec.Name))
    .map((service) => ({
      Name: service.Spec.Name,
      Image: service.Spec.TaskTemplate?.ContainerSpec?.Image ?? '',
      Paths: mountsOf(service)
        .flatMap(({ Type, Source = '' }) => (Type === 'bind' ? Source : []))
        .filter((path) => !(isSocket(path) && moved.includes(unitOf(service))))
        .map((Path) => ({ Path, Real: Path })),
      Addresses: listAddressesIn(service.Spec),
    }))
  const used = services.flatMap(({ Spec }) => Spec.TaskTemplate?.ContainerSpec?.Configs ?? [])
  const ofConfigs = configs
    .filter(({ ID }) => used.some(({ ConfigID }) => ConfigID === ID))
    .map(({ Spec }) => ({
      Name: `The config ${Spec?.Name}`,
      Paths: [],
      Addresses: listAddressesIn(Buffer.from(Spec?.Data ?? '', 'base64').toString()),
    }))
  return [...ofServices, ...ofConfigs]
}
