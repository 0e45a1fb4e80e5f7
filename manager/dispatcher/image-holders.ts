import type { ReportImagesRequest } from '#wire/services/images-service.js'

/** Different manifests of one image that a node tries, and the holders that are read to find them. */
const manifestsMax = 4
const holdersReadMax = 64

/** Which nodes have which images, by their own reports. It is only in the leader's memory. */
export class ImageHolders {
  /** By the digest of a configuration, manifest or index: its holders, each with its manifest of that image. */
  private readonly holders = new Map<string, Map<string, string>>()
  private readonly digestsByNode = new Map<string, string[]>()
  /** By node: the manifests of which it has sent wrong bytes. */
  private readonly suspects = new Map<string, Set<string>>()

  /** Replaces the node's last report. */
  report(nodeId: string, { images, documents }: ReportImagesRequest): void {
    this.removeReport(nodeId)
    const manifests = new Map(documents.map((digest) => [digest, digest]))
    for (const { id, manifest } of images) manifests.set(id, manifest).set(manifest, manifest)
    for (const [digest, manifest] of manifests)
      this.holders.set(digest, (this.holders.get(digest) ?? new Map<string, string>()).set(nodeId, manifest))
    this.digestsByNode.set(nodeId, [...manifests.keys()])
    // A damaged image that was removed may come back whole.
    const suspected = this.suspects.get(nodeId)
    for (const manifest of suspected ?? []) if (!manifests.has(manifest)) suspected?.delete(manifest)
  }

  forget(nodeId: string): void {
    this.removeReport(nodeId)
    this.suspects.delete(nodeId)
  }

  clear(): void {
    this.holders.clear()
    this.digestsByNode.clear()
    this.suspects.clear()
  }

  /** Includes suspects. */
  nodesWith(digest: string): Iterable<string> {
    return this.holders.get(digest)?.keys() ?? []
  }

  /** Moves a holder to the end of `nodesWith`, so that holders take turns. */
  rotate(digest: string, nodeId: string): void {
    const holders = this.holders.get(digest)
    const manifest = holders?.get(nodeId)
    if (!holders || manifest === undefined) return
    holders.delete(nodeId)
    holders.set(nodeId, manifest)
  }

  /** The holders of an image, without suspects. */
  holdersOf(id: string): string[] {
    return [...(this.holders.get(id) ?? [])].flatMap(([nodeId, manifest]) =>
      this.isSuspect(nodeId, manifest) ? [] : [nodeId],
    )
  }

  /** The different manifests of an image, each with one of its holders. */
  manifestsOf(id: string): Map<string, string> {
    const found = new Map<string, string>()
    let read = 0
    for (const [nodeId, manifest] of this.holders.get(id) ?? []) {
      if (!found.has(manifest)) found.set(manifest, nodeId)
      if (found.size >= manifestsMax || ++read >= holdersReadMax) break
    }
    return found
  }

  /** Ignored unless the node has reported the manifest, which limits what others can make the leader remember. */
  suspect(nodeId: string, manifest: string): void {
    if (!this.holders.get(manifest)?.has(nodeId)) return
    this.suspects.set(nodeId, (this.suspects.get(nodeId) ?? new Set<string>()).add(manifest))
  }

  isSuspect(nodeId: string, manifest: string): boolean {
    return this.suspects.get(nodeId)?.has(manifest) ?? false
  }

  private removeReport(nodeId: string): void {
    for (const digest of this.digestsByNode.get(nodeId) ?? []) {
      const holders = this.holders.get(digest)
      holders?.delete(nodeId)
      if (holders?.size === 0) this.holders.delete(digest)
    }
    this.digestsByNode.delete(nodeId)
  }
}
