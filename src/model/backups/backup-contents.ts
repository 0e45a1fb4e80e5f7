import type { CatalogListing } from './backup-catalog.js'
import { describeGaps } from './backup-gaps.js'
import { isLayerSource, showSource } from './layer-source.js'
import type { UnsavedJson } from './loose-data.js'
import { listLayerGroups } from './saved-layers.js'
import { listSavedLayers, listSavedMounts } from './saved-mounts.js'
import { explainMoments, listAllGroups, type LeftOutReason, type StackBackup } from './stack-backup.js'
import type { MomentKind, ReadableMoment } from './stack-moment.js'

export interface ListedBackup {
  ID: string
  /** Empty for the swarm's own state. */
  Stack: string
  Time: string
  Revision: number
  Bytes: number
  Scheduled: boolean
  /** Set for one of those that are made every five minutes. */
  Incremental?: boolean
  /** Set if a part could not be saved, so that the backup has older data of it, or none. */
  Partial?: boolean
  /** What a partial backup lacks. */
  Lacks?: string[]
  /** Set if a twin of this swarm has made it. */
  Twin?: boolean
  /** Set if it has the last data of a volume from before a known loss. */
  BeforeLoss?: boolean
}

export interface BackupList {
  /** The oldest first. */
  Backups: ListedBackup[]
  /** The stacks of this swarm that have no backup. */
  StacksWithout: string[]
  /** All that no backup has, the largest first. Only with the parameter `unsaved`, because the nodes are asked for it. */
  Unsaved?: UnsavedJson[]
  /** Sentences about backups that the list lacks. */
  Warnings?: string[]
}

/** What a backup holds, by name only, so that viewers may read it. */
export interface BackupContents extends ListedBackup {
  /** Set for a moment that is no backup. */
  Kind?: MomentKind
  Services: string[]
  Secrets: string[]
  Configs: string[]
  Images: { ID: string; Name: string }[]
  Data: {
    /** A volume's name or a host's path. */
    Source: string
    Node: string
    Time: string
    Bytes: number
    /** As `SERVICE:/PATH`, or `SERVICE.SLOT:/PATH` if the service's tasks have different data there. */
    Paths: string[]
  }[]
  LeftOut: { Service: string; Source: string; Target: string; Reason: LeftOutReason }[]
  /** Why it is partial. */
  Failures?: string[]
  /** A sentence that says why its data is not from one moment. */
  SeveralMoments?: string
}

/** A file or directory in a backup. */
export interface SavedFile {
  Name: string
  /** restic's names: `file`, `dir`, `symlink`, `fifo`, `socket`, `dev` and `chardev`. */
  Type: string
  /** The permissions, with the bits for setuid, setgid and sticky. */
  Mode: number
  UID: number
  GID: number
  Bytes: number
  Time: string
}

/** Has the `Type` of the first entry of an archive from a backup. */
export const fileTypeHeader = 'skep-file-type'

/** The name of a path's own entry in its archive. */
export function archiveNameOf(cleanedPath: string): string {
  return cleanedPath.split('/').at(-1) || '.'
}

export function listBackupsAsJson({ stacks, swarms, twinIds = [] }: CatalogListing): ListedBackup[] {
  const states = swarms.map((swarm) => ({ ...swarm, stack: '', revision: 0, bytes: 0, isScheduled: true }))
  return [...stacks, ...states]
    .sort((a, b) => a.timeMs - b.timeMs)
    .map((one) => ({ ...toListedBackup(one), ...(twinIds.includes(one.id) && { Twin: true }) }))
}

export function describeContents({ id, kind, description }: ReadableMoment): BackupContents {
  const { stack, objects, images, leftOut, failures } = description
  const ofMoments = explainMoments(description)
  const mounts = objects.services.flatMap((spec) => {
    const name = spec.name.startsWith(`${stack}_`) ? spec.name.slice(stack.length + 1) : spec.name
    return [...listSavedMounts(description, spec), ...listSavedLayers(description, spec.name)].map(
      ({ source, target, member }, _, all) => {
        const isShared = all.every((other) => other.target !== target || other.source === source)
        return { source, path: `${name}${isShared ? '' : `.${member}`}:${target}` }
      },
    )
  })
  return {
    ...toListedBackup({ ...description, id }),
    ...(kind !== 'backup' && { Kind: kind }),
    Services: objects.services.map(({ name }) => name),
    Secrets: objects.secrets.map(({ name }) => name),
    Configs: objects.configs.map(({ name }) => name),
    Images: [...new Map(images.map(({ id: ID, name: Name }) => [ID + Name, { ID, Name }])).values()],
    Data: [...listAllGroups(description), ...listLayerGroups(description)].flatMap(({ sources, nodeName, timeMs }) =>
      sources.map((source) => ({
        Source: showSource(source),
        Node: nodeName,
        Time: new Date(timeMs).toISOString(),
        Bytes: source.bytes,
        Paths: [
          ...new Set(
            mounts.flatMap((mount) =>
              mount.source === source || (isLayerSource(source) && mount.source.name === source.name) ? mount.path : [],
            ),
          ),
        ],
      })),
    ),
    LeftOut: leftOut.map((one) => ({
      Service: one.service,
      Source: one.source,
      Target: one.target,
      Reason: one.reason,
    })),
    ...(failures && { Failures: failures }),
    ...(ofMoments && { SeveralMoments: ofMoments }),
  }
}

function toListedBackup({
  id,
  stack,
  timeMs,
  revision,
  bytes,
  isScheduled,
  isIncremental,
  isPartial,
  gaps,
}: Omit<StackBackup, 'clusterId'>): ListedBackup {
  return {
    ID: id,
    Stack: stack,
    Time: new Date(timeMs).toISOString(),
    Revision: revision,
    Bytes: bytes,
    Scheduled: isScheduled,
    ...(isIncremental && { Incremental: true }),
    ...(isPartial && { Partial: true, Lacks: describeGaps({ gaps }) }),
  }
}
