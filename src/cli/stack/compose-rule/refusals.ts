/* Swarm refuses some values that mean nothing to Compose. */
import type { Service } from '#compose/specification.js'
import type { StackFile } from '../load.js'
import { externalName } from '../names.js'
import type { StackData } from '../networks-and-data.js'

type Ignored = [option: string, reason: string]

/** Compose hands the condition to Docker's engine, whose words these are. */
const restartConditions: ReadonlyMap<string, string> = new Map([
  ['always', 'any'],
  ['unless-stopped', 'any'],
  ['no', 'none'],
  ['false', 'none'],
  ['', 'none'],
])

/** The file as Compose reads it where Swarm would refuse it, and the options that have no effect then. */
export function withoutRefusals(file: StackFile): { file: StackFile; ignored: Ignored[] } {
  const ignored: Ignored[] = []
  const services = Object.entries(file.services).map(([key, written]) => {
    const service = structuredClone(written)
    dropEmptyValues(service)
    const policy = service.deploy?.restart_policy
    if (policy?.condition !== undefined) policy.condition = restartConditions.get(policy.condition) ?? policy.condition
    if (service.healthcheck?.disable) delete service.healthcheck.test
    ignored.push(...dropPorts(service, file), ...dropContradictions(service))
    return [key, service] as const
  })
  return { file: { ...file, services: Object.fromEntries(services) }, ignored }
}

/** A variable that is not set leaves an empty value. */
function dropEmptyValues(service: Service): void {
  if (service.platform === '') delete service.platform
  if (service.deploy?.mode === '') delete service.deploy.mode
  if (service.deploy?.endpoint_mode === '') delete service.deploy.endpoint_mode
  if (service.dns) service.dns = service.dns.filter((server) => server !== '')
  for (const attachment of Object.values(service.networks ?? {}))
    for (const key of ['ipv4_address', 'ipv6_address'] as const) if (attachment?.[key] === '') delete attachment[key]
}

function dropPorts(service: Service, { networks }: StackFile): Ignored[] {
  const { network_mode: mode, ports = [] } = service
  const names = [mode, ...Object.keys(service.networks ?? {}).map((key) => externalName(networks?.[key] ?? null, key))]
  const name = names.find((one) => one === 'host' || one === 'none')
  if (name === undefined || ports.every((port) => port.mode === 'host')) return []
  service.ports = ports.filter((port) => port.mode === 'host')
  const reason = name === 'host' ? "the program's own ports are open on its host" : 'nothing reaches the program'
  return [[`ports with the network ${name}`, reason]]
}

function dropContradictions(service: Service): Ignored[] {
  const { deploy = {}, ports = [] } = service
  const ignored: Ignored[] = []
  if (deploy.endpoint_mode === 'dnsrr' && ports.some(({ mode }) => mode !== 'host')) {
    delete deploy.endpoint_mode
    ignored.push(['deploy.endpoint_mode: dnsrr', 'published ports need a virtual IP, unless they have "mode: host"'])
  }
  const counts = [deploy.replicas, service.scale, deploy.placement?.max_replicas_per_node]
  if (deploy.mode === 'global' && counts.some((count) => count !== undefined)) {
    delete deploy.replicas
    delete service.scale
    delete deploy.placement?.max_replicas_per_node
    ignored.push(['replicas of a global service', 'it has one task on each node'])
  }
  return ignored
}

/** Managers store no secret or config without data, so an empty one becomes a template that gives nothing. */
export function allowEmptyData({ own }: StackData): void {
  for (const spec of own)
    if (spec.Data === '') Object.assign(spec, { Data: btoa('{{""}}'), Templating: { Name: 'golang' } })
}
