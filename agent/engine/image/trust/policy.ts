import { invalid, messageOf } from '#base/errors.js'
import { parseReference, repositoryOf, type Reference } from '#model/images/image-reference.js'
import { fieldsOf, readSmallFile, textOf } from './policy-fields.js'
import { signerFields, signerRule } from './policy-signer.js'
import type { SignerRule } from './signer.js'

/** The name that a signature has to contain. */
export type SignedIdentity =
  | { type: 'matchExact' | 'matchRepoDigestOrExact' | 'matchRepository' }
  | { type: 'exactReference' | 'exactRepository'; name: Reference }
  /** Names that start with `prefix` are signed as names that start with `signedPrefix`. */
  | { type: 'remapIdentity'; prefix: string; signedPrefix: string }
  /** Any name, or none: only the digest counts. It is our own addition to Podman's format. */
  | { type: 'matchDigest' }
  /** The repository, unless the signature has no name. Policies cannot have it: `skep image verify --key` uses it. */
  | { type: 'matchSigned' }

export type Requirement = { type: 'insecureAcceptAnything' } | { type: 'reject' } | SignatureRequirement

export interface SignatureRequirement {
  type: 'sigstoreSigned'
  rule: SignerRule
  identity: SignedIdentity
}

/** All requirements of the most specific scope have to be met. */
export interface ImagePolicy {
  fallback: readonly Requirement[]
  scopes: ReadonlyMap<string, readonly Requirement[]>
}

/**
 * Reads a policy in the format that Podman and others share (containers-policy.json(5) of the project containers/image),
 * with the transport `docker`. Throws `invalid` with the location of a mistake, because a rule that is not understood
 * must not let images through.
 */
export function readPolicy(path: string): ImagePolicy {
  try {
    const top = fieldsOf(JSON.parse(readSmallFile(path)), 'it', ['default', 'transports'])
    const transports = fieldsOf(top['transports'] ?? {}, 'transports')
    const docker = fieldsOf(transports['docker'] ?? {}, 'transports.docker')
    return {
      fallback: requirements(top['default'], 'default'),
      scopes: new Map(
        Object.entries(docker).map(([scope, value]) => [
          withLowerCaseHost(scope),
          requirements(value, `transports.docker[${scope}]`),
        ]),
      ),
    }
  } catch (thrown) {
    throw invalid(`the signature policy ${path} cannot be used: ${messageOf(thrown)}`, thrown)
  }
}

/**
 * The requirements for a name: of the tag or digest, its repository, a directory above it, the registry, or the rest
 * (containers-policy.json(5), "docker:"). That page has no scope for a name with both a tag and a digest, as the images
 * of services are: it has to meet the rules of each.
 */
export function requirementsFor(policy: ImagePolicy, reference: Reference): readonly Requirement[] {
  const { path, tag, digest } = reference
  const domain = reference.domain.toLowerCase()
  const rulesOf = (scope: string): readonly Requirement[] => policy.scopes.get(scope) ?? []
  const own = [
    ...(tag === undefined ? [] : rulesOf(`${domain}/${path}:${tag}`)),
    ...(digest === undefined ? [] : rulesOf(`${domain}/${path}@${digest}`)),
  ]
  if (own.length > 0) return own
  const folders = path.split('/')
  const scopes = [
    ...folders.map((_, index) => `${domain}/${folders.slice(0, folders.length - index).join('/')}`),
    domain,
    ...wildcardScopes(domain),
    '',
  ]
  return scopes.map(rulesOf).find((rules) => rules.length > 0) ?? policy.fallback
}

/** `*.example.com` stands for the hosts below it on any port, and `*.example.com:5000` for those on that port. */
function wildcardScopes(domain: string): string[] {
  const labels = domain.split('.')
  return labels.slice(1).flatMap((_, index) => {
    const scope = `*.${labels.slice(index + 1).join('.')}`
    return [scope, scope.replace(/:\d+$/, '')]
  })
}

/** Host names ignore case, so another spelling must not lead to other rules. Tags do not ignore it. */
const withLowerCaseHost = (scope: string): string => scope.replace(/^[^/]*/, (host) => host.toLowerCase())

