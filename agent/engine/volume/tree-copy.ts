import { closeSync } from 'node:fs'
import { mkdir, rm, writeFile } from 'node:fs/promises'
import type { Duplex } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { anySignal, onAbort } from '#base/abort.js'
import { connectedStreams } from '#sys/connected-streams.js'
import { internal } from '#base/errors.js'
import { execOk } from '#sys/exec.js'
import { syncFileSystem } from '../kernel/files.js'
import { openPipe } from '../kernel/posix-spawn.js'
import { encodeVerdict, readFrames, writeFrames } from './copy-frames.js'
import type { OnBytes } from './disk-pace.js'
import { pipeBytes, programEnvironment, startProgram, type ProgramEnd } from './programs.js'
import { NoRoomError } from './room.js'
import { selectForRsync, type TreeSelection } from './tree-selection.js'
import { surveyTree } from './tree-size.js'

/**
 * One pass of rsync over any stream. The sender is rsync's client, so it reads with arguments of its own and never
 * writes. The receiver is rsync's daemon ("Using rsync-daemon features via a remote-shell connection" in rsync(1)),
 * which changes its root to the copy, so nothing that arrives can reach another file.
 *
 * The receiver writes rsync's bytes as they are. The sender writes them in frames, and then why it failed, or `ok`:
 * only the sender knows whether it could read everything.
 */
export interface Pass {
  /** An absolute path. */
  folder: string
  /**
   * Whether nothing writes to the source. Such a pass compares contents and fails at any error. Another pass trusts
   * sizes and times, and only saves the exact one work.
   */
  isExact: boolean
  environment: NodeJS.ProcessEnv
  signal: AbortSignal
}

const success = 'ok'

const copyArguments = [
  '--archive',
  '--hard-links',
  '--acls',
  '--xattrs',
  // xfs shows ACLs under these names too, and removing one removes the ACL. A rule replaces the default for `system.*`.
  '--filter=-x trusted.SGI_ACL_*',
  '--filter=-x system.*',
  '--atimes',
  '--open-noatime',
  '--numeric-ids',
  '--delete',
  // Only the changed blocks are written, and a large file needs no room for a second one.
  '--inplace',
  // Compares nanoseconds.
  '--modify-window=-1',
]

/** The "remote shell" connects rsync to the descriptors 3 and 4. */
const streamArguments = ['--blocking-io', `--rsh=sh -c 'exec 5<&0; cat <&5 >&3 & exec cat <&4' sh`]

/** See rsyncd.conf(5). */
const receiverConfig = `log file = /dev/null
reverse lookup = no
[copy]
path = %SKEP_COPY%
use chroot = yes
read only = no
write only = yes
uid = 0
gid = 0
numeric ids = yes
munge symlinks = no
`

/** Sends a directory to `receiveTree`, which learns whether that succeeded. Throws if the stream fails. */
export async function sendTree(stream: Duplex, pass: Pass): Promise<void> {
  const { folder, isExact, environment, signal } = pass
  const failed = new AbortController()
  stream.on('error', () => failed.abort())
  using _cut = onAbort(signal, () => stream.destroy(signal.reason as Error))
  const args = [
    ...copyArguments,
    ...streamArguments,
    ...(isExact ? await chooseExactArguments(pass) : ['--sparse']),
    `${folder}/`,
    'peer::copy/',
  ]
  const output = openPipe(pipeBytes)
  const framesWritten = writeFrames(output.readEnd, stream)
  // If rsync cannot be started, nothing waits for the frames.
  framesWritten.catch(() => undefined)
  using either = anySignal(signal, failed.signal)
  let rsync: ReturnType<typeof startProgram>
  try {
    rsync = startProgram(['rsync', ...args], {
      descriptors: ['ignore', 'ignore', 'output', output.writeEnd, 'input'],
      env: programEnvironment(environment),
      signal: either,
    })
  } finally {
    closeSync(output.writeEnd)
  }
  const input = rsync.child.writer(4)
  stream.pipe(input)
  input.once('close', () => stream.unpipe(input).resume())
  try {
    await framesWritten
    await pipeline([encodeVerdict(findFailure(await rsync.ended, isExact) ?? success)], stream)
  } finally {
    failed.abort()
    input.destroy()
    await rsync.ended
  }
}

async function chooseExactArguments({ folder, environment, signal }: Pass): Promise<string[]> {
  const { largestBytes, hasHoles } = await surveyTree(folder, environment, signal)
  return [
    // A write through mmap may change neither the size nor any time of a file.
    '--checksum',
    // Blocks of the size of a database's pages save a fifth of the time, but the sender keeps a sum of each in memory.
    ...(largestBytes <= 4 * 1024 ** 3 ? ['--block-size=8192'] : []),
    // The search for zeros takes a third of the time, because it also covers the blocks that have not changed.
    // In place, a receiver before rsync 3.3.0 leaves old data where a file now ends with zeros (rsync's NEWS).
    ...(hasHoles ? ['--sparse', '--no-inplace'] : []),
  ]
}

