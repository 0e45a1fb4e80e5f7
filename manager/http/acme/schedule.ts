import type { Rng } from '#base/rng.js'
import {
  keptUntilMs,
  type AcmeAccount,
  type HttpCertificate,
  type IssuedCertificate,
  type RenewalWindow,
} from '#model/http/http-certificate.js'
import type { RenewalInfo } from './client.js'
import { findEarlierIntermediate } from '../rules/chain-end.js'

/*
 * When to order, renew and try again. The limits are from https://letsencrypt.org/docs/rate-limits/.
 */

const minuteMs = 60_000
const hourMs = 60 * minuteMs
const dayMs = 24 * hourMs
/** The longest time between two requests for renewal information. */
export const renewalCheckMaxMs = dayMs

/** The authority in force, and a digest of the settings for it. */
export interface Authority {
  directoryUrl: string
  settingsDigest: string
}

/** The fields with which a name or an account waits after a failure, also under the next leader. */
export type Attempts = Pick<HttpCertificate, 'error' | 'failures' | 'nextAttemptAtMs' | 'failedSettings'>

export const noAttempts: Attempts = { error: '', failures: 0, nextAttemptAtMs: 0, failedSettings: '' }

export function wantsAcme({ source, unusedSinceMs }: HttpCertificate): boolean {
  return source === 'acme' && unusedSinceMs === 0
}

/** The name's certificate, if it is from this authority. */
export function issuedBy({ issued }: HttpCertificate, { directoryUrl }: Authority): IssuedCertificate | undefined {
  return issued?.source === 'acme' && issued.origin === directoryUrl ? issued : undefined
}

/** Whether this account has placed an order for the name that has not ended. */
export function hasOpenOrder({ order }: HttpCertificate, account: AcmeAccount | undefined): boolean {
  return order !== undefined && order.url !== '' && order.accountUrl === account?.url
}

/** When to place or continue an order for the name. */
export function orderAtMs(record: HttpCertificate, account: AcmeAccount | undefined, authority: Authority): number {
  const allowedAtMs = Math.max(waitsUntilMs(record, authority), waitsUntilMs(account, authority))
  if (hasOpenOrder(record, account)) return allowedAtMs
  const issued = issuedBy(record, authority)
  // Renewals do not count as new orders.
  if (issued) {
    const plannedMs = record.renewal?.renewAtMs ?? pointInLife(issued, 2 / 3)
    return Math.max(allowedAtMs, Math.min(plannedMs, renewalForChainMs(issued)))
  }
  const paidAtMs = (account?.ordersPaidUntilMs ?? 0) - (newOrdersMax - 1) * orderCostMs
  return Math.max(allowedAtMs, paidAtMs, keptUntilMs(record, authority.directoryUrl))
}

/**
 * When to renew because an intermediate ends first. A certificate from about that time or later has the best chain that
 * the authority offers, so another order would only use up its limits.
 */
function renewalForChainMs(issued: IssuedCertificate): number {
  const atMs = (findEarlierIntermediate(issued)?.notAfterMs ?? Infinity) - 14 * dayMs
  return atMs > issued.notBeforeMs + 2 * dayMs ? atMs : Infinity
}

/** When to ask for renewal information. Never for a certificate that has expired (RFC 9773, 4.3). */
export function renewalInfoAtMs(
  record: HttpCertificate,
  account: AcmeAccount | undefined,
  authority: Authority,
  nowMs: number,
): number {
  const issued = issuedBy(record, authority)
  if (!issued || issued.notAfterMs <= nowMs) return Infinity
  return Math.max(record.renewal?.checkAtMs ?? 0, waitsUntilMs(account, authority))
}

/** A change of the settings ends the wait, because it may have mended the cause. */
function waitsUntilMs(attempts: Attempts | undefined, { settingsDigest }: Authority): number {
  return attempts?.failedSettings === settingsDigest ? attempts.nextAttemptAtMs : 0
}

/** Let's Encrypt gives an account 300 new orders, and one more every 36 seconds. */
export const newOrdersMax = 300
export const orderCostMs = 36_000

export function isLetsEncrypt({ directoryUrl }: Authority): boolean {
  return new URL(directoryUrl).hostname.endsWith('.api.letsencrypt.org')
}

