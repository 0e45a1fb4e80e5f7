import { closeSync, statSync } from 'node:fs'
import { addAbortSignal, type Duplex } from 'node:stream'
import { finished, pipeline } from 'node:stream/promises'
import { onAbort, unlessAborted } from '#base/abort.js'
import { invalid, messageOf, StatusError } from '#base/errors.js'
import { oneOf, shape, text, type Check } from '#model/schema/json-check.js'
import { openPipe } from '../../kernel/posix-spawn.js'
import { getXattr } from '../../kernel/xattr.js'
import { encodeVerdict, writeFrames } from '../copy-frames.js'
import { pipeBytes, programEnvironment, startProgram } from '../programs.js'
import { sendTree } from '../tree-copy.js'
import { encodeChanges } from './change-stream.js'
import type { Change } from './changes.js'
import { digestTree } from './tree-digest.js'

/** A receiver's request. */
export interface WantedCopy {
  /** The stream of `btrfs send`, a stream of changes, or only the hash of the tree. Without it, a pass of rsync. */
  form?: 'snapshot' | 'changes' | 'digest'
  /** The name of the state that is sent. */
  version?: string
  /** The version that the receiver has. Empty if it has no file at all. */
  base?: string
}

/** A version becomes a part of paths. */
export const versionText: Check<string> = (value, path) => {
  const version = text(value, path)
  if (!/^[0-9a-f]{0,64}$/.test(version)) throw invalid(`${path} is not the version of a copy`)
  return version
}

export const wantedCopy = shape<WantedCopy>({
  form: oneOf('snapshot', 'changes', 'digest'),
  version: versionText,
  base: versionText,
})

export interface CopyCall {
  wanted: WantedCopy
  /** The stream must be done with a chunk when it calls back, as a socket is. */
  accept(): Duplex
  signal: AbortSignal
}

/** A tree, with what is known about its earlier versions. */
export interface Sendable {
  readonly folder: string
  /** Whether it may change while it is sent. */
  readonly isInUse?: boolean
  /** Undefined if the changes since that version are not known. */
  findChanges(base: string, signal: AbortSignal): AsyncIterable<Change> | undefined
  /** Only if `folder` is a read-only snapshot: the path of an earlier one. */
  findSnapshot?(version: string): string | undefined
  /** Learns which version the receiver has. */
  noteBase?(version: string): void
}

/** Answers a request of `receiveCopy`. Throws `unsupported` before it accepts the call if it cannot send that form. */
export async function sendCopy(tree: Sendable, call: CopyCall, environment: NodeJS.ProcessEnv): Promise<void> {
  const { folder } = tree
  const { signal } = call
  const { form, base = '' } = call.wanted
  if (form === 'digest') return sendAll(call, encodeDigest(folder, signal))
  tree.noteBase?.(base)
  if (form === undefined) return sendTree(call.accept(), { folder, isExact: !tree.isInUse, environment, signal })
  if (form === 'changes') {
    const changes = tree.findChanges(base, signal)
    if (changes) return sendAll(call, encodeChanges(changes))
  } else if (tree.findSnapshot && !hasDefaultAcl(folder)) {
    if (base === '') return sendSnapshot(call, folder, [], environment)
    const parent = tree.findSnapshot(base)
    if (parent !== undefined && !hasDefaultAcl(parent)) return sendSnapshot(call, folder, ['-p', parent], environment)
  }
  throw new StatusError('unsupported', `the volume cannot be sent in the form "${form}"`)
}

/** Asks for a chunk only once the stream has called back for the one before, so that chunks can share a buffer. */
async function sendAll(call: CopyCall, chunks: AsyncIterable<Buffer>): Promise<void> {
  const stream = call.accept().resume()
  const closed = new AbortController()
  const ended = finished(addAbortSignal(call.signal, stream), { readable: false })
  ended.catch((thrown: unknown) => closed.abort(thrown))
  for await (const chunk of chunks) {
    const written = new Promise<Error | null | undefined>((resolve) => stream.write(chunk, resolve))
    if (await unlessAborted(written, closed.signal)) return ended
  }
  stream.end()
  return ended
}

async function* encodeDigest(folder: string, signal: AbortSignal): AsyncGenerator<Buffer> {
  yield encodeVerdict(await digestTree(folder, signal).catch(messageOf))
}

/** `btrfs receive` creates each file in the root before it renames it, so all would inherit the root's default ACL. */
const hasDefaultAcl = (folder: string): boolean => getXattr(folder, 'system.posix_acl_default') !== undefined

/** See btrfs-send(8). A good verdict has the times of the root, which `btrfs receive` does not always keep. */
async function sendSnapshot(
  call: CopyCall,
  folder: string,
  flags: readonly string[],
  environment: NodeJS.ProcessEnv,
): Promise<void> {
  const stream = call.accept().resume()
  const failed = new AbortController()
  stream.on('error', () => failed.abort())
  using _cut = onAbort(call.signal, () => stream.destroy(call.signal.reason as Error))
  const output = openPipe(pipeBytes)
  const framesWritten = writeFrames(output.readEnd, stream)
  // If btrfs cannot be started, nothing waits for the frames.
  framesWritten.catch(() => undefined)
  let btrfs: ReturnType<typeof startProgram>
  try {
    btrfs = startProgram(['btrfs', 'send', '-q', ...flags, folder], {
      descriptors: ['ignore', output.writeEnd, 'output'],
      env: programEnvironment(environment),
      signal: failed.signal,
    })
  } finally {
    closeSync(output.writeEnd)
  }
  try {
    await framesWritten
    const { code, messages } = await btrfs.ended
    const { atimeNs, mtimeNs } = statSync(folder, { bigint: true })
    await pipeline([encodeVerdict(code === 0 ? `ok ${atimeNs} ${mtimeNs}` : `btrfs send failed: ${messages}`)], stream)
  } finally {
    failed.abort()
    await btrfs.ended
  }
}
