import { createHash, hkdfSync } from 'node:crypto'
import { promisify } from 'node:util'
import { gunzip, gzip } from 'node:zlib'
import { internal, StatusError } from '#base/errors.js'
import { decodeJson, encodeJson } from '#base/json-bytes.js'
import type { BackupPlace } from '#model/backups/backup-place.js'
import type { CatalogRecord } from '#model/backups/catalog-record.js'
import type { StackDescription, StackObjects } from '#model/backups/stack-backup.js'
import type { NetworkSpec } from '#model/network.js'
import { currentRelease, isAtLeast } from '#model/release.js'
import type { ConfigSpec, SecretSpec } from '#model/secret.js'
import type { ServiceSpec } from '#model/service.js'
import { upgradeRow } from '#model/upgrade/upgrade-row.js'
import { aesKeyBytes, aesOpen, aesSeal } from '#sys/aes-gcm.js'
import { codec, type Codec } from '#wire/encoding/codec.js'
import { skep } from '#wire/gen/skep.js'

/*
 * A record is a snapshot with one file: a stack's description or the swarm's state. Its id is the SHA-256 of that file.
 * Its tags have a summary, so one listing of the snapshots shows all backups and all that they need.
 *
 * Workers have the repository's password, so summaries and descriptions are encrypted with AES-256-GCM as well. A summary
 * contains the id, which ties it to exactly one file. Later releases may add fields to both, and must keep the cipher.
 */

const formatVersion = 1
export const descriptionBytesMax = 128 * 1024 * 1024
const summaryPrefix = 'summary.'
/** The kernel limits one argument of a program to 128 kB. */
const tagLengthMax = 60_000
const summaryContext = Buffer.from('summary')
const descriptionContext = Buffer.from('description')

/** Specs are stored as the store's messages. The API's JSON lacks some of their fields, and the model's names may change. */
const codecs = {
  services: codec<ServiceSpec>(skep.v1.ServiceSpec),
  secrets: codec<SecretSpec>(skep.v1.SecretSpec),
  configs: codec<ConfigSpec>(skep.v1.ConfigSpec),
  networks: codec<NetworkSpec>(skep.v1.NetworkSpec),
}
type SpecList = keyof typeof codecs
const specLists = Object.keys(codecs) as SpecList[]

interface StoredDescription extends Omit<StackDescription, 'objects'> {
  formatVersion: number
  release: string
  objects: Omit<StackObjects, SpecList> & Record<SpecList, string[]>
}

/** The key depends on the swarm's id, so that the records of one swarm never pass for those of another. */
export function deriveRecordKey({ key, clusterId }: Pick<BackupPlace, 'key' | 'clusterId'>): Uint8Array {
  return new Uint8Array(hkdfSync('sha256', Buffer.from(key, 'base64'), clusterId, 'skep-backup-records', aesKeyBytes))
}

export function encodeSummary(key: Uint8Array, record: CatalogRecord): string[] {
  const text = aesSeal(key, encodeJson(record), summaryContext).toString('base64url')
  return Array.from(
    { length: Math.ceil(text.length / tagLengthMax) },
    (_, at) => `${summaryPrefix}${at}=${text.slice(at * tagLengthMax, (at + 1) * tagLengthMax)}`,
  )
}

/** Undefined if the summary was not written with this key, or was changed. */
export function decodeSummary(key: Uint8Array, tags: ReadonlyMap<string, string>): CatalogRecord | undefined {
  let text = ''
  for (let at = 0; tags.has(`${summaryPrefix}${at}`); at++) text += tags.get(`${summaryPrefix}${at}`)
  try {
    const json = aesOpen(key, Buffer.from(text, 'base64url'), summaryContext)
    return upgradeRow('catalogRecord', decodeJson(json) as CatalogRecord)
  } catch {
    return undefined
  }
}

export async function encodeDescription(
  key: Uint8Array,
  description: StackDescription,
  release: string = currentRelease,
): Promise<Uint8Array> {
  const lists = specLists.map((list) => {
    const { encode } = codecs[list] as Codec<object>
    return [list, description.objects[list].map((spec) => Buffer.from(encode(spec)).toString('base64'))] as const
  })
  const objects = { ...description.objects, ...Object.fromEntries(lists) }
  const json = encodeJson({ ...description, objects, formatVersion, release })
  if (json.length > descriptionBytesMax)
    throw new StatusError(
      'exhausted',
      `the configs and secrets of ${description.stack} are too large for a backup: move the largest into a volume`,
    )
  return aesSeal(key, await promisify(gzip)(json), descriptionContext)
}

/** Throws `unsupported` for the description of a later release, because this one would drop the fields that it does not know. */
export async function decodeDescription(key: Uint8Array, file: Uint8Array): Promise<StackDescription> {
  const json = await promisify(gunzip)(decryptDescription(key, file), { maxOutputLength: descriptionBytesMax })
  const { formatVersion: version, release, objects, ...rest } = decodeJson(json) as StoredDescription
  if (version > formatVersion || !isAtLeast(currentRelease, release))
    throw new StatusError(
      'unsupported',
      `the backup is of skep ${release}, and this manager runs ${currentRelease}: upgrade skep here first`,
    )
  const lists = specLists.map((list) => [
    list,
    objects[list].map((text) => codecs[list].decode(Buffer.from(text, 'base64'))),
  ])
  const specs = Object.fromEntries(lists) as Pick<StackObjects, SpecList>
  return upgradeRow('stackDescription', { ...rest, objects: { ...objects, ...specs } })
}

function decryptDescription(key: Uint8Array, file: Uint8Array): Buffer {
  try {
    return aesOpen(key, file, descriptionContext)
  } catch (thrown) {
    throw internal(
      "the backup was not written with this swarm's key: check the recovery file, or choose another backup with --at",
      thrown,
    )
  }
}

/** Passes a record's file on, and gives its id to `onEnd` after the last chunk. */
export async function* hashRecord(
  file: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  onEnd: (id: string) => void,
): AsyncGenerator<Uint8Array> {
  const hash = createHash('sha256')
  for await (const chunk of file) {
    hash.update(chunk)
    yield chunk
  }
  onEnd(hash.digest('hex'))
}
