import { invalid } from '#base/errors.js'
import type { ContainerConfig, HostConfig } from '#model/engine-api/container.js'
import { refuseInProc } from '../../runtime/bundle/proc-mounts.js'
import type { MountRecord } from '../container-record.js'
import { planMount } from './api-mount.js'
import { propagationOf } from './bind-propagation.js'
import { parseBind } from './bind-text.js'
import { cleanPath, plan, type PlannedMount } from './planned-mount.js'
import { tmpfsOptions } from './tmpfs-options.js'

/**
 * All mounts of a container: `Mounts`, `Binds`, `Tmpfs`, the mounts of other containers (`VolumesFrom`), and declared
 * volumes of image or client without a mount. The client's own mounts replace inherited ones at the same path, but two
 * of its own conflict. Throws `invalid`.
 */
export function planMounts(
  config: ContainerConfig,
  hostConfig: HostConfig,
  inherited: readonly MountRecord[],
  dataRoot: string,
): PlannedMount[] {
  const own: PlannedMount[] = [
    ...(hostConfig.Binds ?? []).map((bind) => parseBind(bind, hostConfig.VolumeDriver)),
    ...(hostConfig.Mounts ?? []).map(planMount),
    ...Object.entries(hostConfig.Tmpfs ?? {}).map(([target, options]) =>
      plan({
        type: 'tmpfs',
        destination: target,
        tmpfsOptions: tmpfsOptions(options.split(',').filter((option) => option !== '')),
      }),
    ),
  ]
  const byTarget = new Map<string, PlannedMount>()
  for (const mount of inherited) byTarget.set(mount.destination, { ...mount, copyUp: false, createSource: false })
  const seen = new Set<string>()
  for (const mount of own) {
    if (!mount.destination.startsWith('/'))
      throw invalid(
        `invalid mount config for type "${mount.type}": invalid mount path: '${mount.destination}' mount path must be absolute`,
      )
    if (mount.destination === '/')
      throw invalid(`invalid mount config for type "${mount.type}": invalid specification: destination can't be '/'`)
    if (seen.has(mount.destination)) throw invalid(`Duplicate mount point: ${mount.destination}`)
    seen.add(mount.destination)
    byTarget.set(mount.destination, { ...mount, propagation: propagationOf(mount, dataRoot) })
  }
  for (const target of Object.keys(config.Volumes ?? {})) {
    const destination = cleanPath(target)
    if (!byTarget.has(destination)) {
      byTarget.set(
        destination,
        plan({
          type: 'volume',
          destination,
          anonymous: true,
          copyUp: true,
          propagation: 'rprivate',
          volume: { ...(hostConfig.VolumeDriver && { driver: hostConfig.VolumeDriver }) },
        }),
      )
    }
  }
  for (const { type, destination } of byTarget.values()) refuseInProc(type, destination)
  return [...byTarget.values()]
}
