import { pipeline, Readable, type Transform } from 'node:stream'
import { createGunzip, createGzip } from 'node:zlib'
import { invalid, kindOf, messageOf, StatusError } from '#base/errors.js'
import { TimeSlice } from '#base/time-slice.js'
import { isHttpNetwork } from '#model/http/http-network.js'
import { isPredefinedNetwork } from '#model/network.js'
import { currentRelease, isAtLeast } from '#model/release.js'
import type { SwarmBackupSummary } from '#model/data/swarm-backup.js'
import { decryptWithPassphrase, encryptWithPassphrase } from '#sys/age.js'
import type { TlsIdentity } from '#wire/grpc/tls-identity.js'
import type { StoreAction } from '../store/change.js'
import { readChanges } from '../store/snapshot.js'
import type { TableName } from '../store/store.js'
import { wireChangeCodec } from '../store/wire-codec.js'

/*
 * A backup is a file of age. Its content is compressed with gzip: one line of JSON, and then a snapshot of the store.
 */

const format = 'skep swarm backup'
const formatVersion = 1
const headerBytesMax = 256 * 1024

export interface BackupHeader {
  release: string
  clusterId: string
  timeMs: number
  /** The Raft index of the snapshot. No object has a higher version. */
  index: number
  isConfirmed: boolean
  /** The manager's certificate and key, only if an external CA has the root's key: it signs for nobody else. */
  identity?: TlsIdentity
}

/** Reads the snapshot as its reader goes on, and lets the event loop run in between. */
export async function* writeBackup(
  header: BackupHeader,
  snapshot: Iterable<Uint8Array>,
  passphrase: string,
  workFactor?: number,
): AsyncGenerator<Uint8Array> {
  async function* listChunks(): AsyncGenerator<Uint8Array> {
    yield Buffer.from(`${JSON.stringify({ format, formatVersion, ...header })}\n`)
    yield* inTimeSlices(snapshot)
  }
  yield* encryptWithPassphrase(pipeThrough(listChunks(), createGzip()), passphrase, workFactor)
}

/**
 * Decodes all of a backup, and passes each object to `onObject`. Only a result says that they are complete. Throws
 * `forbidden` for a wrong passphrase, `unsupported` for a backup of a newer release, and `invalid` for any other file.
 */
export async function readBackup(
  file: AsyncIterable<Uint8Array>,
  passphrase: string,
  onObject?: (action: StoreAction) => void,
): Promise<{ header: BackupHeader; summary: SwarmBackupSummary }> {
  const content = pipeThrough(decryptWithPassphrase(file, passphrase), createGunzip())
  try {
    const { line, rest } = await readLine(content)
    const header = parseHeader(line)
    const counts: Partial<Record<TableName, number>> = {}
    async function* listChunks(): AsyncGenerator<Uint8Array> {
      yield rest
      yield* content
    }
    for await (const { actions } of inTimeSlices(readChanges(listChunks(), wireChangeCodec))) {
      for (const action of actions) {
        if (!isBuiltInNetwork(action)) counts[action.table] = (counts[action.table] ?? 0) + 1
        onObject?.(action)
      }
    }
    if (counts.cluster !== 1) throw invalid('it contains no swarm')
    return { header, summary: summarize(header, counts) }
  } catch (thrown) {
    throw explain(thrown)
  } finally {
    await content.return(undefined)
  }
}

function isBuiltInNetwork(action: StoreAction): boolean {
  if (action.table !== 'network' || action.action === 'remove') return false
  return action.object.spec.ingress || isHttpNetwork(action.object.spec) || isPredefinedNetwork(action.object)
}

function summarize(header: BackupHeader, counts: Partial<Record<TableName, number>>): SwarmBackupSummary {
  return {
    ClusterID: header.clusterId,
    Time: new Date(header.timeMs).toISOString(),
    Release: header.release,
    Confirmed: header.isConfirmed,
    Services: counts.service ?? 0,
    Networks: counts.network ?? 0,
    Secrets: counts.secret ?? 0,
    Configs: counts.config ?? 0,
    Nodes: counts.node ?? 0,
  }
}

function parseHeader(line: string): BackupHeader {
  if (!line.startsWith(`{"format":"${format}"`)) throw invalid('it contains something else')
  const header = JSON.parse(line) as BackupHeader & { formatVersion: number }
  // This release would drop the fields that it does not know.
  if (header.formatVersion !== formatVersion || !isAtLeast(currentRelease, header.release))
    throw new StatusError(
      'unsupported',
      `the backup is of skep ${header.release}, and this host runs ${currentRelease}: upgrade skep here first`,
    )
  return header
}

function explain(thrown: unknown): Error {
  const [kind, reason] = [kindOf(thrown), messageOf(thrown)]
  if (kind === 'unsupported' || kind === 'cancelled') return thrown as Error
  if (kind === 'forbidden')
    return new StatusError(kind, 'the passphrase does not open the backup: give the one that it was written with')
  if (kind === 'invalid')
    return invalid(`the file is no backup of a swarm (${reason}): name one that "skep swarm backup" has written`)
  return invalid(`the backup is cut off or damaged (${reason}): copy it again, or use an earlier one`, thrown)
}

async function readLine(content: AsyncIterator<Uint8Array>): Promise<{ line: string; rest: Uint8Array }> {
  let start = Buffer.alloc(0)
  while (start.length < headerBytesMax) {
    const next = await content.next()
    if (next.done) break
    start = Buffer.concat([start, next.value])
    const end = start.indexOf('\n')
    if (end >= 0) return { line: start.toString('utf8', 0, end), rest: start.subarray(end + 1) }
  }
  throw invalid('it contains something else')
}

/** An error of the source reaches the reader. */
async function* pipeThrough(source: AsyncIterable<Uint8Array>, transform: Transform): AsyncGenerator<Uint8Array> {
  yield* pipeline(Readable.from(source, { objectMode: false }), transform, () => undefined)
}

async function* inTimeSlices<T>(items: Iterable<T> | AsyncIterable<T>): AsyncGenerator<T> {
  const slice = new TimeSlice()
  for await (const item of items) {
    yield item
    await slice.pause()
  }
}
