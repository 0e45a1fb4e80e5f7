import { strict as assert } from 'node:assert'
import { encodeRecord } from '#base/json-parts.js'
import { seededRng } from '#base/rng.js'
import { ClusterNames } from '#agent/network/tables/cluster-names.js'
import { ClusterTables } from '#agent/network/tables/cluster-tables.js'
import { resolve } from '#engine/network/dns/zone.js'
import { NetworkTables } from '#manager/dispatcher/network-tables.js'
import { finishSteps } from '#manager/store/steps.js'
import type { Store } from '#manager/store/store.js'

/** What a node's name server answers, from the tables that a leader makes of each change of the store. */
export class SwarmNames implements Disposable {
  readonly tables = new ClusterTables()
  private readonly watch: Disposable
  /** The addresses that two rows of a network had at the same time. */
  private readonly doubled: string[] = []

  /** Create it before the networks. */
  constructor(store: Store) {
    const leader = new NetworkTables()
    finishSteps(leader.read(store.view()))
    this.watch = store.watch((event) => {
      const changes = leader.observe(store.view(), event).map(({ change }) => change)
      this.tables.apply('incremental', changes)
      for (const { endpoints } of this.tables.networks.values()) {
        const all = [...endpoints.values()].flatMap(({ addresses }) => addresses)
        this.doubled.push(...all.filter((address, at) => all.indexOf(address) !== at))
      }
      return false
    })
  }

  /** The sorted addresses for a container on these networks, or `forward`. They come from the record that the standby reads. */
  ask(name: string, networkIds = ['back']): string[] | string {
    const found = this.resolve(name, 'A', networkIds)
    return typeof found === 'string' ? found : found.sort()
  }

  reverse(address: string): string[] | string {
    return this.resolve(`${address.split('.').reverse().join('.')}.in-addr.arpa`, 'PTR', ['back'])
  }

  [Symbol.dispose](): void {
    this.watch[Symbol.dispose]()
    assert.deepEqual(this.doubled, [], 'an address had two rows')
  }

  private resolve(name: string, type: 'A' | 'PTR', networkIds: string[]): string[] | string {
    const current = new ClusterNames(this.tables)
    const names = current.fromRecord(
      JSON.parse(Buffer.concat(encodeRecord(current.toRecord(networkIds))).toString()) as object,
    )
    const scopes = networkIds.flatMap((id) => names.scopeOf(id) ?? [])
    const found = resolve({ scopes, subnets: [], rng: seededRng(1) }, { name, type })
    return found.kind === 'answer'
      ? found.answers.map((one) => ('data' in one ? (one.data as string) : ''))
      : found.kind
  }
}
