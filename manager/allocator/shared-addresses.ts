import { getOrCreate } from '#base/get-or-create.js'
import type { Ipam } from './ipam.js'

const owner = 'cluster:slot'

/** The addresses of slots. Each is in use while its service or any task of its slot holds it. */
export class SharedAddresses {
  /** By network and address. */
  private readonly holders = new Map<string, Set<string>>()

  constructor(private readonly ipam: Ipam) {}

  /** Returns the addresses. Throws `conflict` if one is in use, and not by a slot. */
  hold(networkId: string, addresses: readonly string[], holder: string): string[] {
    return addresses.map((address) => {
      this.ipam.claim(networkId, address, owner)
      getOrCreate(this.holders, `${networkId} ${address}`, () => new Set()).add(holder)
      return address
    })
  }

  release(networkId: string, addresses: readonly string[], holder: string, nowMs: number): void {
    for (const address of addresses) {
      const key = `${networkId} ${address}`
      const holders = this.holders.get(key)
      if (!holders?.delete(holder) || holders.size > 0) continue
      this.holders.delete(key)
      this.ipam.release(networkId, address, owner, nowMs)
    }
  }
}
