import { own } from '#base/own.js'
import type { Service } from '#compose/specification.js'

/** The names that a file gives to services for others, beside their own and their `aliases`. */
export interface ImpliedNames {
  /** The names of a service on a network. */
  of(network: string, service: string): readonly string[]
  /** Why some of the names cannot be given, with the keys that ask for them. */
  conflicts: [option: string, reason: string][]
}

/**
 * On a single host, a container is found by its `container_name`, and by the alias in the `links` of another one. On a
 * cluster these are names on the network for all. A name that another service has there is left out.
 */
export function impliedNames(services: Readonly<Record<string, Service>>): ImpliedNames {
  const names = new Map<string, Map<string, string>>()
  const conflicts = new Set<string>()
  const isTaken = (network: string, name: string, service: string): boolean => {
    const holder = names.get(network)?.get(name)
    if (holder !== undefined) return holder !== service
    return Object.entries(services).some(
      ([key, { networks = {} }]) =>
        key !== service &&
        Object.hasOwn(networks, network) &&
        (key === name || networks[network]?.aliases?.includes(name) === true),
    )
  }
  const claimName = (network: string, name: string, service: string): boolean => {
    if (isTaken(network, name, service)) return false
    names.set(network, (names.get(network) ?? new Map<string, string>()).set(name, service))
    return true
  }
  for (const [key, { links = [], networks = {} }] of Object.entries(services)) {
    for (const [target = '', alias = target] of links.map((link) => link.split(':'))) {
      const shared = Object.keys(networks).filter((name) => Object.hasOwn(own(services, target)?.networks ?? {}, name))
      if (shared.length === 0)
        conflicts.add(`${key} does not reach ${target}, because they have no network in common: put both on one`)
      for (const network of alias === target ? [] : shared)
        if (!claimName(network, alias, target))
          conflicts.add(
            `${key} cannot have the name ${alias} for ${target}, because another service has it on network ${network}: use another name`,
          )
    }
  }
  const ofContainers: ImpliedNames['conflicts'] = []
  for (const [key, { container_name: name = key, networks = {} }] of Object.entries(services))
    for (const network of name === key ? [] : Object.keys(networks))
      if (!claimName(network, name, key))
        ofContainers.push([
          `container_name: ${name}`,
          `another service has that name on network ${network}: use another name`,
        ])
  return {
    of: (network, service) =>
      [...(names.get(network) ?? [])].flatMap(([name, holder]) => (holder === service ? [name] : [])),
    conflicts: [...[...conflicts].map((reason): [string, string] => ['links', reason]), ...ofContainers],
  }
}
