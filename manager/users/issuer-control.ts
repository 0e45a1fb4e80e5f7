import { conflict, invalid, messageOf, notFound } from '#base/errors.js'
import type { Actor } from '#model/access/actor.js'
import { checkRuleClaims, formatClaim } from '#model/access/claims.js'
import { isOfJob, type Issuer, type IssuerSpec, type RuleSpec } from '#model/access/issuer.js'
import { hasExpired } from '#model/access/user.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import { checkIssuerSpec } from './rules/issuer-spec.js'
import { checkRights } from './user-changes.js'
import {
  checkNotFromIssuer,
  checkPortIsOpen,
  endKeys,
  endSignIns,
  findUser,
  writeAsAdmin,
  type UserDeps,
} from './user-writes.js'

const issuersMax = 16
const rulesMax = 200
const keyLifetimeMinMs = 60_000
/** A key outlives its owner's place in a group by at most this long. */
const keyLifetimeMaxMs = 7 * 86_400_000

/** The control API's methods for issuers and their rules. */
export class IssuerControl {
  constructor(private readonly deps: UserDeps) {}

  add(spec: IssuerSpec, actor: Actor | undefined): Promise<void> {
    return writeAsAdmin(this.deps, actor, (tx) => {
      checkIssuerSpec(spec)
      checkPortIsOpen(tx)
      const same = tx.list('issuer').find(({ id, url }) => id === spec.id || url === spec.url)
      if (same) throw conflict(`issuer ${same.id} already exists, for ${same.url}: change it with "skep issuer update"`)
      if (tx.count('issuer') >= issuersMax) throw conflict(`a swarm may have ${issuersMax} issuers: remove one first`)
      tx.create('issuer', { ...spec, rules: [] })
    })
  }

  /**
   * A subject may be another person at another URL, and a person may have another subject for another client, as at
   * Entra. No later sign-in could end the keys from before such a change, so they end here. Users stay, because each
   * sign-in sets their rights anew. Returns how many valid keys have ended.
   */
  update(spec: IssuerSpec, version: number, actor: Actor | undefined): Promise<number> {
    return writeAsAdmin(this.deps, actor, (tx) => {
      const { meta, rules, restoredAtMs, url, clientId } = findIssuer(tx, spec.id)
      if (meta.version !== version) throw conflict(`issuer ${spec.id} has changed meanwhile: try again`)
      checkIssuerSpec(spec)
      const same = tx.list('issuer').find((other) => other.id !== spec.id && other.url === spec.url)
      if (same) throw conflict(`issuer ${same.id} already has the URL ${same.url}: remove it first`)
      for (const rule of rules) {
        try {
          checkRuleFits(spec, rule)
        } catch (thrown) {
          throw conflict(`rule ${rule.id} does not allow this change, so revoke it first (${messageOf(thrown)})`)
        }
      }
      tx.update('issuer', { ...spec, meta, rules, ...(restoredAtMs !== undefined && { restoredAtMs }) })
      const hasOtherClient = clientId !== '' && clientId !== spec.clientId
      const ended = endKeys(
        tx,
        (origin) => origin.issuer === spec.id && (url !== spec.url || (hasOtherClient && !isOfJob(origin))),
      )
      return ended.filter((key) => !hasExpired(key, this.deps.clock.nowMs())).length
    })
  }

  remove(name: string, actor: Actor | undefined): Promise<void> {
    return writeAsAdmin(this.deps, actor, (tx) => {
      tx.remove('issuer', findIssuer(tx, name).id)
      endSignIns(tx, ({ issuer }) => issuer === name)
    })
  }

  /** Returns the rule's id. */
  addRule(name: string, rule: RuleSpec, actor: Actor | undefined): Promise<string> {
    return writeAsAdmin(this.deps, actor, (tx) => {
      const issuer = findIssuer(tx, name)
      checkRule(tx, issuer, rule)
      const id = this.deps.ids.objectId().slice(0, 12)
      tx.update('issuer', { ...issuer, rules: [...issuer.rules, { ...rule, id }] })
      return id
    })
  }

  removeRule(name: string, id: string, actor: Actor | undefined): Promise<void> {
    return writeAsAdmin(this.deps, actor, (tx) => {
      const issuer = findIssuer(tx, name)
      const rules = issuer.rules.filter((rule) => rule.id !== id)
      if (rules.length === issuer.rules.length)
        throw notFound(`issuer ${name} has no rule ${JSON.stringify(id)}: "skep issuer rules" shows them`)
      tx.update('issuer', { ...issuer, rules })
      endSignIns(tx, ({ ruleIds }) => ruleIds.includes(id))
    })
  }
}

/** Otherwise the rules of a removed user would apply to the next one with that name. */
export function removeRulesOf(tx: WriteTx, name: string): void {
  for (const issuer of tx.list('issuer')) {
    const rules = issuer.rules.filter(({ user }) => user !== name)
    if (rules.length < issuer.rules.length) tx.update('issuer', { ...issuer, rules })
  }
}

function findIssuer(tx: ReadTx, name: string): Issuer {
  const issuer = tx.get('issuer', name)
  if (!issuer) throw notFound(`issuer ${name} not found: "skep issuer ls" shows the issuers`)
  return issuer
}

function checkRuleFits({ id, url, clientId }: IssuerSpec, { claims, rights }: RuleSpec): void {
  checkRuleClaims(url, claims)
  if (rights && clientId === '')
    throw invalid(`people cannot sign in at issuer ${id}, because it has no --client-id: use --user for jobs`)
}

function checkRule(tx: ReadTx, issuer: Issuer, rule: RuleSpec): void {
  const { claims, user, rights, keyLifetimeMs } = rule
  if ((user === undefined) === (rights === undefined))
    throw invalid('a rule needs either --user, for an existing user, or --role, for people who each get their own')
  checkRuleFits(issuer, rule)
  if (user !== undefined) checkNotFromIssuer(findUser(tx, user))
  if (rights) checkRights(rights)
  if (keyLifetimeMs < keyLifetimeMinMs || keyLifetimeMs > keyLifetimeMaxMs)
    throw invalid('the keys of a rule must expire after at least a minute, and at most 7 days')
  if (issuer.rules.length >= rulesMax) throw conflict(`an issuer may have ${rulesMax} rules: remove one first`)
  const describe = (list: RuleSpec['claims']): string => list.map(formatClaim).sort().join('\n')
  const same = issuer.rules.find((other) => describe(other.claims) === describe(claims))
  if (same)
    throw conflict(`rule ${same.id} has the same claims: remove it with "skep issuer revoke ${issuer.id} ${same.id}"`)
}
