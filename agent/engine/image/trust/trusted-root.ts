import { messageOf } from '#base/errors.js'
import type { Authorities, Period } from './authorities.js'
import { Certificate } from './certificate.js'
import { bytesOf, listOf, objectOf } from './json-parts.js'
import { readKey, type TrustedKey } from './trusted-key.js'

const rootType = 'application/vnd.dev.sigstore.trustedroot'
const authoritiesMax = 100

/** The authorities and transparency logs of an instance of Sigstore. */
export interface TrustedRoot {
  authorities: Authorities
  logs: readonly TrustedKey[]
  timestamps: Authorities
}

/**
 * Reads the file `trusted_root.json` of an instance of Sigstore (github.com/sigstore/protobuf-specs,
 * sigstore_trustroot.proto). `origin` names it in errors.
 */
export function readTrustedRoot(text: string, origin: string): TrustedRoot {
  try {
    const root = objectOf(JSON.parse(text))
    if (!String(root['mediaType']).startsWith(rootType)) throw new Error(`its mediaType is not ${rootType}`)
    const logs = listOf(root['tlogs'], authoritiesMax).map((one) => {
      const { rawBytes, validFor } = objectOf(objectOf(one)['publicKey'])
      return { ...readKey(bytesOf(rawBytes), 'a key in tlogs'), period: periodOf(validFor) }
    })
    const authorities = chainsOf(root['certificateAuthorities'])
    if (authorities.roots.length === 0 || logs.length === 0)
      throw new Error('it needs certificateAuthorities and tlogs')
    return { authorities, logs, timestamps: chainsOf(root['timestampAuthorities']) }
  } catch (thrown) {
    throw new Error(`${origin} is not a trust root of Sigstore: ${messageOf(thrown)}`, { cause: thrown })
  }
}

/** The last certificate of each chain is its root. */
function chainsOf(value: unknown): Authorities {
  const chains = listOf(value, authoritiesMax).map((one) => {
    const { certChain, validFor } = objectOf(one)
    const certificates = listOf(objectOf(certChain)['certificates']).map((certificate) =>
      Certificate.read(bytesOf(objectOf(certificate)['rawBytes'])),
    )
    return { certificates, period: periodOf(validFor) }
  })
  return {
    roots: chains.flatMap(({ certificates }) => certificates.slice(-1)),
    intermediates: chains.flatMap(({ certificates }) => certificates.slice(0, -1)),
    periods: new Map(
      chains.flatMap(({ certificates, period }) => certificates.slice(-1).map((root) => [root, period])),
    ),
  }
}

/** Without an end, it is still in use. */
function periodOf(value: unknown): Period {
  const { start, end } = objectOf(value ?? {})
  const timeOf = (text: unknown, otherwise: number): number => {
    const atMs = text === undefined ? otherwise : Date.parse(String(text))
    if (Number.isNaN(atMs)) throw new Error(`${JSON.stringify(text)} is not a time`)
    return atMs
  }
  return { fromMs: timeOf(start, -Infinity), toMs: timeOf(end, Infinity) }
}
