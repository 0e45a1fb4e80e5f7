import type { Service } from '#compose/specification.js'

/** Things by name, each with the names of those it depends on. */
export type Dependencies = ReadonlyMap<string, readonly string[]>

/** The dependencies of each service, from `depends_on`. */
export function dependenciesOf(services: Readonly<Record<string, Service>>): Dependencies {
  return new Map(Object.entries(services).map(([name, service]) => [name, Object.keys(service.depends_on ?? {})]))
}

/** The named things, and all that they depend on. */
export function withDependencies(dependencies: Dependencies, names: readonly string[]): Set<string> {
  const found = new Set(names)
  for (const name of found) for (const other of dependencies.get(name) ?? []) found.add(other)
  return found
}

/**
 * Acts on each thing as soon as all it depends on are done, on independent ones at the same time. After a failure, what
 * depends on it is left out and the rest goes on; then the first failure is thrown.
 */
export async function inOrder(dependencies: Dependencies, act: (name: string) => Promise<void>): Promise<void> {
  const started = new Map<string, Promise<void>>()
  const run = (name: string, path: readonly string[]): Promise<void> => {
    const known = started.get(name)
    if (known) return known
    const before = (dependencies.get(name) ?? []).filter((other) => dependencies.has(other) && !path.includes(other))
    const task = Promise.all(before.map((other) => run(other, [...path, name]))).then(() => act(name))
    started.set(name, task)
    return task
  }
  const results = await Promise.allSettled([...dependencies.keys()].map((name) => run(name, [])))
  const failure = results.find((result) => result.status === 'rejected')
  if (failure) throw failure.reason
}

/** Reverses the dependencies, so that each item comes after the items that depend on it. */
export function reverseDependencies(dependencies: Dependencies): Dependencies {
  const turned = new Map<string, string[]>([...dependencies.keys()].map((name) => [name, []]))
  for (const [name, others] of dependencies) for (const other of others) turned.get(other)?.push(name)
  return turned
}