/**
 * Whether a signature for `signed` counts for an image that was asked for by `reference`. Some signatures have no name.
 * A digest beside a tag does not excuse the tag (containers/image, signature/policy_reference_match.go).
 */
export function matchesIdentity(
  identity: SignedIdentity,
  reference: Reference,
  signed: Reference | undefined,
): boolean {
  if (identity.type === 'matchDigest' || (identity.type === 'matchSigned' && !signed)) return true
  if (!signed) return false
  const sameRepository = (a: Reference, b: Reference): boolean => repositoryOf(a) === repositoryOf(b)
  // The signature covers the digest anyway, so beside a tag it need not be in the signed name.
  const isSameReference = (a: Reference, b: Reference): boolean =>
    (b.tag ?? b.digest) !== undefined &&
    sameRepository(a, b) &&
    a.tag === b.tag &&
    (b.digest === undefined || a.digest === b.digest)
  switch (identity.type) {
    case 'matchRepository':
    case 'matchSigned':
      return sameRepository(reference, signed)
    case 'matchExact':
      return isSameReference(reference, signed)
    case 'matchRepoDigestOrExact':
      return reference.tag === undefined ? sameRepository(reference, signed) : isSameReference(reference, signed)
    case 'exactRepository':
      return sameRepository(identity.name, signed)
    case 'exactReference':
      return isSameReference(identity.name, signed)
    case 'remapIdentity': {
      const asked = remapReference(identity, reference)
      return reference.tag === undefined ? sameRepository(asked, signed) : isSameReference(asked, signed)
    }
  }
}

/** The name under which an image is signed. A prefix ends at a slash, or is the whole name without its tag. */
function remapReference(
  { prefix, signedPrefix }: { prefix: string; signedPrefix: string },
  reference: Reference,
): Reference {
  const repository = repositoryOf(reference)
  if (repository !== prefix && !repository.startsWith(`${prefix}/`)) return reference
  const { tag, digest } = reference
  const { domain, path } = parseReference(`${signedPrefix}${repository.slice(prefix.length)}`)
  return { domain, path, ...(tag !== undefined && { tag }), ...(digest !== undefined && { digest }) }
}

function requirements(value: unknown, at: string): Requirement[] {
  if (!Array.isArray(value) || value.length === 0) throw new Error(`${at} must be a list of requirements`)
  return value.map((one, index) => requirement(one, `${at}[${index}]`))
}

function requirement(value: unknown, at: string): Requirement {
  const fields = fieldsOf(value, at)
  const { type } = fields
  if (type === 'insecureAcceptAnything' || type === 'reject') {
    fieldsOf(value, at, ['type'])
    return { type }
  }
  if (type !== 'sigstoreSigned')
    throw new Error(
      `${at}.type is ${JSON.stringify(type)}: only insecureAcceptAnything, reject and sigstoreSigned are supported`,
    )
  fieldsOf(value, at, ['type', 'signedIdentity', ...signerFields])
  const identity = identityOf(fields['signedIdentity'], `${at}.signedIdentity`)
  return { type, rule: signerRule(fields, at), identity }
}

function identityOf(value: unknown, at: string): SignedIdentity {
  if (value === undefined) return { type: 'matchRepoDigestOrExact' }
  const fields = fieldsOf(value, at)
  const { type } = fields
  switch (type) {
    case 'matchExact':
    case 'matchRepoDigestOrExact':
    case 'matchRepository':
    case 'matchDigest':
      fieldsOf(value, at, ['type'])
      return { type }
    case 'remapIdentity': {
      fieldsOf(value, at, ['type', 'prefix', 'signedPrefix'])
      return { type, prefix: textOf(fields, 'prefix', at), signedPrefix: textOf(fields, 'signedPrefix', at) }
    }
    case 'exactReference':
    case 'exactRepository': {
      const field = type === 'exactReference' ? 'dockerReference' : 'dockerRepository'
      fieldsOf(value, at, ['type', field])
      return { type, name: parseReference(textOf(fields, field, at)) }
    }
    default:
      throw new Error(`${at}.type is ${JSON.stringify(type)}, which is not supported`)
  }
}
