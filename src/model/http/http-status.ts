import { rfc3339 } from '#base/clock.js'
import { asSentence } from '#base/sentence.js'
import { notDelegatedError } from './dns-challenge.js'
import type { Finding } from '../monitoring/doctor-report.js'
import type { StackMaintenanceJson } from '../stacks/stack-maintenance.js'
import type { AcmeAccount, CertificateSource, HttpCertificate } from './http-certificate.js'
import { isWildcardName } from './http-route.js'
import { isPrivateName } from './private-names.js'

/** A route as `GET /skep/v1/http/routes` lists it. */
export interface HttpRouteStatus {
  Name: string
  /** Empty for the whole name. */
  Path: string
  URL: string
  /** The port of the tasks. */
  Port: number
  ServiceID: string
  ServiceName: string
  HealthyTasks: number
  DesiredTasks: number
  /** Present while the service sleeps: the next request wakes it. */
  Asleep?: true
  /** Present while the route is behind its stack's maintenance page. */
  Maintenance?: StackMaintenanceJson
  /** One for the name, and one for each name that redirects to it. None with `https=off`. */
  Certificates: HttpCertificateStatus[]
  /** Why the route serves nobody, whatever its tasks do. */
  Error?: string
}

/** A route as it is listed with `tasks=0`. */
export type HttpRouteWithoutTasks = Omit<HttpRouteStatus, 'HealthyTasks' | 'DesiredTasks'>

export interface HttpCertificateStatus {
  Name: string
  /** The source of the certificate in use, or of the first one while there is none. */
  Source: CertificateSource
  State: 'pending' | 'valid' | 'expiring' | 'expired'
  /** Absent while it is pending. */
  NotAfter?: string
  /** Why the last attempt to get or renew it failed. */
  Error?: string
  NextAttempt?: string
  /** The wildcard whose certificate serves the name until it has its own. */
  Wildcard?: string
}

/** The root of the swarm's authority, as `GET /skep/v1/http/ca` gives it. */
export interface HttpRoot {
  /** In PEM. */
  Certificate: string
  /** The domains outside the private ones for which it may sign. */
  ExtraDomains: string[]
}

/** A node whose proxy does not serve, as `GET /skep/v1/http/proxy-problems` lists it. */
export interface HttpProxyProblem {
  NodeID: string
  NodeName: string
  Error: string
}

/** The way of a request, as `GET /skep/v1/http/trace` and `skep network trace URL` follow it. */
export interface HttpTrace {
  URL: string
  /** The host name of the manager that traced. */
  From: string
  /** Their checks are `route`, `name`, `port`, `certificate`, `maintenance`, `answer` and `tasks`. */
  Steps: Finding[]
}

/** Everything about a certificate that users may see. `account` is the one at the swarm's ACME directory. */
export function certificateStatusOf(
  record: HttpCertificate,
  account: AcmeAccount | undefined,
  nowMs: number,
): HttpCertificateStatus {
  const { id, source, issued, isExpiring } = record
  const usedAccount = source === 'acme' ? account : undefined
  // The account keeps its error until the next order, so that error explains only a certificate that is overdue.
  const error = record.error || (!issued || isExpiring ? usedAccount?.error : '') || wildcardErrorOf(record)
  const nextAttemptAtMs = Math.max(record.nextAttemptAtMs, usedAccount?.nextAttemptAtMs ?? 0)
  return {
    Name: id,
    Source: issued?.source ?? source,
    State: !issued ? 'pending' : nowMs >= issued.notAfterMs ? 'expired' : isExpiring ? 'expiring' : 'valid',
    ...(issued && { NotAfter: rfc3339(issued.notAfterMs) }),
    ...(error !== '' && { Error: error }),
    ...(error !== '' && nextAttemptAtMs > nowMs && { NextAttempt: rfc3339(nextAttemptAtMs) }),
  }
}

/** The swarm's certificate is valid, but browsers do not trust it. */
function wildcardErrorOf({ id, source, issued, delegation }: HttpCertificate): string {
  const isWaiting = source === 'acme' ? issued?.source === 'swarm' : source === 'swarm' && !isPrivateName(id)
  if (!isWildcardName(id) || !isWaiting) return ''
  return delegation ? 'a certificate that browsers trust is being ordered' : notDelegatedError(id)
}

/** The attributes of the events `certificate` for a change of a record. */
export function certificateEventsOf(
  old: HttpCertificate | undefined,
  record: HttpCertificate,
): Record<string, string>[] {
  const { issued, source } = record
  const events = failureEventsOf(old, record, source)
  if (!issued) return events
  const attributes = { source: issued.source, notAfter: rfc3339(issued.notAfterMs) }
  const isNew = issued.chainPem !== old?.issued?.chainPem
  if (isNew) events.push({ result: 'issued', ...attributes })
  if (record.isExpiring && !old?.isExpiring) events.push({ result: 'expiring', ...attributes })
  return events
}

type Attempts = Pick<HttpCertificate, 'error' | 'failures'>

/** The attributes of the event for a new failure of a certificate or an ACME account. */
export function failureEventsOf(
  old: Attempts | undefined,
  { error, failures }: Attempts,
  source: CertificateSource,
): Record<string, string>[] {
  const isNew = error !== '' && (error !== old?.error || failures > old.failures)
  return isNew ? [{ result: 'failed', source, error }] : []
}

/** The finding for a certificate. Its message does not have the name, which several may share. */
export function certificateFinding(status: HttpCertificateStatus): Finding {
  const { Name: name, Source: source, State: state, NotAfter: end = '', Error: error, NextAttempt: next } = status
  const origin = { acme: 'ACME', swarm: "the swarm's authority", secret: 'a secret' }[source]
  const day = end.slice(0, 10)
  const fact = {
    pending: `${name} has no certificate from ${origin} yet.`,
    valid: `The certificate of ${name} from ${origin} is valid until ${day}.`,
    expiring: `The certificate of ${name} from ${origin} expires on ${day}.`,
    expired: `The certificate of ${name} from ${origin} expired on ${day}.`,
  }[state]
  const isBroken = state === 'expired' || (state === 'pending' && error !== undefined)
  const level = isBroken ? 'problem' : state === 'valid' && error === undefined ? 'ok' : 'warning'
  const ofSecret =
    status.Wildcard !== undefined && state === 'valid'
      ? `Fix the cause, or give the route the same cert=SECRET as ${status.Wildcard}.`
      : 'Store a new certificate with "skep secret update SECRET FILE".'
  const remedy =
    source === 'secret'
      ? ofSecret
      : next && `Fix the cause. The next attempt is at ${next.slice(0, 16).replace('T', ' ')} UTC.`
  return {
    Check: 'certificate',
    Level: level,
    Message:
      level === 'ok'
        ? `the certificate from ${origin} is valid until ${day}`
        : error === undefined
          ? fact
          : `${fact} ${asSentence(error)}`,
    ...(level !== 'ok' && remedy && { Remedy: remedy }),
  }
}
