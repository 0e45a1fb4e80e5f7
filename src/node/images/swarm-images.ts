import { onAbort } from '#base/abort.js'
import { delay, type Clock } from '#base/clock.js'
import { kindOf, messageOf, notFound, unavailable } from '#base/errors.js'
import type { Bucket } from '#base/key-value.js'
import type { Logger } from '#base/log.js'
import { familiarName, type Reference } from '#model/images/image-reference.js'
import { anonymous } from '#registry/credentials.js'
import { explain } from '#registry/errors.js'
import type { Peers } from '#wire/peer/peers.js'
import type { Client } from '#wire/service-table.js'
import type { FindManifestsResponse, ImagesMethods } from '#wire/services/images-service.js'
import { TemporaryError } from '#agent/executor/controller.js'
import type { TaskEvents } from '#agent/executor/task-engine.js'
import { hostPlatform, type Digest } from '#engine/image/descriptor.js'
import type { ImageStore } from '#engine/image/image-store.js'
import type { Progress } from '#engine/image/progress.js'
import { pullImage, type PullRequest } from '#engine/image/registry/pull.js'
import { repositorySource } from '#engine/image/registry/pull-source.js'
import type { PullOptions, Registries } from '#engine/image/registry/registries.js'
import { isShippedImage } from '#model/images/shipped-image.js'
import { BusyHolderError, explainTrackerFailure, isDiskFull } from './blob-fetcher.js'
import { blobService } from './blob-request.js'
import { serveBlob } from './blob-server.js'
import { ImageReporter } from './image-reporter.js'
import { SavedSignatures } from './saved-signatures.js'
import { SwarmSource, type ImageRegistry } from './swarm-source.js'

interface SwarmImagesDeps {
  store: ImageStore
  registries: Registries
  peers: Peers
  events: TaskEvents
  signatures: Bucket<string>
  clock: Clock
  log: Logger
}

/** The report of a node that has just built an image may arrive after the tasks, and that node is often busy. */
const reportWaitMs = 15_000
const reportPollMs = 100
/** How long a node that is up and has an image is asked again. A failed task would roll the service's update back. */
const busyHolderWaitMs = 120_000
const retryMs = 500
const trackerTimeoutMs = 10_000

/** This node's part in sharing images: it pulls those of its tasks through the swarm, and serves what it has. */
export class SwarmImages {
  private readonly signatures: SavedSignatures
  private readonly pulls = new Set<SwarmSource>()
  private member: { tracker: () => Client<ImagesMethods>; reporter: ImageReporter; ended: AbortController } | undefined

  constructor(private readonly deps: SwarmImagesDeps) {
    this.signatures = new SavedSignatures(deps.signatures)
    const server = {
      store: deps.store,
      signatures: this.signatures,
      checkAccess: async (nodeId: string, image: string, signal: AbortSignal) => {
        await this.tracker().checkAccess({ nodeId, image }, { signal, timeoutMs: trackerTimeoutMs })
      },
      isPulling: (name: string, digest: Digest) =>
        [...this.pulls].some(({ image, tagged }) => image === name && tagged === digest),
    }
    deps.peers.serve(blobService, (call) => serveBlob(server, call))
  }

  /** `tracker` throws `unavailable` while this node has no session. */
  begin(tracker: () => Client<ImagesMethods>): void {
    this.end()
    const reporter = new ImageReporter({ ...this.deps, send: (report) => tracker().reportImages(report) })
    this.member = { tracker, reporter, ended: new AbortController() }
    void this.followChanges(reporter, this.member.ended.signal)
  }

  onSession(): void {
    this.member?.reporter.onSession()
  }

  end(): void {
    this.member?.reporter[Symbol.dispose]()
    this.member?.ended.abort()
    this.member = undefined
  }

  /** Like `Registries.pull`, for a name with a tag or a digest. Also throws `TemporaryError`. */
  async pull(reference: Reference, options: PullOptions, progress: Progress, signal: AbortSignal): Promise<void> {
    const { registries } = this.deps
    const registry: ImageRegistry = {
      hasMirrors: registries.endpoints.of(reference.domain).some(({ mirror }) => mirror),
      use: (until, work) =>
        registries.receive(reference, options.credentials ?? anonymous, until, (client, deps) =>
          work(repositorySource(deps, client, reference.path)),
        ),
    }
    await this.retryWhileBusy(() => this.pullFromSwarm({ reference }, registry, progress, signal), signal)
  }

  /**
   * Gets an image that no registry has from other nodes, and gives it no name. `reference` selects the rules for
   * signatures. Throws `notFound` with the reason, `forbidden`, and `TemporaryError`.
   */
  async fetch(id: Digest, reference: Reference, progress: Progress, signal: AbortSignal): Promise<void> {
    await this.retryWhileBusy(() => this.fetchOnce(id, reference, progress, signal), signal)
  }

