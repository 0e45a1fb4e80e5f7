import { mkdirSync } from 'node:fs'
import type { Readable } from 'node:stream'
import { invalid, StatusError } from '#base/errors.js'
import type { ImageProgress } from '#client/images.js'
import { compressionKeys, readCompression } from '#model/images/layer-compression.js'
import type { Context, OutputStream } from '../context.js'
import { registryAuthOf } from '#client/config/credentials/store.js'
import { namedReference } from '#model/images/image-reference.js'
import { csvFields } from '../options/csv.js'
import { showProgress } from '../progress/image-progress.js'
import { refuseIrregular, writeArchiveFile } from '../streams/archive-file.js'
import { writeAll } from '../streams/write-all.js'

/** A destination of the result. */
export interface BuildOutput {
  /** `image` is the daemon's store. */
  type: 'local' | 'tar' | 'docker' | 'oci' | 'image'
  /** A path, or `-` for standard output. '' for an image. */
  dest: string
  /** For images: additional tags besides the tags of `--tag`. */
  names: readonly string[]
  /** For `docker` and `oci`: write an archive, not a directory with its content. */
  archive: boolean
  /** For `image`: push the tags to their registries. */
  push: boolean
  /** Give files that are newer than SOURCE_DATE_EPOCH its time. */
  rewriteTimestamps: boolean
  /** The parameters of the request for the compression. Registries get layers compressed anyway, with gzip by default. */
  compression: Readonly<Record<string, string | undefined>>
  /** For `local` and `tar`: whether each platform has a directory of its own. By default, several have. */
  platformSplit?: boolean
  /** For `local` and `tar`: stands before the names of the files with attestations. */
  attestationPrefix?: string
}

const types = ['local', 'tar', 'docker', 'oci', 'image', 'registry'] as const
const ofImages = ['rewrite-timestamp', 'oci-mediatypes', ...compressionKeys]
const keys: Readonly<Record<(typeof types)[number], readonly string[]>> = {
  local: ['dest', 'platform-split', 'attestation-prefix'],
  tar: ['dest', 'platform-split', 'attestation-prefix'],
  docker: ['dest', 'name', 'tar', ...ofImages],
  oci: ['dest', 'name', 'tar', ...ofImages],
  image: ['name', 'push', ...ofImages],
  registry: ['name', ...ofImages],
}

/**
 * Parses `DIR`, `-`, or `type=local|tar|docker|oci|image|registry,dest=PATH[,name=NAME][,tar=false][,push=true]`.
 * Throws `invalid`, and `unsupported` for unknown values.
 */
export function parseOutputs(items: readonly string[]): BuildOutput[] {
  const outputs = items.map(parseOutput)
  if (outputs.filter(({ dest }) => dest === '-').length > 1)
    throw invalid('multiple outputs configured to write to stdout')
  return outputs
}

function parseOutput(item: string): BuildOutput {
  const fields = csvFields(item)
  const none = { names: [], archive: true, push: false, rewriteTimestamps: false, compression: {} }
  if (fields.length === 1 && !item.includes('=')) return { ...none, type: item === '-' ? 'tar' : 'local', dest: item }
  const values = new Map(fields.map(({ key, value = '' }) => [key, value] as const))
  const type = values.get('type') ?? ''
  if (type === '') throw invalid('type is required for output')
  const known = types.find((one) => one === type)
  if (!known) throw new StatusError('unsupported', `output type ${type} is not supported: use ${types.join(', ')}`)
  for (const key of values.keys())
    if (key !== 'type' && !keys[known].includes(key)) throw invalid(`unexpected key '${key}' for output type ${type}`)
  const dest = values.get('dest') ?? ''
  const compression = Object.fromEntries(
    compressionKeys.flatMap((key) => (values.has(key) ? [[key, values.get(key)]] : [])),
  )
  readCompression(compression)
  if (!yesNo('oci-mediatypes', values.get('oci-mediatypes') ?? 'true'))
    throw new StatusError('unsupported', 'oci-mediatypes=false is not supported: images have the types of OCI')
  const plain = {
    ...none,
    rewriteTimestamps: yesNo('rewrite-timestamp', values.get('rewrite-timestamp') ?? 'false'),
    compression,
  }
  // Several names in one field are separated by commas, and the field is quoted.
  const names = (values.get('name') ?? '').split(',').filter((name) => name !== '')
  if (known === 'registry') return { ...plain, type: 'image', dest: '', names, push: true }
  if (known === 'image' || (known === 'docker' && dest === ''))
    return { ...plain, type: 'image', dest: '', names, push: yesNo('push', values.get('push') ?? 'false') }
  if (known === 'local' && (dest === '' || dest === '-')) throw invalid('dest is required for local output')
  const archive = yesNo('tar', values.get('tar') ?? 'true')
  if (!archive && (dest === '' || dest === '-')) throw invalid(`dest is required for ${type} output without tar`)
  const split = values.get('platform-split')
  const prefix = values.get('attestation-prefix')
  return {
    ...plain,
    type: known,
    dest: dest === '' ? '-' : dest,
    names,
    archive,
    ...(split !== undefined && { platformSplit: yesNo('platform-split', split) }),
    ...(prefix !== undefined && { attestationPrefix: prefix }),
  }
}

