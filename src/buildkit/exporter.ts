import { invalid, messageOf, StatusError } from '#base/errors.js'
import type { BuildLimits } from '#model/engine-api/build.js'
import type { BuildMessage, ResultAdditions } from '#model/engine-api/build.js'
import { readCompression } from '#model/images/layer-compression.js'
import type { BuildKitBackend, PushedImage } from './backend.js'
import { additionsOf, type Attestations } from './additions.js'
import { clientCredentials } from './credentials.js'
import { sendArchive, sendFiles } from './file-send.js'
import { sendLayout } from './layout-send.js'
import type { BuildProgress } from './progress.js'

/** A destination for the result of a build. */
export interface Export {
  type: string
  attributes: Readonly<Record<string, string>>
}

/** The most names that an image gets. */
const namesMax = 256
const exportsMax = 16
/** How much is sent between two lines of progress. */
const reportBytes = 4 * 1024 * 1024

export type Exporters = Pick<
  BuildKitBackend,
  'variant' | 'attach' | 'tag' | 'push' | 'save' | 'files' | 'manifest' | 'findSession'
>

/** The build with results to export. */
export interface ExportJob {
  limits?: BuildLimits | undefined
  /** The client's session. */
  readonly session: string
  /** The attestations that the client wants. */
  readonly attestations: Attestations
  readonly progress: BuildProgress
  sendStatus(messages: readonly Buffer[]): Promise<void>
}

/** The inputs of an export. */
interface Work {
  backend: Exporters
  job: ExportJob
  /** The id of the image, or the digest of an index. */
  image: string
  /** The id of the image, without its attestations. */
  config: string
  attributes: Readonly<Record<string, string>>
  names: readonly string[]
  /** Its index among the client's outputs. */
  output: number
  signal: AbortSignal
}

/** Metadata of the image for the client. */
type Answer = Record<string, string>

interface Exporter {
  /** The name of the step in the progress. */
  title: string
  /** Exports an image, not its files. */
  ofImage: boolean
  run(work: Work): Promise<Answer>
}

const store: Exporter = { title: 'exporting to image', ofImage: true, run: keepImage }

/** Exporters by the clients' types: `moby` is the engine's own store, also called `image`. */
const exporters: Readonly<Record<string, Exporter>> = {
  moby: store,
  image: store,
  local: { title: 'exporting to client directory', ofImage: false, run: copyFiles },
  tar: {
    title: 'exporting to client tarball',
    ofImage: false,
    run: (work) => withFiles(work, (files) => archiveToClient(work, files.archive())),
  },
  docker: { title: 'exporting to docker image format', ofImage: true, run: (work) => saveImage(work, true) },
  oci: { title: 'exporting to oci image format', ofImage: true, run: (work) => saveImage(work, false) },
}

/** Unsupported attributes that would change the result. The function tells whether a value asks for it. */
const notDone: Readonly<Record<string, (value: string) => boolean>> = {
  'push-by-digest': isTrue,
  'registry.insecure': isTrue,
  // For type=local: the client deletes all other files of its directory.
  mode: (value) => value !== 'copy',
}

/** Throws `unsupported` for an unknown exporter, before the build starts. */
export function requireExporters(wanted: readonly Export[]): void {
  if (wanted.length > exportsMax) throw new StatusError('unsupported', `a build has at most ${exportsMax} outputs`)
  for (const { type, attributes } of wanted) {
    const exporter = exporters[type]
    if (!exporter)
      throw new StatusError(
        'unsupported',
        `the exporter ${type} is not supported: use image, local, tar, docker or oci`,
      )
    if (isTrue(attributes['push'] ?? 'false') && namesOf(attributes).length === 0)
      throw invalid('an image needs a name to be pushed')
    if (namesOf(attributes).length > namesMax) throw invalid(`an image is given at most ${namesMax} names`)
    if (type !== 'local' && type !== 'oci' && attributes['tar'] === 'false')
      throw new StatusError('unsupported', `--output type=${type},tar=false is not supported: use type=oci`)
    additionsOf(attributes, {}, true)
    readCompression(attributes)
    for (const [name, value] of Object.entries(attributes)) {
      if (notDone[name]?.(value) === true)
        throw new StatusError('unsupported', `--output ${name}=${value} is not supported`)
    }
  }
}

/** Exports an image to one output after another. Returns the metadata for the client. */
export async function exportImage(
  backend: Exporters,
  job: ExportJob,
  wanted: readonly Export[],
  image: string,
  signal: AbortSignal,
): Promise<Answer> {
  const answer: Answer = {}
  for (const [output, { type, attributes }] of wanted.entries()) {
    const exporter = exporters[type]
    if (!exporter) continue
    await job.sendStatus(job.progress.begin(exporter.title))
    const rewriteTimestamps = exporter.ofImage && isTrue(attributes['rewrite-timestamp'] ?? 'false')
    const names = exporter.ofImage ? namesOf(attributes) : []
    const leaves = isTrue(attributes['push'] ?? 'false') || type === 'oci'
    const additions = exporter.ofImage
      ? withCompression(attributes, additionsOf(attributes, job.attestations, leaves))
      : undefined
    try {
      const config = await backend.variant(image, { rewriteTimestamps }, signal)
      Object.assign(
        answer,
        await exporter.run({
          backend,
          job,
          image: additions ? await backend.attach(config, additions, names, signal) : config,
          config,
          attributes,
          names,
          output,
          signal,
        }),
      )
      await job.sendStatus(job.progress.end())
    } catch (thrown) {
      await job.sendStatus(job.progress.end(messageOf(thrown)))
      throw thrown
    }
  }
  return answer
}

