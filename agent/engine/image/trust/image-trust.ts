import { rfc3339, type Clock } from '#base/clock.js'
import type { Bucket } from '#base/key-value.js'
import { invalid, messageOf, StatusError } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { RecentEntries } from '#base/recent-entries.js'
import type { ImageVerification } from '#model/engine-api/image-signature.js'
import type { Digest } from '../descriptor.js'
import { canonicalName, familiarName, repositoryOf, type Reference } from '#model/images/image-reference.js'
import { checkedSignatures, type Need } from './checked-signatures.js'
import { fetchSignatures, readSignatures, type FoundSignatures } from './found-signatures.js'
import type { Envelope } from './notation/envelope.js'
import { notationRule, type NotationPolicy, type NotationRule } from './notation/trust-policy.js'
import { requireNotation } from './notation/verify.js'
import { matchesIdentity, requirementsFor, type ImagePolicy, type SignatureRequirement } from './policy.js'
import type { ImageSignature } from './signature.js'
import { marksOf, type SignerRule } from './signer.js'
import { signedImage, type SignatureDocument, type SignatureSource } from './signatures.js'
import type { TrustedKey } from './trusted-key.js'
import { firstAccepted, requireAccepted, type AskedImage } from './verdict.js'

/** The rules that an image met when it was pulled. It is stored, and read when containers start. */
export interface Proof {
  /** Identifies each rule. For one with a key, it is the key's fingerprint. */
  keys: string[]
  /** When its signature expires. */
  expiresAtMs?: number
  /**
   * The names under which the accepted signers signed the image, so that a proof for one tag does not count for
   * another. Absent if only the signer was verified: the proof then counts for the whole repository, until the next pull.
   */
  signed?: SignedName[]
}

interface SignedName {
  /** The signer, as in `Proof.keys`. */
  mark: string
  /** Some signatures have no name. */
  name?: Reference
}

/** The refusal of an image whose signature this host has not seen. The registry may have one that is accepted. */
export class MissingProofError extends StatusError {
  constructor(name: Reference, why: string) {
    super('forbidden', `image ${familiarName(name)} was refused: ${why}`)
  }
}

/** The policies that decide which images may run. Without any, all images may. */
export interface TrustPolicies {
  policy?: ImagePolicy
  notation?: NotationPolicy
}

interface ImageTrustDeps {
  bucket: Bucket<Proof>
  clock: Pick<Clock, 'nowMs'>
  log?: Logger
}

const proofsMax = 100_000
const signedNamesMax = 1_000

/**
 * Decides which images may be pulled and run. The result of the check at a pull is stored, so that containers start
 * without asking the registry.
 */
export class ImageTrust {
  private readonly proofs: RecentEntries<Proof>

  constructor(
    private readonly deps: ImageTrustDeps,
    readonly policies: TrustPolicies = {},
  ) {
    this.proofs = new RecentEntries(deps.bucket, proofsMax)
  }

  get hasPolicy(): boolean {
    return this.policies.policy !== undefined || this.policies.notation !== undefined
  }

  /**
   * Verifies an image before its content is downloaded. `digests` are the digests of its manifest and of the index that
   * names it. Throws `forbidden` if a policy refuses it, and errors of the registry.
   */
  check(source: SignatureSource, reference: Reference, digests: readonly Digest[]): Promise<Proof | undefined> {
    return this.checkWith(() => fetchSignatures(source, digests), reference, digests)
  }

  /** Like `check`, with signatures from anywhere. `fetch` is called only if a policy asks for them. */
  async checkWith(
    fetch: () => Promise<SignatureDocument[]>,
    reference: Reference,
    digests: readonly Digest[],
  ): Promise<Proof | undefined> {
    const needs = this.needsOf(reference)
    if (needs.length === 0) return undefined
    const found = await readSignatures(await fetch())
    return this.prove(needs, found, { reference, digests, nowMs: this.deps.clock.nowMs() })
  }

  /**
   * Reports who signed an image, and whether it is accepted: by these keys, or without them by the policies. Throws
   * `invalid` if there is neither.
   */
  async examine(
    source: SignatureSource,
    reference: Reference,
    digests: readonly Digest[],
    keys: readonly TrustedKey[],
  ): Promise<Pick<ImageVerification, 'Accepted' | 'Reason' | 'Signatures'>> {
    const rule: SignerRule = { signer: { type: 'keys', keys } }
    const asked = { reference, digests, nowMs: this.deps.clock.nowMs() }
    let needs: Need[]
    try {
      needs =
        keys.length > 0
          ? [{ type: 'sigstore', requirement: { type: 'sigstoreSigned', rule, identity: { type: 'matchSigned' } } }]
          : this.needsOf(reference)
    } catch (thrown) {
      return { Accepted: false, Reason: messageOf(thrown), Signatures: [] }
    }
    if (needs.length === 0)
      throw invalid(
        `no policy of this host asks for signatures of ${familiarName(reference)}: name a key that has to have signed it`,
      )
    const found = await readSignatures(await fetchSignatures(source, digests))
    const Signatures = checkedSignatures(needs, found, asked)
    try {
      this.prove(needs, found, asked)
      return { Accepted: true, Signatures }
    } catch (thrown) {
      return { Accepted: false, Reason: messageOf(thrown), Signatures }
    }
  }