function yesNo(key: string, value: string): boolean {
  if (value !== 'true' && value !== 'false') throw invalid(`invalid value for ${key}: ${value}: true or false expected`)
  return value === 'true'
}

/** The outputs of files for the daemon, which sends each as an archive. */
export function filesQuery(outputs: readonly BuildOutput[]): string {
  return JSON.stringify(
    outputs.filter(isOfFiles).map(({ platformSplit, attestationPrefix }) => ({
      Type: 'tar',
      Attrs: {
        ...(platformSplit !== undefined && { 'platform-split': String(platformSplit) }),
        ...(attestationPrefix !== undefined && { 'attestation-prefix': attestationPrefix }),
      },
    })),
  )
}

/** Writes the archive of built files that the daemon sends over the build's session. */
export function filesReceivers(
  context: Context,
  outputs: readonly BuildOutput[],
): ((archive: Readable) => Promise<void>)[] {
  return outputs.filter(isOfFiles).map(
    ({ type, dest }) =>
      (archive) =>
        type === 'tar' ? toFile(context, archive, dest) : toFolder(archive, dest),
  )
}

/** Throws `invalid` if an archive would be written to a terminal. */
export function refuseTerminal({ stdout }: Context, outputs: readonly BuildOutput[]): void {
  const shown = outputs.find(({ dest }) => dest === '-')
  if (shown && stdout.isTTY)
    throw invalid(`dest file is required for ${shown.type} exporter. refusing to write to console`)
}

export function isOfFiles({ type }: BuildOutput): boolean {
  return type === 'local' || type === 'tar'
}

/** Exports or pushes an image with its tags. Returns its digest in the registry if it was pushed. */
export async function writeImage(
  context: Context,
  { type, dest, archive, push }: BuildOutput,
  imageId: string,
  tags: readonly string[],
  out: OutputStream | undefined,
): Promise<string | undefined> {
  if (push) return pushTags(context, tags, out)
  if (type === 'image') return undefined
  // The daemon saves an OCI layout with the additional files that older engines need.
  const image = await context.api.images.save(tags.length === 0 ? [imageId] : tags)
  await (archive ? toFile(context, image, dest) : toFolder(image, dest))
  return undefined
}

async function pushTags(
  context: Context,
  tags: readonly string[],
  out: OutputStream | undefined,
): Promise<string | undefined> {
  let digest: string | undefined
  const forwardProgress = async function* (
    lines: AsyncIterable<ImageProgress>,
  ): AsyncGenerator<ImageProgress, void, undefined> {
    for await (const line of lines) {
      const { aux } = line
      if (typeof aux === 'object' && aux !== null && 'Digest' in aux && typeof aux.Digest === 'string')
        digest = aux.Digest
      yield line
    }
  }
  for (const reference of tags) {
    const { name, tag } = namedReference(reference)
    const auth = await registryAuthOf(context, name)
    await showProgress(
      forwardProgress(
        await context.api.images.push(name, { tag: tag || 'latest', ...(auth !== undefined && { auth }) }),
      ),
      out,
    )
  }
  return digest
}

async function toFolder(files: Readable, dest: string): Promise<void> {
  // Loaded on demand, because other commands should not wait for the packages that unpack archives.
  const { extractFiles } = await import('../archive/extract.js')
  mkdirSync(dest, { recursive: true })
  await extractFiles(files, dest, { keepOwners: true })
}

async function toFile({ stdout }: Context, source: Readable, dest: string): Promise<void> {
  if (dest === '-') return writeAll(stdout, source)
  refuseIrregular(dest, 'failed to write the output')
  await writeArchiveFile(dest, source, 0o644)
}
