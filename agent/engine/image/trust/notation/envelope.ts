import { decode, encode, Tagged } from 'cborg'
import { bytesOf, listOf, objectOf } from '../json-parts.js'

const contentType = 'application/vnd.cncf.notary.payload.v1+json'
const prefix = 'io.cncf.notary.'
const signedMessageTag = 18
const timeTag = 1

/** The media types of signatures by Notation, as JWS and as COSE. */
export const envelopeTypes = ['application/jose+json', 'application/cose'] as const

/** A signature by Notation (notaryproject/specifications, signature-specification.md). Nothing in it was verified. */
export interface Envelope {
  /** The bytes that the signature is for: the payload and the attributes, as they were encoded. */
  signed: Buffer
  signature: Buffer
  /** The algorithm's name in JWS, such as `ES256`. */
  algorithm: string
  /** The signer's certificate in DER, then its issuer's certificate, up to the root's. */
  certificates: readonly Buffer[]
  /** The digest of the signed manifest. */
  digest: unknown
  scheme: string
  /** When it was signed, if a signing authority vouches for that time. */
  authenticTimeMs?: number
  expiresAtMs?: number
  /** Names of attributes without which the signature would be misunderstood. An unknown one makes it invalid. */
  critical: readonly string[]
  /** The name of a plugin that has to verify it too. */
  plugin?: string
  /** The timestamp that an authority gave it (RFC 3161). */
  timestamp?: Buffer
}

/** Reads a signature of one of `envelopeTypes`. Throws if it is damaged, or for something else than an image. */
export function readEnvelope(mediaType: string, data: Buffer): Envelope {
  return mediaType === 'application/cose' ? readCose(data) : readJws(data)
}

function readJws(data: Buffer): Envelope {
  const { payload, protected: head, header, signature } = objectOf(JSON.parse(data.toString('utf8')))
  const attributes = objectOf(JSON.parse(bytesOf(head).toString('utf8')))
  const { x5c, [`${prefix}timestampSignature`]: timestamp } = objectOf(header)
  if (attributes['cty'] !== contentType) throw new Error('it is for something else than an image')
  return {
    ...commonParts((name) => attributes[name], bytesOf(payload)),
    signed: Buffer.from(`${String(head)}.${String(payload)}`),
    signature: bytesOf(signature),
    algorithm: String(attributes['alg']),
    certificates: listOf(x5c).map(bytesOf),
    critical: listOf(attributes['crit']).map(String),
    ...(timestamp !== undefined && { timestamp: bytesOf(timestamp) }),
  }
}

/** Numbers of algorithms in COSE. */
const algorithms: ReadonlyMap<unknown, string> = new Map([
  [-7, 'ES256'],
  [-35, 'ES384'],
  [-36, 'ES512'],
  [-37, 'PS256'],
  [-38, 'PS384'],
  [-39, 'PS512'],
])

/** Reads exactly one value. Throws for what signatures do not use, such as a key twice or a list without a length. */
const readCbor = (data: Uint8Array): unknown =>
  decode(data, {
    useMaps: true,
    rejectDuplicateMapKeys: true,
    allowIndefinite: false,
    allowUndefined: false,
    allowBigInt: false,
    allowInfinity: false,
    allowNaN: false,
    tags: Tagged.preserve(signedMessageTag, timeTag),
  })

const isBytes = (value: unknown): value is Uint8Array => value instanceof Uint8Array

function readCose(data: Buffer): Envelope {
  const message = readCbor(data)
  const parts: unknown = message instanceof Tagged && message.tag === signedMessageTag ? message.value : undefined
  const [head, header, payload, signature] = listOf(parts)
  if (!isBytes(head) || !(header instanceof Map) || !isBytes(payload)) throw new Error(structure)
  const attributes = readCbor(head)
  if (!(attributes instanceof Map) || !isBytes(signature)) throw new Error(structure)
  if (attributes.get(3) !== contentType) throw new Error('it is for something else than an image')
  const [chain, critical, timestamp] = [header.get(33), attributes.get(2), header.get(`${prefix}timestampSignature`)]
  const certificates = isBytes(chain) ? [chain] : listOf(chain)
  return {
    ...commonParts((name) => attributes.get(name), Buffer.from(payload)),
    signed: Buffer.from(encode(['Signature1', head, new Uint8Array(), payload])),
    signature: Buffer.from(signature),
    algorithm: algorithms.get(attributes.get(1)) ?? 'unknown',
    certificates: certificates.filter(isBytes).map((one) => Buffer.from(one)),
    critical: listOf(critical).map(String),
    ...(isBytes(timestamp) && { timestamp: Buffer.from(timestamp) }),
  }
}

const structure = 'it has another structure'

type CommonParts = Pick<Envelope, 'digest' | 'scheme' | 'authenticTimeMs' | 'expiresAtMs' | 'plugin'>

function commonParts(attribute: (name: string) => unknown, payload: Buffer): CommonParts {
  const { targetArtifact } = objectOf(JSON.parse(payload.toString('utf8')))
  const [authenticTimeMs, expiresAtMs] = ['authenticSigningTime', 'expiry'].map((name) =>
    timeOf(attribute(`${prefix}${name}`)),
  )
  const plugin = attribute(`${prefix}verificationPlugin`)
  return {
    digest: objectOf(targetArtifact)['digest'],
    scheme: String(attribute(`${prefix}signingScheme`)),
    ...(authenticTimeMs !== undefined && { authenticTimeMs }),
    ...(expiresAtMs !== undefined && { expiresAtMs }),
    ...(typeof plugin === 'string' && { plugin }),
  }
}

/** RFC 3339 in JWS, and seconds in COSE. Throws for anything else, because no time would mean no limit. */
function timeOf(value: unknown): number | undefined {
  if (value === undefined) return undefined
  const seconds = value instanceof Tagged && value.tag === timeTag ? value.value : undefined
  const atMs = typeof seconds === 'number' ? seconds * 1000 : typeof value === 'string' ? Date.parse(value) : NaN
  if (Number.isNaN(atMs)) throw new Error('it has an invalid time')
  return atMs
}
