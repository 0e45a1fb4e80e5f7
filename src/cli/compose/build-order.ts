import type { Project } from '#compose/project.js'
import type { Service } from '#compose/specification.js'

/** The parts of a project or stack that builds read. */
export type BuildProject = Pick<Project, 'name' | 'separator' | 'services' | 'disabled' | 'environment' | 'secrets'>

/** Images may build on the images of services that are not started. */
export function allServices({ services, disabled }: BuildProject): Record<string, Service> {
  return { ...disabled, ...services }
}

/**
 * The services to build for these: they and those whose images they name as contexts (`additional_contexts: {base:
 * "service:base"}`). Each comes after its contexts, and after its `depends_on`, whose image may be in its FROM.
 */
export function buildOrder(project: BuildProject, names: readonly string[]): string[] {
  const services = allServices(project)
  const contextsOf = (name: string): string[] =>
    Object.values(services[name]?.build?.additional_contexts ?? {}).flatMap((context) => {
      const other = context.startsWith('service:') ? context.slice('service:'.length) : ''
      return Object.hasOwn(services, other) ? [other] : []
    })
  const wanted = new Set(afterDependencies(names, contextsOf))
  const ordered = afterDependencies(wanted, (name) => [
    ...contextsOf(name),
    ...Object.keys(services[name]?.depends_on ?? {}),
  ]).filter((name) => wanted.has(name))
  // Where the two contradict each other, contexts have priority.
  return afterDependencies(ordered, contextsOf)
}

/** The names and all that they depend on, each after its dependencies. */
export function afterDependencies(
  names: Iterable<string>,
  dependenciesOf: (name: string) => readonly string[],
): string[] {
  const seen = new Set<string>()
  const ordered: string[] = []
  const visit = (name: string): void => {
    if (seen.has(name)) return
    seen.add(name)
    dependenciesOf(name).forEach(visit)
    ordered.push(name)
  }
  for (const name of names) visit(name)
  return ordered
}
