/*
 * A published port is translated before the kernel routes its packets, so they would never meet the input rules of the host's
 * firewall. On a host with such rules, the first packet of a connection therefore arrives twice:
 *
 *   client ──▶ eth0 ──▶ prerouting: not translated, but tagged as asking                 askRule
 *                       input: the firewall judges it, as for a program of the host
 *                       last: a copy with the tag "admitted" goes to lo                  gateTables
 *                       lo: a filter hands it to the device that it came by              return-filters.ts
 *              eth0 ──▶ prerouting: translated
 *                       forward: DOCKER-USER sees the client's address and device
 *
 * Connection tracking translates the later packets. Nothing reads the firewall's rules, and no process takes part.
 * The tag is the packet's priority, because VPNs and firewalls overwrite marks. A packet from outside never has it.
 */
import { ownBridgesSet } from './port-guards.js'

const asking = '736b:1'
const admitted = '736b:2'

/** Connection tracking confirms a flow at the highest priority. The flow of the asking packet must end before that. */
const lastPriority = 2 ** 31 - 2
/** IPv6's smallest MTU, without the header. */
const unfragmentedBytesMax = 1240

/** A device by which clients may come. */
export interface GateDevice {
  index: number
  name: string
}

/** Ends a chain of the type `nat` for a stranger's packet that the firewall has yet to see. The table has `ownBridgesSet`. */
export function askRule(isPublished = ''): string {
  return `iif != 0 iifname != "lo" iifname != @${ownBridgesSet} meta priority != ${admitted} ${isPublished}meta priority set ${asking} accept`
}

/** For a chain that sees the copy on its way to lo. */
export const isAdmittedCopy = `oifname "lo" meta priority ${admitted}`

/**
 * The fragments of an IPv6 packet forget the device that it came by, so its flow label names that. This is the header's whole
 * first word, because new kernels let no rule write a part of it.
 */
export function firstWordOf({ index }: GateDevice): number {
  return 0x6008_0000 | (index & 0x7_ffff)
}

export function removeGateTables(name: string): string {
  return ['ip', 'ip6'].map((family) => `table ${family} ${name}\ndelete table ${family} ${name}`).join('\n')
}

/** Replaces the tables. The family `inet` cannot copy packets. */
export function gateTables(name: string, devices: readonly GateDevice[]): string {
  const labels = devices.map(
    (device) => `iif ${device.index} ip6 length > ${unfragmentedBytesMax} @nh,0,32 set ${firstWordOf(device)}\n    `,
  )
  // Each copy lowers the hop limit, which would end a loop.
  const table = (family: string, copy: string): string => `table ${family} ${name} {
  counter sent { }
  counter arrived { }
  chain input {
    type filter hook input priority ${lastPriority}; policy accept;
    meta priority ${asking} goto admit
  }
  chain admit {
    meta priority set ${admitted}
    ${copy} device "lo" counter name sent
    drop
  }
  chain arrive {
    type nat hook prerouting priority -120; policy accept;
    iifname "lo" meta priority ${admitted} drop comment "no filter has returned the copy to its device"
    meta priority ${admitted} counter name arrived
  }
}`
  return [
    removeGateTables(name),
    table('ip', 'ip ttl > 1 dup to 127.0.0.1'),
    table('ip6', `${labels.join('')}ip6 hoplimit > 1 dup to ::1`),
  ].join('\n')
}
