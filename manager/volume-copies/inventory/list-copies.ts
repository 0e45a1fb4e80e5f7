import { boundText } from '#base/bounded-text.js'
import { messageOf } from '#base/errors.js'
import { Semaphore } from '#base/semaphore.js'
import {
  copyOfHeld,
  copyOfRemoved,
  sortCopies,
  type HeldCopies,
  type HeldCopy,
  type UnaskedPlace,
  type VolumeCopies,
  type VolumeCopy,
} from '#model/data/volume-copy.js'
import { goodCopyOf } from '#model/data/volume-standby.js'
import { NodeState, nodeName, type Node } from '#model/node.js'
import { ask, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { Lineage } from './lineage.js'
import { listBackupCopies } from './list-backups.js'
import type { ReadTx, Store } from '../../store/store.js'
import { findOwnedSinceMs } from '../../stack-copies/rules/removed-stacks.js'

export interface CopiesDeps extends AskDeps {
  store: Store
}

/** The copies on nodes, without the backups. */
export interface NodeCopies extends VolumeCopies {
  lineage: Lineage
  /** The part of `Unasked` that is worth asking again: nodes that have not answered, although they are not down. */
  silent: UnaskedPlace[]
}

const askedAtOnce = 64

/** All copies of a volume. Whatever replaces a volume chooses from this list. */
export async function listCopies(deps: CopiesDeps, volume: string, signal: AbortSignal): Promise<VolumeCopies> {
  return addBackups(deps, await listNodeCopies(deps, volume, signal), signal)
}

export async function addBackups(deps: AskDeps, onNodes: NodeCopies, signal: AbortSignal): Promise<VolumeCopies> {
  const { Copies, Unasked } = await listBackupCopies(deps, onNodes.lineage, signal)
  return { Copies: sortCopies([...onNodes.Copies, ...Copies]), Unasked: [...onNodes.Unasked, ...Unasked] }
}

/** With the name of a `deployer`, it leaves out the removed volumes that were not theirs. */
export async function listNodeCopies(
  deps: CopiesDeps,
  volume: string,
  signal: AbortSignal,
  deployer?: string,
): Promise<NodeCopies> {
  const [tx, askedAtMs] = [deps.store.view(), deps.clock.nowMs()]
  const answers = new Map<string, HeldCopies>()
  const unasked: UnaskedPlace[] = []
  const silent: UnaskedPlace[] = []
  const askOne = async (node: Node): Promise<void> => {
    const note = (list: UnaskedPlace[], reason: string): void =>
      void list.push({ Place: nodeName(node), Reason: boundText(reason) })
    if (node.status.state === NodeState.down) return note(unasked, 'it is down')
    if (node.status.state !== NodeState.ready) return note(silent, 'it is not connected')
    try {
      answers.set(node.id, await ask(deps, node.id, questions.volumeCopies, volume, signal))
    } catch (thrown) {
      note(silent, messageOf(thrown))
    }
  }
  const limit = new Semaphore(askedAtOnce)
  await Promise.all(tx.list('node').map((node) => limit.run(() => askOne(node), signal)))
  signal.throwIfAborted()
  const lineage = new Lineage(tx, volume, answers)
  const held = [...answers].flatMap(([nodeId, { copies, removed = [] }]) => {
    const place = { Volume: volume, NodeID: nodeId, NodeName: findName(tx, nodeId) ?? nodeId }
    const shown = removed.filter(
      ({ stack, ageMs }) => deployer === undefined || askedAtMs - ageMs >= findOwnedSinceMs(tx, stack, deployer),
    )
    return [
      ...copies.map((copy) => copyOfHeld(copy, { ...place, HomeID: lineage.homeOfHeld(nodeId, copy) })),
      ...shown.map((copy) => copyOfRemoved(copy, { ...place, HomeID: lineage.homeIds.includes(nodeId) ? nodeId : '' })),
    ]
  })
  return {
    Copies: sortCopies([...held, ...listOutOfReach(lineage)]),
    Unasked: [...unasked, ...silent],
    lineage,
    silent,
  }
}

/** What the store and other nodes know about the nodes that have not answered. */
function listOutOfReach(lineage: Lineage): VolumeCopy[] {
  const { tx, volume, answers, locations, homeIds } = lineage
  const copies: VolumeCopy[] = []
  const add = (copy: HeldCopy, nodeId: string, formerName: string, homeId: string): void => {
    const place = { Volume: volume, NodeID: nodeId, NodeName: findName(tx, nodeId) ?? formerName, HomeID: homeId }
    if (!answers.has(nodeId)) copies.push({ ...copyOfHeld(copy, place), InReach: false })
  }
  for (const homeId of homeIds) {
    const location = locations.find(({ nodeId }) => nodeId === homeId)
    add(
      { kind: 'volume', id: volume, ...(location?.data && { bytes: location.data.bytes }) },
      homeId,
      location?.nodeName ?? homeId,
      homeId,
    )
    const moved = lineage.findDestination(homeId)
    if (moved) add({ kind: 'volume', id: volume }, moved.id, moved.name, homeId)
  }
  for (const standby of tx.standbysOfVolume(volume)) {
    const copy = goodCopyOf(standby)
    if (copy?.volumes.includes(volume))
      add({ kind: 'standby', id: standby.id, timeMs: copy.momentMs }, copy.nodeId, copy.nodeName, standby.primaryId)
  }
  return copies
}

function findName(tx: ReadTx, nodeId: string): string | undefined {
  const node = tx.get('node', nodeId)
  return node && nodeName(node)
}
