import type { AlertChannelJson } from './alert-json.js'
import type { Meta } from '../object.js'
import type { Problem } from './problem.js'

export interface AlertChannelSpec {
  name: string
  /** It is a secret: no answer, error or log line contains more of it than its scheme and host. */
  url: string
  /** The URL gets no alerts, and is called regularly while the swarm has a leader. */
  isHeartbeat: boolean
  /** The time between two heartbeats. Absent for the default of a minute. */
  periodMs?: number
  /** It also gets a message for each deployment of the stacks with these names or patterns. */
  deployments?: { stacks: string[] }
}

export interface AlertChannel extends AlertChannelSpec {
  id: string
  meta: Meta
  /** Why the last call has failed. It is empty after a success, and absent before the first call. */
  error?: string
}

/** The target of a silence that covers every problem. */
export const wholeSwarm = 'swarm'

export interface AlertSilence {
  /** What it covers: `swarm`, the code of a problem, or a subject such as `node/host2`. */
  id: string
  meta: Meta
  untilMs: number
}

/** What receivers learn about a problem. */
export interface AlertContent
  extends Pick<Problem, 'id' | 'code' | 'subject' | 'message' | 'remedy' | 'sinceMs' | 'endedMs'> {
  /** It stays `firing` for a while after `endedMs`, in case the problem comes back. */
  status: 'firing' | 'resolved'
  /** The subjects of the problems that this one explains, as text. May be empty. */
  affected: string
}

/** A problem that has lasted long enough to be sent. It stays in the store until each channel has received its end. */
export interface Alert extends AlertContent {
  meta: Meta
  isSilenced: boolean
  /** When it fired, was resolved, or became due for a reminder. */
  announcedAtMs: number
  /** By channel id, the last `announcedAtMs` that the channel has received. */
  delivered: Record<string, number>
}

export type AlertChannelKind = AlertChannelJson['Kind']

/** The channels without their secrets, and the silences that have not expired. */
export interface AlertOverview {
  channels: {
    name: string
    kind: AlertChannelKind
    origin: string
    pending: number
    error?: string
    periodMs?: number
    deployments?: { stacks: string[] }
  }[]
  silences: AlertSilence[]
}
