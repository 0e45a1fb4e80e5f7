/*
 * Interprets the claims of a token. Sources: OpenID Connect Core 1.0, sections 2 and 5.1; GitHub's "OpenID Connect
 * reference"; GitLab's "OpenID Connect (OIDC) Authentication Using ID Tokens".
 */
import { invalid } from '#base/errors.js'
import type { Claim, Identity, IssuerRule } from './issuer.js'
import { roles } from './user.js'

export type TokenClaims = Readonly<Record<string, unknown>>

const claimsMax = 16
const textLengthMax = 256

/** github.com, an enterprise on ghe.com, and GitHub Enterprise Server. */
const gitHubIssuer = /^https:\/\/token\.actions\.|\/_services\/token$/
/** Names are not among them, because others can register a name that was given up. Each customer shapes their own `sub`. */
const gitHubOwnerClaims = ['repository_id', 'repository_owner_id', 'enterprise_id']
const repositoryClaims = [...gitHubOwnerClaims, 'project_id', 'namespace_id']
/**
 * Claims whose value no other customer of an issuer can choose. `hd` is the domain at Google, and `tid` and `oid` are
 * the tenant and the person at Microsoft.
 */
const ownerClaims = [...repositoryClaims, 'organization_id', 'email', 'hd', 'tid', 'oid']
/** Matches the claims with groups or roles, including `cognito:groups`, `app_roles`, GitLab's `groups_direct`, LDAP's `memberOf`, and URLs. */
const groupClaim = /(^|[:/_-])(groups|roles)(_direct|\/\w+)?$|^member[Oo]f$/
/** Matches Keycloak's `realm_access.roles` and `resource_access.CLIENT.roles`, and their like. */
const nestedGroupClaim = /\.(groups|roles)$/
/** Providers differ in the case in which they keep an address or a domain. */
const caselessClaims = ['email', 'hd']
/** Matches the subject of a CI job, which consists of names rather than ids. */
const jobSubject = /^(repo|project_path):/
/**
 * Anybody can start these in a public repository, and feed them a fork's code or their own text. Yet their tokens name
 * the repository and its main branch (GitHub's "Events that trigger workflows").
 */
const outsiderEvents = [
  'pull_request_target',
  'workflow_run',
  'issue_comment',
  'issues',
  'discussion',
  'discussion_comment',
  'fork',
  'watch',
]

export const formatClaim = ({ name, value }: Claim): string => `${name}=${value}`

/** Throws `invalid`. */
export function parseClaim(text: string): Claim {
  const [, name, value] = /^([^=\s\p{C}]+)=(\P{C}+)$/u.exec(text) ?? []
  if (!name || !value || text.length > 2 * textLengthMax)
    throw invalid(`invalid claim ${quoteClaim(text)}: use NAME=VALUE, with up to ${2 * textLengthMax} characters`)
  return { name, value }
}

/** Throws `invalid` for claims that the tokens of strangers could have. */
export function checkRuleClaims(issuerUrl: string, claims: readonly Claim[]): void {
  if (claims.length > claimsMax) throw invalid(`a rule may have ${claimsMax} claims`)
  const pattern = claims.find(({ value }) => value.includes('*'))
  if (pattern)
    throw invalid(`invalid claim ${quoteClaim(formatClaim(pattern))}: values are exact, so "*" matches nothing`)
  if (!claims.some((claim) => namesOwner(issuerUrl, claim))) {
    const wanted = gitHubIssuer.test(issuerUrl)
      ? 'repository_id'
      : 'project_id (GitLab), or groups, roles, email or sub (people)'
    throw invalid(
      `other customers of the issuer could match this rule, also by taking over a name: add the claim ${wanted}`,
    )
  }
  const event = claims.find(({ name, value }) => name === 'event_name' && outsiderEvents.includes(value))
  if (event && !claims.some(({ name }) => name === 'workflow_ref'))
    throw invalid(
      `anybody can start the event ${event.value}: add the claim workflow_ref, and name a workflow that runs no code of a fork`,
    )
}

function namesOwner(issuerUrl: string, { name, value }: Claim): boolean {
  if (gitHubIssuer.test(issuerUrl)) return gitHubOwnerClaims.includes(name)
  if (name === 'sub') return !jobSubject.test(value)
  return ownerClaims.includes(name) || groupClaim.test(name) || nestedGroupClaim.test(name)
}

export function listGroupClaims(claims: TokenClaims): string[] {
  return Object.keys(claims)
    .filter((name) => groupClaim.test(name))
    .slice(0, claimsMax)
}

