import { alignedDelayMs, type Clock, type Timer } from '#base/clock.js'
import { messageOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { Sequencer } from '#base/sequencer.js'
import { execOk } from '#sys/exec.js'
import { readIfPresent } from '#sys/files.js'
import { isInUserNamespace } from '../../kernel/own-users.js'
import type { HostKernel } from '../host-kernel.js'
import { containerMark } from './host-ruleset.js'

/** The rule for the chain FORWARD, as iptables takes it. The comment tells an administrator whose it is. */
const rule = [
  ...['-m', 'mark', '--mark', `${containerMark}/${containerMark}`],
  ...['-m', 'comment', '--comment', 'skep: networks of containers'],
  ...['-j', 'ACCEPT'],
]
/** As nft prints the mark. */
const markInLists = '0x08000000'
/** Docker's chain for an administrator's own rules. They come first, and so hold for skep's containers too. */
const usersChain = '-A FORWARD -j DOCKER-USER'

/**
 * The programs of iptables. Each has rules of its own in the kernel, and a packet must pass all of them. `family` is
 * the family of the nftables table with those rules, `listedIn` the file that names the old kind of table.
 */
const variants: readonly ({ program: string } & ({ family: string } | { listedIn: string }))[] = [
  { program: 'iptables-nft', family: 'ip' },
  { program: 'ip6tables-nft', family: 'ip6' },
  { program: 'iptables-legacy', listedIn: 'ip_tables_names' },
  { program: 'ip6tables-legacy', listedIn: 'ip6_tables_names' },
]
/** firewalld's zone whose interfaces may send everywhere. Published ports pass it without. */
const zone = 'trusted'

/** While firewalld reloads, this table of its own drops everything. */
const reloadTable = 'firewalld_policy_drop'

/** The kernel reports changes of nftables. The old iptables has to be polled. */
const checkPeriodMs = 5_000
/** A firewall makes many changes when it starts, and some programs change rules all the time. */
const debounceMs = 200
const checkGapMinMs = 2_000

export interface OtherFirewallsDeps {
  kernel: HostKernel
  clock: Clock
  log: Logger
  /** The host's devices of containers' networks. */
  devices: () => readonly string[]
  /** Families whose firewalls stay as they are. */
  untouched: readonly (4 | 6)[]
}

/**
 * Lets packets of containers pass other firewalls of this host, as Docker does: ufw, firewalld and another engine drop
 * all that is forwarded. The daemon's own table marks what belongs to containers and decides what may pass.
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

  constructor(private readonly deps: OtherFirewallsDeps) {}

  /** The firewalls that have a rule for containers now. */
  get names(): readonly string[] {
    return [...this.passed].sort()
  }

  /** Chains of an administrator's own tables that drop packets of containers. */
  get droppingChains(): readonly string[] {
    return [...this.dropping].sort()
  }

  /** Adds the rule to the other firewalls, and adds it again when they lose it. */
  start(): Promise<void> {
    this.scheduleCheck(checkPeriodMs)
    return this.open()
  }

  /** To be called when another program changed nftables. */
  changed(): void {
    this.nftChanged = true
    this.scheduleCheck(Math.max(debounceMs, this.lastCheckMs + checkGapMinMs - this.deps.clock.monotonicMs()))
  }

  /** Takes the rules away, to uninstall. */
  remove(): Promise<void> {
    this[Symbol.dispose]()
    return this.work.run(async () => {
      for (const { program } of this.listActiveVariants())
        if ((await this.forwardRules(program)).some(isOurs)) await this.run(program, ['-D', 'FORWARD', ...rule])
      const present = await this.zoneDevices()
      for (const device of this.deps.devices())
        if (present.includes(device)) await this.run('firewall-cmd', [`--zone=${zone}`, `--remove-interface=${device}`])
    })
  }

  [Symbol.dispose](): void {
    this.closed = true
    this.timer?.cancel()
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
      try {
        const passed = new Set(withNft ? [] : this.names.filter((name) => !name.endsWith('legacy')))
        for (const variant of this.listActiveVariants(withNft))
          if (await this.openIptables(variant.program)) passed.add(variant.program)
        if (withNft) {
          if (await this.openFirewalld()) passed.add('firewalld')
          this.warnOfDroppingChains()
        }
        for (const name of passed)
          if (!this.passed.has(name)) this.deps.log.info('another firewall lets packets of containers pass', { name })
        this.passed = passed
        this.lastFailure = ''
      } catch (thrown) {
        this.nftChanged = true
        if (this.closed) return
        const reason = messageOf(thrown)
        if (reason !== this.lastFailure)
          this.deps.log.warn('another firewall may drop packets of containers', { reason })
        this.lastFailure = reason
      }
    })
  }

  /** Tables that an administrator wrote are not changed, but a firewall that drops everything is named. */
  private warnOfDroppingChains(): void {
    const { kernel, log } = this.deps
    const dropping = new Set<string>()
    for (const { chain } of kernel.nft.list('list chains')) {
      if (chain?.hook !== 'forward' || chain.policy !== 'drop' || chain.table === reloadTable) continue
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

  /**
   * The variants that have rules in the kernel. Asking their programs about others could create tables.
   * Checking nftables takes milliseconds, because its library reads all rules.
   */
  private listActiveVariants(withNft = true): typeof variants {
    const { kernel, untouched } = this.deps
    return variants
      .filter(({ program }) => !untouched.includes(program.startsWith('ip6') ? 6 : 4))
      .filter((variant) =>
        'family' in variant
          ? withNft && kernel.nft.hasTable(variant.family, 'filter')
          : // The root of a user namespace may not read it, and nobody else has rules in its network namespace.
            !isInUserNamespace() &&
            kernel.run(() => readIfPresent(`/proc/thread-self/net/${variant.listedIn}`))?.includes('filter'),
      )
  }

  /** Whether the rule is there in the end. A chain that lets everything pass does not need it. */
  private async openIptables(program: string): Promise<boolean> {
    const rules = await this.forwardRules(program)
    if (rules.some(isOurs)) return true
    if (rules.length === 0 || (rules.length === 1 && rules[0] === '-P FORWARD ACCEPT')) return false
    // The first line is the policy, and positions begin with 1.
    await this.run(program, ['-I', 'FORWARD', String(Math.max(1, rules.lastIndexOf(usersChain) + 1)), ...rule])
    return true
  }

  /** The policy and the rules, a line each. */
  private async forwardRules(program: string): Promise<string[]> {
    return (await this.run(program, ['-S', 'FORWARD'])).split('\n').filter((line) => line !== '')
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
    // A program belongs to the namespace in which it starts.
    return this.deps.kernel.run(() => [execOk(program, [...waiting, ...args])] as const)[0]
  }
}

const isOurs = (line: string): boolean => line.includes('"skep: networks of containers"')
