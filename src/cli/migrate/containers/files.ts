/**
 * Copies the files that a container has outside its volumes, as a restart would keep them. Compose puts secrets and
 * configs there, and some programs their data.
 */
import { posix } from 'node:path'
import { kindOf } from '#base/errors.js'
import { groupBy } from '#base/group.js'
import type { EngineApi } from '#client/engine.js'
import type { FilesystemChange } from '#model/engine-api/container.js'
import type { Container } from './containers.js'

/** The kinds of `GET /containers/{id}/changes`. */
const [changed, added, deleted] = [0, 1, 2]
/** Go's `fs.ModeDir`. */
const directoryMode = 2 ** 31
/** Each path costs a request, so a directory with more changed entries is copied as a whole. */
const entriesMax = 20
/** Paths that the engines mount into a container without listing them. */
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

export async function findOwnFiles(api: EngineApi, { id, details }: Container): Promise<OwnFiles> {
  if (details.HostConfig?.ReadonlyRootfs) return { copied: [], deleted: [] }
  const given = [
    ...(details.Mounts ?? []).map((one) => one.Destination),
    ...Object.keys(details.HostConfig?.Tmpfs ?? {}),
  ].map((path = '') => posix.resolve('/', path))
  const changes = await api.containers.changes(id)
  const files = selectFiles(changes, [...engineMounts, ...given])
  if (files.copied.length === 0) return files
  // A mount at /lib/modules or /var/run/app is below a link, and the changes have its real path.
  const unclear = given.filter((path) => !changes.some(({ Path }) => Path === path))
  const real = await Promise.all(unclear.map((path) => resolveLinks({ api, id }, path)))
  return selectFiles(changes, [...engineMounts, ...given, ...real])
}

/** Both engines give the target of a link as an absolute path without links. */
async function resolveLinks({ api, id }: End, path: string): Promise<string> {
  let real = '/'
  for (const part of path.split('/').slice(1)) {
    const next = posix.join(real, part)
    const stat = await api.containers.statPath(id, next).catch((thrown: unknown) => {
      if (kindOf(thrown) !== 'notFound') throw thrown
    })
    real = stat?.linkTarget || next
  }
  return real
}

/**
 * Finds files that a container deleted in skep, and that its Docker copy still has. `own` lists the files brought from
 * Docker.
 */
export function findRevived(
  inDocker: readonly FilesystemChange[],
  inSkep: readonly FilesystemChange[],
  own: OwnFiles,
): string[] {
  const pathsOf = (changes: readonly FilesystemChange[], kinds: number[]): Set<string> =>
    new Set(changes.flatMap(({ Path = '', Kind = changed }) => (kinds.includes(Kind) ? Path : [])))
  const [kept, goneBefore] = [pathsOf(inSkep, [changed, added]), pathsOf(inDocker, [deleted])]
  const isBrought = (path: string): boolean => own.copied.some((one) => `${path}/`.startsWith(`${one.path}/`))
  const gone = new Set([
    ...[...pathsOf(inDocker, [added])].filter((path) => isBrought(path) && !kept.has(path)),
    ...[...pathsOf(inSkep, [deleted])].filter((path) => !goneBefore.has(path)),
  ])
  return [...gone].filter((path) => !gone.has(posix.dirname(path))).sort()
}

/** An archive of a directory would have the mounts below it too, so such a directory is never copied as a whole. */
export function selectFiles(changes: readonly FilesystemChange[], mounts: readonly string[]): OwnFiles {
  const byParent = groupBy(changes, ({ Path = '' }) => posix.dirname(Path))
  const gone = changes.flatMap(({ Path = '', Kind }) =>
    Kind === deleted && !Path.includes('/__pycache__') ? Path : [],
  )
  const files: OwnFiles = { copied: [], deleted: gone }
  const visit = (parent: string): void => {
    for (const { Path: path = '', Kind: kind } of byParent.get(parent) ?? []) {
      if (path === parent || kind === deleted || mounts.includes(path) || ignored.test(path)) continue
      const entries = byParent.get(path) ?? []
      if (mounts.some((mount) => mount.startsWith(`${path}/`))) visit(path)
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

/** Copies a container's files outside volumes. Both containers must be stopped. */
export async function copyOwnFiles(from: End, to: End, { copied }: OwnFiles): Promise<void> {
  for (const { path, isWhole } of copied) {
    if (!isWhole && (await from.api.containers.statPath(from.id, path)).mode >= directoryMode) continue
    const { archive } = await from.api.containers.readArchive(from.id, path)
    await to.api.containers.writeArchive(to.id, posix.dirname(path), archive)
  }
}
