import { invalid } from '#base/errors.js'
import { parseDurationMs, parsePercent } from '#base/values.js'
import { hasActivity } from './activity.js'
import { awakeReplicasMin, type Autoscale } from './autoscale.js'
import type { Service, ServiceSpec } from '../service.js'
import { settingsLabel } from '../settings/settings-label.js'
import type { Task } from '../task.js'

/** The label of a service whose updates stop after some tasks: `skep.canary=1,weight=10%,time=5m,max-failures=2%`. */
export const canaryLabel = 'skep.canary'

export interface CanarySettings {
  /** The slots that get the new version. */
  count: number
  /** The percentage of requests that the canary's tasks get together. If absent, all tasks get equal shares. */
  weight?: number
  /** Absent if only users decide. */
  limits?: CanaryLimits
}

export interface CanaryLimits {
  timeMs: number
  /** The percentage of the canary's requests that may fail. */
  maxFailures: number
  /** Fewer requests prove nothing. */
  minRequests: number
}

/**
 * An update that is neither promoted nor rolled back yet. The service's `spec` is the new version, and its
 * `previousSpec` the stable one.
 */
export interface Canary extends CanaryFigures {
  /** The `specVersion` of the first new version since the stable one. Tasks from it on are in the canary's slots. */
  firstVersion: number
  /** The `specVersion` with which the present new version came. The figures are about this one. */
  version: number
  /** Whether its tasks have started, so that the update is paused for a decision and not for a failure. */
  isWaiting: boolean
  /** Why the figures have not decided although they are due. Empty otherwise. */
  obstacle: string
}

export interface CanaryFigures {
  requests: number
  failures: number
  /** For how long the canary has waited with the same tasks, all running, while all proxies reported. */
  watchedMs: number
}

/** The row of a service whose canary has a weight, for the HTTP proxies. */
export interface CanaryRow {
  weight: number
  taskIds: string[]
}

export const canaryRowKey = (serviceId: string): string => `canary/${serviceId}`

export function isCanaryTask({ canary }: Pick<Service, 'canary'>, task: Pick<Task, 'specVersion'>): boolean {
  return canary !== undefined && task.specVersion >= canary.firstVersion
}

/** Whether the update is paused because the canary did not start, or cannot be rolled back. */
export function hasCanaryFailed(service: Service): boolean {
  return service.canary !== undefined && hasActivity(service, 'failed')
}

/** The fewest replicas of a service that scales by itself, while it has a canary: one is stable, if `max` allows it. */
export function replicasBesideCanary(spec: Pick<ServiceSpec, 'labels'>, autoscale: Autoscale): number {
  const count = canarySettingsOf(spec)?.count ?? 0
  return Math.max(awakeReplicasMin(autoscale), Math.min(autoscale.max, count + 1))
}

const canaryParser = settingsLabel('canary', readSettings)

export const parseCanary = canaryParser.parse

export function canarySettingsOf({ labels }: Pick<ServiceSpec, 'labels'>): CanarySettings | undefined {
  const text = labels[canaryLabel]
  return text === undefined ? undefined : canaryParser.tryParse(text)
}

const minRequestsDefault = 20
const timeMaxMs = 30 * 24 * 3_600_000
const keys = ['weight', 'time', 'max-failures', 'min-requests']

function readSettings(text: string): CanarySettings {
  const [first = '', ...pairs] = text.split(',').map((item) => item.trim())
  const count = readCount(first)
  if (count === undefined) throw invalid('begin with the number of tasks, at least 1, as in 1 or 1,weight=10%')
  const given = new Map<string, string>()
  for (const pair of pairs) {
    const [, key = pair, value] = /^([^=]*)=(.*)$/.exec(pair) ?? []
    if (!keys.includes(key) || value === undefined)
      throw invalid(`unknown option ${JSON.stringify(pair)}: write KEY=VALUE with one of ${keys.join(', ')}`)
    if (given.has(key)) throw invalid(`${key} is given twice`)
    given.set(key, value)
  }
  const settings: CanarySettings = { count }
  if (given.has('weight')) {
    settings.weight = parsePercent(given.get('weight') ?? '') ?? 0
    if (settings.weight < 1 || settings.weight > 99)
      throw invalid('weight needs a percentage from 1% to 99%, with the sign %, as in 1,weight=10%')
    given.delete('weight')
  }
  return given.size === 0 ? settings : { ...settings, limits: readLimits(given) }
}

function readLimits(given: ReadonlyMap<string, string>): CanaryLimits {
  const example = 'as in 1,time=5m,max-failures=2%'
  if (!given.has('time') || !given.has('max-failures'))
    throw invalid(`automatic promotion needs both time and max-failures, ${example}`)
  const timeMs = Math.round(parseDurationMs(given.get('time') ?? '') ?? 0)
  if (timeMs < 1_000 || timeMs > timeMaxMs) throw invalid(`time needs a duration from 1s to 720h, ${example}`)
  const maxFailures = parsePercent(given.get('max-failures') ?? '')
  if (maxFailures === undefined || maxFailures >= 100)
    throw invalid(`max-failures needs a percentage below 100%, with the sign %, ${example}`)
  const minRequests = readCount(given.get('min-requests') ?? String(minRequestsDefault))
  if (minRequests === undefined) throw invalid(`min-requests needs a number from 1, ${example},min-requests=100`)
  return { timeMs, maxFailures, minRequests }
}

const readCount = (text: string): number | undefined => (/^[1-9]\d{0,8}$/.test(text) ? Number(text) : undefined)
