import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Digest } from '#engine/image/descriptor.js'
import { parseReference } from '#model/images/image-reference.js'
import type { ImageTrust, Proof } from '#engine/image/trust/image-trust.js'
import type { FakeRegistry } from '../registries/fake-registry.js'
import { TestRegistryClient } from '../registries/registry-client.js'

/** Where the signing tools wrote their signatures. Signatures in cosign's old format name it. */
export const signedAt = '127.0.0.1:5077'

export const signatureFile = (name: string): string => join(import.meta.dirname, '../../data/signatures', name)

/**
 * Adds the image `team/web:1`, which always has the same digest, to a registry, with what a signing tool stored beside
 * it. The files are copies of registries after `cosign` 3.1.1 and `notation-go` 1.3.2 had signed. Returns its digest.
 */
export function addSignedImage(registry: FakeRegistry, ...signatures: string[]): Digest {
  const layers = [[{ name: 'hello', content: 'hello' }]]
  // Compressed layers would depend on the version of zlib.
  const { digest } = registry.addImage('team/web', '1', { packing: 'none', layers }).manifest
  for (const name of signatures) {
    const { manifests, blobs } = JSON.parse(readFileSync(signatureFile(`${name}.json`), 'utf8')) as {
      manifests: Record<string, [type: string, text: string]>
      blobs: Record<string, string>
    }
    for (const [place, [type, text]] of Object.entries(manifests))
      registry.manifests.set(`team/web/${place}`, { type, data: Buffer.from(text) })
    for (const data of Object.values(blobs)) registry.putBlob(Buffer.from(data, 'base64'))
  }
  return digest
}

/** Pulls `team/web:1` as far as its signatures are concerned. `digest` is the digest of its manifest. */
export async function checkImage(
  trust: ImageTrust,
  registry: FakeRegistry,
  digest: Digest,
): Promise<Proof | undefined> {
  using connection = new TestRegistryClient(registry.host)
  const { client } = connection
  const source = { client, repository: 'team/web', attemptsMax: 1, signal: new AbortController().signal }
  return await trust.check(source, parseReference(`${registry.host}/team/web:1`), [digest])
}
