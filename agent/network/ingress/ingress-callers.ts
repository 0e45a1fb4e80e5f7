import { getOrCreate } from '#base/get-or-create.js'
import { groupBy } from '#base/group.js'
import { parseAddress } from '#engine/kernel/address-bytes.js'
import type { ElementChange, NftElement } from '#engine/kernel/nft-elements.js'
import type { Endpoint } from '#engine/network/endpoint.js'
import { ownBridgesSet } from '#engine/network/firewall/port-guards.js'

/** The parts of an endpoint's network that are needed here. */
export interface CallerNetwork {
  driver: string
  ingress: boolean
  /** The device of a bridge that has only containers. */
  ownBridge?: string | undefined
}

/** IFNAMSIZ. */
const deviceNameBytes = 16

interface SetElement {
  set: string
  element: NftElement
  /** The element's value as text, to compare. */
  value: string
}

/**
 * The source addresses of this host's containers when they use published ports: the elements of the host's ingress
 * table. An address on a bridge may also be used on another host, so it is replaced by the container's address on a
 * cluster network. Their bridges are listed too, because containers may use ports at any address of the host.
 */
export class IngressCallers {
  /** The keys of each container's elements. */
  private readonly keys = new Map<string, string[]>()
  /** By key and container. A container that ends may have an address together with its successor. */
  private readonly wanted = new Map<string, Map<string, SetElement>>()
  private readonly loaded = new Map<string, SetElement>()
  /** The keys whose wanted and loaded elements may differ. */
  private readonly pending = new Set<string>()

  constructor(private readonly network: (id: string) => CallerNetwork | undefined) {}

  set(containerId: string, endpoints: readonly Endpoint[]): void {
    this.delete(containerId)
    const elements = elementsOf(endpoints, this.network)
    this.keys.set(containerId, [...elements.keys()])
    for (const [key, element] of elements) {
      getOrCreate(this.wanted, key, () => new Map()).set(containerId, element)
      this.pending.add(key)
    }
  }

  delete(containerId: string): void {
    for (const key of this.keys.get(containerId) ?? []) {
      const users = this.wanted.get(key)
      if (users?.delete(containerId) && users.size === 0) this.wanted.delete(key)
      // Without published ports nobody asks for the changes, and they must not pile up.
      if (this.wanted.has(key) || this.loaded.has(key)) this.pending.add(key)
      else this.pending.delete(key)
    }
    this.keys.delete(containerId)
  }

  /** The changes since the last call, or everything if the table is `fresh`. */
  changes(table: string, fresh: boolean): ElementChange[] {
    if (fresh) this.loaded.clear()
    const gone: SetElement[] = []
    const come: SetElement[] = []
    for (const key of fresh ? this.wanted.keys() : this.pending) {
      const [before, after] = [this.loaded.get(key), [...(this.wanted.get(key)?.values() ?? [])].at(-1)]
      if (before?.value === after?.value) continue
      if (before) gone.push(before)
      if (after) come.push(after)
      if (after) this.loaded.set(key, after)
      else this.loaded.delete(key)
    }
    this.pending.clear()
    return [...groupBySet('delete', table, gone), ...groupBySet('add', table, come)]
  }
}

function elementsOf(
  endpoints: readonly Endpoint[],
  network: (id: string) => CallerNetwork | undefined,
): Map<string, SetElement> {
  const elements = new Map<string, SetElement>()
  const add = (set: string, parts: readonly string[], value?: string): void => {
    const key = Uint8Array.from(parts.flatMap((part) => [...parseAddress(part)]))
    elements.set(`${set} ${parts.join(' ')}`, {
      set,
      element: { key, ...(value !== undefined && { value: parseAddress(value) }) },
      value: value ?? '',
    })
  }
  const kinds = endpoints.map((endpoint) => ({ endpoint, network: network(endpoint.networkId) }))
  for (const name of kinds.flatMap((one) => one.network?.ownBridge ?? [])) {
    const key = new Uint8Array(deviceNameBytes)
    key.set(Buffer.from(name))
    elements.set(`bridges ${name}`, { set: ownBridgesSet, element: { key }, value: '' })
  }
  for (const family of [4, 6] as const) {
    const of = (keep: (one: CallerNetwork) => boolean): string[] =>
      kinds
        .filter((one) => one.network && keep(one.network))
        .map(({ endpoint }) =>
          family === 4 ? endpoint.ipv4Address : (endpoint.outboundIpv6Address ?? endpoint.ipv6Address),
        )
        .filter((address) => address !== '')
    const here = of(({ driver, ownBridge }) => driver === 'bridge' || ownBridge !== undefined)
    const ingress = of((one) => one.ingress)
    const [own] = [...of(({ driver, ingress: isIngress }) => driver === 'overlay' && !isIngress), ...ingress]
    for (const address of here) {
      if (own !== undefined) add(`own${family}`, [address], own)
      for (const task of ingress) add(`self${family}`, [address, task])
    }
    for (const task of ingress) add(`local${family}`, [task])
  }
  return elements
}

function groupBySet(action: ElementChange['action'], table: string, items: readonly SetElement[]): ElementChange[] {
  return [...groupBy(items, ({ set }) => set)].map(([set, members]) => ({
    action,
    table,
    set,
    elements: members.map(({ element }) => element),
  }))
}