/**
 * Makes a directory equal to the one that `sendTree` reads, and resolves once that is on disk. It writes in place, so
 * the directory must not be a copy that anybody relies on. Uses the file `FOLDER.conf` meanwhile. Throws
 * `NoRoomError`, `unavailable` or the stream's error if that ends early, and `internal` with rsync's messages.
 */
export async function receiveTree(stream: Duplex, pass: Pass, onBytes: OnBytes): Promise<void> {
  const config = `${pass.folder}.conf`
  // The reader below gets the error.
  stream.on('error', () => undefined)
  using _cut = onAbort(pass.signal, () => stream.destroy())
  try {
    await separateHardLinks(pass)
    await writeFile(config, receiverConfig, { mode: 0o600 })
    await runReceiver(stream, config, pass, onBytes)
  } catch (thrown) {
    pass.signal.throwIfAborted()
    if (!/no space left|quota exceeded/i.test(String(thrown))) throw thrown
    throw new NoRoomError('the disk became full during the copy', thrown)
  } finally {
    stream.destroy()
    await rm(config, { force: true })
  }
  await syncFileSystem(pass.folder)
}

async function runReceiver(
  stream: Duplex,
  config: string,
  { folder, isExact, environment, signal }: Pass,
  onBytes: OnBytes,
): Promise<void> {
  const failed = new AbortController()
  using either = anySignal(signal, failed.signal)
  const { child, ended } = startProgram(['rsync', '--server', '--daemon', `--config=${config}`, '.'], {
    descriptors: ['input', 'output', 'output'],
    env: { ...programEnvironment(environment), SKEP_COPY: folder },
    signal: either,
  })
  const [input, output] = [child.writer(0), child.reader(1)]
  output.pipe(stream)
  stream.once('close', () => output.destroy())
  try {
    const verdict = await readFrames(stream, input, onBytes)
    input.end()
    // The receiver's failure comes first: the sender may only know that its peer has gone.
    const failures = [findFailure(await ended, isExact) ?? [], verdict === success ? [] : verdict].flat()
    if (failures.length > 0) throw internal(failures.join('; '))
  } finally {
    failed.abort()
    output.destroy()
    await ended
  }
}

/** One pass from a directory of this host to `pass.folder`, without waiting for the disk. Throws like `receiveTree`. */
export async function copyTreeLocally(source: string, pass: Pass, selection: TreeSelection = {}): Promise<void> {
  const { folder, isExact, environment, signal } = pass
  await mkdir(folder, { recursive: true })
  await separateHardLinks(pass)
  const { ended } = startProgram(
    [
      'rsync',
      ...copyArguments,
      ...selectForRsync(selection),
      '--sparse',
      ...(isExact ? ['--checksum'] : []),
      `${source}/`,
      `${folder}/`,
    ],
    {
      descriptors: ['ignore', 'ignore', 'output'],
      env: programEnvironment(environment),
      signal,
    },
  )
  const failure = findFailure(await ended, isExact)
  signal.throwIfAborted()
  if (failure === undefined) return
  throw /no space left|quota exceeded/i.test(failure)
    ? new NoRoomError('the disk became full during the copy')
    : internal(failure)
}

/** Like `copyTreeToDisk`, but no faster than `onBytes` allows. */
export async function copyTreeAtPace(source: string, pass: Pass, onBytes: OnBytes): Promise<void> {
  await mkdir(pass.folder, { recursive: true })
  const [sender, receiver] = connectedStreams()
  // The receiver reports the failures of both.
  const sent = sendTree(sender, { ...pass, folder: source }).catch((thrown: unknown) =>
    receiver.destroy(thrown as Error),
  )
  await receiveTree(receiver, pass, onBytes).finally(() => sent)
}

/** Runs `copyTreeLocally`, and resolves once the copy is on disk. */
export async function copyTreeToDisk(source: string, pass: Pass): Promise<void> {
  await copyTreeLocally(source, pass)
  await syncFileSystem(pass.folder)
}

/**
 * Leaves each file one name. rsync never splits a hard link, so it would write two files that are no longer linked at
 * the source into one. It links again what still belongs together.
 */
async function separateHardLinks({ folder, environment, signal }: Pass): Promise<void> {
  const args = [folder, '!', '-type', 'd', '-links', '+1', '-delete']
  await execOk('find', args, { env: programEnvironment(environment), signal })
}

/** Why a pass failed. Undefined if it succeeded. The exit codes are those of rsync(1). */
function findFailure({ code, messages }: ProgramEnd, isExact: boolean): string | undefined {
  if (code === 0) return undefined
  // Files that vanish give 24, and files that shrink or change their type 23. The exact pass cannot cure these errors.
  const isLasting = /no space left|quota exceeded|not supported|not permitted|invalid argument/i.test(messages)
  if (!isExact && (code === 24 || (code === 23 && !isLasting))) return undefined
  const how = code === null ? 'was killed' : `failed with exit code ${code}`
  return `rsync ${how}${messages && `: ${messages.split('\n').slice(0, 5).join('; ')}`}`
}
