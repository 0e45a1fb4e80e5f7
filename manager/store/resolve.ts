import { invalid, notFound } from '#base/errors.js'
import type { Network } from '#model/network.js'
import { NodeState, nodeName, type Node } from '#model/node.js'
import type { ServiceSpec } from '#model/service.js'
import type { ReadTx, TableName, Tables } from './store.js'

/** The most matches that are counted. */
const matchesMax = 1000

/**
 * Finds the object for `ref`: a full id, else a name, else a unique prefix of an id. Throws `notFound` ("service web
 * not found") and `invalid` ("service a is ambiguous (2 matches found)").
 */
export function resolve<K extends TableName>(tx: ReadTx, table: K, ref: string): Tables[K] {
  if (ref === '') throw invalid(`give the id, the name or the start of the id of a ${table}`)
  const exact = tx.get(table, ref) ?? taskByFullName(tx, table, ref)
  if (exact) return exact
  const named = tx.allByName(table, ref)
  const found = named.length > 0 ? named : tx.byIdPrefix(table, ref, matchesMax)
  if (found.length > 1) throw invalid(`${table} ${ref} is ambiguous (${found.length} matches found)`)
  const [one] = found
  if (!one) throw notFound(`${table} ${ref} not found`)
  return one
}

/**
 * Finds a node to put data on, or to take it from. A host that has joined again, or has replaced another in a restored swarm,
 * shares its name with a node that is down, which cannot be meant.
 */
export function resolveLiveNode(tx: ReadTx, ref: string): Node {
  const [only, second] = tx.allByName('node', ref).filter(({ status }) => status.state !== NodeState.down)
  return tx.get('node', ref) ?? (only && !second ? only : resolve(tx, 'node', ref))
}

/** What a command must call a node: its name, or its id if another node has that name. A removed one has `formerName`. */
export function nodeReference(tx: ReadTx, nodeId: string, formerName: string): string {
  const node = tx.get('node', nodeId)
  if (!node) return formerName
  return tx.allByName('node', nodeName(node)).some(({ id }) => id !== nodeId) ? nodeId : nodeName(node)
}

/** Finds a network as `resolve` does. Also throws `notFound` for one that only waits for its last tasks to end. */
export function resolveNetwork(tx: ReadTx, ref: string): Network {
  const network = resolve(tx, 'network', ref)
  if (network.pendingDelete) throw notFound(`network ${network.spec.name} not found: it is being removed`)
  return network
}

/** The spec with the ids of those secrets and configs that it gives by name only, as far as they exist. */
export function withFileIds(tx: ReadTx, spec: ServiceSpec): ServiceSpec {
  const { container } = spec.task
  if (!container) return spec
  const withIds = (table: 'secret' | 'config') =>
    container[`${table}s`].map((reference) => {
      const found = tx.get(table, reference.id) ?? tx.byName(table, reference.name)
      // The admission takes a reference without an id for malformed, and would not say what is missing.
      return { ...reference, id: found?.id ?? (reference.id || reference.name) }
    })
  const next = { ...container, secrets: withIds('secret'), configs: withIds('config') }
  return { ...spec, task: { ...spec.task, container: next } }
}

/** A task name such as `web.1.<id>` ends with the id. */
function taskByFullName<K extends TableName>(tx: ReadTx, table: K, ref: string): Tables[K] | undefined {
  return table === 'task' && ref.includes('.') ? tx.get(table, ref.slice(ref.lastIndexOf('.') + 1)) : undefined
}

/** A copy with `version` as its base. The store refuses it if that is not the current version. */
export function madeFrom<T extends { meta: { version: number } }>(object: T, version: number): T {
  return { ...object, meta: { ...object.meta, version } }
}
