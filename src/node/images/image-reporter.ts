import type { Clock, Timer } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import { reportedImagesMax, type ReportImagesRequest } from '#wire/services/images-service.js'
import type { ImageStore } from '#engine/image/image-store.js'
import { imageBlobs } from '#engine/image/index-content.js'

interface ImageReporterDeps {
  store: ImageStore
  send(report: ReportImagesRequest): Promise<unknown>
  clock: Clock
  log: Logger
}

/** Changes within this time after a report share the next one. */
const spacingMs = 100
const retryMs = 2_000

/** Keeps the leader informed of the images that this node can send to others. */
export class ImageReporter implements Disposable {
  /** As JSON. Empty if this session has had no report. */
  private reported = ''
  private sessions = 0
  private isDue = false
  /** A report is on its way, or the pause after it runs. */
  private isBusy = false
  private isClosed = false
  private timer: Timer | undefined

  constructor(private readonly deps: ImageReporterDeps) {}

  /** The leader may be a new one, which knows nothing. */
  onSession(): void {
    this.reported = ''
    this.sessions++
    this.onChange()
  }

  onChange(): void {
    this.isDue = true
    if (!this.isBusy) void this.report()
  }

  [Symbol.dispose](): void {
    this.isClosed = true
    this.timer?.cancel()
  }

  private async report(): Promise<void> {
    this.isBusy = this.isDue && !this.isClosed && this.sessions > 0
    if (!this.isBusy) return
    this.isDue = false
    const { sessions } = this
    let pauseMs = spacingMs
    try {
      const report = listHeldImages(this.deps.store)
      const text = JSON.stringify(report)
      if (text !== this.reported) await this.deps.send(report)
      if (sessions === this.sessions) this.reported = text
    } catch (thrown) {
      this.deps.log.debug('cannot report the images of this node', { err: thrown })
      this.reported = ''
      this.isDue = true
      pauseMs = retryMs
    }
    if (!this.isClosed) this.timer = this.deps.clock.setTimer(pauseMs, () => void this.report())
  }
}

/** Images with names come first, and then the newest. Steps of builds may have layers without an archive. */
export function listHeldImages(store: ImageStore): ReportImagesRequest {
  const named = store.namedImages()
  const images = store
    .list()
    .filter((record) => imageBlobs(record).every((digest) => store.content.has(digest)))
    .sort((a, b) => Number(named.has(b.id)) - Number(named.has(a.id)) || b.addedAtMs - a.addedAtMs)
    .map(({ id, manifest }) => ({ id, manifest: manifest.digest }))
  const documents = store.indexes
    .list()
    .flatMap(({ descriptor, manifests }) => [
      descriptor,
      ...manifests.flatMap((one) => (one.blobs ? [one.descriptor] : [])),
    ])
    .map(({ digest }) => digest)
    .filter((digest) => store.content.has(digest))
  return { images: images.slice(0, reportedImagesMax), documents: documents.slice(-reportedImagesMax) }
}
