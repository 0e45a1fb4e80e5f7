import { invalid } from '#base/errors.js'
import { describeActor, type Actor } from '../access/actor.js'
import { parseClientSubnet } from '../http/http-route.js'

/** HAProxy keeps a page in one buffer, and each connection pays for larger buffers. */
export const pageBytesMax = 32 * 1024
export const retryAfterDefaultSeconds = 300
const retryAfterMaxSeconds = 7 * 24 * 3600
const allowedSubnetsMax = 64

/** How the proxies treat the requests for a stack in maintenance. */
export interface MaintenanceRules {
  /** The visitors who still reach the tasks. Empty for nobody. */
  allowedSubnets: string[]
  retryAfterSeconds: number
}

export interface StackMaintenance extends MaintenanceRules {
  actor: Actor
  sinceMs: number
}

export interface MaintenanceChange {
  stack: string
  /** Without them, the maintenance ends. */
  rules?: MaintenanceRules
  /** Without it, the stack keeps its page. An empty one brings the built-in page back. */
  page?: Uint8Array
}

/** Followed by the name of a stack, among the rows of the proxies' network. The value is a `MaintenanceRow`. */
export const maintenanceKeyPrefix = 'maintenance/'

export interface MaintenanceRow {
  rules?: MaintenanceRules
  /** In base64. */
  page?: string
}

/** What a proxy has to serve for a stack. */
export interface MaintenanceState {
  stack: string
  /** `sha256:` and the digest of the stack's row, or empty for no row. */
  digest: string
}

/** The body of `POST /skep/v1/stacks/{name}/maintenance/on`. That of `…/off` has only `Page`. */
export interface MaintenanceRequestJson {
  /** Addresses and subnets. */
  Allow?: string[]
  RetryAfterSeconds?: number
  /** In base64. */
  Page?: string
}

/** The answer of both. */
export interface MaintenanceResultJson {
  /** The nodes that do not serve the change. */
  Missing: MissingNodeJson[]
}

export interface MissingNodeJson {
  NodeName: string
  /** `no-proxy`: its proxy does not run. */
  Cause: 'down' | 'no-proxy' | 'unconfirmed'
}

export interface StackMaintenanceJson {
  Allow: string[]
  RetryAfterSeconds: number
  /** For people, such as `user ann`. */
  By: string
  Since: string
}

export function encodeMaintenance(maintenance: StackMaintenance): StackMaintenanceJson {
  const { allowedSubnets, retryAfterSeconds, actor, sinceMs } = maintenance
  return {
    Allow: allowedSubnets,
    RetryAfterSeconds: retryAfterSeconds,
    By: describeActor(actor),
    Since: new Date(sinceMs).toISOString(),
  }
}

/** Returns the rules with their subnets in canonical form. Throws `invalid`. */
export function checkMaintenanceRules({ allowedSubnets, retryAfterSeconds }: MaintenanceRules): MaintenanceRules {
  if (allowedSubnets.length > allowedSubnetsMax)
    throw invalid(`at most ${allowedSubnetsMax} subnets can pass a maintenance page: give --allow wider ones`)
  if (!Number.isInteger(retryAfterSeconds) || retryAfterSeconds < 1 || retryAfterSeconds > retryAfterMaxSeconds)
    throw invalid(`--retry-after must be whole seconds, from 1s to ${retryAfterMaxSeconds / 3600}h`)
  return { allowedSubnets: [...new Set(allowedSubnets.map(parseClientSubnet))], retryAfterSeconds }
}

/** Throws `invalid` for a page that the proxies cannot hold. */
export function checkPageSize(bytes: number): void {
  if (bytes > pageBytesMax)
    throw invalid(
      `a maintenance page can have at most ${pageBytesMax} bytes: shorten it, or load its images and fonts from another site`,
    )
}

/** `all visitors except 192.0.2.0/24` */
export function describeVisitors(allowedSubnets: readonly string[]): string {
  return allowedSubnets.length === 0 ? 'all visitors' : `all visitors except ${allowedSubnets.join(', ')}`
}

export const endMaintenanceCommand = (stack: string): string => `skep stack maintenance off ${stack}`
