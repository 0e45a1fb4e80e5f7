import { conflict, invalid, notFound } from '#base/errors.js'
import type { Actor } from '#model/access/actor.js'
import { checkRuleClaims, formatClaim } from '#model/access/claims.js'
import { type Issuer, type IssuerSpec, type RuleSpec, type SignInOrigin } from '#model/access/issuer.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import { checkIssuerSpec } from './rules/issuer-spec.js'
import { checkRights } from './user-changes.js'
import { checkNotFromIssuer, checkPortIsOpen, findUser, writeAsAdmin, type UserDeps } from './user-writes.js'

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
      if (same) throw conflict(`issuer ${same.id} already exists, for ${same.url}: remove it first`)
      if (tx.count('issuer') >= issuersMax) throw conflict(`a swarm may have ${issuersMax} issuers: remove one first`)
      tx.create('issuer', { ...spec, rules: [] })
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

function endSignIns(tx: WriteTx, isEnded: (origin: SignInOrigin) => boolean): void {
  for (const user of tx.list('user')) {
    const keys = user.keys.filter(({ origin }) => !origin || !isEnded(origin))
    if (user.origin && isEnded(user.origin)) tx.remove('user', user.id)
    else if (keys.length < user.keys.length) tx.update('user', { ...user, keys })
  }
}

function findIssuer(tx: ReadTx, name: string): Issuer {
  const issuer = tx.get('issuer', name)
  if (!issuer) throw notFound(`issuer ${name} not found: "skep issuer ls" shows the issuers`)
  return issuer
}

function checkRule(tx: ReadTx, issuer: Issuer, { claims, user, rights, keyLifetimeMs }: RuleSpec): void {
  if ((user === undefined) === (rights === undefined))
    throw invalid('a rule needs either --user, for an existing user, or --role, for people who each get their own')
  checkRuleClaims(issuer.url, claims)
  if (user !== undefined) checkNotFromIssuer(findUser(tx, user))
  if (rights) checkRights(rights)
  if (rights && issuer.clientId === '')
    throw invalid(`people cannot sign in at issuer ${issuer.id}, because it has no --client-id: use --user for jobs`)
  if (keyLifetimeMs < keyLifetimeMinMs || keyLifetimeMs > keyLifetimeMaxMs)
    throw invalid('the keys of a rule must expire after at least a minute, and at most 7 days')
  if (issuer.rules.length >= rulesMax) throw conflict(`an issuer may have ${rulesMax} rules: remove one first`)
  const describe = (list: RuleSpec['claims']): string => list.map(formatClaim).sort().join('\n')
  const same = issuer.rules.find((rule) => describe(rule.claims) === describe(claims))
  if (same)
    throw conflict(`rule ${same.id} has the same claims: remove it with "skep issuer revoke ${issuer.id} ${same.id}"`)
}
