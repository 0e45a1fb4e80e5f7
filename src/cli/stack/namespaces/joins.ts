import { invalid } from '#base/errors.js'
import { own } from '#base/own.js'
import type { Service } from '#compose/specification.js'
import { namespaceKinds, type NamespaceKind } from '#model/containers/shared-namespaces.js'
import type { StackFile } from '../load.js'

/** The key of the file for each namespace. */
export const namespaceKeys = { network: 'network_mode', pid: 'pid', ipc: 'ipc' } as const

/** The services whose namespaces one service joins, by their keys. */
export type Join = Partial<Record<NamespaceKind, string>>

/**
 * The namespaces that the file's services join, by the keys of those services. Throws `invalid` for a service that would
 * wait for ever, because it must not run outside the namespace.
 */
export function findJoins(file: Pick<StackFile, 'services' | 'disabled'>): Map<string, Join> {
  const joins = new Map<string, Join>()
  for (const key of Object.keys(file.services))
    for (const kind of namespaceKinds) {
      const owner = findOwner(file, key, kind)
      if (owner !== undefined) joins.set(key, { ...joins.get(key), [kind]: owner })
    }
  return joins
}

/** Follows a chain of services to the one that has the namespace. */
function findOwner(
  { services, disabled }: Pick<StackFile, 'services' | 'disabled'>,
  key: string,
  kind: NamespaceKind,
): string | undefined {
  const chain = [key]
  for (let service = own(services, key); ; service = own(services, chain.at(-1) ?? '')) {
    const next = namedService(service?.[namespaceKeys[kind]] ?? '', { ...disabled, ...services })
    if (next === undefined) return chain.slice(1).at(-1)
    const place = `services.${chain.at(-1)}.${namespaceKeys[kind]}`
    if (chain.includes(next)) throw invalid(`${place}: ${[...chain, next].join(' joins ')}, so none of them can start`)
    if (own(disabled, next)) throw invalid(`${place}: the profile of ${next} is not active: add it with --profile`)
    if (!own(services, next)) throw invalid(`${place}: the file has no service ${next}`)
    chain.push(next)
  }
}

/** Files also name a service by its `container_name`. Undefined for other modes, and for a container outside the file. */
function namedService(mode: string, services: Readonly<Record<string, Service>>): string | undefined {
  const [, type, name] = /^(service|container):(.*)$/s.exec(mode) ?? []
  if (type !== 'container') return name
  return Object.keys(services).find((key) => services[key]?.container_name === name)
}
