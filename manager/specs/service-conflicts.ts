import { invalid, StatusError } from '#base/errors.js'
import { givenUpPorts, PublishMode, type PortConfig, type Service, type TaskSpec } from '#model/service.js'
import { mention } from '#model/access/mention.js'
import { portsClash } from '#model/networks/port-access.js'
import type { ReadTx } from '../store/store.js'
import { apiPortIn } from '../users/rules/api-addresses.js'
import { finalSpecOf, forEach, listing, once, type Check, type CheckContext } from './check.js'

/** An update keeps the name and the mode. */
export const checkSameService: Check = once(({ name, mode }, { present }) => {
  if (!present) return
  if (present.spec.mode.kind !== mode.kind)
    throw new StatusError('unsupported', 'service mode change is not allowed: remove the service and create it again')
  if (present.spec.name !== name)
    throw new StatusError('unsupported', 'renaming services is not supported: create a new one and remove the old one')
})

/** The user did not name these networks, secrets and configs, so "not found" would not explain a refused rollback. */
export const checkRestoredReferences: Check = listing(({ task }, { tx, isRollback }) =>
  isRollback
    ? missingReferences(tx, task).map((missing) => `its previous spec needs ${missing}, which was removed`)
    : [],
)

/** The objects of a stored spec that were removed since, such as `secret db_password`. */
export function missingReferences(tx: ReadTx, { networks, container }: TaskSpec): string[] {
  return [
    ...networks.flatMap(({ target }) =>
      tx.get('network', target)?.pendingDelete === false ? [] : `network ${target}`,
    ),
    ...(container?.secrets ?? []).flatMap(({ id, name }) => (tx.get('secret', id) ? [] : `secret ${name}`)),
    ...(container?.configs ?? []).flatMap(({ id, name }) => (tx.get('config', id) ? [] : `config ${name}`)),
  ]
}

/** The secrets and configs that the spec names by id exist. */
export const checkFilesExist: Check = listing(function* ({ task: { container } }, { tx }) {
  if (!container) return
  for (const table of ['secret', 'config'] as const) {
    const missing = container[`${table}s`].filter(({ id }) => !tx.get(table, id)).map(({ name }) => name)
    if (missing.length > 0) yield `${table}${missing.length > 1 ? 's' : ''} not found: ${missing.join(', ')}`
  }
  const { credentialSpec } = container.privileges ?? {}
  if (credentialSpec && credentialSpec.config !== '' && !tx.get('config', credentialSpec.config))
    yield `config not found: ${credentialSpec.config} (the credential spec)`
})

/** Services must not wait for each other, or none of them starts. */
export const checkStartOrder: Check = forEach(
  ({ before }) => before?.dependsOn,
  (dependency, spec, { tx }) => {
    const seen = new Set<string>()
    const path: string[] = []
    const visit = (name: string): void => {
      if (name === spec.name)
        throw invalid(
          `dependency cycle detected: ${spec.name} ${[...path, name].map(mention.dependency).join(' ')}: none of them would start`,
        )
      if (seen.has(name)) return
      seen.add(name)
      path.push(name)
      for (const { service } of tx.byName('service', name)?.spec.before?.dependsOn ?? []) visit(service)
      path.pop()
    }
    if (dependency.service === '') throw invalid(`service ${spec.name} depends on a service without a name`)
    visit(dependency.service)
  },
)

/**
 * No other service publishes the same port. An ingress port is taken on every node; in host mode, two services may
 * publish the same port on different nodes.
 */
export const checkPorts: Check = listing(function* ({ endpoint }, context) {
  const { tx, id } = context
  const wanted = (endpoint?.ports ?? []).filter((port) => port.publishedPort !== 0)
  if (wanted.length === 0) return
  const apiPort = apiPortIn(tx)
  if (wanted.some(({ publishedPort, protocol }) => publishedPort === apiPort && protocol === 'tcp'))
    yield `port '${apiPort}' is the API port, on which the managers serve users: publish another port`
  const numbers = new Set(wanted.map(({ publishedPort }) => publishedPort))
  const isWanted = ({ publishedPort }: PortConfig): boolean => numbers.has(publishedPort)
  for (const service of tx.list('service')) {
    // A service that gets the port later in this transaction is checked then.
    const hasOne = service.spec.endpoint?.ports.some(isWanted) || service.endpoint?.ports.some(isWanted)
    if (!hasOne || service.id === id) continue
    for (const taken of portsOf(service, context))
      for (const port of wanted) {
        if (!portsClash(port, taken)) continue
        const inUse = `port '${port.publishedPort}' is already in use by ${mention.quotedService(service.spec.name)} (${service.id})`
        if (taken.publishMode === PublishMode.ingress) yield `${inUse} as an ingress port`
        else if (port.publishMode === PublishMode.ingress) yield `${inUse} as a host-published port`
      }
  }
})

/** Ports in the routing mesh need an ingress network. The words are SwarmKit's. */
export const checkIngress: Check = once(({ endpoint }, { tx }) => {
  if (!endpoint?.ports.some(({ publishMode }) => publishMode === PublishMode.ingress) || tx.ingressNetwork()) return
  throw invalid(
    'service needs ingress network, but no ingress network is present: make one with "skep network create --driver overlay --ingress NAME", or publish with mode=host',
  )
})

/** The ports that a service has at the end of the transaction: those that its spec names, and those that the allocator chose. */
export function portsOf(service: Service, context: Pick<CheckContext, 'alongside'>): PortConfig[] {
  const spec = finalSpecOf(service, context)
  const givenUp = givenUpPorts({ ...service, spec })
  return [...(spec.endpoint?.ports ?? []), ...(service.endpoint?.ports ?? []).filter((port) => !givenUp.includes(port))]
}
