import type { Duplex } from 'node:stream'
import { TLSSocket } from 'node:tls'
import type { Clock } from '#base/clock.js'
import type { BuildAction } from '#buildkit/audited-calls.js'
import type { Actor } from '#model/access/actor.js'
import type { AuditedClient } from '#model/access/api-user.js'
import type { AuditEntry } from '#model/access/audit-json.js'
import { shortKeyId } from '#model/access/user-json.js'
import { actorOn, connectionUserOf, originOf, usersOfManagers } from '../connection-user.js'
import { httpStatusOf } from '../error-status.js'
import { actionOf, type AuditedAction } from './actions.js'
import type { AuditBackend, FindObject } from './backend.js'
import { subjectOfUrl, withBody, type Subject } from './subject.js'

export interface AuditDeps {
  log: AuditBackend
  findObject: FindObject
  mintId(): string
  clock: Clock
}

interface AuditedCall {
  connection: Duplex
  action: AuditedAction
  params: Readonly<Record<string, string | undefined>>
  /** The query of the URL. */
  search: string
}

/** Names come from clients, and so can have any length. */
const textLengthMax = 256
/** Only admins' requests have details. */
const detailsLengthMax = 16_384

/** Follows one request, and writes its entry if it deserves one. */
export class AuditedRequest {
  private entry: AuditEntry | undefined
  private body: unknown
  private subject: Subject | undefined
  private errorStatus: number | undefined
  private isAuthenticated = false
  private readonly isAlwaysRecorded: boolean

  constructor(
    private readonly deps: AuditDeps,
    private readonly call: AuditedCall,
  ) {
    this.isAlwaysRecorded = call.action.isAlwaysRecorded && !usersOfManagers.get(call.connection)?.isAudited
  }

  /** The client has been let in, so from now on the request can have an effect. */
  begin(): void {
    this.isAuthenticated = true
    if (this.isAlwaysRecorded) this.deps.log.begin((this.entry = this.createEntry()))
  }

  noteBody(body: unknown): void {
    this.body = body
    if (this.entry) this.deps.log.begin((this.entry = { ...this.entry, ...shorten(withBody(this.entry, body)) }))
  }

  /** For a sign-in, whose client is known only once its token is verified, and for an object that only the handler knows. */
  noteClient(client: Partial<Pick<AuditEntry, 'User' | 'Key' | 'SignIn' | 'Object'>>): void {
    if (this.entry) this.entry = { ...this.entry, ...client }
  }

  /** For a read that turns out to be a step of another command, in case it is refused. */
  rename(subject: Subject): void {
    this.subject = subject
  }

  /** The first call decides the result. Streams call it too, because they report an error after the status 200. */
  fail(thrown: unknown): void {
    this.errorStatus ??= httpStatusOf(thrown)
  }

  end(answeredStatus = 200): void {
    // Clients end `attach` and `port-forward` by closing their connection.
    const isDetached = answeredStatus === 101 && this.errorStatus === 499
    const status = isDetached ? answeredStatus : (this.errorStatus ?? answeredStatus)
    // The rate limit for unknown keys, which answers 429, must spare the disk too.
    if (!this.isAuthenticated && (status === 429 || isProbe(this.call))) return
    const isRefused = !this.isAuthenticated || status === 401 || status === 403
    if (!this.entry && (!isRefused || usersOfManagers.get(this.call.connection)?.isAudited)) return
    const entry = { ...(this.entry ?? this.createEntry()), EndedAt: this.readTime() }
    // A valid invitation proves who the client is.
    if (entry.Action === 'invitation redeem' && status < 400) entry.User = entry.Object
    if (status < 400) return this.deps.log.end({ ...entry, Result: 'ok' }, 'changes')
    // A request that its client gave up (499), or that failed in the daemon, may have taken effect.
    const mayHaveEffect = !isRefused && status >= 499 && entry.User !== 'unknown'
    this.deps.log.end(
      { ...entry, Result: isRefused ? 'refused' : 'failed', Status: status },
      mayHaveEffect ? 'changes' : 'refusals',
    )
  }

  private createEntry(): AuditEntry {
    const { connection, action, params, search } = this.call
    const { user, key, signIn, from } = auditedClientOf(connection)
    const subject = this.subject ?? subjectOfUrl(action.name, params, new URLSearchParams(search), this.deps.findObject)
    return {
      ID: this.deps.mintId(),
      Time: this.readTime(),
      User: cut(user),
      ...(key && { Key: cut(key) }),
      ...(signIn && { SignIn: signIn }),
      From: cut(from),
      ...shorten(withBody(subject, this.body)),
      Result: 'running',
    }
  }

  private readTime(): string {
    return new Date(this.deps.clock.nowMs()).toISOString()
  }
}

/** Follows a call of BuildKit's API, on a connection that has been let in. */
export function beginBuildCall(deps: AuditDeps, connection: Duplex, action: BuildAction): AuditedRequest {
  const audited = new AuditedRequest(deps, { connection, action, params: { name: action.object }, search: '' })
  audited.begin()
  return audited
}

/** Records that a connection which began with HTTP/2 was not let in. */
export function auditRefusedGrpc(deps: AuditDeps, connection: Duplex, thrown: unknown): void {
  const action = actionOf({ method: 'POST', path: '/grpc' })
  const audited = new AuditedRequest(deps, { connection, action, params: {}, search: '' })
  audited.fail(thrown)
  audited.end()
}

/** The client of a connection, also behind a manager that has opened it. */
export function auditedClientOf(connection: Duplex): AuditedClient {
  const behindManager = usersOfManagers.get(connection)
  if (!behindManager) {
    const claimed = connectionUserOf(connection)
    const [keyId, signIn] = [claimed?.keyId?.(), claimed?.signIn?.()]
    return {
      user: claimed?.keyOwner?.() ?? nameOf(actorOn(connection)),
      ...(keyId && { key: shortKeyId({ ID: keyId }) }),
      ...(signIn && { signIn }),
      from: originOf(connection),
    }
  }
  const { client, user } = behindManager
  return client ?? { user: user === undefined ? 'unknown' : `tls:${user}`, from: 'manager' }
}

/** Before it has a key, `skep context join` asks for `whoami` to find a manager that answers. */
function isProbe({ action, connection }: AuditedCall): boolean {
  return action.name === 'whoami inspect' && connection instanceof TLSSocket && !connection.getPeerX509Certificate()
}

function nameOf(actor: Actor): string {
  if (actor.kind === 'user') return actor.name
  return 'name' in actor ? `${actor.kind}:${actor.name}` : actor.kind
}

function shorten({ Action, Object: name, Stack, Details }: Subject): Subject {
  return {
    Action,
    Object: cut(withoutPasswords(name, textLengthMax)),
    Stack: cut(Stack),
    ...(Details && { Details: cut(withoutPasswords(Details, detailsLengthMax), detailsLengthMax) }),
  }
}

/** A backup's repository can be a URL with a password, and by mistake the name of an image too. */
const withoutPasswords = (text: string, lengthMax: number): string =>
  text.slice(0, 16 * lengthMax).replace(/:\/\/[^/]*@/g, '://')

const cut = (text: string, lengthMax = textLengthMax): string =>
  text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text