/** The account's `ordersPaidUntilMs` after an order for a name that is new to the authority. */
export function chargeOrder(account: AcmeAccount, authority: Authority, nowMs: number): number {
  return isLetsEncrypt(authority) ? Math.max(account.ordersPaidUntilMs, nowMs) + orderCostMs : 0
}

/**
 * The pause after the authority has refused for the nth time in a row. Let's Encrypt allows a name 5 failures an hour,
 * and in the long run one a day.
 */
export function refusalPauseMs(failures: number): number {
  return [minuteMs, 10 * minuteMs, 30 * minuteMs][failures - 1] ?? (failures < 72 ? hourMs : dayMs)
}

/** The pause after the authority was away for the nth time in a row. */
export function outagePauseMs(failures: number): number {
  return Math.min(2_000 * 2 ** Math.min(failures - 1, 20), 15 * minuteMs)
}

/** The pause after the nth failure in a row that has cost no order. It stays short for an hour. */
export function recheckPauseMs(failures: number): number {
  return failures > 60 ? 5 * minuteMs : Math.min(1_000 * 2 ** (failures - 1), minuteMs)
}

/** The attempts after one more failure. */
export function addFailure(
  before: Attempts,
  failure: { error: string; retryAfterMs: number; pauseMs: (failures: number) => number },
  { settingsDigest }: Authority,
  nowMs: number,
): Attempts {
  const isSameSettings = before.failedSettings === settingsDigest
  const waitsUntil = isSameSettings ? before.nextAttemptAtMs : 0
  // Requests that were under way together count as one failure.
  const failures = Math.max(1, (isSameSettings ? before.failures : 0) + (waitsUntil > nowMs ? 0 : 1))
  const nextAttemptAtMs = Math.max(waitsUntil, nowMs + Math.max(failure.pauseMs(failures), failure.retryAfterMs))
  return { error: failure.error, failures, nextAttemptAtMs: Math.ceil(nextAttemptAtMs), failedSettings: settingsDigest }
}

/** The attempts after a success. The pause keeps an authority that always says "renew now" from causing a flood. */
export function afterIssue({ notAfterMs }: IssuedCertificate, { settingsDigest }: Authority, nowMs: number): Attempts {
  const nextAttemptAtMs = Math.ceil(nowMs + Math.min(hourMs, (notAfterMs - nowMs) / 3))
  return { ...noAttempts, nextAttemptAtMs, failedSettings: settingsDigest }
}

/** Whether so little of the certificate's life is left that an order is worth a risk. */
export function isUrgent({ issued }: HttpCertificate, nowMs: number): boolean {
  return issued?.source === 'acme' && nowMs >= pointInLife(issued, 3 / 4)
}

/**
 * The plan for a renewal after a request for renewal information (RFC 9773, 4.2 and 4.3). Without `info` the earlier
 * plan stays, or else the renewal comes at two thirds of the lifetime.
 */
export function planRenewal(
  issued: IssuedCertificate,
  before: RenewalWindow | undefined,
  info: RenewalInfo | undefined,
  rng: Rng,
  nowMs: number,
): RenewalWindow {
  const checkAtMs = Math.ceil(nowMs + Math.min(Math.max(info?.retryAfterMs || 6 * hourMs, minuteMs), renewalCheckMaxMs))
  if (!info) return { startMs: 0, endMs: 0, renewAtMs: pointInLife(issued, 2 / 3), ...before, checkAtMs }
  const [startMs, endMs] = [Math.max(0, info.startMs), Math.max(0, info.endMs)]
  if (before?.startMs === startMs && before.endMs === endMs) return { ...before, checkAtMs }
  const chosenMs = startMs + Math.floor(((endMs - startMs) * rng.below(1_000_000)) / 1_000_000)
  // A window may reach the certificate's end, but the renewal has to come before the warning at three quarters.
  return { startMs, endMs, renewAtMs: Math.min(chosenMs, pointInLife(issued, 0.7)), checkAtMs }
}

function pointInLife({ notBeforeMs, notAfterMs }: IssuedCertificate, fraction: number): number {
  return Math.floor(notBeforeMs + (notAfterMs - notBeforeMs) * fraction)
}
