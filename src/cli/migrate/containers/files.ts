/**
 * Copies the files that a container has outside its volumes, as a restart would keep them. Compose puts secrets and
 * configs there, and some programs their data.
 */
import { posix } from 'node:path'
import { groupBy } from '#base/group.js'
import type { EngineApi } from '#client/engine.js'
import type { FilesystemChange } from '#model/engine-api/container.js'
import type { Container } from './containers.js'

/** The kinds of `GET /containers/{id}/changes`. */
const [added, deleted] = [1, 2]
/** Go's `fs.ModeDir`. */
const directoryMode = 2 ** 31
/** Each path costs a request, so a directory with more changed entries is copied as a whole. */
const entriesMax = 20
/** What the engines mount without listing it. */
const engineMounts = [
  '/dev',
  '/proc',
  '/sys',
  '/etc/hosts',
  '/etc/hostname',
  '/etc/resolv.conf',
  '/sbin/docker-init',
  '/usr/sbin/docker-init',
]
/** Python's cache is spread over hundreds of directories, and is built again. */
const ignored = /\/__pycache__$/

export interface OwnFiles {
  /** A directory is copied with all that it holds, but only if `isWhole`: otherwise just its time has changed. */
  copied: { path: string; isWhole: boolean }[]
  /** The image's files that the container has deleted. No archive can say that. */
  deleted: string[]
}

export async function findOwnFiles({ containers }: EngineApi, { id, details }: Container): Promise<OwnFiles> {
  if (details.HostConfig?.ReadonlyRootfs) return { copied: [], deleted: [] }
  const mounts = [
    ...engineMounts,
    ...(details.Mounts ?? []).map((one) => one.Destination),
    ...Object.keys(details.HostConfig?.Tmpfs ?? {}),
  ]
  return selectFiles(
    await containers.changes(id),
    mounts.map((path = '') => posix.resolve('/', path)),
  )
}

/** An archive of a directory would have the mounts below it too, so such a directory is never copied as a whole. */
export function selectFiles(changes: readonly FilesystemChange[], mounts: readonly string[]): OwnFiles {
  const byParent = groupBy(changes, ({ Path = '' }) => posix.dirname(Path))
  const files: OwnFiles = { copied: [], deleted: [] }
  const visit = (parent: string): void => {
    for (const { Path: path = '', Kind: kind } of byParent.get(parent) ?? []) {
      if (path === parent || mounts.includes(path) || ignored.test(path)) continue
      const entries = byParent.get(path) ?? []
      if (kind === deleted) files.deleted.push(path)
      else if (mounts.some((mount) => mount.startsWith(`${path}/`))) visit(path)
      else if (kind === added || entries.length > entriesMax) files.copied.push({ path, isWhole: true })
      else if (entries.length > 0) visit(path)
      else files.copied.push({ path, isWhole: false })
    }
  }
  visit('/')
  return files
}

interface End {
  api: EngineApi
  id: string
}

/** Both containers are stopped. */
export async function copyOwnFiles(from: End, to: End, { copied }: OwnFiles): Promise<void> {
  for (const { path, isWhole } of copied) {
    if (!isWhole && (await from.api.containers.statPath(from.id, path)).mode >= directoryMode) continue
    const { archive } = await from.api.containers.readArchive(from.id, path)
    await to.api.containers.writeArchive(to.id, posix.dirname(path), archive)
  }
}
