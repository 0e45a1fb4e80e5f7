import { must } from '#base/assert.js'
import { conflict, invalid } from '#base/errors.js'
import { deepEqual } from '#model/schema/equality.js'
import type { VolumeId } from '#model/ids.js'
import { nodeName } from '#model/node.js'
import { taskName } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { VolumeAvailability, type Volume, type VolumeSpec } from '#model/volume.js'
import type { ControlDeps } from './deps.js'
import { secretOf } from '../data/rules/volume-secrets.js'
import { validateChoice, validateWhole } from '../specs/annotations-validate.js'
import { checkClusterVolumeUnprotected } from '../stacks/rules/protection.js'
import { madeFrom, resolve } from '../store/resolve.js'
import type { ReadTx } from '../store/store.js'

/** The driver gets the name, and the specification limits texts to 128 bytes. */
const namePattern = /^[a-zA-Z0-9][a-zA-Z0-9_.-]{0,127}$/

/** The control API's methods for cluster volumes. The loop in `manager/data/csi` has the drivers carry them out. */
export class VolumeControl {
  constructor(private readonly deps: Pick<ControlDeps, 'store' | 'ids'>) {}

  list(): Volume[] {
    return this.deps.store.view().list('volume')
  }

  get(ref: string): Volume {
    return resolve(this.deps.store.view(), 'volume', ref)
  }

  create(spec: VolumeSpec): Promise<Volume> {
    const id = this.deps.ids.objectId() as VolumeId
    return this.deps.store.update((tx) => {
      validate(spec)
      const missing = spec.secrets.filter(({ secret }) => !secretOf(tx, secret))
      if (missing.length > 0) {
        const names = missing.map(({ secret }) => secret).join(', ')
        throw invalid(`${missing.length === 1 ? 'secret' : 'secrets'} not found: ${names}`)
      }
      const same = tx.byName('volume', spec.name)
      if (same?.pendingDelete)
        throw conflict(`volume ${spec.name} is still being removed: ${same.problem || 'try again'}`)
      if (same) throw conflict(`name conflicts with an existing object: volume ${spec.name} already exists`)
      tx.create('volume', { id, spec, pendingDelete: false, published: [], problem: '' })
      return must(tx.get('volume', id), 'a created volume is there')
    })
  }

  /** Changes the availability and the labels. */
  update(ref: string, version: number, spec: VolumeSpec): Promise<Volume> {
    return this.deps.store.update((tx) => {
      const volume = resolve(tx, 'volume', ref)
      validateChoice('volume availability', spec.availability, VolumeAvailability)
      for (const [field, name] of fixed)
        if (!deepEqual(spec[field], volume.spec[field])) throw invalid(`${name} cannot be updated`)
      const { labels, availability } = spec
      tx.update('volume', madeFrom({ ...volume, spec: { ...volume.spec, labels, availability } }, version))
      return must(tx.get('volume', volume.id), 'an updated volume is there')
    })
  }

  /**
   * The driver deletes it in the background. With `force` the cluster forgets it at once, and the driver keeps what it
   * has.
   */
  async remove(ref: string, force: boolean): Promise<void> {
    await this.deps.store.update((tx) => {
      const volume = resolve(tx, 'volume', ref)
      checkClusterVolumeUnprotected(tx, volume)
      if (force) return tx.remove('volume', volume.id)
      if (volume.pendingDelete) return
      checkUnused(tx, volume)
      tx.update('volume', { ...volume, pendingDelete: true, problem: '' })
    })
  }
}

/** The fields that an update must not change, with their names in Docker's errors. */
const fixed = [
  ['name', 'Name'],
  ['group', 'Group'],
  ['requisite', 'AccessibilityRequirements'],
  ['preferred', 'AccessibilityRequirements'],
  ['driver', 'Driver'],
  ['accessMode', 'AccessMode'],
  ['secrets', 'Secrets'],
  ['requiredBytes', 'CapacityRange'],
  ['limitBytes', 'CapacityRange'],
] as const

function validate(spec: VolumeSpec): void {
  if (spec.name === '') throw invalid('meta: name must be provided')
  if (!namePattern.test(spec.name))
    throw invalid(
      `"${spec.name.slice(0, 200)}" is not a name for a CSI volume: only "[a-zA-Z0-9][a-zA-Z0-9_.-]" are allowed, and 128 characters`,
    )
  // Clients send `local` if their user names none.
  if (spec.driver.name === '' || spec.driver.name === 'local')
    throw invalid('driver must be specified: CSI volumes need a storage driver (CSI)')
  validateChoice('volume availability', spec.availability, VolumeAvailability)
  validateWhole('required size', spec.requiredBytes, 0)
  validateWhole('size limit', spec.limitBytes, 0)
  if (spec.limitBytes > 0 && spec.limitBytes < spec.requiredBytes)
    throw invalid(`the volume cannot have ${spec.requiredBytes} bytes or more, and at most ${spec.limitBytes}`)
}

/** Throws `invalid` with Docker's text and who uses the volume. */
function checkUnused(tx: ReadTx, { id, published }: Volume): void {
  const task = tx.tasksUsing('volume', id).find(({ status }) => status.state <= TaskState.running)
  if (task) throw invalid(`volume is still in use by task ${taskName(task)}: remove its service, or drain the volume`)
  const [entry] = published
  const node = entry && tx.get('node', entry.nodeId)
  if (!entry) return
  const reason = entry.message === '' ? 'wait until it is detached' : entry.message
  throw invalid(`volume is still in use on node ${node ? nodeName(node) : entry.nodeId}: ${reason}`)
}
