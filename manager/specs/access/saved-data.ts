import type { MountSpec } from '#model/containers/container-spec.js'
import { mountSource } from './references.js'
import { checkNeeds } from './refusal.js'
import { allow } from './rules.js'
import type { ReadTx } from '../../store/store.js'

/** Throws a `Refusal` unless the stack's deployers could read a mount's data with a service of their own. */
export function checkMayReadSavedMount(tx: ReadTx, stack: string, service: string, mount: MountSpec): void {
  const context = { tx, stack, name: service }
  // Options can bind any directory of the host to a volume that has the stack's name.
  const hasOptions = Object.keys(mount.volume?.driver?.options ?? {}).length > 0
  checkNeeds(context, 'service', [
    ...mountSource({ ...mount, readOnly: true }, context),
    ...(hasOptions ? [allow('VolumeOptions')] : []),
  ])
}
