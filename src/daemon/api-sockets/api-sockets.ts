import { chmodSync, closeSync, mkdirSync, unlinkSync, existsSync, readFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { Clock } from '#base/clock.js'
import { notFound } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { isFileMounted } from '#engine/kernel/mount.js'
import { childrenOf, copyDescriptor, isAlive, sendSignal, withPidfd } from '#engine/kernel/process.js'
import { giveToGroup, listenOnUnixSocket } from '#engine/kernel/unix-listener.js'
import {
  fileIdentity,
  firstSocket,
  holderRecordName,
  readHolderRecord,
  writeHolderRecord,
  type HolderRecord,
} from './holder-record.js'
import { SocketHolder } from './socket-holder.js'
import { removeStaleSocket } from './stale-socket.js'

/** Its owner and group may connect. */
const socketMode = 0o660
const killSignal = 9
const notHandedOver =
  'the kernel does not hand over the API socket of the last daemon: restart the containers that have it mounted'

interface ApiSocketsOptions {
  paths: readonly string[]
  /** A name or number. If empty, the daemon's own group. */
  group: string
  /** The directory that only this daemon uses. */
  execRoot: string
  /** How long clients wait for another daemon after this one ended, in seconds. */
  nextDaemonSeconds: number
  /** The program, with arguments, that answers if no daemon follows. The path of the record is added. */
  command: readonly string[]
  clock: Clock
  log: Logger
}

/** The unix sockets of the API. Disposing tells the process that holds them that this daemon ends. */
export interface ApiSockets extends Disposable {
  /** Their descriptors by path. The server that uses one closes it. */
  readonly descriptors: ReadonlyMap<string, number>
  /** Ends their holder and removes their files, as dockerd does when it stops, unless a container has one mounted. */
  removeUnlessMounted(): Promise<void>
}

/**
 * Creates the unix sockets of the API. Clients can connect and wait until they are served. A container with a mounted
 * socket has that very socket's file, and would never reach a new one at the same path. So the last daemon's sockets
 * are taken over from the process that holds them. Throws `conflict` if another daemon serves one, or another file has
 * its path.
 */
export async function openApiSockets(options: ApiSocketsOptions): Promise<ApiSockets> {
  const { execRoot, clock, log } = options
  const gid = groupId(options.group)
  const recordPath = join(execRoot, holderRecordName)
  const last = await readHolderRecord(recordPath)
  const descriptors = takeOver(last, options.paths, log)
  try {
    for (const path of options.paths) {
      if (descriptors.has(path)) {
        chmodSync(path, socketMode)
        if (gid !== undefined) giveToGroup(path, gid)
        continue
      }
      mkdirSync(dirname(path), { recursive: true })
      await removeStaleSocket(path, clock)
      descriptors.set(path, listenOnUnixSocket(path, { mode: socketMode, ...(gid !== undefined && { gid }) }))
    }
    if (descriptors.size === 0) {
      if (last) endHolder(last, [])
      await rm(recordPath, { force: true })
      return { descriptors, removeUnlessMounted: () => Promise.resolve(), [Symbol.dispose]: () => undefined }
    }
    const sockets = [...descriptors.keys()].map((path) => ({ path, file: fileIdentity(path) ?? '' }))
    const holder = await SocketHolder.start({
      sockets: [...descriptors.values()],
      nextDaemonSeconds: options.nextDaemonSeconds,
      command: [...options.command, recordPath],
      onStart: (holder) => writeHolderRecord(recordPath, { holder, sockets }),
      clock,
      log,
    })
    if (last) endHolder(last, options.paths)
    const removeUnlessMounted = async (): Promise<void> => {
      const inPlace = sockets.filter(({ path, file }) => fileIdentity(path) === file)
      for (const { path } of inPlace) if (await isFileMounted(path)) return
      // While the holder lives, no other daemon replaces the files.
      for (const { path } of inPlace) await rm(path, { force: true })
      await holder.end()
      await rm(recordPath, { force: true })
    }
    return { descriptors, removeUnlessMounted, [Symbol.dispose]: () => holder[Symbol.dispose]() }
  } catch (thrown) {
    for (const descriptor of descriptors.values()) closeSync(descriptor)
    throw thrown
  }
}

/** The last daemon's sockets that are still wanted and still at their paths. */
function takeOver(last: HolderRecord | undefined, paths: readonly string[], log: Logger): Map<string, number> {
  const descriptors = new Map<string, number>()
  if (!last) return descriptors
  withPidfd(last.holder, (pidfd) => {
    for (const [index, { path, file }] of last.sockets.entries()) {
      if (!paths.includes(path) || fileIdentity(path) !== file) continue
      const descriptor = copyDescriptor(pidfd, firstSocket + index)
      if (descriptor !== undefined) {
        descriptors.set(path, descriptor)
        continue
      }
      unlinkSync(path)
      // A holder that has just ended was not needed.
      if (isAlive(last.holder)) log.warn(notHandedOver, { path })
    }
  })
  return descriptors
}

/** Ends the last daemon's holder with the `sleep` that it waits for, and removes sockets that are no longer wanted. */
function endHolder({ holder, sockets }: HolderRecord, wanted: readonly string[]): void {
  const children = childrenOf(holder)
  sendSignal(holder, killSignal)
  for (const child of children) sendSignal(child, killSignal)
  for (const { path, file } of sockets) if (!wanted.includes(path) && fileIdentity(path) === file) unlinkSync(path)
}

/** Ends what waits for the next daemon, and removes the sockets. Call it when this daemon no longer serves them. */
export async function endSocketHolder(execRoot: string): Promise<void> {
  const last = await readHolderRecord(join(execRoot, holderRecordName))
  if (last) endHolder(last, [])
}

/** dockerd's default, which may be missing on a host. */
const usualGroup = 'docker'

/** The number of a group, from its name or number. Undefined for none. Throws `notFound`. */
function groupId(group: string): number | undefined {
  if (group === '') return undefined
  const text = existsSync('/etc/group') ? readFileSync('/etc/group', 'utf8') : ''
  const line = text.split('\n').find((one) => one.startsWith(`${group}:`))
  const gid = Number(line?.split(':')[2])
  if (line !== undefined && Number.isInteger(gid)) return gid
  if (/^\d+$/.test(group)) return Number(group)
  if (group === usualGroup) return undefined
  throw notFound(`group ${group} not found: make it with groupadd, or give another --group`)
}
