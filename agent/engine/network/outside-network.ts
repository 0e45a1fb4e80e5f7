import type { HeldPort, HoldPort } from './ports/port-allocator.js'

/**
 * The host's network, for a daemon without root. That daemon has a namespace of its own, and a program passes packets
 * between the two, with the addresses of remote peers unchanged.
 */
export interface OutsideNetwork {
  /** The one address inside, where packets for all addresses of the host arrive. */
  readonly insideAddress: string
  /** Whether clients of the host's loopback arrive at the loopback inside instead. */
  readonly passesLoopback: boolean
  /** Reserves a published port on the host, and has it passed inside. */
  readonly hold: HoldPort
  /** Has a port of the host passed to a socket that the daemon or the kernel opens inside. Throws like `hold`. */
  forward(protocol: 'tcp' | 'udp', hostIp: string, port: number): HeldPort
  /** The MTU of the host's interface with this address. Undefined if it is not one of the host's. */
  mtuAt(address: string): number | undefined
}
