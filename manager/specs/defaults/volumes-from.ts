/* A client knows what a file mounts, but not the `VOLUME`s of its images. So the leader completes `volumes_from`. */
import type { MountSpec } from '#model/containers/container-spec.js'
import { eachSlot, isDefaultVolume, volumesFromLabel } from '#model/data/default-volumes.js'
import { cleanPath } from '#model/data/task-data.js'
import type { ServiceSpec } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'
import { identifyImage } from './volumes.js'
import type { ReadTx } from '../../store/store.js'

const ownersMax = 50

/**
 * Mounts the default volumes of the first replica of each service that the label names. `findOwner` returns a spec with
 * its default volumes.
 */
export function withVolumesFrom(
  tx: ReadTx,
  spec: ServiceSpec,
  findOwner: (name: string) => ServiceSpec | undefined,
): ServiceSpec {
  const { [volumesFromLabel]: text, ...labels } = spec.labels
  const stack = labels[stackLabel]
  const { container } = spec.task
  if (text === undefined || stack === undefined || !container) return spec
  const present = tx.byName('service', spec.name)?.spec
  // A service that has run without these volumes gets them when it is replaced anyway.
  const waits =
    present !== undefined &&
    !(volumesFromLabel in present.labels) &&
    identifyImage(present.task) === identifyImage(spec.task)
  const mounts = [...container.mounts]
  for (const [key, access] of text.split(',', ownersMax).map((entry) => entry.split(':'))) {
    const owner = findOwner(`${stack}_${key ?? ''}`)
    if (owner?.labels[stackLabel] !== stack) continue
    for (const mount of owner.task.container?.mounts ?? []) {
      if (!isDefaultVolume(owner.name, mount)) continue
      const index = mounts.findIndex(({ target }) => cleanPath(target) === cleanPath(mount.target))
      const written = mounts[index]
      if (written?.source === mount.source) mounts[index] = ofFirstReplica(written)
      else if (!written && !waits) mounts.push(ofFirstReplica({ ...mount, readOnly: access === 'ro' }))
    }
  }
  return { ...spec, ...(waits && { labels }), task: { ...spec.task, container: { ...container, mounts } } }
}

/** Only the owner's image fills the volume. */
function ofFirstReplica(mount: MountSpec): MountSpec {
  const volume = { labels: {}, subpath: '', ...mount.volume, noCopy: true }
  return { ...mount, source: mount.source.replace(eachSlot, '1'), volume }
}
