import {
  listGroupClaims,
  outsiderEventOf,
  readClaim,
  runsInOtherProject,
  showClaim,
  type TokenClaims,
} from '#model/access/claims.js'
import type { IssuerSpec } from '#model/access/issuer.js'

/** The claims that a refusal shows, so that an admin can write a rule for the token. */
const shownClaims = [
  'sub',
  'repository_id',
  'project_id',
  'ref',
  'ref_path',
  'ref_protected',
  'event_name',
  'workflow_ref',
  'pipeline_source',
  'email',
  'hd',
  'groups',
  'roles',
  'realm_access.roles',
]
const shownItemsMax = 50

/** Explains why a token matches no rule, without revealing the rules to the caller. */
export function explainMismatch({ id, clientId }: IssuerSpec, claims: TokenClaims, hasEmail: boolean): string {
  if (runsInOtherProject(claims)) return 'a job for a merge request between two projects cannot sign in'
  const event = outsiderEventOf(claims)
  if (event)
    return `anybody can start the event ${event}, so it needs a rule with its event_name and workflow_ref=${showClaim(claims['workflow_ref'])}`
  const names = new Set([...shownClaims, `resource_access.${clientId}.roles`, ...listGroupClaims(claims)])
  const shown = [...names].flatMap((name) => {
    const value = readClaim(claims, name)
    return value === undefined ? [] : [`${showClaim(name)}=${showValue(value)}`]
  })
  if (hasEmail && !('email' in claims)) shown.push('an email address that the issuer has not verified')
  const mismatch = `no rule of issuer ${id} matches ${shown.join(', ')}`
  // Microsoft's "ID token claims reference", under "Groups overage claim".
  const hasTooManyGroups = (readClaim(claims, '_claim_names.groups') ?? claims['hasgroups']) !== undefined
  return hasTooManyGroups
    ? `${mismatch}. The issuer has left your groups out of the token, as Entra does above 200 groups. An admin can use app roles, or send only the groups that are assigned to the application`
    : `${mismatch}: an admin can add one with "skep issuer allow"`
}

function showValue(value: unknown): string {
  if (!Array.isArray(value)) return showClaim(value)
  const items = value.slice(0, shownItemsMax).map((item) => JSON.stringify(showClaim(item)))
  return `[${items.join()}]${value.length > items.length ? ` and ${value.length - items.length} more` : ''}`
}
