import type { Clock } from '#base/clock.js'
import type { ReadTx } from '#manager/store/store.js'
import type { NamedImage } from '#model/images/pinned-image.js'
import { NodeRole, type Node } from '#model/node.js'
import { ask, canAnswer, type AskNode } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'

export interface ImageFinderDeps {
  /** This manager: its id, its copy of the store, and its way to other nodes. Throws if the host is no manager. */
  manager(): { nodeId: string; view: ReadTx; askNode: AskNode }
  /** The image that a name or id means on this host. */
  findHere(name: string): NamedImage | undefined
  clock: Clock
}

/** An image on the node that has it. */
export interface FoundImage extends NamedImage {
  node: Node
}

export interface ImageSearch {
  /** The one that got the name last comes first. */
  found: FoundImage[]
  /** The nodes that have not answered. */
  silent: Node[]
}

/** The most workers that are asked for an image. */
const workersMax = 100
/** A manager's answer decides which build runs, and the manager that has just built is often busy. */
const managerTimeoutMs = 8_000

/** Asks the nodes of a swarm which image a name means to them. */
export class ImageFinder {
  constructor(private readonly deps: ImageFinderDeps) {}

  /** The nodes to ask. `isEveryNode` is false if there are more workers than are asked. */
  listReachable(): { managers: Node[]; workers: Node[]; isEveryNode: boolean } {
    const { view, nodeId } = this.deps.manager()
    const nodes = view.list('node').filter((node) => node.id === nodeId || canAnswer(node))
    const isManager = ({ id, spec }: Node): boolean => id === nodeId || spec.role === NodeRole.manager
    const workers = nodes.filter((node) => !isManager(node))
    return {
      managers: nodes.filter(isManager),
      workers: workers.slice(0, workersMax),
      isEveryNode: workers.length <= workersMax,
    }
  }

  askManagers(name: string): Promise<ImageSearch> {
    return this.askAll(this.listReachable().managers, name, managerTimeoutMs)
  }

  async askAll(nodes: readonly Node[], name: string, timeoutMs?: number): Promise<ImageSearch> {
    const { nodeId, askNode } = this.deps.manager()
    const question = { ...questions.namedImage, ...(timeoutMs !== undefined && { timeoutMs }) }
    const answers = await Promise.allSettled(
      nodes.map(async (node) => {
        const image =
          node.id === nodeId
            ? this.deps.findHere(name)
            : await ask({ askNode, clock: this.deps.clock }, node.id, question, name)
        return image ? [{ ...image, node }] : []
      }),
    )
    return {
      found: answers
        .flatMap((answer) => (answer.status === 'fulfilled' ? answer.value : []))
        .sort((a, b) => b.taggedAtMs - a.taggedAtMs),
      silent: nodes.filter((_, at) => answers[at]?.status === 'rejected'),
    }
  }
}
