import { alignedDelayMs, type Clock, type Timer } from '#base/clock.js'
import { internal, messageOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { Sequencer } from '#base/sequencer.js'
import { execOk } from '#sys/exec.js'
import type { HostKernel } from '../host-kernel.js'
import type { Family } from '../types.js'
import type { InputFilter } from '#model/firewall/closed-ports.js'
import {
  hasUsersRules,
  isUsersJump,
  parseFilterTable,
  rulesOf,
  usersChain,
  type FilterTable,
} from '#model/firewall/filter-table.js'
import { acceptsContainers, clearForwardChain, completeForwardChain } from './forward-chain.js'
import { containerMark } from './host-ruleset.js'
import { ingressDevice } from './ingress-marks.js'
import { familyNames, hasFilterTable, iptablesPrograms, listUsualPrograms } from './iptables-programs.js'
import type { IptablesProgram } from './iptables-programs.js'
import { readNftTable } from './nft-table.js'
import {
  filtersInput,
  reloadTable,
  translateNftFilters,
  type NftChain,
  type NftFilter,
} from '#model/firewall/nft-filters.js'
import type { FamilyTable } from '#model/firewall/port-gaps.js'

/** As nft prints the mark. */
const markInLists = '0x08000000'
/** Some 400,000 rules. */
const listingBytesMax = 32 * 1024 * 1024

/** firewalld's zone whose interfaces may send everywhere. Translated connections pass without it. */
const zone = 'trusted'

/** The kernel reports changes of nftables. The old iptables has to be polled. */
const checkPeriodMs = 5_000
/** A firewall makes many changes when it starts, and some programs change rules all the time. */
const debounceMs = 200
const checkGapMinMs = 2_000

export interface OtherFirewallsDeps {
  kernel: HostKernel
  clock: Clock
  log: Logger
  /** The daemon's own table. The names of its other tables begin with this one. */
  tableName: string
  /** The host's devices of containers' networks. */
  devices: () => readonly string[]
  /** Families whose firewalls stay as they are. */
  untouched: readonly Family[]
  /** Families in which skep's table drops what the host forwards for others. */
  closed: () => readonly Family[]
  /** `hasInputRules` may have changed. */
  onRead: () => void
}

/** The filter table as iptables or ip6tables has printed it, and as it was parsed. */
interface Listing {
  text: string
  table: FilterTable
}

/**
 * Lets packets of containers pass the forwarding rules of other firewalls: ufw, firewalld and another engine drop all
 * that is forwarded. The daemon's own table marks what belongs to containers and decides what may pass. Also keeps the
 * chain DOCKER-USER in force. For their input rules, see input-gate.ts.
 */
export class OtherFirewalls implements Disposable {
  private readonly work = new Sequencer()
  private timer: Timer | undefined
  /** When the timer ends. */
  private dueMs = Infinity
  private lastCheckMs = -Infinity
  /** Whether nftables has to be checked too. Its firewalls are asked by programs that are slow to start. */
  private nftChanged = true
  private closed = false
  private lastFailure = ''
  /** Chains of other firewalls that drop packets of containers. */
  private dropping: ReadonlySet<string> = new Set()
  private passed: ReadonlySet<string> = new Set()
  private hasFirewalld = false
  /** The chains of others in nftables that filter packets for the host itself, and their rules once somebody has asked. */
  private input: { chains: readonly NftChain[]; filters?: NftFilter[] } = { chains: [] }
  /** The programs that have rules, with undefined for one that cannot list them. */
  private readonly listings = new Map<IptablesProgram, Listing | undefined>()

  constructor(private readonly deps: OtherFirewallsDeps) {
    this.readChains()
  }

  /**
   * Whether rules may judge the host's own packets, whatever they say. The kernel does not report the changes of the old
   * iptables, so its table counts before it has a rule.
   */
  get hasInputRules(): boolean {
    const isOld = (program: IptablesProgram): boolean =>
      program.backend === 'legacy' && hasFilterTable(this.deps.kernel, program)
    return this.input.chains.length > 0 || iptablesPrograms.some(isOld)
  }

  /** The firewalls that have a rule for containers now. */
  get names(): readonly string[] {
    return [...this.passed].sort()
  }

  /** Chains of an administrator's own tables that drop packets of containers. */
  get droppingChains(): readonly string[] {
    return [...this.dropping].sort()
  }

  /** The rules of iptables, as of the last check. */
  get filterTables(): FamilyTable[] {
    return [...this.listings].flatMap(([{ family }, listing]) => (listing ? [{ family, table: listing.table }] : []))
  }

  /** All that filters packets for the host itself, as of the last check. */
  listInputFilters(): InputFilter[] {
    const ofIptables = [...this.listings].flatMap(([program, listing]) =>
      listing ? [{ program, family: program.family, table: listing.table }] : [],
    )
    const isListed = ({ family, table, name }: NftChain): boolean =>
      ofIptables.some(
        ({ program }) =>
          program.backend === 'nft' && `${family} ${table} ${name}` === `${familyNames[program.family]} filter INPUT`,
      )
    this.input.filters ??= this.input.chains.flatMap((chain) => (isListed(chain) ? [] : this.readFilters(chain)))
    return [...ofIptables, ...this.input.filters]
  }

  /** The programs whose chain DOCKER-USER has rules that no packet reaches. */
  listUnreached(): string[] {
    return [...this.listings].flatMap(([program, listing]) => {
      const isUnreached = listing
        ? hasUsersRules(listing.table) && !rulesOf(listing.table, 'FORWARD').some(isUsersJump)
        : this.isUnreachedInNftables(program)
      return isUnreached ? [program.name] : []
    })
  }

  /** Resolves when the changes that the kernel has reported are checked, and those of the old iptables, which it does not report. */
  async catchUp(): Promise<void> {
    const mayHaveChanged = this.nftChanged || [...this.listings.keys()].some(({ backend }) => backend === 'legacy')
    if (mayHaveChanged && this.lastFailure === '') await this.open()
    else await this.work.run(() => undefined)
  }

  /** Adds the rule to the other firewalls, and adds it again when they lose it. */
  start(): Promise<void> {
    this.scheduleCheck(checkPeriodMs)
    return this.open()
  }

  /** To be called when another program changed nftables. */
  changed(): void {
    this.nftChanged = true
    // Ports are open until the first input rule is known, so that must wait for no check: firewall-cmd takes seconds.
    if (this.input.chains.length === 0) this.lookForInputRules()
    this.scheduleCheck(Math.max(debounceMs, this.lastCheckMs + checkGapMinMs - this.deps.clock.monotonicMs()))
  }

  /** Takes the rules away, to uninstall. */
  remove(): Promise<void> {
    this[Symbol.dispose]()
    return this.work.run(async () => {
      const { kernel, untouched } = this.deps
      for (const program of iptablesPrograms) {
        if (untouched.includes(program.family) || !hasFilterTable(kernel, program)) continue
        for (const command of clearForwardChain(await this.list(program))) await this.run(program.name, command)
      }
      const present = await this.zoneDevices()
      // firewalld keeps the name of a device that is gone.
      for (const device of new Set([...this.deps.devices(), ingressDevice]))
        if (present.includes(device)) await this.run('firewall-cmd', [`--zone=${zone}`, `--remove-interface=${device}`])
    })
  }

  [Symbol.dispose](): void {
    this.closed = true
    this.timer?.cancel()
  }

  private lookForInputRules(): void {
    try {
      this.readChains()
      this.deps.onRead()
    } catch {
      // The check that follows reads them again, and logs why it cannot.
    }
  }

  /** A check that is due earlier stays. */
  private scheduleCheck(inMs: number): void {
    const dueMs = this.deps.clock.monotonicMs() + inMs
    if (this.closed || this.dueMs <= dueMs) return
    this.timer?.cancel()
    this.dueMs = dueMs
    this.timer = this.deps.clock.setTimer(inMs, () => {
      this.dueMs = Infinity
      void this.open().then(() => this.scheduleCheck(alignedDelayMs(this.deps.clock, checkPeriodMs)))
    })
  }

  private open(): Promise<void> {
    return this.work.run(async () => {
      if (this.closed) return
      this.lastCheckMs = this.deps.clock.monotonicMs()
      const withNft = this.nftChanged
      this.nftChanged = false
      let usual: IptablesProgram[] | undefined
      const listUsual = (): IptablesProgram[] => (usual ??= listUsualPrograms(this.deps.kernel))
      // One firewall that fails must not keep the others closed.
      const opening = Promise.allSettled([
        ...iptablesPrograms.map((program) => this.openIptables(program, withNft, listUsual)),
        ...(withNft ? [this.openNftables()] : []),
      ])
      this.deps.onRead()
      const results = await opening
      if (this.closed) return
      this.notePassed()
      const reason = results.flatMap((one) => (one.status === 'rejected' ? [messageOf(one.reason)] : [])).join('; ')
      if (reason !== '') this.nftChanged = true
      if (reason !== '' && reason !== this.lastFailure)
        this.deps.log.warn('another firewall may drop packets of containers', { reason })
      this.lastFailure = reason
    })
  }

  private notePassed(): void {
    const passed = new Set(this.hasFirewalld ? ['firewalld'] : [])
    for (const [{ name, family }, listing] of this.listings)
      if (listing && acceptsContainers(listing.table) && !this.deps.untouched.includes(family)) passed.add(name)
    for (const name of passed)
      if (!this.passed.has(name)) this.deps.log.info('another firewall lets packets of containers pass', { name })
    this.passed = passed
  }

  private async openNftables(): Promise<void> {
    const chains = this.readChains()
    this.warnOfDroppingChains(chains)
    this.hasFirewalld = await this.openFirewalld()
  }

  private readChains(): NftChain[] {
    const { kernel, tableName } = this.deps
    const chains = kernel.nft
      .list('list chains')
      .flatMap(({ chain }) => (chain && chain.table !== reloadTable ? chain : []))
    this.input = { chains: chains.filter((chain) => filtersInput(chain, tableName)) }
    return chains
  }

  private readFilters(chain: NftChain): NftFilter[] {
    try {
      const table = readNftTable(this.deps.kernel.nft, chain.family, chain.table)
      return table ? translateNftFilters(chain, table) : []
    } catch (thrown) {
      // The table may just have been deleted, which causes another check.
      this.deps.log.warn('cannot read a table of nftables', { table: chain.table, reason: messageOf(thrown) })
      return []
    }
  }

  /** Tables that an administrator wrote are not changed, but a firewall that drops everything is named. */
  private warnOfDroppingChains(chains: readonly NftChain[]): void {
    const { kernel, log } = this.deps
    const dropping = new Set<string>()
    for (const chain of chains) {
      if (chain.hook !== 'forward' || chain.policy !== 'drop') continue
      const name = `${chain.family} ${chain.table} ${chain.name}`
      if (['ip filter FORWARD', 'ip6 filter FORWARD'].includes(name)) continue
      if (kernel.nft.text(`list chain ${name}`).includes(markInLists)) continue
      dropping.add(name)
      if (!this.dropping.has(name))
        log.warn(
          `a firewall drops packets of containers: let them pass with "nft insert rule ${name} meta mark and ${containerMark} != 0 accept"`,
        )
    }
    this.dropping = dropping
  }

  /** The usual programs get the chain DOCKER-USER before they have any rule, so that users' rules find it. */
  private async openIptables(
    program: IptablesProgram,
    withNft: boolean,
    listUsual: () => IptablesProgram[],
  ): Promise<void> {
    const { kernel, untouched, closed } = this.deps
    const isUntouched = untouched.includes(program.family)
    const isUsual = !isUntouched && listUsual().includes(program)
    if (program.backend === 'nft' && !withNft && (!isUsual || this.listings.has(program))) return
    if (!isUsual && !hasFilterTable(kernel, program)) return void this.listings.delete(program)
    if (isUntouched) {
      await this.list(program).catch(() => undefined)
      return
    }
    const commands = completeForwardChain(await this.list(program), closed().includes(program.family))
    // After the daemon's end, the host's namespace is no longer open.
    for (const command of commands) if (!this.closed) await this.run(program.name, command)
    if (commands.length > 0 && !this.closed) await this.list(program)
  }

  private async list(program: IptablesProgram): Promise<FilterTable> {
    try {
      const text = await this.run(program.name, ['-S'])
      if (text.length >= listingBytesMax) throw internal(`${program.name} has too many rules to check them`)
      const known = this.listings.get(program)
      const table = known?.text === text ? known.table : parseFilterTable(text)
      this.listings.set(program, { text, table })
      return table
    } catch (thrown) {
      this.listings.set(program, undefined)
      throw thrown
    }
  }

  /** For a table that iptables cannot read, because it is not installed or nft has written there. */
  private isUnreachedInNftables(program: IptablesProgram): boolean {
    const { kernel } = this.deps
    if (program.backend !== 'nft' || !hasFilterTable(kernel, program)) return false
    const text = kernel.nft.text(`list table ${familyNames[program.family]} filter`)
    return new RegExp(`chain ${usersChain} \\{\\s*[^\\s}]`).test(text) && !text.includes(`jump ${usersChain}`)
  }

  private async openFirewalld(): Promise<boolean> {
    const { kernel, untouched } = this.deps
    if (untouched.includes(4) || !kernel.nft.hasTable('inet', 'firewalld')) return false
    const present = await this.zoneDevices()
    for (const device of this.deps.devices())
      if (!present.includes(device)) await this.run('firewall-cmd', [`--zone=${zone}`, `--change-interface=${device}`])
    return true
  }

  private async zoneDevices(): Promise<string[]> {
    if (!this.deps.kernel.nft.hasTable('inet', 'firewalld')) return []
    return (await this.run('firewall-cmd', [`--zone=${zone}`, '--list-interfaces'])).trim().split(/\s+/)
  }

  private run(program: string, args: readonly string[]): Promise<string> {
    // Others may hold the lock of the old iptables. The new one takes the option and needs no lock.
    const waiting = program.includes('tables') ? ['-w', '5'] : []
    const options = { outputBytesMax: listingBytesMax }
    // A program belongs to the namespace in which it starts.
    return this.deps.kernel.run(() => [execOk(program, [...waiting, ...args], options)] as const)[0]
  }
}
