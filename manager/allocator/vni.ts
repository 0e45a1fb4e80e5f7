import { conflict, StatusError } from '#base/errors.js'

/** Networks outside of the swarm may use the numbers below. */
export const vniFirst = 4096
const vniLast = 2 ** 24 - 1

/** Identifiers of VXLAN segments, one per network. */
export class VniPool {
  private readonly owners = new Map<number, string>()
  private cursor: number

  constructor(
    private readonly first = vniFirst,
    private readonly last = vniLast,
  ) {
    this.cursor = first
  }

  /** Allocates the next free number after the last one, so that leftovers of an old network do not meet a new one. */
  allocate(owner: string): number {
    const size = this.last - this.first + 1
    for (let i = 0; i < size && i <= this.owners.size; i++) {
      const vni = this.first + ((this.cursor - this.first + i) % size)
      if (this.owners.has(vni)) continue
      this.owners.set(vni, owner)
      this.cursor = vni === this.last ? this.first : vni + 1
      return vni
    }
    throw new StatusError(
      'exhausted',
      `no VXLAN network identifier is free (${this.owners.size} in use): remove unused networks`,
    )
  }

  /** Reserves a certain number. Throws `conflict` if another network has it. */
  claim(vni: number, owner: string): void {
    const holder = this.owners.get(vni)
    if (holder !== undefined && holder !== owner)
      throw conflict(`VXLAN network identifier ${vni} is in use by network ${holder}`)
    this.owners.set(vni, owner)
    this.pass(vni)
  }

  /** The number was used before: allocation continues after it. */
  pass(vni: number): void {
    if (vni >= this.cursor && vni < this.last) this.cursor = vni + 1
  }

  release(vni: number, owner: string): void {
    if (this.owners.get(vni) === owner) this.owners.delete(vni)
  }
}
