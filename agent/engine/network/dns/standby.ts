import { closeSync, rmSync } from 'node:fs'
import { must } from '#base/assert.js'
import type { Clock } from '#base/clock.js'
import { getOrCreate } from '#base/get-or-create.js'
import { EncodedList, encodeItems, type EncodedItems } from '#base/json-parts.js'
import type { Logger } from '#base/log.js'
import { writeBootRecord } from '../../kernel/boot-record.js'
import { childrenOf, copyDescriptor, identify, sendSignal, withPidfd } from '../../kernel/process.js'
import type { ProcessIdentity } from '../../kernel/process.js'
import { spawnWithFds, type SpawnedProcess } from '../../kernel/spawn.js'
import type { DnsListener, ListenerSockets } from './dns-listener.js'
import type { DnsService, Inherited } from './dns-service.js'
import type { OverlayNames } from './overlay-names.js'
import { PacedWork } from './paced-work.js'
import { namesPath, overlayNamesPath, readSavedNames, readSavedOverlayNames, socketsOf } from './saved-names.js'
import type { SavedNames } from './saved-names.js'

/**
 * Waits for the end of the daemon, which has the other end of its standard input, and then runs the command in its
 * arguments, again if that fails or is killed. Queries wait in the sockets meanwhile. A shell needs hardly any memory.
 */
const script = `trap '' HUP INT QUIT; read -r _
for _ in 1 2 3 4 5 6 7 8 9 10; do "$@" && break; done`
const sigkill = 9
const sigterm = 15

export interface DnsStandbyOptions {
  /** The directory of its files, which only this daemon uses. */
  folder: string
  /** The program, with arguments, that calls `serveSavedNames`. The directory is added. */
  command: readonly string[]
  /** Called with each process that may outlive the daemon. */
  onProcess: (pid: number) => void
}

interface DnsStandbyDeps extends DnsStandbyOptions {
  overlayNames: OverlayNames
  hostNetns?: string
  clock: Clock
  log: Logger
}

interface Holder {
  child: SpawnedProcess
  identity: ProcessIdentity
  listeners: readonly DnsListener[]
}

/**
 * Keeps names resolving in containers while the daemon is away, however it ends. A shell holds the sockets of their
 * name servers, and two files have the names. The shell cannot be given more sockets, so it is replaced when containers
 * come and go. Without containers that use the name server, there is neither shell nor file.
 */
export class DnsStandby {
  /** What the last daemon left. The taker of sockets removes them from the map. */
  readonly inherited: Inherited
  private lastHolder: ProcessIdentity | undefined
  private holder: Holder | undefined
  private dns: DnsService | undefined
  private networkIds: readonly string[] = []
  /** By a container's list of endpoints, which each change of the container replaces. */
  private readonly encodedClients = new WeakMap<object, EncodedItems>()
  private readonly savingNames: PacedWork
  private readonly savingOverlayNames: PacedWork

  constructor(private readonly deps: DnsStandbyDeps) {
    const { folder, clock, log } = deps
    const last = readSavedNames(folder)
    this.lastHolder = last?.holder
    this.inherited = {
      sockets: last ? copySockets(last) : new Map(),
      ...(last && { overlayNames: readSavedOverlayNames(folder, deps.overlayNames) }),
    }
    const warn = (err: unknown): void => log.warn('names may not resolve while this daemon is away: retrying', { err })
    this.savingNames = new PacedWork(clock, () => this.saveNames(), warn)
    this.savingOverlayNames = new PacedWork(clock, () => this.saveOverlayNames(), warn)
  }

  /** Replaces the last daemon's processes. Call it when `dns` serves all running containers. */
  begin(dns: DnsService): void {
    this.dns = dns
    this.closeUnusedSockets()
    this.savingNames.request()
    this.savingNames.flush()
  }

  /** Containers, their sockets or their endpoints have changed. */
  namesChanged(): void {
    if (this.dns) this.savingNames.request()
  }

  overlayNamesChanged(): void {
    if (this.networkIds.length > 0) this.savingOverlayNames.request()
  }

