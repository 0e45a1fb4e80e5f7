import { X509Certificate } from 'node:crypto'
import { asn1, encodedItems, parseDer, Tag } from './asn1.js'
import { SignatureFault } from './signature-fault.js'

const certificatesMax = 100

/** Extensions of certificates (RFC 5280, section 4.2). */
export const Extension = {
  keyUsage: '2.5.29.15',
  names: '2.5.29.17',
  constraints: '2.5.29.19',
  purposes: '2.5.29.37',
} as const

/** The purposes that a certificate may be used for (`extKeyUsage`). */
export const Purpose = { codeSigning: '1.3.6.1.5.5.7.3.3', timestamping: '1.3.6.1.5.5.7.3.8' } as const
const anyPurpose = '2.5.29.37.0'

/** The short names of attributes in subjects. */
const attributeNames: Readonly<Record<string, string>> = {
  '2.5.4.3': 'CN',
  '2.5.4.5': 'SERIALNUMBER',
  '2.5.4.6': 'C',
  '2.5.4.7': 'L',
  '2.5.4.8': 'ST',
  '2.5.4.9': 'STREET',
  '2.5.4.10': 'O',
  '2.5.4.11': 'OU',
  '2.5.4.17': 'POSTALCODE',
  '0.9.2342.19200300.100.1.25': 'DC',
  '1.2.840.113549.1.9.1': 'E',
}

/** The certificates of a text in PEM, one by one. */
export const certificateBlocks = (pem: string): string[] =>
  pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []

/** The fields of a certificate that `X509Certificate` of Node.js does not have. */
interface CertificateFields {
  /** By object identifier. */
  extensions: ReadonlyMap<string, { isCritical: boolean; value: Buffer }>
  /** The serial number in hexadecimal. */
  serial: string
  /** The issuer's name in DER. */
  issuerName: Buffer
  /** Its own name in DER. */
  subjectName: Buffer
  /** The parts of its own name in order, such as `O` and `Example Inc.` */
  subject: readonly (readonly [name: string, value: string])[]
  /** The object identifier of the algorithm that its issuer signed it with. */
  algorithm: string
}

function readFields(der: Buffer): CertificateFields {
  const { tbsCertificate: body, signatureAlgorithm } = parseDer(der, asn1().x509.Certificate)
  const listed = [...(body.extensions ?? [])]
  const extensions = new Map(
    listed.map((one) => [one.extnID, { isCritical: one.critical, value: Buffer.from(one.extnValue.buffer) }]),
  )
  if (extensions.size !== listed.length) throw new SignatureFault('has an extension twice')
  // The body's sequences are the algorithm, the issuer, the validity, the subject and the key.
  const [, issuerName, , subjectName] = encodedItems(encodedItems(der)[0]).filter(([tag]) => tag === Tag.sequence)
  if (!issuerName || !subjectName) throw new SignatureFault('has another structure')
  return {
    extensions,
    serial: Buffer.from(body.serialNumber).toString('hex'),
    issuerName,
    subjectName,
    subject: [...body.subject]
      .flatMap((set) => [...set])
      .map(({ type, value }) => [attributeNames[type] ?? type, value.toString()] as const),
    algorithm: signatureAlgorithm.algorithm,
  }
}

/** An X.509 certificate. */
export class Certificate {
  readonly fromMs: number
  readonly toMs: number
  private parsed: CertificateFields | undefined

  private constructor(readonly x509: X509Certificate) {
    this.fromMs = Date.parse(x509.validFrom)
    this.toMs = Date.parse(x509.validTo)
  }

  /** Read on first use, so that a policy's certificates load no library when the daemon starts. Throws if damaged. */
  get fields(): CertificateFields {
    return (this.parsed ??= readFields(this.x509.raw))
  }

  /** The value of an extension, as one of the libraries' types. */
  extension<T>(oid: string, type: new () => T): T | undefined {
    const found = this.fields.extensions.get(oid)
    return found && parseDer(found.value, type)
  }

  /** Reads a certificate in DER. Throws for anything else. */
  static read(der: Buffer): Certificate {
    return new Certificate(new X509Certificate(der))
  }

  /** Reads all certificates of a text in PEM. Throws if there is none. */
  static readAll(pem: string): Certificate[] {
    const blocks = certificateBlocks(pem)
    if (blocks.length === 0 || blocks.length > certificatesMax) throw new Error('it has no certificates in PEM format')
    return blocks.map((block) => new Certificate(new X509Certificate(block)))
  }

  /** The subject's alternative names of a kind: e-mail addresses, hosts or URIs. */
  names(kind: 'email' | 'host' | 'uri'): string[] {
    const field = ({ email: 'rfc822Name', host: 'dNSName', uri: 'uniformResourceIdentifier' } as const)[kind]
    const names = this.extension(Extension.names, asn1().x509.SubjectAlternativeName) ?? []
    return [...names].flatMap((name) => name[field] ?? [])
  }

  /** Whether it may be used for one of `Purpose`. A certificate that lists no purposes may be used for everything. */
  allows(purpose: string): boolean {
    const purposes = this.purposes()
    return purposes === undefined || purposes.includes(purpose) || purposes.includes(anyPurpose)
  }

  purposes(): string[] | undefined {
    const purposes = this.extension(Extension.purposes, asn1().x509.ExtendedKeyUsage)
    return purposes && [...purposes]
  }

  /** The name that people see in errors and lists. */
  get title(): string {
    const [name] = [...this.names('email'), ...this.names('uri'), ...this.names('host')]
    return (
      name ??
      (this.fields.subject.map(([type, value]) => `${type}=${value}`).join(', ') || 'a certificate without a name')
    )
  }

  get fingerprint(): string {
    return this.x509.fingerprint256.replaceAll(':', '').toLowerCase()
  }
}
