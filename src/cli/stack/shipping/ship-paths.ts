import { statSync } from 'node:fs'
import { resolve } from 'node:path'
import { Readable } from 'node:stream'
import { invalid, kindOf, messageOf } from '#base/errors.js'
import { shortId } from '#base/short-id.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { shippedConfigOf, shippedRepositoryOf, shippedSubpath } from '#model/images/shipped-image.js'
import { digestOf } from '#sys/digest.js'
import type { Context } from '../../context.js'
import type { StackFile } from '../load.js'
import type { ProjectPath } from '../paths/project-path.js'
import { listIgnored } from './ignored-files.js'
import { archiveChunks, digestArchive, type UsualOwners } from './shipped-archive.js'
import { findShippedTree, type ShippedTree } from './shipped-tree.js'
import { describeGaps, isCoveredIn } from './shipping-notes.js'

interface ShippedPath {
  /** The absolute path that its bind mounts have. */
  path: string
  tree: ShippedTree
  /** The digest of its archive, and the id of the image that is made of it. */
  digest: string
  id: string
}

/** The files that a deployment ships. Nothing leaves this machine before `upload`, so a plan sends none of them. */
export interface Shipment {
  /** Sentences for the plan. */
  notes: string[]
  /** Replaces the binds of the shipped paths with mounts of their images. */
  mountIn(specs: readonly ServiceSpec[]): void
  /** Sends the paths that no manager has. Throws `invalid` if one has changed since it was read. */
  upload(): Promise<void>
}

/** Reads the paths of the kind `ship`. Throws `invalid` with all that cannot be shipped. */
export async function shipPaths(
  { api, environment }: Pick<Context, 'api' | 'environment'>,
  stack: string,
  { folder, services }: Pick<StackFile, 'folder' | 'services'>,
  paths: readonly ProjectPath[],
): Promise<Shipment | undefined> {
  const wanted = paths.filter(({ kind }) => kind === 'ship')
  if (wanted.length === 0) return undefined
  const owners = findUsualOwners(folder)
  const rules = {
    project: folder,
    dataPaths: paths.flatMap(({ kind, path }) => (kind === 'ship' ? [] : path)),
    listIgnored: (directory: string) => listIgnored(directory, environment),
  }
  const shipped: ShippedPath[] = []
  const notes: string[] = []
  const errors: string[] = []
  for (const one of wanted)
    try {
      const tree = await findShippedTree(one, rules)
      const digest = digestArchive(tree, owners)
      shipped.push({ path: one.path, tree, digest, id: digestOf(shippedConfigOf(stack, digest)) })
      const uses = one.mounts.map(({ service, target }) => ({
        target,
        others: services[service]?.volumes?.flatMap((other) => other.target ?? []) ?? [],
      }))
      // Whoever has given such a path a mount of its own knows which services need it.
      const isMounted = (below: string): boolean => paths.some(({ path }) => path === resolve(one.path, below))
      notes.push(...describeGaps(tree, (below) => isMounted(below) || isCoveredIn(uses, below)))
    } catch (thrown) {
      if (kindOf(thrown) !== 'invalid') throw thrown
      errors.push(messageOf(thrown))
    }
  if (errors.length > 0) throw invalid(errors.join('\n'))
  return {
    notes,
    mountIn: (specs) => specs.forEach((spec) => mountShipped(spec, stack, shipped)),
    async upload() {
      const byId = new Map(shipped.map((one) => [one.id, one]))
      const missing = await api.stacks.listMissingFiles(stack, [...byId.keys()])
      for (const { digest, tree } of missing.flatMap((id) => byId.get(id) ?? []))
        await api.stacks.addFiles(stack, digest, Readable.from(archiveChunks(tree, owners), { objectMode: false }))
    },
  }
}

function findUsualOwners(folder: string): UsualOwners {
  const { uid, gid } = statSync(folder)
  return { uids: [uid, process.getuid?.() ?? uid], gids: [gid, process.getgid?.() ?? gid] }
}

function mountShipped({ TaskTemplate: task }: ServiceSpec, stack: string, shipped: readonly ShippedPath[]): void {
  const container = task?.ContainerSpec
  if (!container?.Mounts) return
  container.Mounts = container.Mounts.map((mount) => {
    const found = mount.Type === 'bind' && shipped.find(({ path }) => path === mount.Source)
    if (!found) return mount
    const { written } = found.tree
    const options = { FixedImage: { WantedID: found.id }, ProjectPath: written }
    return {
      Type: 'image',
      Source: `${shippedRepositoryOf(stack)}:${tagOf(written)}`,
      Target: mount.Target ?? '',
      ReadOnly: true,
      ImageOptions: { Subpath: shippedSubpath, Skep: { ...options, ...(!mount.ReadOnly && { WasWritable: true }) } },
    }
  })
}

/** `nginx.conf` for `./nginx.conf`. It tells nothing of the content, because viewers see it. */
function tagOf(written: string): string {
  const name = written.replace(/^\.\//, '')
  if (/^\w[\w.-]{0,99}$/.test(name)) return name
  const readable = name
    .replaceAll(/[^\w.]+/g, '-')
    .slice(-100)
    .replace(/^\W+/, '')
  return `${readable || 'project'}-${shortId(digestOf(written))}`
}
