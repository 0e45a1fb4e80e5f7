import type { ImageRecord } from '../../image/image-record.js'

/** A step that its holder carries out. */
export interface StepClaim {
  readonly key: string
  /** Ends the claim, with the image of the step if it succeeded. Later calls do nothing. */
  finish(image?: ImageRecord): void
}

/**
 * The steps of one build that were done or are under way, so that stages and platforms with the same steps carry out
 * each only once.
 */
export class SharedSteps {
  private readonly steps = new Map<string, Promise<ImageRecord | undefined>>()

  /** `emptiedMounts` has the keys of the cache mounts that the build has emptied. */
  constructor(readonly emptiedMounts: Set<string> = new Set()) {}

  /** Waits while another stage is at the step. Returns its image, or a claim for the caller to carry it out. */
  async begin(key: string): Promise<ImageRecord | StepClaim> {
    for (let step = this.steps.get(key); step; step = this.steps.get(key)) {
      const image = await step
      if (image) return image
    }
    let resolve: (image: ImageRecord | undefined) => void = () => undefined
    const step = new Promise<ImageRecord | undefined>((resolved) => (resolve = resolved))
    this.steps.set(key, step)
    return {
      key,
      finish: (image) => {
        if (!image && this.steps.get(key) === step) this.steps.delete(key)
        resolve(image)
      },
    }
  }
}
