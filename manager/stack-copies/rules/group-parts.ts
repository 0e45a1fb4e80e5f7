/* Decides which of a task's data can be saved without the rest, if some of it fails. */
import { isDatabaseDirectory } from '#model/data/data-writer.js'
import { isDatabaseRoot } from '#model/data/databases.js'
import { isWithin } from '#model/data/directory-move.js'
import { cleanPath } from '#model/data/task-data.js'
import { clusterOf } from '#model/services/service-cluster.js'
import type { Group } from './groups.js'
import type { IncludedData } from './stack-data.js'

export interface GroupParts {
  /** What may be the files of a database or of a cluster's member. No other part is saved without it. */
  database: Group | undefined
  /** Each has one source. */
  others: Group[]
}

export function splitGroup(group: Group): GroupParts {
  const written = group.mounts.filter(({ mount }) => !mount.readOnly)
  const roots = written.filter(isRoot)
  const own = written.filter((one) => roots.some((root) => root.service.id === one.service.id && mayBelong(one, root)))
  const names = own.map(({ source }) => source.name)
  return {
    database: names.length > 0 ? selectSources(group, names) : undefined,
    others: group.sources.flatMap(({ name }) => (names.includes(name) ? [] : selectSources(group, [name]))),
  }
}

export function selectSources(group: Group, names: readonly string[]): Group {
  return {
    ...group,
    sources: group.sources.filter(({ name }) => names.includes(name)),
    mounts: group.mounts.filter(({ source }) => names.includes(source.name)),
  }
}

function isRoot({ service: { spec }, mount: { target } }: IncludedData): boolean {
  return clusterOf(spec) !== undefined || isDatabaseDirectory(target) || isDatabaseRoot(spec, cleanPath(target))
}

/** A server may keep its log or tables in any volume, and in a directory that its settings name. */
function mayBelong({ service, mount }: IncludedData, root: IncludedData): boolean {
  const [target, rootTarget] = [cleanPath(mount.target), cleanPath(root.mount.target)]
  if (mount.type === 'volume' || isWithin(rootTarget, target) || isWithin(target, rootTarget)) return true
  const { env = [], command = [], args = [] } = service.spec.task.container ?? {}
  const settings = [...env, ...command, ...args]
  return settings.some((setting) => setting.includes(target))
}
