/**
 * Reads Docker's containers from its data directory, for when dockerd cannot be asked. Docker does not document these
 * files: see container/container.go and volume/local/local_unix.go in moby. One that cannot be read is skipped.
 */
import { existsSync, statSync } from 'node:fs'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Volume } from '#model/engine-api/volume.js'
import type { DockerContainer, DockerContents } from '#model/hosts/docker-contents.js'

interface StoredContainer {
  Name: string
  Config: { Image: string; Labels: Record<string, string> | null }
  State: { Running: boolean; Pid: number }
  MountPoints: Record<string, { Type: string; Name: string; Source: string; Destination: string; RW: boolean }> | null
  HasBeenStartedBefore: boolean
  HasBeenManuallyStopped: boolean
}

/**
 * The containers that run without an answering dockerd, as with live-restore. If `willStart`, also those that dockerd
 * starts when it comes back, as `restarting`. `root` is where the host's file system begins.
 */
export async function readStoredContainers(
  root: string,
  dataRoot: string,
  willStart: () => boolean,
): Promise<Pick<DockerContents, 'Containers' | 'Volumes'>> {
  const folder = join(root, dataRoot, 'containers')
  const read = async (Id: string): Promise<DockerContainer[]> => {
    const stored = await readJson<StoredContainer>(join(folder, Id, 'config.v2.json'))
    const host = await readJson<{ RestartPolicy?: { Name?: string } }>(join(folder, Id, 'hostconfig.json'))
    const RestartPolicy = host.RestartPolicy?.Name || 'no'
    // The id of a process may have been used again, but its cgroup has the container's id.
    const cgroup = stored.State.Running ? await readText(join(root, 'proc', String(stored.State.Pid), 'cgroup')) : ''
    const isAlive = cgroup.includes(Id)
    const restarts =
      stored.HasBeenStartedBefore &&
      (RestartPolicy === 'always' || (RestartPolicy === 'unless-stopped' && !stored.HasBeenManuallyStopped))
    if (!isAlive && !(restarts && willStart())) return []
    const Mounts = Object.values(stored.MountPoints ?? {}).map(({ Type, Name, Source, Destination, RW }) => ({
      Type: Type === 'volume' ? ('volume' as const) : Type === 'bind' ? ('bind' as const) : ('tmpfs' as const),
      Name,
      Source: Type === 'volume' ? join(dataRoot, 'volumes', Name, '_data') : Source,
      Destination,
      RW,
    }))
    const { Image, Labels } = stored.Config
    const State = isAlive ? 'running' : 'restarting'
    return [{ Id, Names: [stored.Name], Image, Labels: Labels ?? {}, State, Mounts, RestartPolicy }]
  }
  const Containers: DockerContainer[] = []
  for (const id of await readdir(folder).catch(() => [])) Containers.push(...(await read(id).catch(() => [])))
  const names = new Set(Containers.flatMap(({ Mounts = [] }) => Mounts.flatMap(({ Name }) => Name || [])))
  const volumes = [...names].map((name) => readVolume(join(root, dataRoot), name).catch(() => []))
  return { Containers, Volumes: (await Promise.all(volumes)).flat() }
}

/** Whether systemd starts dockerd at the next boot, or for the next client. */
export function isDockerEnabled(root: string): boolean {
  const units = join(root, 'etc/systemd/system')
  // A masked unit is a link to /dev/null. The links that enable a unit lead nowhere once its package is gone.
  if (statSync(join(units, 'docker.service'), { throwIfNoEntry: false })?.isCharacterDevice()) return false
  return ['multi-user.target.wants/docker.service', 'sockets.target.wants/docker.socket'].some((link) =>
    existsSync(join(units, link)),
  )
}

/** Only a volume with options has this file. */
async function readVolume(dataRoot: string, Name: string): Promise<Volume[]> {
  const stored = await readJson<Record<string, string>>(join(dataRoot, 'volumes', Name, 'opts.json'))
  const { MountType: type = '', MountOpts: o = '', MountDevice: device = '' } = stored
  return [{ Name, Driver: 'local', Mountpoint: '', Scope: 'local', Labels: {}, Options: { type, o, device } }]
}

const readText = (path: string): Promise<string> => readFile(path, 'utf8').catch(() => '')
const readJson = async <T>(path: string): Promise<T> => JSON.parse(await readFile(path, 'utf8')) as T
