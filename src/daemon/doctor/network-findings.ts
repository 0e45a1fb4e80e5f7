import { listSome } from '#base/list-some.js'
import { asSentence } from '#base/sentence.js'
import type { ClusterTables, Path } from '#agent/network/tables/cluster-tables.js'
import { describeHolding, describeRelease, type PortHolder } from '#model/hosts/port-holder.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { presentOptionsOf, sendsEncrypted } from '#model/networks/encrypted-option.js'
import { encryptionAdvice } from '#model/networks/inbound-advice.js'
import { httpNetworkName } from '#model/http/http-network.js'
import { problemCodes, type ProblemCode } from '#model/monitoring/problem-codes.js'
import { mention } from '#model/access/mention.js'
import { ok } from './finding.js'

const namedMax = 10
const peersMax = 100

/** Findings for what this host cannot repair in its networks, for its tunnels, and for its way from the proxy to tasks. */
export function networkFindings(tables: ClusterTables, withoutHandshake: readonly string[]): Finding[] {
  const blocked = tables.probePaths()
  const silentTunnels = blocked.flatMap(({ kind, nodeId }) => (kind === 'wireguard' ? [nodeId] : []))
  return [
    ...portFindings(tables),
    ...closedPortFindings(tables),
    ...ipv4ListenerFindings(tables),
    ...damageFindings(tables),
    ...blocked.flatMap((path) => pathFindings(tables, path)),
    ...tunnelFindings(tables, [...new Set([...withoutHandshake, ...silentTunnels])].sort()),
    ...tables.stalledChangeovers().slice(0, namedMax).map(changeoverFinding),
    ...httpNetworkFindings(tables),
  ]
}

function findingWithCode(Code: ProblemCode, Message: string): Finding {
  const { check: Check, remedy: Remedy } = problemCodes[Code]
  return { Check, Level: 'problem', Message, Remedy, Code }
}

function portFindings(tables: ClusterTables): Finding[] {
  return tables
    .refusedPorts()
    .slice(0, namedMax)
    .map(({ port, serviceName, reason, holder }) => ({
      ...findingWithCode(
        'port-taken',
        `Port ${port} cannot be published for ${mention.service(serviceName)}. ${asSentence(reason)}`,
      ),
      Remedy: portRemedy(port, holder),
      Key: port,
    }))
}

/** The holder is named here and not in the message, which also users who are no admins may read. */
function portRemedy(port: string, holder: PortHolder | undefined): string {
  if (!holder)
    return `Stop the program that "ss -tuanp sport = :${Number.parseInt(port.slice(port.lastIndexOf(':') + 1), 10)}" shows on that host, or publish another port.`
  const next =
    holder.state === 'gone' ? 'Wait until skep takes it' : `Publish another port, or ${describeRelease(holder)}`
  return `The port ${describeHolding(holder)}. ${next}.`
}

function closedPortFindings(tables: ClusterTables): Finding[] {
  const distinct = new Map(tables.closedPorts().map((closed) => [`${closed.serviceId} ${closed.port}`, closed]))
  return [...distinct.values()].slice(0, namedMax).map(({ serviceId, serviceName, port }) => ({
    ...findingWithCode('route-port-closed', `A task of ${serviceName} runs, but does not listen on port ${port}.`),
    Remedy: problemCodes['route-port-closed'].remedy.replace('SERVICE', serviceName),
    Subject: { Kind: 'service', ID: serviceId, Name: serviceName },
    Key: String(port),
  }))
}

/** Only a warning, because clients may come through a VPN that has IPv4. */
function ipv4ListenerFindings(tables: ClusterTables): Finding[] {
  const distinct = new Map(tables.ipv4Listeners().map((one) => [`${one.serviceId} ${one.port}`, one]))
  return [...distinct.values()].slice(0, namedMax).map(({ serviceId, serviceName, port }) => ({
    ...findingWithCode(
      'port-ipv4-only',
      `The published port of ${serviceName} refuses IPv6 clients, and this host has IPv6 alone. The program listens on port ${port} only for IPv4.`,
    ),
    Level: 'warning',
    Subject: { Kind: 'service', ID: serviceId, Name: serviceName },
    Key: String(port),
  }))
}

/** The proxy reports the failures of its own network, so that each is one problem. */
function damageFindings(tables: ClusterTables): Finding[] {
  const ofProxy = new Set(tables.httpTroubles.map(({ key }) => key))
  return tables
    .troubles()
    .filter(({ key }) => !ofProxy.has(key))
    .slice(0, namedMax)
    .map(({ key, text }) => ({ ...findingWithCode('network-damaged', asSentence(text)), Key: key }))
}

function pathFindings(tables: ClusterTables, { kind, nodeId, port }: Path): Finding[] {
  if (kind === 'wireguard') return []
  const name = tables.peers.get(nodeId)?.hostname ?? nodeId
  const [message, Remedy] =
    kind === 'vxlan'
      ? [
          `A task on ${name} does not answer over VXLAN, so published ports cannot reach it.`,
          `Open port ${port}/udp between the hosts. ${encryptionAdvice(name, tables.reachOnPath('wireguard', nodeId) === 'reached')}`,
        ]
      : [
          `The proxy of ${name} no longer answers on port ${port}/tcp.`,
          `Open that port in the firewall of ${name}, also for the other nodes.`,
        ]
  return [{ ...findingWithCode('port-blocked', message), Remedy, Key: `${kind}/${nodeId}`, PeerIDs: [nodeId] }]
}

/** A node that does not answer at all has a finding of its own. In a large swarm, only one that shares a network knows this one. */
function tunnelFindings({ peers, lost, nodeCount, networks }: ClusterTables, nodeIds: readonly string[]): Finding[] {
  const sharesNetwork = (id: string): boolean =>
    [...networks.values()].some(({ endpoints }) => [...endpoints.values()].some(({ nodeId }) => nodeId === id))
  const silent = nodeIds.filter((id) => !lost.has(id) && (peers.size >= nodeCount || sharesNetwork(id)))
  const names = silent.map((id) => peers.get(id)?.hostname ?? id)
  if (names.length === 0) return []
  const message = `There is no WireGuard handshake with ${listSome(names, namedMax)}. Encrypted networks cannot reach tasks there.`
  return [{ ...findingWithCode('tunnel-down', message), PeerIDs: silent.slice(0, peersMax) }]
}

function changeoverFinding(name: string): Finding {
  const message = `Traffic on ${mention.network(name)} is not encrypted yet. It waits for a node that is down, or whose tunnels do not work.`
  return { ...findingWithCode('network-unencrypted', message), Key: name }
}

function httpNetworkFindings(tables: ClusterTables): Finding[] {
  const network = tables.http?.network
  if (!network || tables.troublesOf(network.id).length > 0) return []
  if (sendsEncrypted(presentOptionsOf(network)))
    return [ok('routes', 'requests travel to tasks on other hosts encrypted')]
  if (tables.peers.size < 2) return []
  const message = `HTTP requests travel to tasks on other hosts unencrypted. A node could not encrypt when network ${httpNetworkName} was created.`
  return [{ ...findingWithCode('routes-unencrypted', message), Level: 'warning' }]
}
