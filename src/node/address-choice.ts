import { isIP } from 'node:net'
import { networkInterfaces } from 'node:os'
import type { SwarmInitOptions, SwarmJoinOptions } from '#api/swarm/backend.js'
import { findSourceAddress, listTemporaryAddresses } from '#engine/kernel/source-address.js'
import { defaults } from '#model/defaults.js'
import { resolveHostName } from '#sys/host-lookup.js'
import type { AddressWatch } from './address-watch.js'
import { chooseAddresses, splitAddress, type Interfaces, type ManagerRoute, type OutsideHost } from './addresses.js'
import { keepPorts } from './beside-docker/port-choice.js'
import type { SwarmState } from './state-file.js'

type AddressOptions = Pick<SwarmInitOptions, 'listenAddr' | 'advertiseAddr' | 'dataPathAddr'>

export interface AddressChoiceDeps {
  /** `--swarm-default-advertise-addr` */
  defaultAdvertiseAddress: string
  /** Set for a daemon without root. */
  outside: OutsideHost | undefined
  watch: Pick<AddressWatch, 'follow'>
  /** Whether the node takes part in a swarm, and so has its ports open already. */
  isMember: () => boolean
}

/**
 * Chooses a node's addresses from the options of `swarm init` and `swarm join`. Each method throws if the options are
 * ambiguous, or if a daemon without root cannot open its ports.
 */
export class AddressChoice {
  constructor(private readonly deps: AddressChoiceDeps) {}

  forFounder(options: AddressOptions): SwarmState {
    // Without root and without an address, it is a swarm of one host, which opens no ports there.
    const isAlone = options.advertiseAddr === '' && this.deps.defaultAdvertiseAddress === ''
    return isAlone
      ? this.deps.watch.follow(chooseAddresses(options, '', readLastingAddresses(options)))
      : this.chooseReachable(options, this.deps.defaultAdvertiseAddress)
  }

  async forNewNode(options: AddressOptions & Pick<SwarmJoinOptions, 'remoteAddrs'>): Promise<SwarmState> {
    const { defaultAdvertiseAddress } = this.deps
    const isNamed = options.advertiseAddr !== '' || defaultAdvertiseAddress !== ''
    const route = isNamed ? undefined : await findRouteToManager(options.remoteAddrs[0] ?? '')
    return this.chooseReachable(options, defaultAdvertiseAddress, route)
  }

  forKnownNode(options: AddressOptions, known: SwarmState): SwarmState {
    return keepPorts(this.chooseReachable(options, ''), options.advertiseAddr, known)
  }

  /** A manager that starts over alone may name new addresses, because its state may come from another host. */
  forNewCluster(options: AddressOptions, known: SwarmState): SwarmState {
    if (options.advertiseAddr === '' && options.dataPathAddr === '') return known
    return this.forKnownNode({ ...options, advertiseAddr: options.advertiseAddr || known.advertiseAddress }, known)
  }

  private chooseReachable(options: AddressOptions, defaultAdvertiseAddress: string, route?: ManagerRoute): SwarmState {
    const { outside, watch, isMember } = this.deps
    const interfaces = outside?.interfaces ?? readLastingAddresses(options)
    const state = chooseAddresses(options, defaultAdvertiseAddress, interfaces, route)
    if (!isMember()) outside?.network.forward('udp', '0.0.0.0', defaults.dataPathPort).close()
    return watch.follow(state)
  }
}

/** This host's interfaces without the temporary IPv6 addresses, unless the options name one. */
function readLastingAddresses({ listenAddr, advertiseAddr, dataPathAddr }: AddressOptions): Interfaces {
  const named = `${listenAddr} ${advertiseAddr} ${dataPathAddr}`
  const temporary = listTemporaryAddresses().filter((address) => !named.includes(address))
  return Object.fromEntries(
    Object.entries(networkInterfaces()).map(([name, infos]) => [
      name,
      infos?.filter(({ address }) => !temporary.includes(address)),
    ]),
  )
}

/** A name that does not resolve is reported by the attempt to join. */
async function findRouteToManager(remoteAddress: string): Promise<ManagerRoute> {
  const [host = ''] = splitAddress(remoteAddress, defaults.remoteApiPort).host.split('%')
  if (isIP(host) !== 0) return { family: isIP(host) === 6 ? 6 : 4, source: findSourceAddress(host) }
  const addresses = await resolveHostName(host).catch(() => [])
  // Managers listen on IPv4 by default.
  const sources = addresses.toSorted((a, b) => isIP(a) - isIP(b)).flatMap((one) => findSourceAddress(one) ?? [])
  return { family: undefined, source: sources[0] }
}
