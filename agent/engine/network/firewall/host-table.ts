import type { Logger } from '#base/log.js'
import type { Nft } from '../../kernel/nft.js'
import {
  addForwards,
  addNetwork,
  addOpenings,
  changeDirectPorts,
  deleteTable,
  directKey,
  fullTable,
  removeForwards,
  removeNetwork,
  removeOpenings,
} from './host-ruleset.js'
import type { LinkOpening, PortForward, TableContent, TableNetwork, TableSettings } from './host-ruleset.js'

/**
 * The host's table in the kernel. It remembers the contents: if the kernel refuses a change because another program
 * changed the table, it loads everything again.
 */
export class HostTable {
  private readonly networks = new Map<string, TableNetwork>()
  private readonly forwards = new Map<string, PortForward>()
  private readonly openings = new Map<string, LinkOpening>()
  /** The routed addresses that the rules were loaded for. */
  private routed: readonly string[] = []

  constructor(
    private readonly nft: Pick<Nft, 'run'>,
    private readonly name: string,
    private readonly log: Logger,
    private readonly settings: () => TableSettings = () => ({}),
    private readonly routedAmong: (addresses: ReadonlySet<string>) => string[] = () => [],
  ) {}

  /** The devices of its networks. */
  get bridges(): string[] {
    return [...this.networks.keys()]
  }

  /** Those of them that skep has made, which have only containers. */
  get ownBridges(): string[] {
    return [...this.networks.values()].flatMap(({ bridge, isAdopted }) => (isAdopted ? [] : bridge))
  }

  /** Loads the whole table in one transaction. Established flows stay. */
  load({ networks, forwards, openings }: TableContent): void {
    this.networks.clear()
    this.forwards.clear()
    this.openings.clear()
    for (const network of networks) this.networks.set(network.bridge, network)
    for (const forward of this.withArrivalAddresses(forwards)) this.forwards.set(keyOf(forward), forward)
    for (const opening of openings) this.openings.set(openingKey(opening), opening)
    this.reload()
  }

  /** Does not touch a network that is already correct, so that traffic continues over a restart of the daemon. */
  addNetwork(network: TableNetwork): void {
    const present = this.networks.get(network.bridge)
    if (present && addNetwork(this.name, present) === addNetwork(this.name, network)) return
    if (present) this.removeNetwork(network.bridge)
    this.change(addNetwork(this.name, network), () => this.networks.set(network.bridge, network))
  }

  removeNetwork(bridge: string): void {
    const network = this.networks.get(bridge)
    if (network) this.change(removeNetwork(this.name, network), () => this.networks.delete(bridge))
  }

  /** Removes `removed` and adds `wanted` in one transaction. */
  updateForwards(wanted: readonly PortForward[], removed: readonly PortForward[]): void {
    const added = this.withArrivalAddresses(wanted)
    const gone = this.withArrivalAddresses(removed).filter((forward) => this.forwards.has(keyOf(forward)))
    if (added.length === 0 && gone.length === 0) return
    const settings = this.settings()
    const commands = [
      removeForwards(this.name, gone, settings),
      addForwards(this.name, added, settings),
      this.directChanges(added, gone),
    ]
      .filter((part) => part !== '')
      .join('\n')
    // The guards of private ports are rules, and not elements.
    const isPrivate = [...added, ...gone].some(({ restriction }) => restriction)
    this.change(isPrivate ? undefined : commands, () => {
      for (const forward of gone) this.forwards.delete(keyOf(forward))
      for (const forward of added) this.forwards.set(keyOf(forward), forward)
    })
  }

  /** The forwards with the addresses at which their packets arrive. */
  private withArrivalAddresses(forwards: readonly PortForward[]): readonly PortForward[] {
    if (!this.settings().anyAddress) return forwards
    return forwards.map((one) => (one.hostIp.includes(':') ? one : { ...one, hostIp: '0.0.0.0' }))
  }

  /** The commands for ports that others reach at the containers' own addresses. */
  private directChanges(added: readonly PortForward[], gone: readonly PortForward[]): string {
    if (!this.settings().directRouting) return ''
    const keys = new Set(gone.map(keyOf))
    const stay = [...this.forwards].flatMap(([key, one]) => (keys.has(key) || one.restriction ? [] : [one]))
    const kept = new Set([...stay, ...added].map(directKey))
    const left = gone.flatMap((one) => this.forwards.get(keyOf(one)) ?? []).filter((one) => !kept.has(directKey(one)))
    return [changeDirectPorts('delete', this.name, left), changeDirectPorts('add', this.name, added)]
      .filter((part) => part !== '')
      .join('\n')
  }

  /** Replaces the openings of a bridge. */
  setOpenings(bridge: string, wanted: readonly LinkOpening[]): void {
    const next = new Map(wanted.map((opening) => [openingKey(opening), opening]))
    const gone = [...this.openings].filter(([key, opening]) => opening.bridge === bridge && !next.has(key))
    const added = [...next].filter(([key]) => !this.openings.has(key))
    if (gone.length === 0 && added.length === 0) return
    const values = (entries: [string, LinkOpening][]): LinkOpening[] => entries.map(([, opening]) => opening)
    const commands = [removeOpenings(this.name, values(gone)), addOpenings(this.name, values(added))]
      .filter((part) => part !== '')
      .join('\n')
    this.change(commands, () => {
      for (const [key] of gone) this.openings.delete(key)
      for (const [key, opening] of added) this.openings.set(key, opening)
    })
  }

  /** Whether the address of a private port has come to a device like `lo`, or has left it. */
  get hasMovedAddress(): boolean {
    return this.listRouted().join() !== this.routed.join()
  }

  private listRouted(): string[] {
    const restricted = [...this.forwards.values()].filter(({ restriction }) => restriction)
    return this.routedAmong(new Set(restricted.map(({ hostIp }) => hostIp)))
  }

  /** Restores what another program removed. */
  restore(): void {
    this.reload()
  }

  /** Removes the table from the kernel. */
  remove(): void {
    this.nft.run(deleteTable(this.name))
  }

  /** Without `commands`, it loads the whole table. */
  private change(commands: string | undefined, remember: () => void): void {
    if (commands !== undefined && this.tryCommands(commands)) return remember()
    const before = [new Map(this.networks), new Map(this.forwards), new Map(this.openings)] as const
    remember()
    try {
      this.reload()
    } catch (thrown) {
      // The change itself is invalid. Forget it, or the next one would fail because of it.
      restore(this.networks, before[0])
      restore(this.forwards, before[1])
      restore(this.openings, before[2])
      throw thrown
    }
  }

  private tryCommands(commands: string): boolean {
    try {
      this.nft.run(commands)
      return true
    } catch (err) {
      this.log.warn('another program changed the nftables table: loading it again', { table: this.name, err })
      return false
    }
  }

  private reload(): void {
    const content = {
      networks: [...this.networks.values()],
      forwards: [...this.forwards.values()],
      openings: [...this.openings.values()],
    }
    const routed = this.listRouted()
    this.nft.run(fullTable(this.name, content, { ...this.settings(), routed }))
    this.routed = routed
  }
}

function restore<T>(target: Map<string, T>, source: ReadonlyMap<string, T>): void {
  target.clear()
  for (const [key, value] of source) target.set(key, value)
}

const keyOf = (forward: PortForward): string => `${forward.protocol} ${forward.hostIp} ${forward.hostPort}`
const openingKey = ({ bridge, source, target, protocol, port }: LinkOpening): string =>
  `${bridge} ${source} ${target} ${protocol} ${port}`
