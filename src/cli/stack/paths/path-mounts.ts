import { posix, relative } from 'node:path'
import { own } from '#base/own.js'
import type { VolumeMount } from '#compose/mounts.js'
import type { Service } from '#compose/specification.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import { projectPathsLabel, projectPathsText, replacedPathLabel } from '#model/stacks/project-paths.js'
import { withSlashes } from '#sys/portable-files.js'
import type { Context } from '../../context.js'
import type { StackFile } from '../load.js'
import { listBoundVolumes, withBindsForVolumes } from './bound-volumes.js'
import { decidePaths, type DecidedPaths, type PathSurroundings } from './decide.js'
import { isWithin, type ProjectPath } from './project-path.js'

/** No volume of a file can have such a key. */
const keyOf = (volume: string): string => `path:${volume}`

/** A mount, with the project's path that it is for. */
interface Placed {
  mount: VolumeMount
  written?: string
}

/** Decides the project's paths, and returns the file with their mounts. Throws as `decidePaths` does. */
export async function placePaths(
  context: Context,
  written: StackFile,
  { listPresent, ...around }: Omit<PathSurroundings, 'present'> & { listPresent(): Promise<SwarmService[]> },
): Promise<{ file: StackFile; decided: DecidedPaths }> {
  const hasBinds = Object.values(written.services).some(({ volumes }) => volumes?.some(({ type }) => type === 'bind'))
  const present = hasBinds || listBoundVolumes(written, around.stack).length > 0 ? await listPresent() : []
  const file = await withBindsForVolumes(context, written, { ...around, present })
  const decided = await decidePaths(context, file, { ...around, present })
  const hadPaths = present.some(({ Spec }) => Spec?.Labels?.[projectPathsLabel] !== undefined)
  return { file: decided.paths.length > 0 || hadPaths ? withPathMounts(file, decided.paths) : file, decided }
}

/**
 * The file with the volumes and the hosts' paths in place of its binds, and with a label that says which paths they are for.
 * A shipped path without a volume stays a bind of its `path`.
 */
function withPathMounts(file: StackFile, paths: readonly ProjectPath[]): StackFile {
  const placed = new Map(Object.entries(file.services).map(([key, service]) => [key, placeMounts(key, service, paths)]))
  const listWritten = (key: string): [string, string][] => [
    ...(own(file.services, key)?.volumes_from ?? [])
      .flatMap((from) => listWritten(from.split(':')[0] ?? ''))
      .filter(([target]) => !placed.get(key)?.some(({ mount }) => mount.target === target)),
    ...(placed.get(key) ?? []).flatMap(({ mount, written }): [string, string][] =>
      written ? [[mount.target ?? '', written]] : [],
    ),
  ]
  const services = Object.entries(file.services).map(([key, service]): [string, Service] => {
    const volumes = (placed.get(key) ?? []).map(({ mount }) => mount)
    const written = new Map(listWritten(key))
    // Even an empty label tells the leader that a bind is meant as it is.
    if (written.size === 0 && !volumes.some(({ type }) => type === 'bind')) return [key, service]
    const mounted = paths.filter((path) => [...written.values()].includes(path.written))
    const data = mounted.flatMap((path) => (path.isAnsweredData ? path.written : []))
    const digests = new Map(mounted.flatMap((path) => (path.firstDigest ? [[path.written, path.firstDigest]] : [])))
    const labels = { ...service.deploy?.labels, [projectPathsLabel]: projectPathsText(written, data, digests) }
    return [key, { ...service, volumes, deploy: { ...service.deploy, labels } }]
  })
  const volumes = paths.flatMap(({ volume }) => (volume ? [[keyOf(volume.name), { name: volume.name }] as const] : []))
  return {
    ...file,
    services: Object.fromEntries(services),
    volumes: { ...file.volumes, ...Object.fromEntries(volumes) },
  }
}

function placeMounts(key: string, { volumes = [] }: Service, paths: readonly ProjectPath[]): Placed[] {
  const placed: Placed[] = []
  const isTaken = (target: string): boolean =>
    [...volumes, ...placed.map(({ mount }) => mount)].some((mount) => mount.target === target)
  for (const mount of volumes) {
    const path = paths.find(({ mounts }) =>
      mounts.some(({ service, target }) => service === key && target === mount.target),
    )
    placed.push(path ? { mount: mountOf(path, mount), written: path.written } : { mount })
    // With binds, a service that mounts a directory also sees the data of others in it.
    for (const inner of path ? listDataApart(path, paths) : []) {
      const target = posix.join(mount.target ?? '', withSlashes(relative(path?.real ?? '', inner.real)))
      const access = mount.read_only ? { read_only: true } : {}
      if (!isTaken(target))
        placed.push({ mount: mountOf(inner, { type: 'bind', target, ...access }), written: inner.written })
    }
  }
  return placed
}

/** The data in a directory that is kept somewhere else than the directory. */
function listDataApart(outer: ProjectPath, paths: readonly ProjectPath[]): ProjectPath[] {
  const isWith = (one: ProjectPath, other: ProjectPath): boolean =>
    isWithin(one.real, other.real) && (one.volume ? one.volume.name === other.volume?.name : one.kind === other.kind)
  if (outer.place === 'host') return []
  const apart = paths.filter(
    (one) => (one.kind !== 'ship' || one.volume) && isWithin(one.real, outer.real) && !isWith(one, outer),
  )
  return apart.filter((one) => !apart.some((other) => other !== one && isWith(one, other)))
}

function mountOf({ path, kind, volume, hostPath }: ProjectPath, mount: VolumeMount): VolumeMount {
  if (!volume) return { ...mount, source: hostPath ?? path }
  const { name, subpath, replaces } = volume
  const { bind: _, ...common } = mount
  // A bind hides the image's files at its target, and so does the volume that takes its place. A volume with `o: bind` gets them.
  const nocopy = kind !== 'volume' || subpath !== '' || mount.volume?.nocopy !== false
  const labels = { ...mount.volume?.labels, [replacedPathLabel]: replaces }
  const options = { nocopy, labels, ...(subpath !== '' && { subpath }) }
  return { ...common, type: 'volume', source: keyOf(name), volume: options }
}
