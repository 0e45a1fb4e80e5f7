/** Turns Docker's objects into requests to skep's managers. */
import { createHash } from 'node:crypto'
import { groupBy } from '#base/group.js'
import type { NetworkCreate } from '#client/networks.js'
import type { Changes } from '#client/plans.js'
import type { Network } from '#model/engine-api/network.js'
import type { Config, Secret } from '#model/engine-api/secret.js'
import { ignoreKeysLabel } from '#model/hosts/migration.js'
import { stackLabel } from '#model/stacks/stack.js'
import { overlaps, parseSubnet } from '#model/networks/subnet.js'
import { defined } from '../compose/defined.js'
import { isGlobal, networkIdsOf, placesOf, withChosenPorts, type Place, type Service } from './services.js'
import { isUsersNetwork, type Survey } from './survey.js'

/** The swarm objects that service specs refer to. */
export interface Objects {
  networks: Network[]
  secrets: Secret[]
  configs: Config[]
}

/** The objects that the services use, or that belong to the stacks. Containers use the networks `attached`. */
export function findObjects(
  docker: Survey,
  services: readonly Service[],
  stacks: readonly string[],
  attached: readonly string[] = [],
): Objects {
  const containers = services.map(({ Spec }) => Spec.TaskTemplate?.ContainerSpec ?? {})
  const ids = new Set([
    ...services.flatMap(networkIdsOf),
    ...docker.networks.filter(({ Name = '' }) => attached.includes(Name)).map(({ Id }) => Id),
    ...containers.flatMap(({ Secrets = [] }) => Secrets.map(({ SecretID }) => SecretID)),
    ...containers.flatMap(({ Configs = [] }) => Configs.map(({ ConfigID }) => ConfigID)),
  ])
  const isWanted = (id?: string, labels?: Record<string, string>): boolean =>
    ids.has(id) || stacks.includes(labels?.[stackLabel] ?? '')
  return {
    networks: docker.networks.filter((network) => isUsersNetwork(network) && isWanted(network.Id, network.Labels)),
    secrets: docker.secrets.filter(({ ID, Spec }) => isWanted(ID, Spec?.Labels)),
    configs: docker.configs.filter(({ ID, Spec }) => isWanted(ID, Spec?.Labels)),
  }
}

const subnetsOf = ({ IPAM }: Network): string[] => (IPAM?.Config ?? []).flatMap(({ Subnet }) => Subnet ?? [])

/** The network of skep that has addresses of Docker's network. */
export function findOverlap(network: Network, present: readonly Network[]): Network | undefined {
  const own = subnetsOf(network).map(parseSubnet)
  return present.find((other) =>
    subnetsOf(other).some((subnet) => own.some((one) => overlaps(one, parseSubnet(subnet)))),
  )
}

/** Docker does not say whether a user has chosen the subnet, so the network keeps it if that is free. */
export function networkRequest(network: Network, present: readonly Network[]): NetworkCreate {
  const { Name, Driver, Labels, Internal, Attachable, EnableIPv6, IPAM, ConfigFrom } = network
  if (ConfigFrom?.Network) return defined({ Name, Driver, Labels, Attachable, ConfigFrom, Scope: 'swarm' })
  const { 'com.docker.network.driver.overlay.vxlanid_list': _, ...Options } = network.Options ?? {}
  return {
    ...defined({ Name, Driver, Labels, Internal, Attachable, EnableIPv6, Options, Scope: 'swarm' }),
    ...(IPAM && !findOverlap(network, present) && { IPAM }),
  }
}

/** The spec with names in place of Docker's ids, and with the ports that Docker has chosen. */
export function translateSpec(service: Service, networks: readonly Network[]): Service['Spec'] {
  const spec = withChosenPorts(service)
  const { ContainerSpec: container, Networks: attached } = spec.TaskTemplate ?? {}
  for (const one of [...(attached ?? []), ...(spec.Networks ?? [])])
    one.Target = networks.find(({ Id }) => Id === one.Target)?.Name ?? ''
  for (const secret of container?.Secrets ?? []) secret.SecretID = secret.SecretName ?? ''
  for (const config of container?.Configs ?? []) config.ConfigID = config.ConfigName ?? ''
  if (spec.Labels?.[stackLabel] !== undefined) spec.Labels[ignoreKeysLabel] = 'true'
  // Docker lists an image's attestations as the platform unknown/unknown, and skep does not.
  const { Placement: placement } = spec.TaskTemplate ?? {}
  if (placement?.Platforms) placement.Platforms = placement.Platforms.filter(({ OS }) => OS !== 'unknown')
  // Docker adds this to every spec.
  if (container?.Isolation === 'default') delete container.Isolation
  return spec
}

/** One request for each stack, and one for the standalone services. The specs are translated already. */
export function serviceRequests(services: readonly Service[], places: readonly Place[]): Changes[] {
  return [...groupBy(services, ({ Spec }) => Spec.Labels?.[stackLabel])].map(([stack, own]) => ({
    ...(stack !== undefined && { Stack: stack }),
    Services: own.map(({ Spec }) => Spec),
    FirstTasks: own.flatMap((service) =>
      placesOf(places, service)
        .filter(({ State }) => State === 'complete' || !isGlobal(service))
        .map(({ Slot, Host, State }, at) => ({
          Service: service.Spec.Name,
          // Docker counts the slots of a job from 0.
          Slot: service.Spec.Mode?.ReplicatedJob ? at + 1 : Slot,
          NodeID: Host,
          IsComplete: State === 'complete',
        })),
    ),
  }))
}

/** Changes with what a service of skep runs: its image, command, variables, mounts, secrets and configs. */
export function digestOf({ Spec }: Service): string {
  const { Image, Command, Args, Env, Mounts, Secrets, Configs, Skep } = Spec.TaskTemplate?.ContainerSpec ?? {}
  const parts = [
    [Image, Skep?.FixedImage?.Builds, Command, Args, Env?.toSorted()],
    Mounts?.map(({ Source, Target }) => `${Source} ${Target}`).sort(),
    Secrets?.map(({ SecretID = '' }) => SecretID).sort(),
    Configs?.map(({ ConfigID = '' }) => ConfigID).sort(),
  ]
  return createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 16)
}
