import type { Metadata } from '@grpc/grpc-js'
import { StatusError } from '#base/errors.js'
import type { Attempt } from '../service-table.js'
import type { OnBehalfOf } from '../transport.js'

const addressKey = 'skep-forwarded-address'
const nodeKey = 'skep-forwarded-node'
const roleKey = 'skep-forwarded-role'
const clusterKey = 'skep-forwarded-cluster'
const attemptKey = 'skep-attempt'

/** Metadata that names the node for which a manager forwards a call. */
export function writeForwarded(metadata: Metadata, { caller, remoteAddress }: OnBehalfOf): void {
  metadata.set(addressKey, remoteAddress)
  if (!caller) return
  metadata.set(nodeKey, caller.nodeId)
  metadata.set(roleKey, caller.role)
  metadata.set(clusterKey, caller.clusterId)
}

/** The node for which a call was forwarded. Undefined for a direct call. The caller decides whether to trust it. */
export function readForwarded(metadata: Metadata): OnBehalfOf | undefined {
  const get = (key: string): string | undefined => metadata.get(key)[0]?.toString()
  const remoteAddress = get(addressKey)
  if (remoteAddress === undefined) return undefined
  const [nodeId, role, clusterId] = [get(nodeKey), get(roleKey), get(clusterKey)]
  if (nodeId === undefined) return { caller: undefined, remoteAddress }
  if ((role !== 'manager' && role !== 'worker') || clusterId === undefined) {
    throw new StatusError('invalid', 'a forwarded call lacks the role of its caller')
  }
  return { caller: { nodeId, role, clusterId }, remoteAddress }
}

/** `TERM`, or `TERM INDEX ID` for a write that may be repeated. */
export function writeAttempt(metadata: Metadata, { term, write }: Attempt): void {
  metadata.set(attemptKey, write ? `${term} ${write.afterIndex} ${write.id}` : String(term))
}

/** Undefined if the call names no attempt. Throws `invalid`. */
export function readAttempt(metadata: Metadata): Attempt | undefined {
  const text = metadata.get(attemptKey)[0]?.toString()
  if (text === undefined) return undefined
  const [, term, afterIndex, id] = /^(\d{1,15})(?: (\d{1,15}) (\S{1,64}))?$/.exec(text) ?? []
  if (term === undefined) throw new StatusError('invalid', `a call has a malformed ${attemptKey}`)
  return { term: Number(term), ...(id !== undefined && { write: { id, afterIndex: Number(afterIndex) } }) }
}
