import { webcrypto, createPrivateKey } from 'node:crypto'
import type * as x509Library from '@peculiar/x509'
import { StatusError } from '#base/errors.js'

/** The library that writes certificates and requests. */
export type X509 = typeof x509Library

let loading: Promise<X509> | undefined

/**
 * Loads the library on first use. It takes some 15 MB and a tenth of a second, and a node creates certificates only
 * when it joins or renews. (`node:crypto` reads them.)
 */
export function x509(): Promise<X509> {
  loading ??= load()
  return loading
}

async function load(): Promise<X509> {
  await import('reflect-metadata')
  const library = await import('@peculiar/x509')
  library.cryptoProvider.set(webcrypto)
  return library
}

/** A key pair on the curve P-256, for ECDSA with SHA-256. All keys of a cluster are of this kind. */
type KeyPair = webcrypto.CryptoKeyPair

export const keyAlgorithm = { name: 'ECDSA', namedCurve: 'P-256' } as const
/** The signature algorithm of all certificates and requests (WebCrypto's names). */
export const signingAlgorithm = { name: 'ECDSA', hash: 'SHA-256' } as const

/** A new key pair from the operating system's generator. */
export function generateKeyPair(): Promise<KeyPair> {
  return webcrypto.subtle.generateKey(keyAlgorithm, true, ['sign', 'verify'])
}

/** The private key as PKCS #8 in PEM (`PRIVATE KEY`). */
export async function privateKeyPem(key: webcrypto.CryptoKey): Promise<string> {
  const der = Buffer.from(await webcrypto.subtle.exportKey('pkcs8', key))
  return `-----BEGIN PRIVATE KEY-----\n${(der.toString('base64').match(/.{1,64}/g) ?? []).join('\n')}\n-----END PRIVATE KEY-----\n`
}

/** Reads a private key on P-256 (PKCS #8 or SEC 1); throws `invalid` for anything else. */
export async function readPrivateKey(pem: string): Promise<webcrypto.CryptoKey> {
  try {
    const der = createPrivateKey(pem).export({ format: 'der', type: 'pkcs8' })
    return await webcrypto.subtle.importKey('pkcs8', der, keyAlgorithm, false, ['sign'])
  } catch (cause) {
    throw new StatusError('invalid', 'not a private key in PEM on the curve P-256', { cause })
  }
}
