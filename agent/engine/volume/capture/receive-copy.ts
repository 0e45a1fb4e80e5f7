import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { PassThrough, type Duplex } from 'node:stream'
import { onAbort } from '#base/abort.js'
import { internal, kindOf, messageOf } from '#base/errors.js'
import { CollectionPace } from '#sys/collection-pace.js'
import { isSubvolume } from '../../kernel/btrfs.js'
import { setTimes, syncFileSystem } from '../../kernel/files.js'
import { readFrames } from '../copy-frames.js'
import type { OnBytes } from '../disk-pace.js'
import { programEnvironment, startProgram } from '../programs.js'
import { NoRoomError } from '../room.js'
import { receiveTree } from '../tree-copy.js'
import { applyChanges } from './apply-changes.js'
import type { CaptureDeps } from './capturer.js'
import { ChangeLog } from './change-log.js'
import { decodeChanges } from './change-stream.js'
import { showsMismatch } from './mismatch.js'
import type { WantedCopy } from './send-copy.js'
import {
  canUseSubvolumes,
  checkBtrfsEnd,
  makeDataFolder,
  makeReceivingFolder,
  removeCopies,
  removeOtherCopies,
  takeSnapshot,
} from './subvolumes.js'

export interface IncomingCopy {
  /** It is written in place or replaced, so it must not be a copy that anybody relies on. */
  folder: string
  /** A directory for the read-only snapshots that arrive. The caller removes it with `removeCopies`. */
  snapshots: string
  /** The name of the state that is wanted. */
  version: string
  /** The version that `folder` has. Empty if it has no file, and undefined if that is not known. */
  base: string | undefined
  /** Whether to ask for a whole snapshot if there is no common one. It takes room beside what `folder` has. */
  wantsWholeSnapshot: boolean
  /** See `Pass`. */
  isExact: boolean
  open(wanted: WantedCopy): Promise<Duplex>
  onBytes: OnBytes
  /** Called if `folder` turns out not to have the version `base`. rsync then repairs it. */
  onMismatch?: () => void
  signal: AbortSignal
}

export interface ReceivedCopy {
  form: 'snapshot' | 'changes' | 'rsync'
  /** Records the applied changes. Only the form `changes` has it. */
  log?: ChangeLog
}

/**
 * Makes a directory equal to what `sendCopy` has, in the cheapest form that both nodes can use, and resolves once that
 * is on disk. The last resort is rsync, which compares everything. Throws like `receiveTree`.
 */
export async function receiveCopy(deps: CaptureDeps, given: IncomingCopy): Promise<ReceivedCopy> {
  // TLS puts every 16 KiB into a new buffer. At V8's own pace, collecting them takes half of the receiver's CPU time.
  using pace = new CollectionPace(deps.clock)
  const onBytes: OnBytes = (count) => {
    pace.countStreamed(count)
    return given.onBytes(count)
  }
  const copy = { ...given, onBytes }
  const { environment, log } = deps
  const { folder, version, base, isExact, signal } = copy
  await makeDataFolder(folder, environment)
  try {
    const received = await receiveShortCut(copy, environment)
    if (received) {
      await syncFileSystem(folder)
      return received
    }
  } catch (thrown) {
    signal.throwIfAborted()
    if (thrown instanceof NoRoomError || kindOf(thrown) === 'unavailable') throw thrown
    if (showsMismatch(thrown)) copy.onMismatch?.()
    log.warn('cannot receive the changes of a volume: comparing all of it', { folder, reason: messageOf(thrown) })
    await makeDataFolder(folder, environment)
  }
  await removeCopies(copy.snapshots, environment)
  const stream = await copy.open({ version, ...(base !== undefined && { base }) })
  await receiveTree(stream, { folder, isExact, environment, signal }, copy.onBytes)
  return { form: 'rsync' }
}

/** The sender's `digestTree` of a version. Undefined if it cannot make one. */
export async function receiveDigest(copy: IncomingCopy): Promise<string | undefined> {
  const verdict = await request(copy, { form: 'digest', version: copy.version }, (stream) =>
    readFrames(stream, new PassThrough().resume(), () => undefined),
  )
  return /^[0-9a-f]{64}$/.test(verdict ?? '') ? verdict : undefined
}

/** Undefined if the sender refuses all forms. */
async function receiveShortCut(copy: IncomingCopy, environment: NodeJS.ProcessEnv): Promise<ReceivedCopy | undefined> {
  const { folder, snapshots, version, base } = copy
  if (canUseSubvolumes(folder, environment)) {
    await makeReceivingFolder(snapshots, environment)
    await removeOtherCopies(snapshots, [base], environment)
    const parents = base && existsSync(join(snapshots, base)) ? [base] : []
    if (copy.wantsWholeSnapshot) parents.push('')
    for (const parent of parents) {
      const received = await request(copy, { form: 'snapshot', version, base: parent }, (stream) =>
        receiveSnapshot(stream, copy, environment),
      )
      if (received) return received
    }
  }
  if (base === undefined) return undefined
  return request<ReceivedCopy>(copy, { form: 'changes', version, base }, async (stream) => {
    const log = new ChangeLog()
    await applyChanges(folder, log.record(decodeChanges(stream, copy.onBytes)), { writesEarly: true })
    return { form: 'changes', log }
  })
}

/** Undefined if the sender refuses this form. */
async function request<T>(
  copy: IncomingCopy,
  wanted: WantedCopy,
  read: (stream: Duplex) => Promise<T>,
): Promise<T | undefined> {
  const stream = await copy.open(wanted).catch((thrown: unknown) => {
    if (kindOf(thrown) !== 'unsupported') throw thrown
  })
  if (!stream) return undefined
  // The reader gets the error.
  stream.on('error', () => undefined).end()
  using _cut = onAbort(copy.signal, () => stream.destroy())
  try {
    return await read(stream)
  } finally {
    stream.destroy()
  }
}

/** The snapshot stays read-only as the base of the next, and the copy is a writable snapshot of it. */
async function receiveSnapshot(
  stream: Duplex,
  { folder, snapshots, version, onBytes }: IncomingCopy,
  environment: NodeJS.ProcessEnv,
): Promise<ReceivedCopy> {
  const root = isSubvolume(snapshots) ? ['-m', snapshots] : []
  const failed = new AbortController()
  // With `--chroot`, nothing that arrives can write to another file (btrfs-receive(8)).
  const { child, ended } = startProgram(['btrfs', 'receive', '-e', ...root, '--chroot', snapshots], {
    descriptors: ['input', 'ignore', 'output'],
    env: programEnvironment(environment),
    signal: failed.signal,
  })
  // If btrfs fails, the rest of the stream is of no use.
  ended.then(checkBtrfsEnd).catch((thrown: unknown) => stream.destroy(thrown as Error))
  try {
    const verdict = await readFrames(stream, child.writer(0), onBytes)
    const [, accessedNs, modifiedNs] = /^ok (-?\d+) (-?\d+)$/.exec(verdict) ?? []
    if (accessedNs === undefined || modifiedNs === undefined) throw internal(verdict)
    child.writer(0).end()
    checkBtrfsEnd(await ended)
    if (!isSubvolume(join(snapshots, version))) throw internal('another snapshot has arrived than was asked for')
    await removeCopies(folder, environment)
    await takeSnapshot(join(snapshots, version), folder, 'writable', environment)
    setTimes(folder, BigInt(accessedNs), BigInt(modifiedNs))
  } finally {
    failed.abort()
    await ended
  }
  return { form: 'snapshot' }
}
