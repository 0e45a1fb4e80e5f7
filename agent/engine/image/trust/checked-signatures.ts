import { messageOf } from '#base/errors.js'
import type { CheckedSignature } from '#model/engine-api/image-signature.js'
import { isDigest } from '../descriptor.js'
import { canonicalName } from '#model/images/image-reference.js'
import { Certificate } from './certificate.js'
import type { FoundSignatures } from './found-signatures.js'
import type { NotationRule } from './notation/trust-policy.js'
import { requireNotation } from './notation/verify.js'
import type { SignatureRequirement } from './policy.js'
import { signedImage } from './signatures.js'
import { requireAccepted, type AskedImage } from './verdict.js'

/** A rule that one of an image's signatures has to meet, from the signature policy or Notation's trust policy. */
export type Need = { type: 'sigstore'; requirement: SignatureRequirement } | { type: 'notation'; rule: NotationRule }

/** Lists the signatures of an image: who made each, whether one of the needs accepts it, and if not, the reason. */
export function checkedSignatures(
  needs: readonly Need[],
  found: FoundSignatures,
  asked: AskedImage,
): CheckedSignature[] {
  const sigstore = found.sigstore.map((signature): CheckedSignature => {
    const image = signedImage(signature)
    const verdict = firstVerdict(needs, (need) =>
      need.type === 'sigstore' ? requireAccepted(signature, need.requirement, asked).name : undefined,
    )
    return {
      Format: signature.format,
      Digest: image?.digest ?? '',
      ...(image?.name && { Name: canonicalName(image.name) }),
      ...verdict,
      Signer: verdict.Signer || titleOf(signature.certificates),
    }
  })
  const notation = found.notation.map((envelope): CheckedSignature => {
    const verdict = firstVerdict(needs, (need) =>
      need.type === 'notation'
        ? requireNotation(envelope, asked.digests, need.rule, asked.nowMs, () => undefined).name
        : undefined,
    )
    return {
      Format: 'notation',
      Digest: isDigest(envelope.digest) ? envelope.digest : '',
      ...verdict,
      Signer: verdict.Signer || titleOf(envelope.certificates),
    }
  })
  return [...sigstore, ...notation]
}

type Verdict = Pick<CheckedSignature, 'Signer' | 'Accepted' | 'Reason'>

/** `accept` returns the signer, throws with a reason, or returns undefined for needs of another kind. */
function firstVerdict(needs: readonly Need[], accept: (need: Need) => string | undefined): Verdict {
  let Reason = 'no policy asks for a signature of this kind'
  for (const need of needs) {
    try {
      const Signer = accept(need)
      if (Signer !== undefined) return { Signer, Accepted: true }
    } catch (thrown) {
      Reason = messageOf(thrown)
    }
  }
  return { Signer: '', Accepted: false, Reason }
}

function titleOf([first]: readonly Buffer[]): string {
  try {
    return first ? Certificate.read(first).title : ''
  } catch {
    return ''
  }
}
