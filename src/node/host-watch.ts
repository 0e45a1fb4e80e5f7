import { alignedDelayMs, type Clock, type Timer } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import { deepEqual } from '#model/schema/equality.js'
import { hostAddressesMax, hostRoutesMax, hostSubnetsMax, type NodeDescription } from '#model/node.js'
import type { EventMessage } from '#model/engine-api/system.js'
import type { Subscription } from '#base/watch-queue.js'
import type { SwarmAccess } from './agent-side.js'
import type { HostOffers } from './host-offers.js'

/** The changeable properties of a host that decide which tasks and networks of the swarm it can have. */
export type HostFacts = Pick<
  NodeDescription,
  'hostname' | 'hostNetworks' | 'hostRoutes' | 'hostAddresses' | 'encryptionProblem'
> &
  HostOffers

export interface HostWatchDeps {
  hostname: () => string
  /** The subnets of the host's own interfaces, up to a limit. */
  subnets: (max: number) => string[]
  /** The further subnets that it has routes to, up to a limit. */
  routed?: (max: number) => string[]
  /** The addresses of the host. Undefined if skepd does not see them. */
  addresses?: () => string[] | undefined
  /** Why the host cannot join encrypted networks. Undefined if it can. */
  encryptionProblem: () => Promise<string | undefined>
  offers: () => Promise<HostOffers>
  clock: Clock
  log: Logger
}

/**
 * Changes of interfaces, devices and plugins that this daemon does not run cause no event, so they are checked this
 * often.
 */
const hostCheckPeriodMs = 30_000

/** The engine's events. The events of plugins are reported at once. */
interface Events {
  subscribe(accept: (event: EventMessage) => boolean): Subscription<EventMessage>
}

/** Watches the host's name, networks, plugins, devices and support of encryption, and reports changes to the managers. */
export class HostWatch {
  private described: HostFacts | undefined
  private timer: Timer | undefined
  private events: Subscription<EventMessage> | undefined
  private swarm: Pick<SwarmAccess, 'describeAgain'> | undefined

  constructor(private readonly deps: HostWatchDeps) {}

  /** Reports changes to the managers from now on. */
  begin(swarm: Pick<SwarmAccess, 'describeAgain'>, events: Events): void {
    this.end()
    this.swarm = swarm
    this.scheduleCheck()
    this.events = events.subscribe(({ Type }) => Type === 'plugin')
    void this.followPlugins(this.events)
  }

  end(): void {
    this.timer?.cancel()
    this.timer = undefined
    this.events?.close()
    this.events = undefined
    this.swarm = undefined
  }

  /** The current state of the host, for the managers. */
  async describe(): Promise<HostFacts> {
    this.described = await this.facts(undefined)
    return this.described
  }

  private scheduleCheck(): void {
    this.timer = this.deps.clock.setTimer(alignedDelayMs(this.deps.clock, hostCheckPeriodMs), () => {
      const { timer } = this
      void this.check().then(() => this.timer === timer && this.scheduleCheck())
    })
  }

  private async check(): Promise<void> {
    const { described, swarm } = this
    const facts = await this.facts(described)
    if (swarm && this.swarm === swarm && !deepEqual(facts, described)) swarm.describeAgain()
  }

  private async followPlugins(events: Subscription<EventMessage>): Promise<void> {
    try {
      for await (const _ of events) await this.check()
    } catch (err) {
      // The regular checks go on.
      this.deps.log.warn('cannot follow the events of plugins', { err })
    }
  }

  /**
   * Reads the current state. A host that supported encryption is not checked again, because its first encrypted network
   * would show a failure.
   */
  private async facts(known: HostFacts | undefined): Promise<HostFacts> {
    const { encryptionProblem, subnets, offers, log } = this.deps
    const offered = { ...(await offers()), hostname: this.deps.hostname() }
    try {
      const could = known?.hostNetworks !== undefined && known.encryptionProblem === undefined
      const problem = could ? undefined : await encryptionProblem()
      const addresses = this.deps.addresses?.()?.slice(0, hostAddressesMax)
      const routed = this.deps.routed?.(hostRoutesMax) ?? []
      return {
        ...offered,
        ...(addresses && { hostAddresses: { addresses } }),
        hostNetworks: { subnets: subnets(hostSubnetsMax) },
        ...(routed.length > 0 && { hostRoutes: { subnets: routed } }),
        ...(problem !== undefined && { encryptionProblem: problem }),
      }
    } catch (thrown) {
      // The node is useful all the same.
      log.warn('cannot read the networks of this host', { err: thrown })
      return { ...known, ...offered }
    }
  }
}
