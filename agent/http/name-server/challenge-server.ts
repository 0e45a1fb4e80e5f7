import { networkInterfaces } from 'node:os'
import type { Clock, Timer } from '#base/clock.js'
import { conflict } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { Sequencer } from '#base/sequencer.js'
import { describeHolding, type PortHolders } from '#model/hosts/port-holder.js'
import { dnsChallengeKeyPrefix, type DnsChallengeRow } from '#model/http/dns-challenge.js'
import { answerQuery, zonesOf, type Zones } from './answers.js'
import { listenForQueries, type ListenerDeps } from './listener.js'
import { RateLimit } from './rate-limit.js'

export interface ChallengeServerDeps {
  port: number
  /** The addresses at which queries from outside can arrive. */
  listAddresses: () => string[]
  holders?: PortHolders
  clock: Clock
  log: Logger
}

/** A port may become free, and the host may get another address. */
const rebindEveryMs = 10_000

/** The name server for DNS-01 challenges. It has no socket and no timer until a wildcard is delegated to the swarm. */
export class ChallengeServer {
  /** The rows as they were sent. */
  private source = ''
  private zones: Zones = new Map()
  /** By address. Undefined stands for a port that could not be opened. */
  private readonly listeners = new Map<string, Disposable | undefined>()
  private readonly work = new Sequencer()
  private readonly answer: ListenerDeps['answer']
  private timer: Timer | undefined

  constructor(private readonly deps: ChallengeServerDeps) {
    // Senders cannot be forged over TCP, so a flood over UDP must not use up its share.
    const limits = { udp: new RateLimit(deps.clock), tcp: new RateLimit(deps.clock) }
    this.answer = (query, protocol, sender) =>
      limits[protocol].admit(sender) ? answerQuery(this.zones, query, protocol) : undefined
  }

  /** Serves what the rows of the proxies' network say. Never rejects: the leader's check reports a closed port. */
  async update(nodeId: string, httpRows: Iterable<readonly [key: string, value: string]>): Promise<void> {
    const values: string[] = []
    for (const [key, value] of httpRows) if (key.startsWith(dnsChallengeKeyPrefix)) values.push(value)
    if (values.join() === this.source) return
    this.source = values.join()
    const rows = values.map((value) => JSON.parse(value) as DnsChallengeRow)
    this.zones = zonesOf(rows.filter(({ nodeIds }) => nodeIds.length === 0 || nodeIds.includes(nodeId)))
    await this.rebind()
  }

  close(): Promise<void> {
    return this.update('', [])
  }

  private rebind(): Promise<void> {
    return this.work
      .run(() => this.reconcileListeners())
      .catch((err: unknown) => this.deps.log.error('cannot start the name server for wildcards', { err }))
  }

  private async reconcileListeners(): Promise<void> {
    const { zones, listeners, deps, answer } = this
    this.timer?.cancel()
    if (zones.size > 0) this.timer = deps.clock.setTimer(rebindEveryMs, () => void this.rebind())
    const wanted = zones.size > 0 ? deps.listAddresses() : []
    for (const [address, listener] of listeners) {
      if (wanted.includes(address)) continue
      listener?.[Symbol.dispose]()
      listeners.delete(address)
    }
    for (const address of wanted) {
      if (listeners.get(address)) continue
      try {
        this.requireUnheld(address)
        listeners.set(address, await listenForQueries({ ...deps, answer }, address))
      } catch (err) {
        if (!listeners.has(address)) deps.log.warn('cannot answer the DNS challenges of wildcards', { address, err })
        listeners.set(address, undefined)
      }
    }
  }

  private requireUnheld(address: string): void {
    const { holders, port } = this.deps
    const [udp, tcp] = (['udp', 'tcp'] as const).map((protocol) => holders?.waitFor({ protocol, address, port }))
    const holder = udp ?? tcp
    if (holder) throw conflict(`port ${port} ${describeHolding(holder)}`)
  }
}

/** Leaves out loopback and the bridges of containers and virtual machines, where local resolvers have port 53. */
export function listOuterAddresses(): string[] {
  return Object.entries(networkInterfaces())
    .filter(([device]) => !/^(sk|br-[0-9a-z]{12}|docker|podman|virbr|lx[cd]br|incusbr)/.test(device))
    .flatMap(([, addresses = []]) => addresses.map(({ address }) => address))
    .filter((address) => !/^(127\.|169\.254\.|::1$|fe80:)/.test(address))
}
