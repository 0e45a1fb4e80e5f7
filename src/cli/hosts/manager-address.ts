// Finds out whether a swarm's only node has taken an address over which new hosts cannot work with it.
import { isIP } from 'node:net'
import type { Faults } from './faults.js'
import { findSourceAddress } from './host-addresses.js'
import { readFacts } from './host-facts.js'
import { findClosedPaths } from './port-probe.js'
import { listAllPaths, type Peer } from './ports.js'
import type { RemoteHost } from './remote-host.js'

/** Each address takes a session on each host, and sshd allows ten on one connection (MaxSessions in sshd_config(5)). */
const addressesMax = 6

/** A new host. Without an `ip`, it takes the address that leads to the manager. */
export interface Newcomer extends Omit<Peer, 'ip'> {
  host: RemoteHost
  ip: string | undefined
}

/** If the ports are not open at the manager's address, but are at another of its host, adds the command that switches. */
export async function adviseOtherAddress(manager: Peer, newcomers: readonly Newcomer[], faults: Faults): Promise<void> {
  const { host } = manager
  if (!host || newcomers.length === 0) return
  // Behind NAT, only the address that ssh was given is the public one.
  const known = [manager.ip, ...(await readFacts(host)).addresses.map(({ ip }) => ip), host.address.hostname]
  const addresses = [...new Set(known)].filter((ip) => isIP(ip) !== 0).slice(0, addressesMax)
  if (addresses.length === 1) return
  const trials = []
  for (const ip of addresses) {
    const peers = await placeNewcomers(newcomers, ip)
    // Hosts that know no route, or have this private address themselves, cannot reach it.
    if (peers) trials.push({ ip, paths: listAllPaths(peers, [{ ...manager, ip }]) })
  }
  const closed = await findClosedPaths(trials.flatMap(({ paths }) => paths))
  const ip = trials.find(({ paths }) => !paths.some((path) => closed.includes(path)))?.ip
  if (ip === undefined || ip === manager.ip) return
  const port = manager.ports.Cluster
  faults.add(
    manager.name,
    `the swarm uses its address ${manager.ip}, but all ports are open at its address ${ip}. To use that one instead, run "skep -H ${host.url} swarm join --advertise-addr ${ip} --listen-addr 0.0.0.0:${port} 127.0.0.1:${port}". Its containers keep running`,
  )
}

async function placeNewcomers(newcomers: readonly Newcomer[], managerIp: string): Promise<Peer[] | undefined> {
  const peers: Peer[] = []
  for (const newcomer of newcomers) {
    const ip = newcomer.ip ?? (await findSourceAddress(newcomer.host, managerIp))
    if (ip === undefined || ip === managerIp || isIP(ip) !== isIP(managerIp)) return undefined
    peers.push({ ...newcomer, ip })
  }
  return peers
}
