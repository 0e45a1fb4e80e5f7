import { isCrashLoop } from '../monitoring/crash-loop.js'
import { NodeState, type Node } from '../node.js'
import { isRebooting } from './reboot.js'
import { isUnreachable } from './unreachable-host.js'

export const outagesKept = 5

export const isDeadHost = (node: Node | undefined): boolean =>
  node?.status.state === NodeState.down || isUnreachable(node)

/** Whether a node or a quorum keeps being lost: from the third outage at any pace, until the next is long overdue. */
export function isFlapping(timesMs: readonly number[] | undefined, nowMs: number): boolean {
  return timesMs !== undefined && timesMs.length >= 3 && isCrashLoop(timesMs, nowMs - (timesMs.at(-1) ?? 0))
}

export const isNodeFlapping = (node: Node | undefined, nowMs: number): boolean =>
  isFlapping(node?.outages?.timesMs, nowMs)

/** The node after a change of its status, with an outage that has begun, or without one that turns out to be a reboot. */
export function withOutages(old: Node, node: Node, nowMs: number): Node {
  const { outages, ...rest } = node
  const timesMs = outages?.timesMs ?? []
  if (isDeadHost(old)) {
    const bootId = old.description?.bootId
    const wasShutDown = node.description?.shutDownBootId === bootId && node.description?.bootId !== bootId
    if (!wasShutDown || isPlanned(old)) return node
    return timesMs.length > 1 ? { ...rest, outages: { timesMs: timesMs.slice(0, -1) } } : rest
  }
  if (!isDeadHost(node) || old.status.state === NodeState.disconnected || isPlanned(old)) return node
  return { ...rest, outages: { timesMs: [...timesMs, Math.floor(nowMs)].slice(-outagesKept) } }
}

const isPlanned = (node: Node): boolean => isRebooting(node) || node.spec.availability === 'drain'
