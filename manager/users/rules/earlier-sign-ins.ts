/* A person's latest sign-in decides about the keys and the user that their earlier ones gave. */
import { StatusError } from '#base/errors.js'
import { clockToleranceMs, isOfJob, type SignInOrigin } from '#model/access/issuer.js'
import type { UserKey } from '#model/access/user.js'
import type { ReadTx } from '../../store/store.js'

/** Only issuer and subject identify a person (OpenID Connect Core 1.0, section 5.7). */
export function isSamePerson(one: SignInOrigin | undefined, other: SignInOrigin): boolean {
  return one?.issuer === other.issuer && one.identity.subject === other.identity.subject
}

/** Whether the same person has matched other rules before. A refused sign-in has no rules, so it supersedes all. */
export function supersedes(latest: SignInOrigin, earlier: SignInOrigin | undefined): boolean {
  if (!earlier || isOfJob(earlier) !== isOfJob(latest)) return false
  return isSamePerson(earlier, latest) && earlier.ruleIds.join() !== latest.ruleIds.join()
}

/** They include the keys that rules with `--user` gave to the person. */
export function listSupersededKeys(tx: ReadTx, latest: SignInOrigin): UserKey[] {
  return tx.list('user').flatMap(({ keys }) => keys.filter(({ origin }) => supersedes(latest, origin)))
}

/** Whether a user or a key is left of the person's earlier sign-ins. */
export function hasEarlierSignIn(tx: ReadTx, refused: SignInOrigin): boolean {
  return tx.list('user').some((user) => [user, ...user.keys].some(({ origin }) => supersedes(refused, origin)))
}

/** Throws `unauthorized` if the token would end a key that a newer token gave. */
export function checkTokenIsLatest(tx: ReadTx, latest: SignInOrigin): void {
  const { issuedAtMs = Infinity } = latest
  const isNewer = ({ origin, createdAtMs }: UserKey): boolean =>
    (origin?.issuedAtMs ?? createdAtMs - clockToleranceMs) > issuedAtMs
  if (listSupersededKeys(tx, latest).some(isNewer))
    throw new StatusError('unauthorized', 'this token is older than your latest sign-in: sign in again')
}
