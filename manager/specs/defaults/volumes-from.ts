/* A client knows what a file mounts, but not the `VOLUME`s of its images. So the leader completes `volumes_from`. */
import type { MountSpec } from '#model/containers/container-spec.js'
import { eachSlot, isDefaultVolume, isNamedAfterPath, volumesFromLabel } from '#model/data/default-volumes.js'
import { cleanPath } from '#model/data/task-data.js'
import type { ServiceSpec } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'

const ownersMax = 50

/** The services whose default volumes this one mounts. It starts after them. */
export function listVolumeOwners({ labels }: ServiceSpec): { name: string; readOnly: boolean }[] {
  const { [volumesFromLabel]: text, [stackLabel]: stack } = labels
  if (text === undefined || stack === undefined) return []
  return text.split(',', ownersMax).map((entry) => {
    const [key = '', access] = entry.split(':')
    return { name: `${stack}_${key}`, readOnly: access === 'ro' }
  })
}

/**
 * Mounts the default volumes of the first replica of each service that the label names. `findOwner` returns a spec with
 * its default volumes.
 */
export function withVolumesFrom(spec: ServiceSpec, findOwner: (name: string) => ServiceSpec | undefined): ServiceSpec {
  const owners = listVolumeOwners(spec)
  const { container } = spec.task
  if (owners.length === 0 || !container) return spec
  const mounts = [...container.mounts]
  for (const { name, readOnly } of owners) {
    const owner = findOwner(name)
    if (!owner || owner.labels[stackLabel] !== spec.labels[stackLabel]) continue
    for (const mount of owner.task.container?.mounts ?? []) {
      if (!isNamedAfterPath(owner.name, mount)) continue
      const index = mounts.findIndex(({ target }) => cleanPath(target) === cleanPath(mount.target))
      const written = mounts[index]
      if (!written) mounts.push(ofFirstReplica({ ...mount, readOnly }))
      else if (written.source === mount.source && isDefaultVolume(owner.name, mount))
        mounts[index] = ofFirstReplica(written)
    }
  }
  return { ...spec, task: { ...spec.task, container: { ...container, mounts } } }
}

/** Only the owner's image fills the volume. */
function ofFirstReplica(mount: MountSpec): MountSpec {
  const volume = { labels: {}, subpath: '', ...mount.volume, noCopy: true }
  return { ...mount, source: mount.source.replace(eachSlot, '1'), volume }
}
