import { alignedDelayMs } from '#base/clock.js'
import { kindOf } from '#base/errors.js'
import { getOrCreate } from '#base/get-or-create.js'
import { looksLikeEngineSocket } from '#model/hosts/engine-socket.js'
import { buildFor, pinnedIdsOf, type NameImageOrder } from '#model/images/pinned-image.js'
import { builderIdOf } from '#model/images/planned-build.js'
import { ask, canAnswer, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { deepEqual } from '#model/schema/equality.js'
import type { Service } from '#model/service.js'
import { isPlaced } from '#model/task.js'
import { listNamedBuilds, nameOfBuild, type NamedBuild } from '../stacks/rules/build-names.js'
import { stackOf } from '../stacks/rules/members.js'
import { keptServices } from '../stacks/rules/stack-entries.js'
import type { Jobs } from '../store/loop-jobs.js'
import type { Loop } from '../store/loop-scope.js'
import type { ReadTx } from '../store/store.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../store/store-loop.js'
import type { ReportedImages } from './image-copies.js'

interface ImageNamesDeps extends LoopDeps, AskDeps {
  images: ReportedImages
}

/** How often it looks for nodes that have got an image or a task. */
const checkPeriodMs = 2_000
const retryAfterMs = 20_000
const ordersAtOnceMax = 16

interface WantedName extends NamedBuild {
  /** All builds that stacks have had under the name. */
  ids: Set<string>
  /** The services of the stack that can start containers. */
  launchers: Service[]
}

interface Order {
  key: string
  nodeId: string
  body: NameImageOrder
  /** A node is asked again when it has got the image. */
  hasImage: boolean
}

/**
 * Has nodes give the name of a stack's build to the image that the stack runs, whatever has changed the services. It asks
 * the nodes that have any build of that name, and those on which the stack can start containers. The store has no record
 * of that, so a new leader asks again.
 */
class ImageNames implements LoopHandler {
  readonly name = 'image names'
  readonly ignoresTasks = true
  /** Undefined after services have changed. */
  private wanted: Map<string, WantedName> | undefined
  private readonly done = new Map<string, Order>()
  private readonly orders: Jobs<Order>
  private isCheckDue = false

  constructor(
    private readonly deps: ImageNamesDeps,
    private readonly loop: Loop,
  ) {
    this.orders = loop.jobs({
      atOnce: ordersAtOnceMax,
      run: (order, signal) => this.send(order, signal),
      onFailure: ({ nodeId, body }, err) =>
        deps.log.warn("a node cannot give a stack's build its name", { node: nodeId, image: body.name, err }),
      pauseMs: () => retryAfterMs,
      onEnd: () => void (this.isCheckDue = true),
    })
  }

  reset(): void {
    this.wanted = undefined
  }

  observe(change: StoreChange): void {
    if (change.table !== 'service') return
    if (this.wanted?.size || change.object.spec.task.container?.fixedImage) this.wanted = undefined
  }

  async run(): Promise<void> {
    if (this.wanted && !this.isCheckDue) return
    const view = this.deps.store.view()
    this.wanted ??= listWanted(view)
    this.isCheckDue = false
    const all = [...this.wanted].flatMap(([name, one]) => this.listOrders(view, name, one))
    const orders = new Map(all.map((order) => [order.key, order]))
    this.orders.cancelWhere(({ body }, key) => !deepEqual(body, orders.get(key)?.body))
    for (const [key, order] of this.done) if (!deepEqual(order, orders.get(key))) this.done.delete(key)
    for (const [key, order] of orders) if (!this.done.has(key)) this.orders.start(key, order)
    if (this.wanted.size > 0)
      this.loop.wakeWithin('check', alignedDelayMs(this.deps.clock, checkPeriodMs), () => (this.isCheckDue = true))
  }

  private listOrders(view: ReadTx, name: string, { stack, pinned, ids, launchers }: WantedName): Order[] {
    const { images } = this.deps
    const { taggedAtMs, isOwnBuild = false } = pinned
    const launching = new Set<string>(
      launchers.flatMap(({ id }) => view.tasksByService(id).filter(isPlaced)).map(({ nodeId }) => nodeId),
    )
    const nodeIds = new Set([...launching, ...[...ids].flatMap((id) => images.holdersOf(id))])
    return [...nodeIds].flatMap((nodeId) => {
      const node = view.get('node', nodeId)
      const id = canAnswer(node) ? buildFor(pinned, node.description?.platform)?.id : undefined
      if (id === undefined) return []
      const mustFetch = isOwnBuild && launching.has(nodeId)
      const body = { name, id, builder: builderIdOf(stack), taggedAtMs, isOwnBuild, mustFetch }
      return { key: `${nodeId} ${name}`, nodeId, body, hasImage: images.holdersOf(id).includes(nodeId) }
    })
  }

  private async send(order: Order, signal: AbortSignal): Promise<void> {
    const { key, nodeId, body } = order
    using _allowed = body.mustFetch ? this.deps.images.allow(nodeId, body.id) : undefined
    try {
      await ask(this.deps, nodeId, questions.nameImage, body, signal)
    } catch (thrown) {
      // A large image takes longer than a question stays open, so it is asked again at once.
      if (kindOf(thrown) === 'deadline') return
      // A node of the previous release does not know the order.
      if (kindOf(thrown) !== 'unsupported') throw thrown
    }
    this.done.set(key, order)
  }
}

function listWanted(tx: ReadTx): Map<string, WantedName> {
  const named = listNamedBuilds(tx)
  if (named.size === 0) return new Map()
  const services = tx.list('service')
  const idsByName = new Map<string, Set<string>>()
  for (const { spec } of [...services, ...keptServices(tx)])
    for (const id of pinnedIdsOf(spec.task)) getOrCreate(idsByName, nameOfBuild(spec) ?? '', () => new Set()).add(id)
  const launchers = services.filter(({ spec }) =>
    spec.task.container?.mounts.some(({ type, source }) => type === 'bind' && looksLikeEngineSocket(source)),
  )
  return new Map(
    [...named].map(([name, build]) => [
      name,
      {
        ...build,
        ids: idsByName.get(name) ?? new Set(),
        launchers: launchers.filter((service) => stackOf(service) === build.stack),
      },
    ]),
  )
}

/** The loop that keeps the names of stacks' builds current on the nodes. Start it while leading. */
export function imageNamesLoop(deps: ImageNamesDeps): StoreLoop {
  return new StoreLoop(deps, ImageNames)
}
