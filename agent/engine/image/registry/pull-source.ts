import type { RegistryClient } from '#registry/client.js'
import type { Ingested } from '../content-store.js'
import type { Descriptor, Digest } from '../descriptor.js'
import type { Manifest } from '../manifest.js'
import { fetchSignatures } from '../trust/found-signatures.js'
import type { SignatureDocument } from '../trust/signatures.js'
import { ingestFromRegistry, type ArrivalDeps, type BlobProgress } from './arrival.js'
import { fetchConfigData, fetchManifest, type Fetched } from './manifests.js'

/** Where a pull gets the parts of an image. It checks everything that has a digest, but not signatures. */
export interface PullSource {
  /** Whether the registry in the image's name is known to have the blobs, unlike those from a mirror. */
  readonly isOrigin: boolean
  fetchManifest(tagOrDigest: string, signal: AbortSignal): Promise<Fetched>
  fetchConfig(manifest: Manifest, signal: AbortSignal): Promise<Buffer>
  ingestBlob(blob: Descriptor, line: BlobProgress, signal: AbortSignal): Promise<Ingested>
  /** `digests` name the image's manifest and the index that lists it. */
  fetchSignatures(digests: readonly Digest[], signal: AbortSignal): Promise<SignatureDocument[]>
}

/** A repository at one address of a registry. */
export function repositorySource(deps: ArrivalDeps, client: RegistryClient, repository: string): PullSource {
  const { attemptsMax } = deps
  return {
    isOrigin: !client.endpoint.mirror,
    fetchManifest: (tagOrDigest, signal) => fetchManifest(client, repository, tagOrDigest, signal),
    fetchConfig: (manifest, signal) => fetchConfigData(client, repository, manifest, attemptsMax, signal),
    ingestBlob: (blob, line, signal) => ingestFromRegistry(deps, client, repository, blob, line, signal),
    fetchSignatures: (digests, signal) => fetchSignatures({ client, repository, attemptsMax, signal }, digests),
  }
}
