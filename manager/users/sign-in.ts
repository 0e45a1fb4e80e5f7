import { must } from '#base/assert.js'
import { conflict, StatusError, unavailable } from '#base/errors.js'
import type { IssuerRule, RefusedSignIn, SignedIn, SignInOrigin, VerifiedSignIn } from '#model/access/issuer.js'
import { hasExpired, type User, type UserKey } from '#model/access/user.js'
import { parseCertificate } from '#pki/root-ca.js'
import { fingerprintOf, issueUserCertificate, sha256 } from '#pki/user-certificate.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import { checkTokenIsLatest, isSamePerson, supersedes } from './rules/earlier-sign-ins.js'
import { checkTokenIsUnused } from './rules/used-tokens.js'
import { isUserName, nameKey } from './user-changes.js'
import { apiCaIn, createUser, endSignIns, findUser, writeRights, type UserDeps } from './user-writes.js'

/** A user's valid keys from sign-ins. Each CI job takes one. */
const keysMax = 500
/** These stay, so that a refusal can say why. */
const expiredKeysMax = 20
/** The limit for each user keeps one of them from taking all room. */
const tokensMax = { ofUser: 2_000, ofSwarm: 50_000 }
const forgottenAtOnceMax = 200

/** Registers the key of a caller whose token a manager has verified. Throws `unauthorized` for a used token. */
export async function signIn(deps: UserDeps, request: VerifiedSignIn): Promise<SignedIn> {
  const { origin, token } = request
  const [view, nowMs] = [deps.store.view(), deps.clock.nowMs()]
  // Nothing is signed for a caller who will be refused. The transaction checks again, because others may be faster.
  const name = admit(view, request, nowMs)
  const certPem = await issueUserCertificate(apiCaIn(view), name, request.publicKeyPem, nowMs)
  const keyId = fingerprintOf(parseCertificate(certPem))
  return writeRights(deps, { kind: 'user', name }, (tx) => {
    if (admit(tx, request, nowMs) !== name) throw unavailable(`user ${name} has changed meanwhile: try again`)
    const rules = findRules(tx, origin)
    const lifetimeMs = Math.min(...rules.map(({ keyLifetimeMs }) => keyLifetimeMs))
    savePerson(tx, name, rules, origin)
    // Jobs of several branches may share a subject, and match different rules.
    if (origin.issuedAtMs !== undefined) endSignIns(tx, (earlier) => supersedes(origin, earlier))
    const times = { createdAtMs: nowMs, lastUsedAtMs: nowMs, expiresAtMs: nowMs + lifetimeMs }
    addKey(tx, findUser(tx, name), { id: keyId, ...nameKey(request.keyName), ...times, origin }, nowMs)
    const forgotten = tx.list('usedToken').filter((one) => hasExpired(one, nowMs))
    for (const { id } of forgotten.slice(0, forgottenAtOnceMax)) tx.remove('usedToken', id)
    tx.create('usedToken', { ...token, user: name })
    return { user: name, keyId, certPem, lifetimeMs }
  })
}

/** Removes what the person's earlier sign-ins gave. Throws `unauthorized` for a token that is older than one of them. */
export function refuseSignIn(deps: UserDeps, request: RefusedSignIn): Promise<void> {
  const { origin } = request
  return writeRights(deps, undefined, (tx) => {
    checkIssuerIsUnchanged(tx, request)
    checkTokenIsLatest(tx, origin)
    endSignIns(tx, (earlier) => supersedes(origin, earlier))
  })
}

/** The verifying manager may not have heard of a new rule, URL or client. */
function checkIssuerIsUnchanged(tx: ReadTx, { origin, issuerVersion }: VerifiedSignIn | RefusedSignIn): void {
  if (issuerVersion !== tx.get('issuer', origin.issuer)?.meta.version)
    throw unavailable(`the settings or rules of issuer ${origin.issuer} have changed meanwhile: try again`)
}

/** Returns the name of the user who gets the key. */
function admit(tx: ReadTx, request: VerifiedSignIn, nowMs: number): string {
  checkTokenIsUnused(tx, request.token.id)
  // This clock decides when a used token is forgotten, and the verifying manager's may be behind.
  if (hasExpired(request.token, nowMs)) throw new StatusError('unauthorized', 'this token has expired: get a new one')
  checkIssuerIsUnchanged(tx, request)
  checkTokenIsLatest(tx, request.origin)
  const name = findRules(tx, request.origin)[0]?.user ?? namePerson(tx, request)
  const tokens = tx.list('usedToken').filter((one) => !hasExpired(one, nowMs))
  const keys = tx.get('user', name)?.keys.filter((key) => key.origin && !hasExpired(key, nowMs)) ?? []
  if (
    keys.length >= keysMax ||
    tokens.length >= tokensMax.ofSwarm ||
    tokens.filter(({ user }) => user === name).length >= tokensMax.ofUser
  )
    throw conflict(`there were too many sign-ins for user ${name}: try again when earlier keys and tokens have expired`)
  return name
}

function findRules(tx: ReadTx, { issuer, ruleIds }: SignInOrigin): IssuerRule[] {
  const rules = tx.get('issuer', issuer)?.rules.filter(({ id }) => ruleIds.includes(id)) ?? []
  if (rules.length === 0 || rules.length < ruleIds.length)
    throw unavailable(`the rules of issuer ${issuer} have changed meanwhile: try again`)
  return rules
}

/** A name in a token never leads to an existing user. */
function namePerson(tx: ReadTx, { origin, names }: VerifiedSignIn): string {
  const { issuer, identity } = origin
  const known = tx.list('user').find((user) => isSamePerson(user.origin, origin))
  if (known) return known.id
  const [wanted] = names.map((name) => name.toLowerCase()).filter(isUserName)
  const unique = `${(wanted ?? issuer).slice(0, 51)}-${sha256(`${issuer} ${identity.subject}`).slice(0, 12)}`
  const free = [wanted, unique].find((name) => name !== undefined && !tx.get('user', name))
  if (free === undefined) throw conflict(`another user has the name ${unique}: ask an admin to remove that user`)
  return free
}

/** A person has the rights of their latest sign-in. */
function savePerson(tx: WriteTx, name: string, rules: readonly IssuerRule[], origin: SignInOrigin): void {
  const granted = rules.flatMap(({ rights }) => rights ?? [])
  if (granted.length === 0) return
  const seesAll = granted.some(({ stacks }) => stacks.length === 0)
  const stacks = seesAll ? [] : [...new Set(granted.flatMap((rights) => rights.stacks))]
  const person = { id: name, role: must(granted[0], 'a rule has matched').role, stacks, origin }
  const before = tx.get('user', name)
  if (before) tx.update('user', { ...before, ...person })
  else createUser(tx, { ...person, keys: [], invitations: [] })
}

function addKey(tx: WriteTx, user: User, key: UserKey, nowMs: number): void {
  const dropped = new Set(user.keys.filter((one) => one.origin && hasExpired(one, nowMs)).slice(0, -expiredKeysMax))
  tx.update('user', { ...user, keys: [...user.keys.filter((one) => !dropped.has(one)), key] })
}
