import { existsSync } from 'node:fs'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { errnoOf, invalid } from '#base/errors.js'
import { findLastChange } from '#engine/volume/last-change.js'
import { checkVolumeName } from '#engine/volume/volume-record.js'
import type { StoredInDocker } from '#model/hosts/docker-removal.js'
import { readField } from '#node/beside-docker/dockerd.js'

/** Reads Docker's data directory. Undefined if there is none. Without `volumeNames`, it looks for the volumes too. */
export async function readStored(
  root: string,
  volumeNames: readonly string[] | undefined,
  environment: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<StoredInDocker | undefined> {
  const entries = await listIfPresent(root)
  if (!entries) return undefined
  // See "Isolate containers with a user namespace" in Docker's manual.
  const remapped = entries.find((name) => /^\d+\.\d+$/.test(name))
  if (remapped !== undefined && !volumeNames)
    throw invalid(`Docker has remapped users. Start it, or add --docker-root ${join(root, remapped)}`)
  volumeNames?.forEach(checkVolumeName)
  const Volumes: StoredInDocker['Volumes'] = []
  for (const Name of volumeNames ?? (await listIfPresent(join(root, 'volumes'))) ?? []) {
    const folder = join(root, 'volumes', Name, '_data')
    if (!(await listIfPresent(folder))?.length) continue
    const { timeMs = Number.MAX_SAFE_INTEGER, bytes } = await findLastChange(`${folder}/`, environment, signal)
    Volumes.push({ Name, Bytes: bytes, ChangedAtMs: timeMs })
  }
  const Containers: string[] = []
  for (const id of (await listIfPresent(join(root, 'containers'))) ?? []) {
    // Docker does not document this file. Without it, the container is listed by its id.
    const name = await readField(join(root, 'containers', id, 'config.v2.json'), 'Name')
    Containers.push(name?.replace(/^\//, '') || id.slice(0, 12))
  }
  const Images = await readImages(root)
  return { Volumes, Containers, HasSwarm: existsSync(join(root, 'swarm/docker-state.json')), ...(Images && { Images }) }
}

/** Each storage driver lists the names of its images in a file: see reference/store.go in moby. */
async function readImages(root: string): Promise<StoredInDocker['Images']> {
  const names = new Map<string, string[]>()
  const drivers = (await listIfPresent(join(root, 'image'))) ?? []
  const paths = drivers.map((driver) => join(root, 'image', driver, 'repositories.json')).filter(existsSync)
  // Only a Docker with containerd's store has `rootfs`. It may have kept the file from before.
  if (paths.length === 0 || existsSync(join(root, 'rootfs'))) return undefined
  for (const path of paths) {
    const stored = JSON.parse(await readFile(path, 'utf8')) as { Repositories?: Record<string, Record<string, string>> }
    for (const [name, id] of Object.values(stored.Repositories ?? {}).flatMap((one) => Object.entries(one)))
      names.set(id, [...(names.get(id) ?? []), name])
  }
  return [...names].map(([Id, all]) => ({
    Id,
    RepoTags: all.filter((name) => !name.includes('@')),
    RepoDigests: all.filter((name) => name.includes('@')),
  }))
}

/** Throws if the directory exists and cannot be read. */
export async function listIfPresent(folder: string): Promise<string[] | undefined> {
  try {
    return await readdir(folder)
  } catch (thrown) {
    if (errnoOf(thrown) === 'ENOENT' || errnoOf(thrown) === 'ENOTDIR') return undefined
    throw thrown
  }
}
