/**
 * Finds out, beside a deployment, which of the images that it keeps have newer ones. No answer is needed. It is for `--plan`,
 * and for a user who has expected a change and gets none.
 */
import { withTimeout } from '#base/clock.js'
import { listSome } from '#base/list-some.js'
import { askRegistries } from '#client/service-images.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import { withoutDigest } from '#model/images/image-reference.js'
import type { Context } from '../../context.js'
import type { Target } from '../settle-images.js'
import { findNewer } from './keep-versions.js'
import { imageOf, listBases, listRunning } from './known-images.js'

/** How long after the question a plan may still wait for the answer. */
const waitsMs = { 'only-plan': 3_000, unchanged: 1_000 } as const

/** Disposing of it withdraws the question. */
export class NewerImages implements Disposable {
  private readonly over = new AbortController()
  private asked: { sinceMs: number; answer: Promise<void> } | undefined
  /** Undefined until the answer has come. */
  private outdated: string[] | undefined

  constructor(private readonly context: Context) {}

  /** Only the first call asks. */
  ask(present: readonly SwarmService[]): void {
    const images = present.flatMap(({ Spec: spec }) => {
      const mayPull = spec?.TaskTemplate?.ContainerSpec?.Skep?.PullPolicy !== 'never'
      return [...listRunning(spec).filter((image) => mayPull || image !== imageOf(spec)), ...listBases(spec)]
    })
    this.asked ??= {
      sinceMs: this.context.clock.monotonicMs(),
      answer: this.findOutdated([...new Set(images)]).catch(() => undefined),
    }
  }

  /** The note for the plan of a deployment, if the answer comes in time. */
  async awaitNotes(targets: readonly Target[], purpose: keyof typeof waitsMs): Promise<string[]> {
    const { clock } = this.context
    const kept = targets.flatMap((target) => target.kept ?? [])
    const leftMs = this.asked ? this.asked.sinceMs + waitsMs[purpose] - clock.monotonicMs() : 0
    if (this.asked && !this.outdated && kept.length > 0 && leftMs > 0)
      await withTimeout(clock, leftMs, this.asked.answer, () => new Error('no answer')).catch(() => undefined)
    const tags = [...new Set(this.outdated?.filter((image) => kept.includes(image)).map(withoutDigest))].sort()
    if (tags.length === 0) return []
    const [what, it] = tags.length > 1 ? ['are newer images', 'them'] : ['is a newer image', 'it']
    return [`there ${what} for ${listSome(tags)}. To take ${it}, deploy with --pull always`]
  }

  [Symbol.dispose](): void {
    this.over.abort()
  }

  private async findOutdated(images: readonly string[]): Promise<void> {
    const lookUp = await askRegistries(this.context, images.map(withoutDigest), images, this.over.signal)
    const newer = await Promise.all(
      images.map((image) => findNewer(lookUp, withoutDigest(image), image).catch(() => undefined)),
    )
    this.outdated = images.filter((_, at) => newer[at] !== undefined)
  }
}
