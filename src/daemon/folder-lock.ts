import { constants } from 'node:fs'
import { mkdir, open, type FileHandle, readFile, rm, writeFile } from 'node:fs/promises'
import { join, basename, dirname } from 'node:path'
import { delay, type Clock } from '#base/clock.js'
import { conflict, StatusError, errnoOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { tryLock } from '#engine/kernel/files.js'

/** A directory that only one daemon may use. */
export interface OwnFolder {
  path: string
  role: 'data' | 'exec'
  /** The flag that sets another directory. */
  flag: string
  /** The permissions of a new directory. */
  mode: number
}

/** How long to wait for a daemon that was just killed to close its files. */
const exitTimeoutMs = 2_000
const retryMs = 20

/**
 * Creates the directory and locks it, because a second daemon would end this one's containers as leftovers. The kernel
 * releases the lock after a crash. Throws `conflict` while another process has it.
 */
export async function lockFolder(folder: OwnFolder, clock: Clock, log: Logger): Promise<AsyncDisposable> {
  await mkdir(folder.path, { recursive: true, mode: folder.mode })
  // Never removed: a lock on a removed file would not exclude others.
  const file = await open(join(folder.path, `${folder.role}.lock`), constants.O_RDWR | constants.O_CREAT, 0o600)
  try {
    await take(file, folder, clock)
    // This is only for the error message of others, so a full disk does not matter.
    await file.write(`${process.pid}\n`, 0).catch(() => undefined)
  } catch (err) {
    if (err instanceof StatusError) {
      await file.close()
      throw err
    }
    log.warn('cannot lock a directory: nothing keeps a second skepd out of it', { folder: folder.path, err })
  }
  return { [Symbol.asyncDispose]: () => file.close() }
}

async function take(file: FileHandle, { path, role, flag }: OwnFolder, clock: Clock): Promise<void> {
  for (let waitedMs = 0; !tryLock(file.fd); waitedMs += retryMs) {
    if (waitedMs >= exitTimeoutMs) {
      const { buffer, bytesRead } = await file.read(Buffer.alloc(16), 0, 16, 0)
      const [pid = ''] = /^\d+/.exec(buffer.toString('latin1', 0, bytesRead)) ?? []
      throw conflict(
        `the ${role} directory ${path} is in use by another skepd${pid && ` (PID ${pid})`}: ` +
          `stop that one first, or give this one a directory of its own with --${flag}`,
      )
    }
    await delay(clock, retryMs)
  }
}

/**
 * Warns if another skepd manages the networks of this host, or rather of this network namespace: both use the same
 * bridge and the same table of rules, and take the connections of each other's containers away. Dispose of it at the
 * end.
 */
export async function lockNetworks(log: Logger): Promise<AsyncDisposable> {
  // The namespace itself is what is locked.
  const namespace = await open('/proc/self/ns/net')
  try {
    if (!tryLock(namespace.fd)) {
      log.warn(
        "another skepd manages the networks of this host: containers of both lose their connections; run one in a network namespace of its own ('ip netns exec')",
      )
    }
  } catch (err) {
    log.debug('cannot lock the network namespace', { err })
  }
  return { [Symbol.asyncDispose]: () => namespace.close() }
}

/**
 * Writes this process's id to the file. Throws `conflict` if the file has the id of another running daemon. The file of
 * a crashed one is replaced. Disposing removes it.
 */
export async function claimPidfile(path: string): Promise<AsyncDisposable> {
  await mkdir(dirname(path), { recursive: true })
  const text = await readFile(path, 'utf8').catch((thrown: unknown) => {
    if (errnoOf(thrown) === 'ENOENT') return ''
    throw thrown
  })
  const pid = Number.parseInt(text, 10)
  if (pid > 0 && pid !== process.pid && (await isDaemon(pid))) {
    throw conflict(
      `process with PID ${pid} is still running (its pidfile is ${path}): stop it first, or give another --pidfile, --data-root and --exec-root`,
    )
  }
  await writeFile(path, String(process.pid), { mode: 0o644 })
  return { [Symbol.asyncDispose]: () => rm(path, { force: true }) }
}

/** After a reboot the id may belong to any process, even one that reads the daemon's files, so only a skepd counts. */
async function isDaemon(pid: number): Promise<boolean> {
  const command = await readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '')
  return command.split('\0').some((word) => basename(word) === 'skepd')
}
