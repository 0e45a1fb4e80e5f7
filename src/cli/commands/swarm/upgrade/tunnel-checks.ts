/* From 0.7 on, networks are encrypted. A swarm may have done without the tunnels so far. */
import { defaults } from '#model/defaults.js'
import type { Context } from '../../../context.js'
import { warn, type Faults } from '../../../hosts/faults.js'
import { findClosedPaths } from '../../../hosts/port-probe.js'
import { readPorts } from '../../../hosts/ports.js'
import type { Target } from './survey.js'

/** Adds a fault for two hosts between which no tunnel can begin. One end that accepts its packets is enough. */
export async function checkTunnels(context: Context, targets: readonly Target[], faults: Faults): Promise<void> {
  if (targets.length < 2) return
  const remedy = 'it needs IPv6 in its kernel, and the module wireguard or the package wireguard-go'
  for (const { name, facts } of targets)
    if (!facts.programs.has('wireguard')) warn(context, name, `it will run no task of a new network, because ${remedy}`)
  const ends = targets.flatMap(({ name, host, facts, node }) => {
    const ip = facts.info?.Swarm?.NodeAddr || node.Status?.Addr
    const { WireGuard: port } = readPorts(facts, defaults.dataPathPort, undefined)
    return ip && facts.programs.has('perl') ? { name, host, ip, port } : []
  })
  const paths = ends.flatMap((from) =>
    ends.flatMap((to) => (from === to ? [] : { from, to, port: to.port, protocol: 'udp' as const })),
  )
  if (paths.length === 0) return
  const closed = (await faults.attempt('ports', () => findClosedPaths(paths))) ?? []
  for (const { from, to } of closed)
    if (closed.some((back) => back.from === to && back.to === from))
      faults.add(to.name, `networks will be encrypted, so open 51820/udp to 51839/udp of ${to.ip} to ${from.name}`)
}