  /** Throws `forbidden` with the reason if the image does not meet a need. */
  private prove(needs: readonly Need[], found: FoundSignatures, asked: AskedImage): Proof {
    const signed: SignedName[] = []
    const proof: Proof = { keys: [], signed }
    for (const need of needs) {
      try {
        const { mark, expiresAtMs } =
          need.type === 'sigstore'
            ? proveSigstore(need.requirement, found.sigstore, asked)
            : this.proveNotation(need.rule, found.notation, asked)
        proof.keys.push(mark)
        if (need.type === 'sigstore') signed.push(...signedNames(need.requirement.rule, found.sigstore, asked))
        if (expiresAtMs !== undefined) proof.expiresAtMs = expiresAtMs
      } catch (thrown) {
        throw refusal(asked.reference, messageOf(thrown), thrown)
      }
    }
    return proof
  }

  private proveNotation(rule: NotationRule, found: readonly Envelope[], asked: AskedImage): MetRule {
    const { reference, digests, nowMs } = asked
    const warn = (problem: string): void =>
      this.deps.log?.warn('a signature does not meet the trust policy, which only logs it', {
        image: canonicalName(reference),
        policy: rule.name,
        problem,
      })
    if (found.length > 0) {
      const { expiresAtMs } = firstAccepted(found, (one) => requireNotation(one, digests, rule, nowMs, warn))
      return { mark: rule.mark, ...(expiresAtMs !== undefined && { expiresAtMs }) }
    }
    const problem = `the trust policy "${rule.name}" asks for a signature by Notation, and it has none`
    if (rule.needsSignature) throw new Error(problem)
    warn(problem)
    return { mark: rule.mark }
  }

  /** Stores the result of `check`. Signed names of earlier pulls stay, because several indexes may share an image. */
  async remember(imageId: Digest, reference: Reference, proof: Proof | undefined): Promise<void> {
    if (!proof) return
    const key = keyOf(imageId, reference)
    const all = [...(proof.signed ?? []), ...(this.proofs.get(key)?.signed ?? [])]
    const distinct = new Map(all.map((one) => [`${one.mark} ${one.name ? canonicalName(one.name) : ''}`, one]))
    await this.proofs.put(key, { ...proof, signed: [...distinct.values()].slice(0, signedNamesMax) })
  }

  /**
   * Throws `forbidden` unless the policies accept the image under this name, by what its pulls have stored. It is a
   * `MissingProofError` if another pull may help.
   */
  requireProof(imageId: Digest, name: Reference): void {
    const proof = this.proofs.get(keyOf(imageId, name)) ?? { keys: [] }
    const { keys, expiresAtMs = Infinity } = proof
    for (const need of this.needsOf(name)) {
      const isMet =
        need.type === 'sigstore' ? meetsRequirement(proof, need.requirement, name) : keys.includes(need.rule.mark)
      if (!isMet) throw new MissingProofError(name, 'its signature was not verified on this host: pull it again')
      if (need.type === 'notation' && this.deps.clock.nowMs() >= expiresAtMs)
        throw new MissingProofError(name, `its signature expired on ${rfc3339(expiresAtMs)}: sign and pull it again`)
    }
  }

  /** The signatures that the policies ask for. Throws `forbidden` for a name that they reject. */
  private needsOf(reference: Reference): Need[] {
    const { policy, notation } = this.policies
    const requirements = policy ? requirementsFor(policy, reference) : []
    if (requirements.some(({ type }) => type === 'reject'))
      throw refusal(
        reference,
        `the signature policy rejects ${canonicalName(reference)}: use another image, or change the policy`,
      )
    const needs = requirements.flatMap((one): Need[] =>
      one.type === 'sigstoreSigned' ? [{ type: 'sigstore', requirement: one }] : [],
    )
    if (!notation) return needs
    const rule = notationRule(notation, reference)
    if (!rule) throw refusal(reference, `the trust policy of Notation has no rule for ${repositoryOf(reference)}`)
    return rule === 'skip' ? needs : [...needs, { type: 'notation', rule }]
  }
}

/** A rule that an image met, by its mark in a `Proof`. */
interface MetRule {
  mark: string
  expiresAtMs?: number
}

function proveSigstore(
  requirement: SignatureRequirement,
  found: readonly ImageSignature[],
  asked: AskedImage,
): MetRule {
  if (found.length === 0) throw new Error('the signature policy asks for a signature, and it has none')
  return { mark: firstAccepted(found, (one) => requireAccepted(one, requirement, asked)).mark }
}

function refusal(reference: Reference, why: string, cause?: unknown): StatusError {
  return new StatusError('forbidden', `image ${familiarName(reference)} was refused: ${why}`, { cause })
}

/** All names under which the signers of a rule signed the image. */
function signedNames(rule: SignerRule, found: readonly ImageSignature[], asked: AskedImage): SignedName[] {
  return found.flatMap((signature) => {
    try {
      const { mark } = requireAccepted(signature, { rule, identity: { type: 'matchDigest' } }, asked)
      const name = signedImage(signature)?.name
      return [{ mark, ...(name && { name }) }]
    } catch {
      // Anybody who can push may add signatures of their own.
      return []
    }
  })
}

function meetsRequirement({ keys, signed }: Proof, { rule, identity }: SignatureRequirement, name: Reference): boolean {
  const marks = marksOf(rule)
  if (!signed) return marks.some((mark) => keys.includes(mark))
  return signed.some((one) => marks.includes(one.mark) && matchesIdentity(identity, name, one.name))
}

const keyOf = (imageId: Digest, reference: Reference): string => `${imageId} ${repositoryOf(reference)}`
