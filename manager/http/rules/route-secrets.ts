import { invalid, messageOf } from '#base/errors.js'
import { parseHtpasswd } from '#model/http/htpasswd.js'
import type { SecretSpec } from '#model/secret.js'
import { readOwnCertificate, type OwnCertificate } from '#pki/own-certificate.js'

/** The lines `USER:HASH` in the secret of a route's `basic-auth`. Throws `invalid`. */
export const usersIn: (spec: SecretSpec) => string = cachedReader((data) =>
  [...parseHtpasswd(data)].map(([user, hash]) => `${user}:${hash}\n`).join(''),
)

/** The certificate and key in the secret of a route's `cert`. Throws `invalid`. */
export const certificateIn: (spec: SecretSpec) => OwnCertificate = cachedReader(readOwnCertificate)

/**
 * The warning for a certificate that comes without its issuer. `isLikelyBroken` is set if it says where to download the
 * issuer (RFC 5280, 4.2.2.1), as those of public authorities do, whose roots never sign for a server.
 */
export function findChainGap(spec: SecretSpec): { message: string; isLikelyBroken: boolean } | undefined {
  try {
    const { leaf, lacksIssuer } = certificateIn(spec)
    if (!lacksIssuer) return undefined
    return {
      message: `secret ${spec.name} lacks the issuer of its certificate, and clients such as curl refuse an incomplete chain: add the intermediate, or the root if that signed it`,
      isLikelyBroken: leaf.infoAccess?.includes('CA Issuers') ?? false,
    }
  } catch {
    // A secret without a usable certificate has its own error.
    return undefined
  }
}

/** Reads each secret once, because a thousand routes may share it. */
function cachedReader<T>(read: (data: Uint8Array) => T): (spec: SecretSpec) => T {
  const results = new WeakMap<SecretSpec, { value: T } | { fault: string }>()
  const attempt = ({ driver, templating, data }: SecretSpec): { value: T } | { fault: string } => {
    if (driver || templating) return { fault: 'it has a driver or is a template, which only tasks can use' }
    try {
      return { value: read(data) }
    } catch (thrown) {
      return { fault: messageOf(thrown) }
    }
  }
  return (spec) => {
    const result = results.get(spec) ?? attempt(spec)
    results.set(spec, result)
    if ('fault' in result) throw invalid(result.fault)
    return result.value
  }
}
