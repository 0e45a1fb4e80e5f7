import { createHash } from 'node:crypto'
import { existsSync, lstatSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { invalid, messageOf } from '#base/errors.js'
import { repositoryOf, type Reference } from '#model/images/image-reference.js'
import { Certificate } from '../certificate.js'
import { fieldsOf, readSmallFile, textOf, textsOf, type Fields } from '../policy-fields.js'
import { parseIdentities, type Identity } from './identity.js'
import { RevocationLists } from './revocation.js'

/** The checks that a policy can turn into warnings. The integrity of a signature is always enforced. */
const checks = ['authenticity', 'authenticTimestamp', 'expiry', 'revocation'] as const
export type Check = (typeof checks)[number]
/** A failed check refuses the image or is only logged, or the check is not made at all. */
export type Action = 'enforce' | 'log' | 'skip'
type Level = Readonly<Record<Check, Action>>

const levels: Readonly<Record<string, Level>> = {
  strict: { authenticity: 'enforce', authenticTimestamp: 'enforce', expiry: 'enforce', revocation: 'enforce' },
  permissive: { authenticity: 'enforce', authenticTimestamp: 'log', expiry: 'log', revocation: 'log' },
  audit: { authenticity: 'log', authenticTimestamp: 'log', expiry: 'log', revocation: 'log' },
}

/** The kinds of trust stores, by their directories. */
const storeKinds = ['ca', 'signingAuthority', 'tsa'] as const
type StoreKind = (typeof storeKinds)[number]

/** One statement of the policy: which signatures it accepts. */
export interface NotationRule {
  name: string
  level: Level
  /** Whether images without a signature are refused. */
  needsSignature: boolean
  /** Whether a timestamp is needed only after a certificate has expired. */
  stampAfterExpiry: boolean
  stores: Readonly<Record<StoreKind, readonly Certificate[]>>
  /** Undefined if every certificate of the trust stores may sign. */
  identities: readonly Identity[] | undefined
  revocations: RevocationLists
  /** Identifies the rule in a stored `Proof`, so it is the same after a restart. */
  mark: string
}

/** The statements by repository. Images of a repository with `skip` are not checked. */
export type NotationPolicy = ReadonlyMap<string, NotationRule | 'skip'>

const policyFiles = ['trustpolicy.oci.json', 'trustpolicy.json']
const everywhere = '*'

/**
 * Reads the trust policy and the trust stores in a directory of Notation (notaryproject/specifications,
 * trust-store-trust-policy.md). Throws `invalid` with the location of a mistake.
 */
export function readNotationPolicy(folder: string): NotationPolicy {
  const path = policyFiles.map((name) => join(folder, name)).find((one) => existsSync(one))
  if (path === undefined)
    throw invalid(`the directory ${folder} has no trust policy of Notation: ${policyFiles.join(' or ')}`)
  try {
    const top = fieldsOf(JSON.parse(readSmallFile(path)), 'it', ['version', 'trustPolicies'])
    if (top['version'] !== '1.0') throw new Error('its version is not 1.0')
    const statements = top['trustPolicies']
    if (!Array.isArray(statements) || statements.length === 0)
      throw new Error('trustPolicies must be a list of policies')
    const revocations = new RevocationLists(join(folder, 'crl'))
    revocations.read()
    const policy = new Map<string, NotationRule | 'skip'>()
    for (const [index, value] of statements.entries()) {
      const at = `trustPolicies[${index}]`
      const fields = fieldsOf(value, at, [
        ...['name', 'registryScopes', 'signatureVerification', 'trustStores', 'trustedIdentities'],
      ])
      const scopes = textsOf(fields['registryScopes'], `${at}.registryScopes`)
      const rule = ruleOf(fields, at, folder, revocations)
      if (rule === 'skip' && scopes.includes(everywhere)) throw new Error(`${at} may not skip all images ("*")`)
      for (const scope of scopes) {
        if (policy.has(scope)) throw new Error(`${at} has the scope ${JSON.stringify(scope)} of another policy`)
        if (scope.includes(everywhere) && scope !== everywhere)
          throw new Error(`${at} has the scope ${JSON.stringify(scope)}: only "*" alone stands for all repositories`)
        policy.set(scope, rule)
      }
    }
    return policy
  } catch (thrown) {
    throw invalid(`the trust policy ${path} cannot be used: ${messageOf(thrown)}`, thrown)
  }
}

/** The statement for a repository. Undefined if there is none, so that its images are not trusted. */
export function notationRule(policy: NotationPolicy, reference: Reference): NotationRule | 'skip' | undefined {
  return policy.get(repositoryOf(reference)) ?? policy.get(everywhere)
}

function ruleOf(fields: Fields, at: string, folder: string, revocations: RevocationLists): NotationRule | 'skip' {
  const name = textOf(fields, 'name', at)
  const fieldPath = `${at}.signatureVerification`
  const verification = fieldsOf(fields['signatureVerification'], fieldPath, ['level', 'override', 'verifyTimestamp'])
  const wanted = textOf(verification, 'level', fieldPath)
  if (wanted === 'skip') return 'skip'
  const base = levels[wanted]
  if (!base) throw new Error(`${fieldPath}.level is ${JSON.stringify(wanted)}: strict, permissive, audit or skip`)
  const level = { ...base, ...overrides(verification['override'], `${fieldPath}.override`) }
  const stamps = verification['verifyTimestamp'] ?? 'always'
  if (stamps !== 'always' && stamps !== 'afterCertExpiry')
    throw new Error(`${fieldPath}.verifyTimestamp is ${JSON.stringify(stamps)}: always or afterCertExpiry`)
  const stores = storesOf(textsOf(fields['trustStores'], `${at}.trustStores`), folder)
  if (stores.ca.length + stores.signingAuthority.length === 0)
    throw new Error(`${at}.trustStores needs a store of the type ca or signingAuthority`)
  const trusted = textsOf(fields['trustedIdentities'], `${at}.trustedIdentities`)
  const prints = storeKinds.map((kind) => stores[kind].map(({ fingerprint }) => fingerprint).sort())
  const text = JSON.stringify([level, stamps, prints, trusted.toSorted()])
  return {
    name,
    level,
    needsSignature: wanted !== 'audit',
    stampAfterExpiry: stamps === 'afterCertExpiry',
    stores,
    revocations,
    identities: parseIdentities(trusted, `${at}.trustedIdentities`),
    mark: `notation:${createHash('sha256').update(text).digest('hex')}`,
  }
}

function overrides(value: unknown, at: string): Partial<Record<Check, Action>> {
  if (value === undefined) return {}
  const fields = fieldsOf(value, at, checks)
  for (const [check, action] of Object.entries(fields)) {
    const allowed = check === 'revocation' ? ['enforce', 'log', 'skip'] : ['enforce', 'log']
    if (!allowed.includes(action as string))
      throw new Error(`${at}.${check} is ${JSON.stringify(action)}: ${allowed.join(' or ')}`)
  }
  return fields as Partial<Record<Check, Action>>
}

function storesOf(names: readonly string[], folder: string): NotationRule['stores'] {
  const stores: Record<StoreKind, Certificate[]> = { ca: [], signingAuthority: [], tsa: [] }
  for (const name of names) {
    const [, type, store = ''] = /^([^:]+):([\w.-]+)$/.exec(name) ?? []
    const kind = storeKinds.find((one) => one === type)
    if (!kind)
      throw new Error(
        `the trust store ${JSON.stringify(name)} must have the form ca:NAME, signingAuthority:NAME or tsa:NAME`,
      )
    stores[kind].push(...readStore(join(folder, 'truststore/x509', kind, store)))
  }
  return stores
}

/** Links are refused, as the specification asks, so that nobody else decides what is trusted. */
function readStore(folder: string): Certificate[] {
  const stat = lstatSync(folder, { throwIfNoEntry: false })
  if (!stat?.isDirectory()) throw new Error(`the trust store ${folder} is not a directory`)
  const found = readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name)
    if (entry.isDirectory()) return []
    if (!entry.isFile()) throw new Error(`${path} is not a file`)
    try {
      const data = readFileSync(path)
      return data.includes('-----BEGIN') ? Certificate.readAll(data.toString('latin1')) : [Certificate.read(data)]
    } catch (thrown) {
      throw new Error(`the certificate ${path} cannot be read: ${messageOf(thrown)}`, { cause: thrown })
    }
  })
  if (found.length === 0) throw new Error(`the trust store ${folder} has no certificates`)
  return found
}
