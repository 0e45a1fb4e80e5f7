import { invalid, messageOf } from '#base/errors.js'
import { shortDuration } from '#base/human-duration.js'
import { parseDurationMs } from '#base/values.js'
import { respellDuration } from '../settings/spelling.js'

export const lifetimeMinMs = 60_000
const dayMs = 24 * 3_600_000
const lifetimeMaxMs = 3_650 * dayMs

/** How long a stack lives after its last deployment. */
export interface Lifetime {
  /** 0 is for ever. */
  durationMs: number
  removesVolumes: boolean
}

/** The lifetime that a stack got with its last deployment. */
export interface StackLifetime extends Lifetime {
  /** Otherwise a deployment has named it, and later ones keep it. */
  isFromGrant: boolean
  expiresAtMs: number
  /** The stack is removed, and nodes may still have volumes that go with it. */
  hasEnded: boolean
}

/** When a stack will be removed. */
export interface Expiry extends Lifetime {
  /** Absent while a hold, a protection or the restore of the swarm suspends it. */
  atMs?: number
}

export interface ExpiryJson {
  LifetimeSeconds: number
  RemovesVolumes: boolean
  At?: string
}

export function encodeExpiry({ durationMs, removesVolumes, atMs }: Expiry): ExpiryJson {
  return {
    LifetimeSeconds: durationMs / 1000,
    RemovesVolumes: removesVolumes,
    ...(atMs !== undefined && { At: new Date(atMs).toISOString() }),
  }
}

/** Reads `7d`, `7d,volumes` or `none`. Throws with the right form. */
export function readLifetime(text: string): Lifetime {
  if (text === 'none') return { durationMs: 0, removesVolumes: false }
  const [, duration = '', volumes] = /^([^,]{1,50})(,volumes)?$/.exec(text) ?? []
  const durationMs = Math.round((parseDurationMs(respellDuration(duration)) ?? 0) / 1000) * 1000
  if (durationMs < lifetimeMinMs || durationMs > lifetimeMaxMs)
    throw invalid('give a duration from 1m to 3650d, as in 7d, or 7d,volumes to delete the volumes too, or none')
  return { durationMs, removesVolumes: volumes !== undefined }
}

/** As `readLifetime`, with an error that names the flag and its value. */
export function parseLifetime(text: string): Lifetime {
  try {
    return readLifetime(text)
  } catch (thrown) {
    throw invalid(`invalid --lifetime ${JSON.stringify(text.slice(0, 100))}: ${messageOf(thrown)}`, thrown)
  }
}

/** The form that `readLifetime` reads. */
export function formatLifetime({ durationMs, removesVolumes }: Lifetime): string {
  return durationMs === 0 ? 'none' : `${formatDays(durationMs)}${removesVolumes ? ',volumes' : ''}`
}

/** `7d after its last deployment, with its volumes` */
export function describeLifetime({ durationMs, removesVolumes }: Lifetime): string {
  return `${formatDays(durationMs)} after its last deployment, ${removesVolumes ? 'with' : 'without'} its volumes`
}

function formatDays(ms: number): string {
  return ms % dayMs === 0 ? `${ms / dayMs}d` : shortDuration(ms * 1e6)
}
