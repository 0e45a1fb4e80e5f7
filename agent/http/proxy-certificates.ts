import { X509Certificate, createPrivateKey } from 'node:crypto'
import { invalid, messageOf } from '#base/errors.js'
import { groupBy } from '#base/group.js'
import { listSome } from '#base/list-some.js'
import { wildcardOf } from '#model/http/http-certificate.js'
import { idOf } from './proxy-maps.js'
import type { ProxyKeyPair, ProxyState } from './proxy-state.js'

export const certificateListFile = 'certificates.list'
export const certificateDirectory = 'certificates'

/** HAProxy cannot remove its default certificate at run time, so that file keeps its name. */
export const defaultCertificateFile = `${certificateDirectory}/default.pem`

/** A line of the list holds 2,048 words and 64 kB (MAX_CRT_ARGS and CRT_LINESIZE in HAProxy's defaults.h). */
const exclusionsMax = 2_000
const exclusionBytesMax = 64_000

export interface CertificateFile {
  /** The chain and the key. */
  pem: string
  /** The filters of its line in the list. */
  names: string
  /** The ID of the certificate, key and names as they were given. */
  id: string
}

/** By path, the default first. Each other path is made of the ID, so a renewed certificate is a new file. */
export type CertificateFiles = ReadonlyMap<string, CertificateFile>

/**
 * The files of the certificates that can be served, and a sentence for each that cannot. `previous` saves parsing them
 * again. `rejected` has HAProxy's objections by ID.
 */
export function buildCertificateFiles(
  { certificates, defaultCertificate }: Pick<ProxyState, 'certificates' | 'defaultCertificate'>,
  previous: CertificateFiles,
  rejected: ReadonlyMap<string, string>,
): { files: CertificateFiles; problems: string[] } {
  const files = new Map<string, CertificateFile>()
  const problems: string[] = []
  const addFile = (pair: ProxyKeyPair, names: string, fixedPath?: string): boolean => {
    const id = certificateIdOf(pair, names)
    const path = fixedPath ?? `${certificateDirectory}/${id}.pem`
    try {
      const objection = rejected.get(id)
      if (objection !== undefined) throw invalid(objection)
      const known = previous.get(path)
      files.set(path, known?.id === id ? known : { pem: normalizePem(pair), names, id })
      return true
    } catch (thrown) {
      problems.push(
        `cannot serve the certificate for ${fixedPath ? 'clients without a name' : names}: ${messageOf(thrown)}`,
      )
      return false
    }
  }
  if (defaultCertificate) addFile(defaultCertificate, '!*', defaultCertificateFile)
  const served = new Map<string, ProxyKeyPair>()
  for (const certificate of certificates) {
    const names = certificate.names.filter((name) => /^[a-z0-9.:-]+$/.test(name) && !served.has(name))
    if (names.length > 0 && addFile(certificate, names.join(' ')))
      for (const name of names) served.set(name, certificate)
  }
  // HAProxy prefers a wildcard with ECDSA to an exact name with RSA, unless the wildcard's line excludes the name
  // (configuration.txt, "crt-list").
  const byWildcard = groupBy([...served], ([name]) => wildcardOf(name))
  for (const certificate of certificates) {
    for (const wildcard of certificate.names) {
      if (!/^\*\.[a-z0-9.-]+$/.test(wildcard) || served.has(wildcard)) continue
      const rivals = byWildcard.get(wildcard)?.filter(([, own]) => usesRsa(own) && own !== certificate) ?? []
      const excluded = rivals.map(([name]) => name).sort()
      const tooMany = excluded.splice(countFittingNames(excluded))
      if (addFile(certificate, [wildcard, ...excluded].join(' !'))) served.set(wildcard, certificate)
      if (tooMany.length > 0)
        problems.push(`too many names below ${wildcard} have RSA certificates: use ECDSA for ${listSome(tooMany)}`)
    }
  }
  return { files, problems }
}

function countFittingNames(names: readonly string[]): number {
  let bytes = 0
  return names.slice(0, exclusionsMax).filter((name) => (bytes += name.length + 2) <= exclusionBytesMax).length
}

const knownKeyTypes = new WeakMap<ProxyKeyPair, string | undefined>()

function usesRsa(pair: ProxyKeyPair): boolean {
  if (!knownKeyTypes.has(pair)) knownKeyTypes.set(pair, createPrivateKey(pair.keyPem).asymmetricKeyType)
  return knownKeyTypes.get(pair) === 'rsa'
}

const knownIds = new WeakMap<ProxyKeyPair, { names: string; id: string }>()

function certificateIdOf(pair: ProxyKeyPair, names: string): string {
  const known = knownIds.get(pair)
  if (known?.names === names) return known.id
  const id = idOf(`${names}\n${pair.chainPem}\n${pair.keyPem}`)
  knownIds.set(pair, { names, id })
  return id
}

/** Encodes the chain and the key afresh, so that no other text of a secret reaches HAProxy. */
function normalizePem({ chainPem, keyPem }: ProxyKeyPair): string {
  const blocks = chainPem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []
  const chain = blocks.map((block) => new X509Certificate(block))
  const key = createPrivateKey(keyPem)
  if (!chain[0]) throw invalid('it has no certificate in PEM')
  if (!chain[0].checkPrivateKey(key)) throw invalid('the key belongs to another certificate')
  return [...chain, key.export({ type: 'pkcs8', format: 'pem' })].map((part) => part.toString()).join('')
}