  /** Saves what is left to save, and tells the holder that this daemon ends. Does nothing the second time. */
  end(): void {
    for (const work of [this.savingNames, this.savingOverlayNames]) work.end()
    this.dns = undefined
    this.closeUnusedSockets()
    this.holder?.child.writer(0).destroy()
    this.holder = undefined
  }

  private saveNames(): void {
    const { folder, hostNetns } = this.deps
    const { listeners, ...names } = must(this.dns, 'names are saved after the beginning').snapshot()
    const before = this.holder
    try {
      if (listeners.length === 0) {
        this.holder = undefined
        for (const path of [namesPath(folder), overlayNamesPath(folder)]) rmSync(path, { force: true })
      } else {
        this.holder = before && isSameList(before.listeners, listeners) ? before : this.startHolder(listeners)
        const saved: SavedNames = { ...names, holder: this.holder.identity, ...(hostNetns && { hostNetns }) }
        const clients = saved.clients.map((one) =>
          getOrCreate(this.encodedClients, one.endpoints, () => encodeItems([one])),
        )
        writeBootRecord(namesPath(folder), { ...saved, clients: new EncodedList(clients) })
      }
    } catch (thrown) {
      // It would keep the namespaces of containers that have ended, and answer with old names.
      this.holder?.child.kill('SIGKILL')
      this.holder = undefined
      throw thrown
    } finally {
      // Only now, so that the file always names a process that has the sockets.
      if (before !== this.holder) before?.child.kill('SIGKILL')
      this.endLastHolder()
    }
    const networkIds = names.networks.flatMap(({ network }) => (network.driver === 'overlay' ? [network.id] : []))
    const hasNewNetwork = networkIds.some((id) => !this.networkIds.includes(id))
    this.networkIds = networkIds
    if (hasNewNetwork) this.savingOverlayNames.request()
  }

  private saveOverlayNames(): void {
    const { folder, overlayNames } = this.deps
    // Until the current names are complete, the last daemon's names are the best.
    if (overlayNames.isComplete && this.networkIds.length > 0)
      writeBootRecord(overlayNamesPath(folder), overlayNames.toRecord(this.networkIds))
  }

  private startHolder(listeners: readonly DnsListener[]): Holder {
    const { command, folder, onProcess, log } = this.deps
    const child = spawnWithFds('/bin/sh', ['-c', script, 'skepd-name-holder', ...command, folder], {
      descriptors: ['input', 'ignore', 'ignore', ...listeners.flatMap(({ sockets }) => [sockets.udp, sockets.tcp])],
      env: {},
      cwd: '/',
    })
    void child.ended.then(() => {
      if (this.holder?.child !== child) return
      log.warn('the process that keeps the sockets of the name servers ended: another is started')
      this.holder = undefined
      this.savingNames.retry()
    })
    onProcess(child.pid)
    return { child, listeners, identity: must(identify(child.pid), 'the holder waits for its input') }
  }

  /** Its child still answers the queries that it has read. */
  private endLastHolder(): void {
    if (!this.lastHolder) return
    const children = childrenOf(this.lastHolder)
    sendSignal(this.lastHolder, sigkill)
    for (const child of children) sendSignal(child, sigterm)
    this.lastHolder = undefined
  }

  /** Their containers have ended meanwhile. */
  private closeUnusedSockets(): void {
    for (const { udp, tcp } of this.inherited.sockets.values()) for (const one of [udp, tcp]) closeSync(one)
    this.inherited.sockets.clear()
  }
}

/** The holder's sockets by container. Where the kernel hands none over, the daemon opens new ones on other ports. */
function copySockets({ holder, clients }: SavedNames): Map<string, ListenerSockets> {
  const copies = new Map<string, ListenerSockets>()
  withPidfd(holder, (pidfd) => {
    for (const [index, { containerId }] of clients.entries()) {
      const held = socketsOf(index)
      const [udp, tcp] = [copyDescriptor(pidfd, held.udp), copyDescriptor(pidfd, held.tcp)]
      if (udp !== undefined && tcp !== undefined) copies.set(containerId, { udp, tcp })
      else for (const one of [udp, tcp]) if (one !== undefined) closeSync(one)
    }
  })
  return copies
}

function isSameList<T>(one: readonly T[], other: readonly T[]): boolean {
  return one.length === other.length && one.every((item, index) => item === other[index])
}
