import { messageOf } from '#base/errors.js'
import type { Digest } from '../descriptor.js'
import { canonicalName, type Reference } from '#model/images/image-reference.js'
import { matchesIdentity, type SignatureRequirement } from './policy.js'
import type { ImageSignature } from './signature.js'
import { signedImage } from './signatures.js'
import { requireSigner, type Signer } from './signer.js'
import { SignatureFault } from './signature-fault.js'

/** The image whose signatures are checked. */
export interface AskedImage {
  reference: Reference
  /** The digests of its manifest, and of the index that names it. */
  digests: readonly Digest[]
  nowMs: number
}

/** Finds who signed an image. Throws with the reason if the requirement does not accept the signature. */
export function requireAccepted(
  signature: ImageSignature,
  { rule, identity }: Omit<SignatureRequirement, 'type'>,
  { reference, digests, nowMs }: AskedImage,
): Signer {
  const signer = requireSigner(signature, rule, nowMs)
  const image = signedImage(signature)
  if (!image || !digests.includes(image.digest)) throw new SignatureFault('is for another image')
  if (matchesIdentity(identity, reference, image.name)) return signer
  throw new SignatureFault(
    image.name
      ? `is for ${canonicalName(image.name)}: with "signedIdentity": {"type": "matchRepository"}, the policy accepts all tags of a repository`
      : 'names no image, as those of cosign 3: with "signedIdentity": {"type": "matchDigest"}, the policy accepts it',
  )
}

/** The first result of `accept`. Throws with all reasons if none is accepted. */
export function firstAccepted<S, T>(signatures: readonly S[], accept: (signature: S) => T): T {
  const faults: unknown[] = []
  for (const signature of signatures) {
    try {
      return accept(signature)
    } catch (thrown) {
      faults.push(thrown)
    }
  }
  const reasons = [...new Set(faults.map(messageOf))]
  if (reasons.length > 1)
    throw new Error(`none of its ${signatures.length} signatures is accepted: ${reasons.join('; ')}`)
  const [fault] = faults
  throw new Error(fault instanceof SignatureFault ? `its signature ${fault.predicate}` : reasons[0])
}
