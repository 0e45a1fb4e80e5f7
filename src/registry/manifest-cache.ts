import { unlessAborted } from '#base/abort.js'
import { RecentMap } from '#base/recent-map.js'

/** With these two, the cache takes at most 32 MiB. The index of an official image has about 10 KiB. */
const manifestsMax = 512
const manifestBytesMax = 64 * 1024

/** A manifest or index as a registry has sent it, verified by its digest. */
export interface RawManifest {
  digest: string
  data: Buffer
  /** The answer's `Content-Type`, without parameters. */
  type: string
}

export interface ManifestRequest {
  /** The manifest's URL, which ends with a tag or digest. */
  url: URL
  /** Asks with HEAD and the caller's credentials. Undefined if the registry names no digest. */
  readDigest(): Promise<string | undefined>
  download(): Promise<RawManifest>
  signal: AbortSignal
}

/**
 * The manifests that were downloaded lately. Docker Hub counts each GET of a manifest as a pull, but no HEAD:
 * https://docs.docker.com/docker-hub/usage/pulls/
 *
 * A caller gets a kept manifest only after the registry that sent it has confirmed it to this caller, for the same
 * repository. So a moved tag, a deleted image and a wrong or revoked login count at once.
 */
export class ManifestCache {
  /** By URL. A manifest that came by a tag is also kept under the URL with its digest. */
  private readonly kept = new RecentMap<string, RawManifest>(manifestsMax)
  private readonly downloads = new Map<string, Promise<unknown>>()

  /** Throws the errors of the request's functions. */
  async get({ url, readDigest, download, signal }: ManifestRequest): Promise<RawManifest> {
    const running = this.downloads.get(url.href)
    if (running) await unlessAborted(running, signal)
    if (this.kept.get(url.href)) {
      const digest = await readDigest()
      const confirmed = digest === undefined ? undefined : this.kept.get(withDigest(url, digest))
      if (confirmed) return this.keep(url, confirmed)
    }
    const downloaded = download().then((manifest) => this.keep(url, manifest))
    const ended = downloaded.catch(() => undefined)
    this.downloads.set(url.href, ended)
    try {
      return await downloaded
    } finally {
      if (this.downloads.get(url.href) === ended) this.downloads.delete(url.href)
    }
  }

  private keep(url: URL, manifest: RawManifest): RawManifest {
    if (manifest.data.length <= manifestBytesMax)
      for (const key of [url.href, withDigest(url, manifest.digest)]) this.kept.set(key, manifest)
    return manifest
  }
}

function withDigest({ href }: URL, digest: string): string {
  return href.slice(0, href.lastIndexOf('/') + 1) + digest
}
