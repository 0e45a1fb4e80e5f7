import { Semaphore } from '#base/semaphore.js'
import { mountSpec } from '#model/containers/container-spec.js'
import type { Mount } from '#model/engine-api/container.js'
import { nodeName, type Node } from '#model/node.js'
import { ask, canAnswer } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { HeldStackVolume, StackDataJson } from '#model/stacks/project-paths.js'
import { mayReturnTo } from '#model/stacks/stack-record.js'
import { stackLabel } from '#model/stacks/stack.js'
import { listPastMounts } from '../../data/rules/past-mounts.js'
import type { CopiesDeps } from './list-copies.js'

const askedAtOnce = 64

/** The volumes and directories of a stack, also after its removal. The records speak for the nodes that do not answer. */
export async function listStackData(deps: CopiesDeps, stack: string, signal: AbortSignal): Promise<StackDataJson> {
  const tx = deps.store.view()
  const nodes = tx.list('node')
  const answers = new Map<string, HeldStackVolume[]>()
  const askOne = async (node: Node): Promise<void> => {
    if (!canAnswer(node)) return
    const held = await ask(deps, node.id, questions.stackVolumes, stack, signal).catch(() => undefined)
    if (held) answers.set(node.id, held)
  }
  const limit = new Semaphore(askedAtOnce)
  await Promise.all(nodes.map((node) => limit.run(() => askOne(node), signal)))
  signal.throwIfAborted()
  const isOwn = ({ serviceName }: { serviceName: string }): boolean =>
    serviceName.startsWith(`${stack}_`) &&
    (tx.byName('service', serviceName)?.spec.labels[stackLabel] ?? stack) === stack
  const held = nodes.flatMap((node) =>
    (answers.get(node.id) ?? []).map(({ name, path, isUnusedCopy, createdMs }) => ({
      Name: name,
      Node: nodeName(node),
      Path: path,
      IsUnusedCopy: isUnusedCopy,
      CreatedAt: new Date(createdMs).toISOString(),
    })),
  )
  // A restored swarm is still about to bring back a volume that its node lacks.
  const recorded = tx
    .list('volumeLocation')
    .filter((one) => isOwn(one) && (!answers.has(one.nodeId) || one.restore !== undefined))
    .map(({ volume, nodeName: name }) => ({ Name: volume, Node: name, IsUnusedCopy: false }))
  return {
    Volumes: [...held, ...recorded],
    Directories: tx
      .list('directoryLocation')
      .filter((one) => one.role === 'home' && (one.stack === undefined ? isOwn(one) : one.stack === stack))
      .map((one) => ({ Service: one.serviceName, Node: one.nodeName, Path: one.source, Target: one.target })),
    PastMounts: listPastMounts(tx, stack).map(({ serviceName, mount, written }) => ({
      Service: serviceName,
      Mount: mountSpec.toJson(mount) as Mount,
      ...(written !== undefined && { Path: written }),
    })),
    ...(tx.get('stack', stack)?.revisions.some(mayReturnTo) === false && { HasNeverWorked: true }),
    Unasked: nodes.filter(({ id }) => !answers.has(id)).map(nodeName),
  }
}
