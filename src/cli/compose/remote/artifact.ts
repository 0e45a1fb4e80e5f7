import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { invalid } from '#base/errors.js'
import type { Context } from '../../context.js'
import { CredentialStore, registryOf } from '#client/config/credentials/store.js'
import { splitReference } from '#model/images/image-reference.js'
import { fullName } from '../image-digests.js'
import { composeVersion } from '../names.js'
import { rootFlags } from '../root-flags.js'
import { fillOnce } from './fill-once.js'
import { DocumentRepository, type Descriptor, type RegistryOptions } from './registry.js'
import { digestOf } from '#sys/digest.js'

/** The media types of docker compose's artifacts. */
const artifactType = 'application/vnd.docker.compose.project'
const composeFileType = 'application/vnd.docker.compose.file+yaml'
const envFileType = 'application/vnd.docker.compose.envfile'
const emptyConfigType = 'application/vnd.docker.compose.config.empty.v1+json'
const manifestType = 'application/vnd.oci.image.manifest.v1+json'
const versionKey = 'com.docker.compose.version'
const fileKey = 'com.docker.compose.file'
const envFileKey = 'com.docker.compose.envfile'
const extendsKey = 'com.docker.compose.extends'

const layersMax = 200

interface Manifest {
  artifactType?: string
  config?: Descriptor
  layers?: Descriptor[]
  manifests?: Descriptor[]
}

/** A file of a project that is published. */
export interface PublishedFile {
  kind: 'compose' | 'extended' | 'env'
  name: string
  content: Buffer
}

/** The repository of `HOST/NAME:TAG`, and the tag or digest. */
async function repositoryOf(
  { environment, clock, signal }: Context,
  reference: string,
  actions: RegistryOptions['actions'],
  insecure: readonly string[],
): Promise<{ repository: DocumentRepository; tag: string }> {
  const { name, tag, digest } = splitReference(reference)
  const [host = '', ...path] = fullName(name).split('/')
  if (!/^[a-z0-9]+(?:[._/-]+[a-z0-9]+)*$/.test(path.join('/'))) throw invalid(`invalid reference format: ${reference}`)
  const isLocal = /^(localhost|127(\.\d+){3}|\[::1\])(:\d+)?$/.test(host)
  const repository = new DocumentRepository(host, path.join('/'), {
    insecure: isLocal || insecure.includes(host),
    auth: await new CredentialStore(environment).get(registryOf(name)),
    actions,
    clock,
    signal,
  })
  return { repository, tag: digest || tag || 'latest' }
}

/** Publishes files as an OCI artifact. Returns false if the registry only took it in the form of OCI 1.0. */
export async function pushArtifact(
  context: Context,
  reference: string,
  files: readonly PublishedFile[],
  { version, insecure }: { version: string | undefined; insecure: boolean },
): Promise<boolean> {
  if (version !== undefined && version !== '1.0' && version !== '1.1')
    throw invalid(`unsupported OCI version: ${version}`)
  const { name } = splitReference(reference)
  const { repository, tag } = await repositoryOf(
    context,
    reference,
    'pull,push',
    insecure ? [fullName(name).split('/')[0] ?? ''] : [],
  )
  const empty = Buffer.from('{}')
  for (const content of [empty, ...files.map((file) => file.content)]) await repository.writeBlob(content)
  const layers = files.map(({ kind, name: file, content }) => ({
    mediaType: kind === 'env' ? envFileType : composeFileType,
    digest: digestOf(content),
    size: content.length,
    annotations: {
      [versionKey]: composeVersion,
      [kind === 'env' ? envFileKey : fileKey]: file,
      ...(kind === 'extended' && { [extendsKey]: 'true' }),
    },
  }))
  const write = (isNew: boolean): Promise<number> => {
    const manifest = {
      schemaVersion: 2,
      mediaType: manifestType,
      ...(isNew && { artifactType }),
      config: {
        mediaType: isNew ? 'application/vnd.oci.empty.v1+json' : emptyConfigType,
        digest: digestOf(empty),
        size: empty.length,
        data: empty.toString('base64'),
      },
      layers,
      annotations: { 'org.opencontainers.image.created': new Date(context.clock.nowMs()).toISOString() },
    }
    return repository.writeManifest(tag, manifestType, Buffer.from(JSON.stringify(manifest)))
  }
  const status = await write(version !== '1.0')
  if (status < 400) return true
  // An old registry may not know artifacts.
  const again = version === undefined ? await write(false) : status
  if (again >= 400) throw invalid(`${reference}: the registry refuses the manifest with status ${again}`)
  return false
}

/** Fetches a published project. Returns the path of its Compose file, beside which its other files are. */
export async function pullArtifact(context: Context, reference: string, folder: string): Promise<string> {
  const { repository, tag } = await repositoryOf(context, reference, 'pull', rootFlags(context)['insecure-registry'])
  const found = await repository.manifest(tag)
  const artifactFolder = join(folder, found.digest.replace('sha256:', ''))
  const file = join(artifactFolder, 'compose.yaml')
  if (existsSync(file)) return file
  let manifest = parseManifest(found.content, reference)
  if (manifest.manifests) {
    const project = manifest.manifests.find((one) => one.artifactType === artifactType)
    if (!project) throw invalid(`OCI index ${reference} doesn't refer to compose artifacts`)
    manifest = parseManifest((await repository.manifest(project.digest)).content, reference)
  }
  const { artifactType: kind = '', config, layers = [] } = manifest
  if (kind === '' ? config?.mediaType !== emptyConfigType : kind !== artifactType)
    throw invalid(`${reference} is not a compose project OCI artifact, but ${kind || 'an image'}`)
  if (layers.length > layersMax) throw invalid(`${reference} has more than ${layersMax} files`)
  const files = new Map<string, string>()
  const documents: string[] = []
  for (const layer of layers) {
    const { mediaType, annotations = {} } = layer
    if (mediaType !== composeFileType && mediaType !== envFileType) continue
    const content = (await repository.blob(layer)).toString('utf8')
    if (mediaType === composeFileType && annotations[extendsKey] === undefined) documents.push(content)
    else files.set(safeName(annotations[mediaType === envFileType ? envFileKey : fileKey], reference), content)
  }
  files.set('compose.yaml', documents.join('\n---\n'))
  await fillOnce(artifactFolder, (draft) => {
    for (const [name, content] of files) writeFileSync(join(draft, name), content, { mode: 0o600 })
  })
  return file
}

function parseManifest(content: Buffer, reference: string): Manifest {
  const manifest: unknown = JSON.parse(content.toString('utf8'))
  if (typeof manifest !== 'object' || manifest === null) throw invalid(`${reference} has no manifest`)
  return manifest
}

/** A file's name, which must not lead out of the directory. */
function safeName(name: string | undefined, reference: string): string {
  if (name === undefined || !/^[\w][\w.-]*$/.test(name)) throw invalid(`${reference}: invalid OCI artifact`)
  return name
}
