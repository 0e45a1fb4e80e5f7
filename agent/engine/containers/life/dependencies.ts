import type { ContainerRecord } from '../container-record.js'

type Dependent = Pick<ContainerRecord, 'id' | 'hostConfig' | 'links'>

/**
 * The ids of the containers that must run before this one can start: those whose namespaces it joins, and its links.
 */
export function neededContainers({ hostConfig, links = [] }: Omit<Dependent, 'id'>): string[] {
  const joined = [hostConfig.NetworkMode, hostConfig.PidMode, hostConfig.IpcMode].flatMap((mode = '') =>
    mode.startsWith('container:') ? [mode.slice('container:'.length)] : [],
  )
  return [...new Set([...joined, ...links.map(({ containerId }) => containerId)])]
}

/** Sorts containers so that each comes after the containers that it needs. Containers in a circle keep their order. */
export function startOrder<T extends { record: Dependent }>(containers: readonly T[]): T[] {
  const byId = new Map(containers.map((container) => [container.record.id, container]))
  const ordered = new Set<T>()
  const entered = new Set<T>()
  // Use an explicit stack: a chain may include all containers.
  const stack = [...containers].reverse()
  for (let container = stack.at(-1); container; container = stack.at(-1)) {
    const missing = entered.has(container)
      ? []
      : neededContainers(container.record).flatMap((id) => {
          const needed = byId.get(id)
          return needed && !entered.has(needed) ? [needed] : []
        })
    entered.add(container)
    if (missing.length > 0) {
      stack.push(...missing)
      continue
    }
    ordered.add(container)
    stack.pop()
  }
  return [...ordered]
}
