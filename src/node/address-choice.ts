import type { SwarmInitOptions } from '#api/swarm/backend.js'
import { defaults } from '#model/defaults.js'
import type { AddressWatch } from './address-watch.js'
import { chooseAddresses, type OutsideHost } from './addresses.js'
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
    return isAlone ? this.deps.watch.follow(chooseAddresses(options, '')) : this.forNewNode(options)
  }

  forNewNode(options: AddressOptions): SwarmState {
    return this.chooseReachable(options, this.deps.defaultAdvertiseAddress)
  }

  forKnownNode(options: AddressOptions, known: SwarmState): SwarmState {
    return keepPorts(this.chooseReachable(options, ''), options.advertiseAddr, known)
  }

  /** A manager that starts over alone may name new addresses, because its state may come from another host. */
  forNewCluster(options: AddressOptions, known: SwarmState): SwarmState {
    if (options.advertiseAddr === '' && options.dataPathAddr === '') return known
    return this.forKnownNode({ ...options, advertiseAddr: options.advertiseAddr || known.advertiseAddress }, known)
  }

  private chooseReachable(options: AddressOptions, defaultAdvertiseAddress: string): SwarmState {
    const { outside, watch, isMember } = this.deps
    const state = chooseAddresses(options, defaultAdvertiseAddress, outside?.interfaces)
    if (!isMember()) outside?.network.forward('udp', '0.0.0.0', defaults.dataPathPort).close()
    return watch.follow(state)
  }
}
