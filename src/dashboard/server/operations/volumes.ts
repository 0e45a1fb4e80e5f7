import { withTimeout } from '#base/clock.js'
import { messageOf, unavailable } from '#base/errors.js'
import { Semaphore } from '#base/semaphore.js'
import type { EngineApi } from '#client/engine.js'
import type { BackupStatus } from '#model/data/backup-status.js'
import { keptAsideLabel } from '#model/data/kept-volume.js'
import { latestMoves } from '#model/data/volume-move-json.js'
import type { ContainerSummary } from '#model/engine-api/container.js'
import type { Volume } from '#model/engine-api/volume.js'
import { defineCall } from '../operation.js'

/** By default, sshd drops logins when more than 10 are under way. */
const askedAtOnce = 8
/** A manager without a leader waits 10 s for one before it lists its own volumes. */
const answerMaxMs = 15_000

/** A volume without its options and labels, which may hold passwords. */
export interface VolumeFacts {
  name: string
  driver: string
  isCluster: boolean
  /** Whether it is an old copy that a move or a restore has left. */
  isKeptAside: boolean
  backup?: BackupStatus | undefined
  /** The services whose tasks mount it, and the other containers that do. */
  services: string[]
  containers: { id: string; name: string }[]
}

export type HostVolumes = { nodeId: string } & ({ volumes: VolumeFacts[] } | { error: string })

export const volumeOperations = {
  /** The volumes of the daemon's own host, whose id is `ownId`, and of the nodes `otherIds`. */
  'volumes.list': defineCall('read', ({ api, clock, signal }, input: { ownId: string; otherIds: string[] }) => {
    const turns = new Semaphore(askedAtOnce)
    const askHost = async (nodeId: string): Promise<HostVolumes> => {
      const listing = listVolumes(nodeId === input.ownId ? api : api.onNode(nodeId))
      try {
        return { nodeId, volumes: await withTimeout(clock, answerMaxMs, listing, () => unavailable('no answer')) }
      } catch (thrown) {
        return { nodeId, error: messageOf(thrown) }
      }
    }
    // Each waiting request listens to a signal of its own, because Node.js warns of more than 10 listeners.
    return Promise.all(
      [input.ownId, ...input.otherIds].map((id) => turns.run(() => askHost(id), AbortSignal.any([signal]))),
    )
  }),
  'volumes.statuses': defineCall('read', ({ api }) => api.volumes.listStatuses()),
  'volumes.moves': defineCall('read', async ({ api }) => latestMoves(await api.volumes.moves.list())),
}

async function listVolumes(api: EngineApi): Promise<VolumeFacts[]> {
  const volumes = await api.volumes.list()
  const users = new Map<string, ContainerSummary[]>(volumes.map(({ Name = '' }) => [Name, []]))
  for (const container of volumes.length > 0 ? await api.containers.list({ all: true }) : [])
    for (const name of new Set(container.Mounts?.map(({ Name = '' }) => Name))) users.get(name)?.push(container)
  return volumes.map((volume) => describeVolume(volume, users.get(volume.Name ?? '') ?? []))
}

function describeVolume(volume: Volume, users: readonly ContainerSummary[]): VolumeFacts {
  const serviceOf = ({ Labels }: ContainerSummary): string | undefined => Labels?.['com.docker.swarm.service.name']
  return {
    name: volume.Name ?? '',
    driver: volume.Driver ?? '',
    isCluster: volume.ClusterVolume !== undefined,
    isKeptAside: volume.Labels?.[keptAsideLabel] !== undefined,
    // The status of a plugin's volume is whatever the plugin says.
    backup: volume.Driver === 'local' ? (volume.Status?.['Backup'] as BackupStatus | undefined) : undefined,
    services: [...new Set(users.flatMap((user) => serviceOf(user) ?? []))],
    containers: users
      .filter((user) => serviceOf(user) === undefined)
      .map(({ Id = '', Names = [] }) => ({ id: Id, name: Names[0]?.slice(1) ?? Id })),
  }
}
