import { createHash, verify } from 'node:crypto'
import type { AlgorithmIdentifier } from '@peculiar/asn1-x509'
import { asn1, contentOf, encodedItems, parseDer, Tag } from './asn1.js'
import { rootsAt, type Authorities, type Period } from './authorities.js'
import { Certificate, Purpose } from './certificate.js'
import { requireChain } from './certificate-chain.js'
import { SignatureFault } from './signature-fault.js'

const Type = {
  signedData: '1.2.840.113549.1.7.2',
  timestamp: '1.2.840.113549.1.9.16.1.4',
  messageDigest: '1.2.840.113549.1.9.4',
  signingCertificate: '1.2.840.113549.1.9.16.2.47',
} as const

const hashes: Readonly<Record<string, string>> = {
  '2.16.840.1.101.3.4.2.1': 'sha256',
  '2.16.840.1.101.3.4.2.2': 'sha384',
  '2.16.840.1.101.3.4.2.3': 'sha512',
}

/**
 * Verifies a timestamp of `stamped` (RFC 3161): the authority's whole response, or only the token in it. Returns the
 * earliest and latest time that it stands for. Throws with the reason if it is not accepted.
 */
export function requireTimestamp(data: Buffer, stamped: Buffer, trust: Authorities): Period {
  const { cms, tsp } = asn1()
  // A response has its status before the token.
  const [first, second] = encodedItems(data)
  const token = first?.[0] === Tag.sequence && second ? second : data
  const { contentType, content } = parseDer(token, cms.ContentInfo)
  if (contentType !== Type.signedData) throw new SignatureFault('is not a signed timestamp')
  const { eContentType, eContent } = parseDer(content, cms.SignedData).encapContentInfo
  if (eContentType !== Type.timestamp || !eContent?.single) throw new SignatureFault('is not a timestamp')
  const text = Buffer.from(eContent.single.buffer)
  const parts = encodedItems(Buffer.from(content))
  const certificates = parts.find(([tag]) => tag === Tag.context0)
  const own = certificates ? encodedItems(certificates).map((der) => Certificate.read(der)) : []
  const [signerInfo] = encodedItems(parts.at(-1))
  const signer = signerOf(signerInfo, text, [...own, ...trust.intermediates, ...trust.roots])

  const { messageImprint: imprint, genTime, accuracy } = parseDer(text, tsp.TSTInfo)
  if (!digestBy(imprint.hashAlgorithm, stamped).equals(Buffer.from(imprint.hashedMessage.buffer)))
    throw new Error('its timestamp is for something else')
  const atMs = genTime.getTime()
  if (!(signer.purposes() ?? []).includes(Purpose.timestamping))
    throw new Error(`the certificate of ${signer.title} is not for timestamps`)
  const intermediates = [...own, ...trust.intermediates]
  requireChain(signer, { roots: rootsAt(trust, atMs), intermediates, atMs, purpose: Purpose.timestamping })
  const { seconds = 0, millis = 0, micros = 0 } = accuracy ?? {}
  // The library gives large numbers as text.
  const accuracyMs = Number(seconds) * 1000 + Number(millis) + Math.ceil(Number(micros) / 1000)
  return { fromMs: atMs - accuracyMs, toMs: atMs + accuracyMs }
}

/** The certificate whose key signed the text. `signerInfo` is a `SignerInfo` of RFC 5652 in DER. */
function signerOf(signerInfo: Buffer | undefined, text: Buffer, candidates: readonly Certificate[]): Certificate {
  const attributes = signerInfo && encodedItems(signerInfo).find(([tag]) => tag === Tag.context0)
  if (!attributes) throw new Error('its timestamp is not signed')
  const { digestAlgorithm: algorithm, signedAttrs, signature } = parseDer(signerInfo, asn1().cms.SignerInfo)
  const valueOf = (type: string): Buffer | undefined => {
    const value = signedAttrs?.find(({ attrType }) => attrType === type)?.attrValues[0]
    return value && Buffer.from(value)
  }
  const digest = valueOf(Type.messageDigest)
  if (!digest || !contentOf(digest).equals(digestBy(algorithm, text))) throw new Error('its timestamp was changed')
  // The attributes are signed as a set, and stored with another tag.
  const attested = Buffer.from(attributes)
  attested[0] = Tag.set
  const found = candidates.find(({ x509 }) =>
    verify(hashOf(algorithm), attested, x509.publicKey, Buffer.from(signature.buffer)),
  )
  if (!found) throw new Error('its timestamp is not by a trusted authority')
  // `ESSCertIDv2` names the certificate, so that none with the same key takes its place. SHA-256 is its default.
  // The type of @peculiar/asn1-ess refuses one that leaves the default out.
  const names = valueOf(Type.signingCertificate)
  if (!names) return found
  const [named] = encodedItems(encodedItems(names)[0])
  const [first, second] = encodedItems(named)
  const [hash, namedDigest] =
    first?.[0] === Tag.sequence ? [hashOf(parseDer(first, asn1().x509.AlgorithmIdentifier)), second] : ['sha256', first]
  if (!contentOf(namedDigest).equals(createHash(hash).update(found.x509.raw).digest()))
    throw new Error('its timestamp names another certificate')
  return found
}

function hashOf({ algorithm }: AlgorithmIdentifier): string {
  const name = hashes[algorithm]
  if (name === undefined) throw new Error(`its timestamp has the unsupported algorithm ${algorithm}`)
  return name
}

const digestBy = (algorithm: AlgorithmIdentifier, data: Buffer): Buffer =>
  createHash(hashOf(algorithm)).update(data).digest()