  private async retryWhileBusy(attempt: () => Promise<void>, signal: AbortSignal): Promise<void> {
    const { clock } = this.deps
    let deadlineMs: number | undefined
    for (;;) {
      try {
        return await attempt()
      } catch (thrown) {
        if (signal.aborted || !(thrown instanceof BusyHolderError)) throw thrown
        deadlineMs ??= clock.monotonicMs() + busyHolderWaitMs
        if (clock.monotonicMs() >= deadlineMs) throw notFound(messageOf(thrown))
      }
      await delay(clock, retryMs, signal)
    }
  }

  /** Throws `BusyHolderError` if a node that has the image is out of reach. */
  private async fetchOnce(id: Digest, reference: Reference, progress: Progress, signal: AbortSignal): Promise<void> {
    const failures = new Set<string>()
    let isUnreachable = false
    for (const { digest: manifest, nodeName } of await this.findManifests(id, reference, signal)) {
      try {
        return await this.pullFromSwarm({ reference, byId: { id, manifest } }, undefined, progress, signal)
      } catch (thrown) {
        signal.throwIfAborted()
        if (thrown instanceof TemporaryError || kindOf(thrown) === 'forbidden' || isDiskFull(thrown)) throw thrown
        isUnreachable ||= thrown instanceof BusyHolderError
        const isWrong = kindOf(thrown) === 'invalid'
        if (isWrong) this.deps.log.warn('the image of a node is damaged', { node: nodeName, image: id, err: thrown })
        failures.add(isWrong ? `the image of node ${nodeName} is damaged: ${messageOf(thrown)}` : messageOf(thrown))
      }
    }
    const reasons = [...failures].join('; ')
    throw isUnreachable ? new BusyHolderError(reasons) : notFound(reasons)
  }

  /** Throws if there is none. */
  private async findManifests(
    id: Digest,
    reference: Reference,
    signal: AbortSignal,
  ): Promise<FindManifestsResponse['manifests']> {
    const { clock } = this.deps
    for (let waitedMs = 0, pauseMs = reportPollMs; ; waitedMs += pauseMs, pauseMs = Math.min(2 * pauseMs, retryMs)) {
      let answer: FindManifestsResponse
      try {
        answer = await this.tracker().findManifests({ image: id }, { signal, timeoutMs: trackerTimeoutMs })
      } catch (thrown) {
        signal.throwIfAborted()
        throw explainTrackerFailure(thrown)
      }
      const { manifests, isComplete } = answer
      if (manifests.length > 0) return manifests
      if (!isComplete) throw new TemporaryError('waiting for nodes to report their images')
      if (waitedMs >= reportWaitMs) {
        // Viewers read this, and could test guesses about a secret file against its id.
        if (isShippedImage(familiarName(reference)))
          throw notFound(
            'no node that is up has these shipped files. Start a node that has them, or deploy the project again',
          )
        throw notFound(
          `no node that is up has ${id}. Start a node that has it, or build or load it again and update the service`,
        )
      }
      await delay(clock, pauseMs, signal)
    }
  }

  private async pullFromSwarm(
    request: Pick<PullRequest, 'reference' | 'byId'>,
    registry: ImageRegistry | undefined,
    progress: Progress,
    signal: AbortSignal,
  ): Promise<void> {
    const { store, registries, peers, clock, log } = this.deps
    const arrivals = registries.pullDeps()
    const tracker = () => this.tracker()
    const deps = { arrivals, content: store.content, signatures: this.signatures, peers, tracker, clock, log }
    const image = request.byId?.id ?? familiarName(request.reference)
    try {
      using source = new SwarmSource(deps, image, registry)
      this.pulls.add(source)
      const wanted = { ...request, platform: hostPlatform(), platformAsked: false, forServices: true }
      await pullImage(arrivals, source, wanted, progress, signal).finally(() => this.pulls.delete(source))
    } catch (thrown) {
      // The source has kept the manifests until now.
      await store.collect()
      throw explain(thrown)
    }
  }

  private tracker(): Client<ImagesMethods> {
    if (!this.member) throw unavailable('this node takes no part in a swarm')
    return this.member.tracker()
  }

  private async followChanges(reporter: ImageReporter, ended: AbortSignal): Promise<void> {
    while (!ended.aborted) {
      using events = this.deps.events.subscribe(({ Type }) => Type === 'image')
      using _listener = onAbort(ended, () => events.close())
      try {
        for await (const _event of events) reporter.onChange()
        return
      } catch {
        // There were too many events at once.
        reporter.onChange()
      }
    }
  }
}
