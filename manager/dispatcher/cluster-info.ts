import type { Node } from '#model/node.js'
import { reconnectingAtOnce, reconnectSpreadMsOf } from '#model/hosts/reconnect-spread.js'
import type { HeartbeatResponse, WeightedPeer } from '#wire/services/dispatcher-service.js'
import type { ReadTx } from '../store/store.js'

/** Managers that an agent may connect to. */
const managerWeight = 10

/** The managers that can be reached, or all of them if none can. */
export function managersOf(tx: ReadTx): WeightedPeer[] {
  const managers = tx.managers().filter(({ managerStatus }) => managerStatus?.address !== '')
  const reachable = managers.filter(({ managerStatus }) => managerStatus?.reachability !== 'unreachable')
  return (reachable.length > 0 ? reachable : managers).map(peerOf)
}

function peerOf({ id, managerStatus }: Node): WeightedPeer {
  return { nodeId: id, address: managerStatus?.address ?? '', weight: managerWeight }
}

/** The certificates of all roots that a node has to trust: two during a rotation. */
export function rootCaOf(tx: ReadTx): string {
  const rootCa = tx.list('cluster')[0]?.rootCa
  return [rootCa?.certPem, rootCa?.rotation?.certPem].filter((pem) => pem !== undefined && pem !== '').join('\n')
}

export function isCleanupOn(tx: ReadTx): boolean {
  return tx.list('cluster')[0]?.spec.cleanup === 'auto'
}

/** The managers get at most this many heartbeats per second. */
const heartbeatsPerSecondMax = 150

/** The least time between two heartbeats of a node. */
export function heartbeatSpacingMsOf(tx: ReadTx): number {
  return (tx.count('node') * 1_000) / heartbeatsPerSecondMax
}

/** Managers let new sessions wait for their turn, so they can be offered this many times as many. */
const firstAttemptFactor = 4

/** The spread of the nodes' first attempt at a new session. */
function firstSpreadMsOf(tx: ReadTx): number {
  return Math.ceil(reconnectSpreadMsOf(tx) / firstAttemptFactor)
}

/** How long nodes hold back the steps of a starting task. Each report is a write on all managers. */
function reportDelayMsOf(tx: ReadTx): number {
  return tx.count('node') > reconnectingAtOnce ? 1_000 : 0
}

/** The times with which the answer to a heartbeat slows down the nodes of a large swarm. */
export function pacingOf(tx: ReadTx): Omit<HeartbeatResponse, 'periodMs' | 'waitMs'> {
  return {
    reconnectSpreadMs: reconnectSpreadMsOf(tx),
    firstSpreadMs: firstSpreadMsOf(tx),
    reportDelayMs: reportDelayMsOf(tx),
  }
}

/** The heartbeat period of the cluster, in milliseconds. */
export function heartbeatPeriodMsOf(tx: ReadTx): number | undefined {
  const periodNs = tx.list('cluster')[0]?.spec.dispatcher.heartbeatPeriodNs
  return periodNs === undefined ? undefined : periodNs / 1e6
}
