import { isIP } from 'node:net'
import { invalid, kindOf } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { defaults } from '#model/defaults.js'
import type { Node } from '#model/engine-api/swarm.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { Faults } from '../../hosts/faults.js'
import { findSourceAddress, resolveAddress, splitPort } from '../../hosts/host-addresses.js'
import { readFacts } from '../../hosts/host-facts.js'
import { adviseOtherAddress } from '../../hosts/manager-address.js'
import {
  ensureInstalled,
  examineNewHosts,
  finishNode,
  describeLeaving,
  isInSwarm,
  refuseFormerManager,
  warnOfForeignAddress,
  type NewHost,
} from '../../hosts/new-hosts.js'
import { nameOf, reachNodes } from '../../hosts/node-hosts.js'
import { report } from '../../hosts/one-at-a-time.js'
import { packageFlags } from '../../hosts/packages.js'
import { checkPorts, listTakenPorts, predictPorts, readPorts, type Peer } from '../../hosts/ports.js'
import { encryptionWarning, portsNotice } from '../swarm/ports.js'

/** The swarm that the hosts join, and how. */
interface Destination {
  role: 'worker' | 'manager'
  token: string
  nodes: readonly Node[]
  /** The addresses of the reachable managers, with their ports. */
  managers: string[]
  dataPathPort: number
  isBesideDocker: boolean
}

export const add = verb({
  name: 'add',
  summary: 'Install skep on hosts over ssh, and join them to the swarm',
  details:
    'Checks all hosts, and the ports between them and the nodes, before changing anything. The ssh user must be root or have sudo, whose password is asked for on a terminal. After a failure, run the same command again.',
  usage: 'ssh://[USER@]HOST[:PORT]...',
  minArgs: 1,
  maxArgs: Infinity,
  flags: {
    'advertise-addr': flag.string(
      'Address or interface for other nodes (default: the one with the route to the managers)',
    ),
    ...packageFlags,
    role: flag.string('Let the hosts join as "worker" or as "manager"', { default: 'worker' }),
  },
  async run({ context, args, flags }) {
    const advertised = flags['advertise-addr']
    const swarm = await readDestination(context, flags.role.toLowerCase())
    const faults = new Faults()
    const { hosts, packages } = await examineNewHosts(context, args, flags.package, faults)
    for (const target of hosts) warnOfForeignAddress(context, target, advertised ?? '')
    const peers = await checkHosts(context, hosts, swarm, advertised, faults)
    faults.throwIfAny()
    await packages.make(
      context,
      hosts.filter(({ needsPackage }) => needsPackage),
    )
    const notices = new Set<string>()
    const addHost = async (target: NewHost): Promise<void> => {
      const { name, host, facts } = target
      await ensureInstalled(context, target, packages)
      const ip = peers.get(target)?.ip ?? ''
      // The token travels in the body of a request, inside the ssh session. With it, no manager gives up its state.
      const request = {
        ListenAddr: isIP(ip) === 6 ? '[::]' : '0.0.0.0',
        RemoteAddrs: swarm.managers,
        JoinToken: swarm.token,
      }
      if (!isInSwarm(facts)) {
        report(context, name, 'joining')
        await host.api.swarm.join({ ...request, AdvertiseAddr: ip })
      } else if (swarm.nodes.some(({ ID, Status }) => ID === facts.info?.Swarm?.NodeID && Status?.State === 'down')) {
        // After a recovery, it still looks for the old managers. One that knows the present ones refuses, and needs time.
        report(context, name, 'returning to the swarm')
        await host.api.swarm.join(request).catch((thrown: unknown) => {
          if (kindOf(thrown) !== 'unavailable') throw thrown
        })
      }
      await finishNode(context, context.api, target)
      const info = await host.api.system.info()
      notices.add(portsNotice(info))
      context.stderr.write(encryptionWarning(info))
    }
    await Promise.all(hosts.map((target) => faults.attempt(target.name, () => addHost(target))))
    context.stdout.write([...notices].join(''))
    faults.throwIfAny('Not all hosts were added. Correct this, and run the command again:')
  },
})

async function readDestination({ api }: Context, role: string): Promise<Destination> {
  if (role !== 'worker' && role !== 'manager') throw invalid(`invalid role "${role}": use worker or manager`)
  const { JoinTokens: tokens, DataPathPort: port } = await api.swarm.inspect()
  const token = role === 'worker' ? tokens?.Worker : tokens?.Manager
  if (!token) throw invalid('only an admin can add nodes')
  const nodes = await api.nodes.list()
  return {
    role,
    token,
    nodes,
    managers: nodes.flatMap(({ ManagerStatus: status }) => (status?.Reachability === 'reachable' && status.Addr) || []),
    dataPathPort: port || defaults.dataPathPort,
    isBesideDocker: (await api.system.info()).Swarm?.Skep?.Ports !== undefined,
  }
}

