import { Availability, type Node } from '../node.js'

/**
 * `skep node reboot` keeps its state in this label of each node that it has yet to reboot. The leader removes the label
 * when the node reports another boot, so a host returns to service even if the command has ended.
 */
export const rebootLabel = 'skep.reboot'

/** How long alerts and automatic failovers wait for a host that reboots. */
export const rebootGraceMs = 15 * 60_000
/** How long alerts stay silent afterwards, while tasks start and problems end. */
export const rebootRecoveryMs = 2 * 60_000

/** The label's value, such as `queued@2026-01-31T04:00:00.000Z` or `active@2026-01-31T04:00:00.000Z`. */
export interface RebootMark {
  /** When the command began. A host that has booted since then is done. */
  startedAtMs: number
  /** The availability that the node gets back. Absent until it is the node's turn. */
  restore?: Availability
}

export function formatRebootMark({ startedAtMs, restore }: RebootMark): string {
  return `${restore ?? 'queued'}@${new Date(startedAtMs).toISOString()}`
}

export function rebootMarkOf(labels: Readonly<Record<string, string>> | null | undefined): RebootMark | undefined {
  const text = labels?.[rebootLabel]
  if (text === undefined) return undefined
  const [, restore, time = ''] = /^(?:queued|(active|pause|drain))@(.+)$/.exec(text) ?? []
  const startedAtMs = Date.parse(time)
  return Number.isNaN(startedAtMs) ? undefined : { startedAtMs, ...(restore && { restore: restore as Availability }) }
}

/** Whether it is the node's turn. A user who makes the node active ends that. */
export function isRebooting(node: Pick<Node, 'spec'> | undefined): boolean {
  if (!node || node.spec.availability === Availability.active) return false
  return rebootMarkOf(node.spec.labels)?.restore !== undefined
}
