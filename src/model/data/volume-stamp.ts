import type { Labels } from './backup-labels.js'

/*
 * A host stamps a volume for each standby copy and backup, and the copy gets the same stamp. So a copy with a stamp that
 * its volume lacks is from a time that the volume has lost: its disk has been replaced with an older one.
 *
 * A stamp is `HOST-MILLISECONDS`. On each host the number only grows, and follows the clock where it can.
 */

/** The stamp that a copy of this volume has. */
export interface CopyStamp {
  volume: string
  stamp: string
}

/** A node's standby copy of a volume, or a volume that has come from another node. That has the stamp of its arrival. */
export interface HeldStamp extends CopyStamp {
  /** The identity of the volume. */
  createdMs: number
  standbyId?: string
}

/** Undefined for anything but a stamp. */
export function parseStamp(stamp: string | undefined): { host: string; ms: number } | undefined {
  const [, host, ms] = /^([\da-f]{12})-(\d{1,15})$/.exec(stamp ?? '') ?? []
  return host === undefined ? undefined : { host, ms: Number(ms) }
}

/** For a field that gets into the store. */
export function stampField(stamp: string | undefined): { stamp?: string } {
  return stamp !== undefined && parseStamp(stamp) ? { stamp } : {}
}

/** On a volume: the time that it lacks, until somebody has chosen. It follows the volume through moves and promotions. */
export const wentBackLabel = 'skep.went-back'

/** A volume has all writes up to `beforeMs`, and may lack any from then until `noticedMs`. */
export interface Setback {
  beforeMs: number
  noticedMs: number
}

/** Users can set any label, so what is malformed counts as none. */
export function setbackOf(labels: Labels | null | undefined): Setback | undefined {
  const [beforeMs = NaN, noticedMs = NaN] = labels?.[wentBackLabel]?.split(' ', 2).map(Date.parse) ?? []
  return Number.isNaN(beforeMs + noticedMs) ? undefined : { beforeMs, noticedMs }
}

/** The labels with this setback in place of their own. */
export function withSetback(labels: Labels, setback: Setback | undefined): Record<string, string> {
  const { [wentBackLabel]: _, ...others } = labels
  return setback
    ? { ...others, [wentBackLabel]: `${timeText(setback.beforeMs)} ${timeText(setback.noticedMs)}` }
    : others
}

export function describeSetback({ beforeMs, noticedMs }: Setback): string {
  return `it lacks writes from between ${timeText(beforeMs)} and ${timeText(noticedMs)}`
}

/** Whether a backup is from the time that the volume lacks. It must not expire then. */
export function isFromSetback({ Stamp, Time }: { Stamp?: string; Time: string }, setback: Setback): boolean {
  const ms = parseStamp(Stamp)?.ms ?? Date.parse(Time)
  return ms > setback.beforeMs && ms <= setback.noticedMs
}

const timeText = (ms: number): string => new Date(ms).toISOString()
