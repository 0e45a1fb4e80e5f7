import type { ServiceSpec } from '#model/service.js'
import { ownVolumesOf, stackLabel } from '#model/stacks/stack.js'
import type { Rights } from '#model/access/user.js'
import type { ReadTx } from '../store/store.js'
import { shownServiceName, shownStackName } from './access/shown-names.js'

/**
 * Warnings about volumes whose names two stacks have made by chance: `app` with `eu_data`, and `app_eu` with `data`. A volume
 * that is shared on purpose is external, or has a name that does not begin with that of both stacks.
 */
export function sharedVolumeWarnings(tx: ReadTx, spec: ServiceSpec, rights: Rights): string[] {
  const stack = spec.labels[stackLabel]
  const volumes = new Set(namedAfterStack(spec))
  if (stack === undefined || volumes.size === 0) return []
  const warnings = new Map<string, string>()
  for (const { spec: other } of tx.list('service')) {
    const otherStack = other.labels[stackLabel]
    if (otherStack === undefined || otherStack === stack) continue
    for (const volume of namedAfterStack(other).filter((name) => volumes.has(name)))
      warnings.set(
        volume,
        `the stacks ${stack} and ${shownStackName(rights, otherStack)} both create the volume ${volume}, so ${spec.name} shares its data with ${shownServiceName(tx, rights, other)}. Rename one of the volumes, or write "external: true" if this is intended`,
      )
  }
  return [...warnings.values()]
}

function namedAfterStack(spec: ServiceSpec): string[] {
  // Each service fills in a template of its own name or id differently.
  const isPerService = (name: string): boolean => /\.Service\.(Name|ID)|\.Task\.(Name|ID)/.test(name)
  return ownVolumesOf(spec).filter((name) => name.startsWith(`${spec.labels[stackLabel]}_`) && !isPerService(name))
}
