import { must } from '#base/assert.js'
import { conflict, invalid, notFound } from '#base/errors.js'
import { volumeLocationId } from '#model/data/volume-location.js'
import { byCreation, hasEnded, type MoveRequest, type VolumeMove } from '#model/data/volume-move.js'
import { NodeState, nodeName, type Node } from '#model/node.js'
import type { ControlDeps } from './deps.js'
import { findNodesWithVolume } from './present-volumes.js'
import { MovePlanner } from '../data/moves/plan.js'
import { createMove, endMove } from '../data/moves/transitions.js'
import { resolve, resolveLiveNode } from '../store/resolve.js'
import type { ReadTx } from '../store/store.js'

/** The control API's methods for moves of local volumes. */
export class VolumeMoveControl {
  constructor(private readonly deps: ControlDeps) {}

  list(): VolumeMove[] {
    return this.deps.store.view().list('volumeMove').sort(byCreation)
  }

  async start(request: MoveRequest): Promise<VolumeMove> {
    const { store } = this.deps
    const { volume } = request
    if (volume === '' || volume.includes('/')) throw invalid(`invalid volume name ${JSON.stringify(volume)}`)
    const targetId = resolveLiveNode(store.view(), request.target).id
    const sourceRef = request.source || (await this.findSource(volume, targetId))
    const id = await store.update((tx) => {
      const source = resolve(tx, 'node', sourceRef)
      const target = resolve(tx, 'node', targetId)
      const planned = new MovePlanner(tx, source).planTo([volume], target)
      const problem = findShare(tx, volume, source) ?? (planned.problem || findUnready([source, target]))
      if (problem) throw conflict(`cannot move the volume ${volume}: ${problem}`)
      return createMove(tx, this.deps, planned, 'user')
    })
    return this.get(id)
  }

  async cancel(ref: string): Promise<VolumeMove> {
    const id = await this.deps.store.update((tx) => {
      const [move, second] = ref === '' ? [] : tx.byIdPrefix('volumeMove', ref)
      if (!move || second) throw notFound(`move ${ref} not found`)
      if (move.phase === 'switched' || move.phase === 'done')
        throw conflict(`${move.volumes.join(', ')} is on ${move.targetName} already: move it back instead`)
      if (!hasEnded(move)) endMove(tx, this.deps, move, 'cancelled', 'a user cancelled it')
      return move.id
    })
    return this.get(id)
  }

  private get(id: string): VolumeMove {
    return must(this.deps.store.view().get('volumeMove', id), 'a move is kept after its end')
  }

  /** The node that services use the volume on, else the one that is recorded, else the one that says it has it. */
  private async findSource(volume: string, targetId: string): Promise<string> {
    const view = this.deps.store.view()
    const records = view.byIdPrefix('volumeLocation', volumeLocationId(volume), Infinity)
    const used = records.filter(({ serviceId }) => view.get('service', serviceId))
    const recorded = (used.length > 0 ? used : records).map(({ nodeId }) => nodeId)
    const ids = new Set(recorded.length > 0 ? recorded : await findNodesWithVolume(this.deps, volume))
    const nodes = [...ids].flatMap((id) => view.get('node', id) ?? [])
    const others = nodes.filter(({ id }) => id !== targetId)
    const [only] = others.length > 0 ? others : nodes
    if (others.length > 1)
      throw conflict(`${others.map(nodeName).join(', ')} each have a volume ${volume}: name the node to move it from`)
    if (only) return only.id
    if (view.byName('volume', volume))
      throw invalid(`${volume} is a cluster volume, which follows its tasks and is not copied`)
    throw notFound(`no node is known to have a volume ${volume}: check the name, or name the node to move it from`)
  }
}

function findShare(tx: ReadTx, volume: string, source: Node): string | undefined {
  const records = tx.byIdPrefix('volumeLocation', volumeLocationId(volume), Infinity)
  if (!records.some(({ nodeId, kind }) => nodeId === source.id && kind === 'mounted')) return undefined
  return 'it is a share or belongs to a plugin, so its data is not on the node. Create it on the other node too'
}

function findUnready(nodes: readonly Node[]): string | undefined {
  const node = nodes.find(({ status }) => status.state !== NodeState.ready)
  return node && `${nodeName(node)} is not connected. Wait until skepd runs there`
}