/** Adds what keeps the hosts from working in the swarm. Returns their addresses and ports there. */
async function checkHosts(
  context: Context,
  hosts: readonly NewHost[],
  swarm: Destination,
  advertised: string | undefined,
  faults: Faults,
): Promise<Map<NewHost, Peer>> {
  const ids = new Set(hosts.map(({ facts }) => facts.info?.Swarm?.NodeID))
  const others = await reachOthers(
    context,
    swarm.nodes.filter(({ ID }) => !ids.has(ID)),
    swarm,
  )
  const found = await Promise.all(
    hosts.map((target) => faults.attempt(target.name, () => checkHost(target, swarm, advertised, faults))),
  )
  const peers = new Map<NewHost, Peer>()
  for (const [index, target] of hosts.entries()) {
    const peer = found[index]
    const twin = [...others, ...peers.values()].find(({ ip }) => ip === peer?.ip)
    if (twin) faults.add(target.name, `its address ${twin.ip} is also that of ${twin.name}: each node needs its own`)
    else if (peer) peers.set(target, peer)
  }
  await checkPorts(context, [...peers.values()], others, faults)
  // With several nodes, the address is known to work.
  const [founder] = swarm.nodes.length === 1 ? others : []
  if (founder && !faults.isEmpty) {
    const newcomers = hosts
      .filter(({ facts }) => facts.programs.has('perl') && !isInSwarm(facts))
      .map((target) => ({
        name: target.name,
        host: target.host,
        isManager: swarm.role === 'manager',
        ports: predictPorts(target.facts, swarm.dataPathPort, swarm.isBesideDocker),
        ip: advertised === undefined ? undefined : peers.get(target)?.ip,
      }))
    await faults.attempt(founder.name, () => adviseOtherAddress(founder, newcomers, faults))
  }
  return peers
}

async function checkHost(
  target: NewHost,
  swarm: Destination,
  advertised: string | undefined,
  faults: Faults,
): Promise<Peer> {
  const { name, host, facts } = target
  const { NodeID: id, NodeAddr: ip = '', LocalNodeState: state } = facts.info?.Swarm ?? {}
  const common = { name, host, isManager: swarm.role === 'manager' }
  if (!facts.programs.has('perl')) throw invalid('the check of the ports needs perl: install it')
  if (state === 'locked') throw invalid(`it manages a locked swarm: run "skep -H ${host.url} swarm unlock"`)
  if (isInSwarm(facts)) {
    const node = swarm.nodes.find(({ ID }) => ID === id)
    if (!node) throw invalid(`it is a node of another swarm, or was removed from this one: ${describeLeaving(facts)}`)
    refuseFormerManager(facts, node)
    if (node.Spec?.Role !== swarm.role)
      throw invalid(
        `it is a ${node.Spec?.Role} of this swarm: change that with "skep node ${common.isManager ? 'promote' : 'demote'} ${nameOf(node)}"`,
      )
    return { ...common, ip, ports: readPorts(facts, swarm.dataPathPort, managerAddressOf(node).port) }
  }
  const ports = predictPorts(facts, swarm.dataPathPort, swarm.isBesideDocker)
  for (const fault of listTakenPorts(facts, ports)) faults.add(name, fault)
  const { host: address, port } = splitPort(advertised ?? '')
  if (isIP(address) !== 0 && port !== undefined)
    throw invalid('leave the port out of --advertise-addr, or run "skep swarm join" on the host')
  if (advertised !== undefined) return { ...common, ports, ip: resolveAddress(facts, advertised) }
  const manager = splitPort(swarm.managers[0] ?? '').host
  const source = await findSourceAddress(host, manager)
  if (source === undefined) throw invalid(`it has no route to the manager at ${manager}: connect it to that network`)
  return { ...common, ports, ip: source }
}

const managerAddressOf = (node: Node): ReturnType<typeof splitPort> => splitPort(node.ManagerStatus?.Addr ?? '')

/** The present nodes. One that is down or has no login must not keep its replacement out, so that is no error. */
async function reachOthers(context: Context, nodes: readonly Node[], { dataPathPort }: Destination): Promise<Peer[]> {
  const ready = nodes.filter(({ Status: status }) => status?.State === 'ready')
  const unchecked = new Faults()
  const reached = await reachNodes(context, ready, unchecked)
  const peers = await Promise.all(
    ready.map(async (node): Promise<Peer> => {
      const name = nameOf(node)
      const host = reached.find(({ id }) => id === node.ID)?.host
      const facts = host && (await unchecked.attempt(name, () => readFacts(host)))
      if (facts && !facts.programs.has('perl')) unchecked.add(name, 'it has no perl')
      const manager = managerAddressOf(node)
      return {
        name,
        host: facts?.programs.has('perl') ? host : undefined,
        ip: manager.host || facts?.info?.Swarm?.NodeAddr || (node.Status?.Addr ?? ''),
        ports: readPorts(facts, dataPathPort, manager.port),
        isManager: node.ManagerStatus !== undefined,
      }
    }),
  )
  unchecked.warnIfAny(context, 'the ports of these nodes are not checked. Run "skep doctor" afterwards.')
  return peers
}
