import { notFound, unavailable } from '#base/errors.js'
import type { CsiAnswer, CsiRequest } from '#model/data/csi.js'
import { nodeName, NodeState, storageDriverOn } from '#model/node.js'
import { PublishState, type Volume, type VolumePublish } from '#model/volume.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { volumeSecrets } from '../rules/volume-secrets.js'

/** One call of a storage driver that a volume needs. Calls with the same `key` are made one at a time. */
export interface DriverCall {
  key: string
  /** Distinguishes it from the other calls of the volume, for pauses after failures. */
  id: string
  /** Throws the reason why it cannot be made now. `attempt` counts from 0. */
  prepare(tx: ReadTx, attempt: number): { nodeId: string; request: CsiRequest }
  /** Records the success, unless the volume has changed in a way that makes it meaningless. */
  recordSuccess(tx: WriteTx, answer: CsiAnswer): void
  /** Records the reason for users. `isFinal`: the driver has certainly not done it. */
  recordFailure(tx: WriteTx, reason: string, isFinal: boolean): void
}

/** The calls that a volume needs next, in order. */
export function callsOf(volume: Volume): DriverCall[] {
  // Also if it is being removed: an interrupted call may have created it, and deleting needs the id in the answer.
  if (!volume.info) return [create(volume)]
  const calls = volume.published.flatMap((entry) => publishCallFor(volume, entry) ?? [])
  return volume.pendingDelete && volume.published.length === 0 ? [remove(volume)] : calls
}

function create(volume: Volume): DriverCall {
  const { id, spec } = volume
  return {
    key: id,
    id: 'create',
    prepare: (tx, attempt) => ({
      nodeId: controllerOf(tx, spec.driver.name, attempt),
      request: {
        call: 'create',
        driver: spec.driver.name,
        secrets: volumeSecrets(tx, volume),
        name: spec.name,
        parameters: spec.driver.options,
        accessMode: spec.accessMode,
        requiredBytes: spec.requiredBytes,
        limitBytes: spec.limitBytes,
        requisite: spec.requisite,
        preferred: spec.preferred,
      },
    }),
    recordSuccess(tx, { info }) {
      const current = tx.get('volume', id)
      if (current && !current.info && info) tx.update('volume', { ...current, info, problem: '' })
    },
    recordFailure(tx, reason, isFinal) {
      const current = tx.get('volume', id)
      if (current?.pendingDelete && isFinal) tx.remove('volume', id)
      else noteProblem(tx, current, reason)
    },
  }
}

function remove(volume: Volume): DriverCall {
  const { id, spec, info } = volume
  return {
    key: id,
    id: 'delete',
    prepare: (tx, attempt) => ({
      nodeId: controllerOf(tx, spec.driver.name, attempt),
      request: {
        call: 'delete',
        driver: spec.driver.name,
        secrets: volumeSecrets(tx, volume),
        volumeId: info?.volumeId ?? '',
      },
    }),
    recordSuccess: (tx) => {
      if (tx.get('volume', id)) tx.remove('volume', id)
    },
    recordFailure: (tx, reason) => noteProblem(tx, tx.get('volume', id), reason),
  }
}

/** The call that brings a volume to a node, or takes it away. Undefined if there is nothing to do. */
function publishCallFor(volume: Volume, entry: VolumePublish): DriverCall | undefined {
  const { id, spec, info } = volume
  const { nodeId, csiNodeId, state } = entry
  const { name: driver } = spec.driver
  const volumeId = info?.volumeId ?? ''
  /** Replaces the entry if it still has the state that the call was made for, or removes it. */
  const change = (tx: WriteTx, next: Partial<VolumePublish> | undefined): void => {
    const current = tx.get('volume', id)
    const at = current?.published.findIndex((one) => one.nodeId === nodeId && one.state === state) ?? -1
    const old = current?.published[at]
    if (!current || !old) return
    if (next && Object.entries(next).every(([name, value]) => old[name as keyof VolumePublish] === value)) return
    tx.update('volume', {
      ...current,
      published: current.published.toSpliced(at, 1, ...(next ? [{ ...old, ...next }] : [])),
    })
  }
  const recordFailure: DriverCall['recordFailure'] = (tx, message) => change(tx, { message })
  const callId = `${state} ${nodeId}`
  switch (state) {
    case PublishState.pendingPublish:
      return {
        key: id,
        id: callId,
        prepare: (tx, attempt) => ({
          nodeId: controllerOf(tx, driver, attempt),
          request: {
            call: 'publish',
            driver,
            secrets: volumeSecrets(tx, volume),
            volumeId,
            csiNodeId,
            accessMode: spec.accessMode,
            volumeContext: info?.volumeContext ?? {},
            ...(entry.readOnly && { readOnly: true }),
          },
        }),
        recordSuccess: (tx, { publishContext = {} }) =>
          change(tx, { state: PublishState.published, publishContext, message: '' }),
        recordFailure,
      }
    case PublishState.pendingNodeUnpublish:
      return {
        // The node's part of the driver does this, so it does not hold up the controller part.
        key: `${id}/${nodeId}`,
        id: callId,
        prepare: () => ({ nodeId, request: { call: 'release', id } }),
        recordSuccess: (tx) => change(tx, { state: PublishState.pendingUnpublish, message: '' }),
        recordFailure,
      }
    case PublishState.pendingUnpublish:
      return {
        key: id,
        id: callId,
        prepare: (tx, attempt) => ({
          nodeId: controllerOf(tx, driver, attempt),
          request: { call: 'unpublish', driver, secrets: volumeSecrets(tx, volume), volumeId, csiNodeId },
        }),
        recordSuccess: (tx) => change(tx, undefined),
        recordFailure,
      }
    case PublishState.published:
      return undefined
  }
}

function noteProblem(tx: WriteTx, volume: Volume | undefined, problem: string): void {
  if (volume && volume.problem !== problem) tx.update('volume', { ...volume, problem })
}

/**
 * The manager whose driver creates and attaches volumes: the leader, or after a failure another one. Workers are never
 * asked, because they may not see the volumes' secrets. Throws `notFound` with the remedy.
 */
function controllerOf(tx: ReadTx, driver: string, attempt: number): string {
  const managers = tx.managers()
  const able = managers.filter((node) => storageDriverOn(node, driver)?.controller)
  if (able.length === 0)
    throw notFound(
      `no manager has the storage driver ${driver}: install it on the managers, and on the nodes that use it`,
    )
  const ready = able
    .filter(({ status }) => status.state === NodeState.ready)
    .sort((a, b) => Number(b.managerStatus?.leader) - Number(a.managerStatus?.leader))
  const chosen = ready[attempt % ready.length]
  if (!chosen)
    throw unavailable(`the managers with the storage driver ${driver} are down: ${able.map(nodeName).join(', ')}`)
  return chosen.id
}