async function keepImage(work: Work): Promise<Answer> {
  const { backend, job, image, config, names, attributes } = work
  const reportComplete = (what: string): Promise<void> =>
    job.sendStatus(job.progress.translate({ id: what, status: 'export complete', progressDetail: {} }))
  await reportComplete(`writing image ${image}`)
  job.limits?.checkTags(names)
  for (const name of names) {
    await backend.tag(image, name)
    await reportComplete(`naming to ${name}`)
  }
  // The local store identifies an image by its configuration, a registry by its manifest.
  const answer = { 'containerimage.digest': image, 'containerimage.config.digest': config, ...imageName(names) }
  return isTrue(attributes['push'] ?? 'false') ? { ...answer, ...(await pushAll(work)) } : answer
}

async function pushAll({ backend, job, names, signal }: Work): Promise<Answer> {
  let pushed: PushedImage | undefined
  for (const name of names) {
    await job.sendStatus(job.progress.begin(`pushing ${name}`))
    pushed = await withProgress(job, (progress) =>
      backend.push(name, (domain) => clientCredentials(backend, job.session, domain, signal), progress, signal),
    )
  }
  return pushed ? toExportAnswer(pushed) : {}
}

/** Runs work, and waits until its progress messages are sent. */
export async function withProgress<T>(
  job: ExportJob,
  work: (progress: (message: BuildMessage) => void) => Promise<T>,
): Promise<T> {
  let last: Promise<void> = Promise.resolve()
  const done = await work((message) => {
    last = last.then(() => job.sendStatus(job.progress.translate(message)))
  })
  await last
  return done
}

async function saveImage(work: Work, compatible: boolean): Promise<Answer> {
  const { backend, image, config, names, signal } = work
  const archive = await backend.save(image, names, compatible, signal)
  if (work.attributes['tar'] === 'false') {
    const session = await backend.findSession(work.job.session, signal)
    await sendWithProgress(work, 'copying blobs', (sent) => sendLayout(session, archive, sent, signal))
  } else await archiveToClient(work, archive)
  return { ...toExportAnswer(backend.manifest(image)), 'containerimage.config.digest': config, ...imageName(names) }
}

async function copyFiles(work: Work): Promise<Answer> {
  const { backend, job, output, signal } = work
  return withFiles(work, async (files) => {
    const session = await backend.findSession(job.session, signal)
    await sendWithProgress(work, 'copying files', (sent) => sendFiles(session, output, files, sent, signal))
  })
}

async function withFiles(
  { backend, job, image, attributes, signal }: Work,
  send: (files: Awaited<ReturnType<Exporters['files']>>) => Promise<void>,
): Promise<Answer> {
  const split = attributes['platform-split']
  const attestations = additionsOf({}, job.attestations, false)?.attestations
  await using files = await backend.files(
    image,
    signal,
    split === undefined ? undefined : isTrue(split),
    attestations && { attestations, prefix: attributes['attestation-prefix'] ?? '' },
  )
  await send(files)
  return {}
}

async function archiveToClient(work: Work, archive: AsyncIterable<Uint8Array>): Promise<void> {
  const { backend, job, output, signal } = work
  const session = await backend.findSession(job.session, signal)
  await sendWithProgress(work, 'sending tarball', (sent) => sendArchive(session, output, archive, sent, signal))
}

/** Regularly reports how much was sent. */
async function sendWithProgress(
  { job }: Work,
  what: string,
  send: (sent: (bytes: number) => void) => Promise<void>,
): Promise<void> {
  let [all, reported] = [0, 0]
  await send((bytes) => {
    all += bytes
    if (all - reported < reportBytes) return
    reported = all
    void job.sendStatus(job.progress.translate({ id: what, status: 'transferring', progressDetail: { current: all } }))
  })
  await job.sendStatus(
    job.progress.translate({ id: what, status: 'transfer complete', progressDetail: { current: all } }),
  )
}

/** With a compression, layers are compressed as a registry would get them. */
function withCompression(
  attributes: Readonly<Record<string, string>>,
  additions: ResultAdditions | undefined,
): ResultAdditions | undefined {
  const compression = readCompression(attributes)
  if (!compression) return additions
  return { attestations: {}, annotations: {}, indexAnnotations: {}, ...additions, compression }
}

function toExportAnswer({ mediaType, digest, size }: PushedImage): Answer {
  return {
    'containerimage.digest': digest,
    'containerimage.descriptor': Buffer.from(JSON.stringify({ mediaType, digest, size })).toString('base64'),
  }
}

function imageName(names: readonly string[]): Answer {
  return names.length > 0 ? { 'image.name': names.join(',') } : {}
}

function namesOf(attributes: Readonly<Record<string, string>>): string[] {
  return (attributes['name'] ?? '').split(',').filter((name) => name !== '')
}

/** Boolean attributes as clients write them. Without a value, it is set. */
export function isTrue(value: string): boolean {
  return ['', '1', 't', 'T', 'true', 'TRUE', 'True'].includes(value)
}
