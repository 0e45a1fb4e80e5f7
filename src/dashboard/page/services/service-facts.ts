import type { SwarmService } from '#model/engine-api/extensions.js'
import { currentNameOf } from '#model/services/file-version.js'
import { isJob } from '#model/monitoring/health.js'
import type { PublishedPortJson } from '#model/engine-api/swarm.js'

export function imageOf({ Spec }: SwarmService): string {
  return Spec?.TaskTemplate?.ContainerSpec?.Image ?? ''
}

/** The number that `service scale` sets. Undefined for a global service. */
export function replicasOf({ Spec }: SwarmService): number | undefined {
  return Spec?.Mode?.Replicated?.Replicas ?? Spec?.Mode?.ReplicatedJob?.TotalCompletions
}

export function describeMode(service: SwarmService): string {
  if (service.Skep?.Schedule) return 'scheduled job'
  const mode = replicasOf(service) === undefined ? 'global' : 'replicated'
  if (isJob(service)) return `${mode} job`
  return service.Spec?.Labels?.['skep.autoscale'] === undefined ? mode : 'autoscaled'
}

/** `8080 → 80/tcp`, `127.0.0.1:5432 → 5432/tcp`. */
export function listPorts({ Endpoint, Spec }: SwarmService): string[] {
  const ports: PublishedPortJson[] = Endpoint?.Ports ?? Spec?.EndpointSpec?.Ports ?? []
  return ports.map(({ PublishedPort = 'any', TargetPort = 0, Protocol = 'tcp', Skep: { Address, Allow } = {} }) => {
    const address = Address?.includes(':') ? `[${Address}]:` : Address && `${Address}:`
    return `${address ?? ''}${PublishedPort} → ${TargetPort}/${Protocol}${Allow ? ` for ${Allow.join(' and ')}` : ''}`
  })
}

/** The networks of its spec, and those that it is on for its published ports. */
export function listNetworkIds({ Spec, Endpoint }: SwarmService): string[] {
  const own = (Spec?.TaskTemplate?.Networks ?? []).map(({ Target = '' }) => Target)
  return [...new Set([...own, ...(Endpoint?.VirtualIPs ?? []).map(({ NetworkID = '' }) => NetworkID)])]
}

export function listFileNames({ Spec }: SwarmService, kind: 'secret' | 'config'): string[] {
  const { Secrets = [], Configs = [] } = Spec?.TaskTemplate?.ContainerSpec ?? {}
  const names = kind === 'secret' ? Secrets.map((one) => one.SecretName) : Configs.map((one) => one.ConfigName)
  return names.map((name = '') => currentNameOf(name))
}