/** A warning for a value with spaces or quotes around it, which are rarely meant. */
export function describeStrayCharacters(claim: Claim): string | undefined {
  const bare = claim.value.replace(/^[\s"'\u2018\u201c]+|[\s"'\u2019\u201d]+$/g, '')
  if (bare === claim.value) return undefined
  return `the value of the claim ${claim.name} has spaces or quotes around it, so the rule does not match ${formatClaim({ ...claim, value: bare })}`
}

/** An address counts only where the issuer has verified it. */
export function withoutUnverifiedEmail({ email, ...claims }: TokenClaims): TokenClaims {
  return email !== undefined && hasClaim(claims, { name: 'email_verified', value: 'true' })
    ? { ...claims, email }
    : claims
}

/** The event, if the token is of a workflow that outsiders can start. */
export function outsiderEventOf(claims: TokenClaims): string | undefined {
  return outsiderEvents.find((value) => hasClaim(claims, { name: 'event_name', value }))
}

/**
 * Whether a GitLab job runs in another project than its `project_id`, which is the source of a merge request. The owner
 * of the target controls the runner, and so has the token.
 */
export function runsInOtherProject(claims: TokenClaims): boolean {
  return 'job_project_id' in claims && showClaim(claims['job_project_id']) !== showClaim(claims['project_id'])
}

/**
 * The rules that decide about a token: the one for a user that has the most claims, or else all of those with the
 * highest role. Only people get roles.
 */
export function matchRules(rules: readonly IssuerRule[], claims: TokenClaims, isPerson: boolean): IssuerRule[] {
  const matching = rules.filter((rule) => matchesRule(rule, claims))
  const [ofUser] = matching.filter(({ user }) => user).sort((a, b) => b.claims.length - a.claims.length)
  if (ofUser) return [ofUser]
  const highest = roles.findLast((role) => matching.some(({ rights }) => rights?.role === role))
  return isPerson ? matching.filter(({ rights }) => rights?.role === highest) : []
}

/** Whether a rule could still match if the issuer told more claims than these. */
export function dependsOnMissingClaim(rule: IssuerRule, claims: TokenClaims): boolean {
  const unmet = rule.claims.filter((claim) => !hasClaim(claims, claim))
  // Only jobs have a repository, and they have no UserInfo.
  const isMissing = ({ name }: Claim): boolean =>
    readClaim(claims, name) === undefined && !repositoryClaims.includes(name)
  return unmet.length > 0 && unmet.every(isMissing)
}

function matchesRule(rule: IssuerRule, claims: TokenClaims): boolean {
  const asksFor = (names: readonly string[]): boolean => rule.claims.some(({ name }) => names.includes(name))
  if (runsInOtherProject(claims)) return false
  if (outsiderEventOf(claims) && !asksFor(['event_name'])) return false
  // A job's token also has the groups of whoever has started it, even in a stranger's repository.
  if (repositoryClaims.some((name) => name in claims) && !asksFor(repositoryClaims)) return false
  return rule.claims.every((claim) => hasClaim(claims, claim))
}

/** The names are GitHub's, and then GitLab's. */
export function identityOf(claims: TokenClaims): Identity {
  const read = (...names: string[]): string => showClaim(names.map((name) => claims[name]).find(isScalar) ?? '')
  return {
    subject: read('sub'),
    repository: read('repository', 'project_path'),
    commit: read('sha'),
    run: read('run_id', 'pipeline_id'),
  }
}

/** A value from a token as one line of limited length. */
export function showClaim(value: unknown): string {
  const text = isScalar(value) ? String(value) : (JSON.stringify(value) ?? '')
  return text.slice(0, textLengthMax).replace(/[\p{C}\p{Zl}\p{Zp}]/gu, '\ufffd')
}

export const quoteClaim = (value: unknown): string => `"${showClaim(value)}"`

/**
 * The claim with exactly this name, or else the one inside an object: `realm_access.roles`. Any part of the path may have
 * dots of its own, as a URL or a client's ID does.
 */
export function readClaim(claims: unknown, name: string): unknown {
  if (typeof claims !== 'object' || claims === null || Array.isArray(claims)) return undefined
  if (Object.hasOwn(claims, name)) return Reflect.get(claims, name)
  return Object.entries(claims)
    .filter(([key]) => name.startsWith(`${key}.`))
    .map(([key, inner]) => readClaim(inner, name.slice(key.length + 1)))
    .find((value) => value !== undefined)
}

/** A list, such as `groups`, has each of its items. */
function hasClaim(claims: TokenClaims, { name, value }: Claim): boolean {
  // Only ASCII is folded, because `toLowerCase` also turns the Kelvin sign into a "k".
  const fold = (text: string): string =>
    caselessClaims.includes(name) ? text.replace(/[A-Z]/g, (letter) => letter.toLowerCase()) : text
  return [readClaim(claims, name)].flat().some((one) => isScalar(one) && fold(String(one)) === fold(value))
}

function isScalar(value: unknown): value is string | number | boolean {
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean'
}
