import { kindOf, messageOf, StatusError } from '#base/errors.js'
import { vulnerabilityLimitLabel } from '#model/engine-api/image-scan.js'
import { isDigest, type Digest } from './descriptor.js'
import type { ImageForRun } from './image-record.js'
import type { ImageStore } from './image-store.js'
import {
  familiarName,
  parseReference,
  repositoryOf,
  withDefaultTag,
  type Reference,
} from '#model/images/image-reference.js'
import { withScannableImage, type ForeignLayers } from './scannable-image.js'
import { MissingProofError, type ImageTrust } from './trust/image-trust.js'

/** The use that a user wants to make of an image. */
export interface ImageUse {
  /** The name or id, as the user wrote it. A name selects the rules for signatures. */
  ref: string
  /** The value of the label that asks for a lower limit of vulnerabilities than the host's. */
  limit?: string | undefined
  /** Whether a build made the image, of inputs that have passed the gate. */
  isStep?: boolean
}

/** Refuses images with severe vulnerabilities. */
interface VulnerabilityLimits {
  /** Throws `forbidden` for a refused image. May scan it first. */
  requireWithinLimit(
    ref: string,
    platform: string | undefined,
    signal: AbortSignal,
    labels?: Record<string, string>,
    severeRemedy?: string,
  ): Promise<void>
}

interface ImageGateDeps {
  store: ImageStore
  trust: ImageTrust
  scans: VulnerabilityLimits
  /** Whether the host has a `vulnerability-limit`. */
  hasLimit: boolean
}

/**
 * The one place that decides whether an image on this host may be used: by containers, their mounts, builds and plugins.
 * It holds each to the signature policies, and then to the limit of vulnerabilities. Methods that admit throw
 * `forbidden` with the reason and the remedy, and errors of a scan. Without policies they read nothing.
 */
export class ImageGate {
  constructor(private readonly deps: ImageGateDeps) {}

  /** Finds the image for a new container or mount. With `id`, the name only selects the rules. Also throws like `ImageStore.find`. */
  async admitForRun(
    use: ImageUse & { platform?: string | undefined; id?: Digest | undefined },
    signal: AbortSignal,
  ): Promise<ImageForRun> {
    const { store } = this.deps
    const { id } = store.find(use.id ?? use.ref, use.platform)
    await this.admit({ ...use, id }, signal)
    // During a scan the name may have moved, and the image may have been removed.
    return store.forRun(id)
  }

  /** Admits the image that `ref` meant when it was looked up. It may mean another one by now. */
  async admit(use: ImageUse & { id: Digest }, signal: AbortSignal): Promise<void> {
    if (use.isStep) return
    this.requireSignature(use.ref, use.id)
    await this.requireWithinLimit(use, signal)
  }

  /** Admits a plugin, whose layers belong to no image. `name` is its source. */
  async admitPlugin(name: Reference, content: ForeignLayers, signal: AbortSignal): Promise<void> {
    const { store, trust, scans, hasLimit } = this.deps
    trust.requireProof(content.manifest.digest, name)
    if (!hasLimit) return
    await withScannableImage(store, content, signal, (id) =>
      // Users do not know the id, and cannot scan an image that is gone again.
      scans.requireWithinLimit(id, undefined, signal, undefined, 'Upgrade the plugin').catch((cause: unknown) => {
        throw new StatusError(kindOf(cause), messageOf(cause).replaceAll(id, familiarName(name)), { cause })
      }),
    )
  }

  /** Whether the image is here, and is refused only until a pull has verified its signature. */
  lacksProof(ref: string, id?: Digest): boolean {
    const image = this.deps.trust.hasPolicy && this.deps.store.lookUp(id ?? ref)
    if (!image || this.isId(ref)) return false
    try {
      this.requireSignature(ref, image.id)
      return false
    } catch (thrown) {
      return thrown instanceof MissingProofError
    }
  }

  /** One accepted name is enough. An image without any name has no rules. */
  private requireSignature(ref: string, id: Digest): void {
    const { trust } = this.deps
    if (!trust.hasPolicy) return
    const refusals: Error[] = []
    for (const name of this.isId(ref) ? this.namesOf(id) : [withDefaultTag(parseReference(ref))]) {
      try {
        trust.requireProof(id, name)
        return
      } catch (thrown) {
        if (!(thrown instanceof StatusError)) throw thrown
        if (thrown instanceof MissingProofError) thrown.message += this.adviseDigest(name, id)
        refusals.push(thrown)
      }
    }
    if (refusals[0]) throw refusals[0]
  }

  /** A pull by a tag that has moved would verify another image than the container's. */
  private adviseDigest(name: Reference, id: Digest): string {
    const inRepository = this.deps.store.namesLeadingTo(id).filter((one) => repositoryOf(one) === repositoryOf(name))
    const byDigest = name.digest === undefined && inRepository.find(({ digest }) => digest !== undefined)
    return byDigest ? `, or if the tag has moved, pull ${familiarName(byDigest)}` : ''
  }

  /** A pull by tag adds a name with the digest, which must not free the image from the rules of its tag. */
  private namesOf(id: Digest): Reference[] {
    const names = this.deps.store.namesLeadingTo(id)
    const tagged = new Set(names.filter(({ tag }) => tag !== undefined).map(repositoryOf))
    return names.filter((name) => name.tag !== undefined || !tagged.has(repositoryOf(name)))
  }

  private isId(ref: string): boolean {
    return isDigest(ref) || /^(sha256:[0-9a-f]+|[0-9a-f]{64})$/.test(ref) || this.deps.store.isIdReference(ref)
  }

  private async requireWithinLimit({ ref, id, limit }: ImageUse & { id: Digest }, signal: AbortSignal): Promise<void> {
    const { store, scans, hasLimit } = this.deps
    if (!hasLimit && limit === undefined) return
    const labels = limit === undefined ? undefined : { [vulnerabilityLimitLabel]: limit }
    try {
      // A refusal has the user's name for the image, as long as it leads there.
      await scans.requireWithinLimit(store.lookUp(ref)?.id === id ? ref : id, undefined, signal, labels)
    } catch (cause) {
      if (kindOf(cause) !== 'notFound' || store.byId(id)) throw cause
      const why = `${id} was removed, so it cannot be checked for vulnerabilities: pull or load it again`
      throw new StatusError('forbidden', `image ${ref} was refused: ${why}`, { cause })
    }
  }
}
