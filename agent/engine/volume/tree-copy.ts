import { mkdir, rm, writeFile } from 'node:fs/promises'
import type { Duplex, Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { onAbort } from '#base/abort.js'
import { internal, unavailable } from '#base/errors.js'
import { exec, execOk } from '#sys/exec.js'
import { syncFileSystem } from '../kernel/files.js'
import { programEnvironment, startRsync, type RsyncEnd } from './rsync.js'
import { NoRoomError } from './tree-size.js'

/**
 * One pass of rsync over any stream. The sender is rsync's client, so it reads with arguments of its own and never
 * writes. The receiver is rsync's daemon ("Using rsync-daemon features via a remote-shell connection" in rsync(1)),
 * which changes its root to the copy, so nothing that arrives can reach another file.
 *
 * The receiver writes rsync's bytes as they are. The sender writes frames of a 32-bit length and rsync's bytes, then a
 * length of 0, and then why it failed, or `ok`: only the sender knows whether it could read everything.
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

const lengthBytes = 4
const success = 'ok'
const verdictBytesMax = 16 * 1024

const copyArguments = [
  '--archive',
  '--hard-links',
  '--acls',
  '--xattrs',
  '--atimes',
  '--open-noatime',
  '--numeric-ids',
  '--sparse',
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
  const args = [
    ...copyArguments,
    ...streamArguments,
    ...(isExact ? await chooseExactArguments(pass) : []),
    `${folder}/`,
    'peer::copy/',
  ]
  const { child, ended } = startRsync(args, {
    descriptors: ['ignore', 'ignore', 'output', 'output', 'input'],
    env: programEnvironment(environment),
    signal: AbortSignal.any([signal, failed.signal]),
  })
  const [output, input] = [child.reader(3), child.writer(4)]
  async function* frames(): AsyncGenerator<Buffer> {
    for await (const chunk of output as AsyncIterable<Buffer>) yield frame(chunk)
    const end = await ended
    yield Buffer.concat([frame(Buffer.alloc(0)), Buffer.from(findFailure(end, isExact) ?? success)])
  }
  stream.pipe(input)
  input.once('close', () => stream.unpipe(input).resume())
  try {
    await pipeline(frames, stream, { signal })
  } finally {
    failed.abort()
    output.destroy()
    input.destroy()
    await ended
  }
}

async function chooseExactArguments({ folder, environment, signal }: Pass): Promise<string[]> {
  // Blocks of the size of a database's pages save a fifth of the time, but the sender keeps a sum of each in memory.
  const search = [folder, '-size', '+4G', '-print', '-quit']
  const { stdout: hugeFile } = await exec('find', search, { env: programEnvironment(environment), signal })
  // A write through mmap may change neither the size nor any time of a file.
  return ['--checksum', ...(hugeFile === '' ? ['--block-size=8192'] : [])]
}

/**
 * Makes a directory equal to the one that `sendTree` reads, and resolves once that is on disk. It writes in place, so
 * the directory must not be a copy that anybody relies on. Uses the file `FOLDER.conf` meanwhile. Throws
 * `NoRoomError`, `unavailable` or the stream's error if that ends early, and `internal` with rsync's messages.
 */
export async function receiveTree(stream: Duplex, pass: Pass, onBytes: (count: number) => void): Promise<void> {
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
  onBytes: (count: number) => void,
): Promise<void> {
  const failed = new AbortController()
  const { child, ended } = startRsync(['--server', '--daemon', `--config=${config}`, '.'], {
    descriptors: ['input', 'output', 'output'],
    env: { ...programEnvironment(environment), SKEP_COPY: folder },
    signal: AbortSignal.any([signal, failed.signal]),
  })
  const [input, output] = [child.writer(0), child.reader(1)]
  output.pipe(stream)
  stream.once('close', () => output.destroy())
  try {
    const verdict = await readFrames(stream, (chunk) => {
      onBytes(chunk.length)
      return new Promise((resolve) => input.write(chunk, () => resolve()))
    })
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
export async function copyTreeLocally(source: string, pass: Pass): Promise<void> {
  const { folder, isExact, environment, signal } = pass
  await mkdir(folder, { recursive: true })
  await separateHardLinks(pass)
  const { ended } = startRsync([...copyArguments, ...(isExact ? ['--checksum'] : []), `${source}/`, `${folder}/`], {
    descriptors: ['ignore', 'ignore', 'output'],
    env: programEnvironment(environment),
    signal,
  })
  const failure = findFailure(await ended, isExact)
  signal.throwIfAborted()
  if (failure === undefined) return
  throw /no space left|quota exceeded/i.test(failure)
    ? new NoRoomError('the disk became full during the copy')
    : internal(failure)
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
function findFailure({ code, messages }: RsyncEnd, isExact: boolean): string | undefined {
  if (code === 0) return undefined
  // Files that vanish give 24, and files that shrink or change their type 23. The exact pass cannot cure these errors.
  const isLasting = /no space left|quota exceeded|not supported|not permitted|invalid argument/i.test(messages)
  if (!isExact && (code === 24 || (code === 23 && !isLasting))) return undefined
  const how = code === null ? 'was killed' : `failed with exit code ${code}`
  return `rsync ${how}${messages && `: ${messages.split('\n').slice(0, 5).join('; ')}`}`
}

function frame(chunk: Buffer): Buffer {
  const length = Buffer.alloc(lengthBytes)
  length.writeUInt32BE(chunk.length)
  return Buffer.concat([length, chunk])
}

/** Passes on the content of the frames as it arrives, and returns the text after them. */
async function readFrames(stream: Readable, write: (chunk: Buffer) => Promise<void>): Promise<string> {
  let unread: Buffer = Buffer.alloc(0)
  let leftInFrame = 0
  let areFramesOver = false
  for await (const chunk of stream.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    unread = unread.length === 0 ? chunk : Buffer.concat([unread, chunk])
    while (!areFramesOver && unread.length >= (leftInFrame > 0 ? 1 : lengthBytes)) {
      if (leftInFrame === 0) {
        leftInFrame = unread.readUInt32BE()
        areFramesOver = leftInFrame === 0
        unread = unread.subarray(lengthBytes)
        continue
      }
      const content = unread.subarray(0, leftInFrame)
      leftInFrame -= content.length
      unread = unread.subarray(content.length)
      await write(content)
    }
    if (unread.length > verdictBytesMax) throw internal('the sender of the copy wrote too much after its end')
  }
  if (!areFramesOver || unread.length === 0) throw unavailable('the connection ended before the copy was complete')
  return unread.toString('utf8')
}
