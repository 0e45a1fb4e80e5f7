import { createPrivateKey, X509Certificate, type KeyObject } from 'node:crypto'
import { invalid } from '#base/errors.js'
import { decodeText } from '#base/text-file.js'
import { isAddressName, isWildcardName } from '#model/http/http-route.js'

/** A user's certificate with its key, as the proxy needs them. */
export interface OwnCertificate {
  leaf: X509Certificate
  /** The certificate, then its issuers in order. */
  chainPem: string
  /** Its issuers in order, with the root if the secret has it. */
  issuersPem: string
  keyPem: string
  notBeforeMs: number
  notAfterMs: number
  /** The secret lacks the certificate that signed the leaf. That is harmless only if it is a root. */
  lacksIssuer: boolean
}

const blocksMax = 20
const chainLengthMax = 64 * 1024
/** OpenSSL's security level 2, the default of distributions, refuses shorter keys. */
const rsaBitsMin = 2048
/** The curves that browsers accept, by OpenSSL's names. */
const curves = ['prime256v1', 'secp384r1', 'secp521r1']

/**
 * Reads certificates and a key from PEM blocks (RFC 7468) in any order. Throws `invalid` with the remedy, and without
 * any of the text.
 */
export function readOwnCertificate(data: Uint8Array): OwnCertificate {
  const blocks = pemBlocksOf(data)
  const certificates = blocks.filter(({ label }) => label === 'CERTIFICATE').map(readCertificate)
  if (certificates.length === 0)
    throw invalid('it has no certificate in PEM: create it from "cat fullchain.pem privkey.pem"')
  const key = readKey(blocks.filter(({ label }) => label.endsWith('PRIVATE KEY')))
  const [leaf] = certificates.filter((one) => one.checkPrivateKey(key)).sort((a, b) => endOf(b) - endOf(a))
  if (!leaf) throw invalid('its private key belongs to none of its certificates')
  const issuers = issuersOf(leaf, certificates)
  // Roots are left out, because a client trusts only those that it has.
  const chainPem = [leaf, ...issuers.filter((one) => !one.checkIssued(one))].join('')
  if (chainPem.length > chainLengthMax) throw invalid(`its certificates have more than ${chainLengthMax} bytes`)
  const keyPem = key.export({ format: 'pem', type: 'pkcs8' }).toString()
  const lacksIssuer = !certificates.some(({ subject }) => subject === leaf.issuer)
  const times = { notBeforeMs: Date.parse(leaf.validFrom), notAfterMs: endOf(leaf) }
  return { leaf, chainPem, issuersPem: issuers.join(''), keyPem, lacksIssuer, ...times }
}

/** Throws `invalid` unless browsers accept the certificate for the name of a route. They ignore the subject. */
export function checkCoversName(leaf: X509Certificate, name: string): void {
  const entries = leaf.subjectAltName?.split(', ') ?? []
  const isCovered = isAddressName(name)
    ? leaf.checkIP(name) !== undefined
    : isWildcardName(name)
      ? entries.some((entry) => entry.toLowerCase() === `dns:${name}`)
      : leaf.checkHost(name, { subject: 'never', partialWildcards: false }) !== undefined
  if (isCovered) return
  if (entries.length === 0)
    throw invalid(`its certificate has no subject alternative name, which browsers need: get one with ${name}`)
  const names = entries.slice(0, 10).map((entry) => entry.replace(/^(DNS|IP Address):/, ''))
  throw invalid(`its certificate is for ${names.join(', ')}${entries.length > 10 ? ', ...' : ''}, not for ${name}`)
}

interface PemBlock {
  label: string
  pem: string
}

function pemBlocksOf(data: Uint8Array): PemBlock[] {
  // DER and PKCS #12 begin with a long sequence.
  if (data[0] === 0x30 && (data[1] ?? 0) >= 0x80)
    throw invalid('it is in a binary format: convert it to PEM, as with "openssl pkcs12 -in FILE -noenc"')
  // `cat` leaves byte-order marks between the blocks, and no line break after a file that lacks its last one.
  const parts = decodeText(Buffer.from(data), 'the secret').split('-----BEGIN ').slice(1)
  if (parts.length > blocksMax) throw invalid(`it has more than ${blocksMax} PEM blocks`)
  return parts.map((part) => {
    const [label = '', body = ''] = part.split('-----', 2)
    const lines = body.split(/[\r\n]+/).map((line) => line.trim())
    return { label, pem: `-----BEGIN ${label}-----\n${lines.filter(Boolean).join('\n')}\n-----END ${label}-----\n` }
  })
}

function readCertificate({ pem }: PemBlock, at: number): X509Certificate {
  try {
    return new X509Certificate(pem)
  } catch (thrown) {
    throw invalid(`its certificate number ${at + 1} is damaged`, thrown)
  }
}

function readKey([block, ...others]: PemBlock[]): KeyObject {
  if (!block) throw invalid('it has no private key: create it from "cat fullchain.pem privkey.pem"')
  if (others.some(({ pem }) => pem !== block.pem)) throw invalid('it has several private keys: keep one')
  if (/ENCRYPTED PRIVATE KEY|Proc-Type: *4,ENCRYPTED/.test(block.pem))
    throw invalid('its private key is encrypted: remove the passphrase with "openssl pkey -in KEY"')
  let key: KeyObject
  try {
    key = createPrivateKey(block.pem)
  } catch (thrown) {
    throw invalid('its private key is damaged', thrown)
  }
  const { modulusLength = 0, namedCurve = '' } = key.asymmetricKeyDetails ?? {}
  if (key.asymmetricKeyType === 'rsa' ? modulusLength >= rsaBitsMin : curves.includes(namedCurve)) return key
  throw invalid(`its private key must be RSA with at least ${rsaBitsMin} bits, or ECDSA on P-256, P-384 or P-521`)
}

/** The issuers of the leaf in order. Intermediates come before roots, and a renewed issuer before its old certificate. */
function issuersOf(leaf: X509Certificate, certificates: readonly X509Certificate[]): X509Certificate[] {
  const isRoot = (one: X509Certificate): boolean => one.checkIssued(one)
  const candidates = certificates.toSorted((a, b) => Number(isRoot(a)) - Number(isRoot(b)) || endOf(b) - endOf(a))
  const chain = [leaf]
  for (const last of chain) {
    const issuer = candidates.find((one) => !chain.includes(one) && last.checkIssued(one))
    if (issuer && !isRoot(last)) chain.push(issuer)
  }
  return chain.slice(1)
}

const endOf = ({ validTo }: X509Certificate): number => Date.parse(validTo)
