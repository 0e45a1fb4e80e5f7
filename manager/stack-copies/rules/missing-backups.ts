/** Finds the data that has no backup, although nobody has opted out. */
import { humanSize } from '#base/byte-size.js'
import { listSome } from '#base/list-some.js'
import { belongsToHost, leftOutReasons, unaskedSizeMax } from '#model/backups/left-out.js'
import { dayMs } from '#model/backups/retention.js'
import type { MountSpec } from '#model/containers/container-spec.js'
import { scheduleOff } from '#model/data/backup-labels.js'
import { boundPathOfMount } from '#model/data/bound-paths.js'
import { cleanPath, dataOf } from '#model/data/task-data.js'
import type { Service } from '#model/service.js'
import { findBackupPlace } from './place.js'
import { findMountSchedule, listSavedServices } from './policy.js'
import { findSavedGroup, findSkipReason, isReadPath, listStackData, type IncludedData } from './stack-data.js'
import { backupRecordsOf } from '../../data/rules/promotion-hint.js'
import { listRecordedBackups } from '../../data/rules/recorded-backups.js'
import type { ReadTx } from '../../store/store.js'

/** The reasons to leave something out that a new host would lack, and that its owner has not chosen. */
export type GapReason = 'too-large' | 'not-permitted' | 'read-only' | 'system' | 'unpinned'

const gapReasons: Readonly<Record<GapReason, string>> = {
  ...leftOutReasons,
  'read-only': `it is only read, and has over ${humanSize(unaskedSizeMax.bytes)} or ${unaskedSizeMax.files} files, or its node has yet to be upgraded`,
  system: 'it is the whole host',
}

export interface MissingBackup {
  /** The volume's name, or the directory's path. */
  name: string
  service: Service
  /** The path in the container, if the last backup had to leave it out. */
  target?: string
  /** Set if the last backup had to leave it out. */
  reason?: GapReason | undefined
  /** Set if it has a backup, which is old and which no schedule renews. */
  isOutdated?: boolean
}

/** For how long a backup counts if no schedule renews it. A schedule that fails is a problem of its own. */
const unscheduledMaxMs = 7 * dayMs

/** Nodes report a file and a share alike, as no directory on their disk. So the extension of its name has to tell a file. */
const fileName = /[^/]\.[a-z]\w*$/i
/** Such files are often bound without `:ro`, although no container keeps data in them. */
const settingsFileName = /\.(conf|config|cnf|cfg|ini|ya?ml|toml|xml|env|sh|js|py|php|html|sql|pem|crt|key|log|socket)$/i

/** `stack` may be `wholeSwarm`. It reads only the tasks of services with data, because it runs every few seconds. */
export function listMissingBackups(
  tx: ReadTx,
  stack: string,
  services: readonly Service[],
  nowMs: number,
): MissingBackup[] {
  const isCounted = (mount: MountSpec): boolean => mayHaveData(mount) || isReadPath({ mount })
  const withData = services.filter((service) => mountsOf(service).some(isCounted))
  const last = tx.get('stackBackup', stack)?.last
  const ofData = listStackData(tx, stack, withData).included.flatMap((data): MissingBackup[] => {
    const { source, service, nodeId } = data
    const missing = { name: source.path ?? source.name, service }
    const reason = findSkipReason(last, data)
    const records = backupRecordsOf(tx, nodeId, source.name)
    const recorded = records.flatMap(listRecordedBackups)
    // An earlier backup does not make up for data that is now left out every night.
    if (reason === 'too-large' || reason === 'not-permitted' || reason === 'read-only')
      return [{ ...missing, reason, target: cleanPath(data.mount.target) }]
    if (reason || findSavedGroup(last, data) || !mayHaveData(data.mount) || isShareOrSettings(tx, data)) return []
    if (recorded.some(({ timeMs }) => nowMs - timeMs < unscheduledMaxMs)) return []
    return [{ ...missing, isOutdated: recorded.length > 0 }]
  })
  const ofOthers = (last?.leftOut ?? []).flatMap(({ service: name, source, target, reason }): MissingBackup[] => {
    const service = services.find(({ spec }) => spec.name === name)
    if (service && reason === 'unpinned') return [{ name: source, service, reason }]
    const isRoot = (mount: MountSpec): boolean => mount.source === source && cleanPath(source) === '/'
    const mount = service && reason === 'system' ? mountsOf(service).find(isRoot) : undefined
    const isCurrent = service && mount && findMountSchedule(service.spec, mount) !== scheduleOff
    return isCurrent ? [{ name: '/', service, target, reason: 'system' }] : []
  })
  return [...ofData, ...ofOthers]
}

export const namesOfMissing = (all: readonly Pick<MissingBackup, 'name'>[]): string[] =>
  [...new Set(all.map(({ name }) => name))].sort()

/** `/srv/media, because it is too large …`. Undefined if the last backup has left out none of these. */
export function describeLeftOut(all: readonly MissingBackup[]): string | undefined {
  const reason = all.find((one) => one.reason)?.reason
  const names = namesOfMissing(all.filter((one) => one.reason === reason))
  return reason && `${listSome(names)}, because ${gapReasons[reason]}`
}

/** The note of a deployment. Without `isFirst`, it names only new data, so that it does not come with every deployment. */
export function noteMissingBackups(
  before: ReadTx,
  after: ReadTx,
  stack: string,
  isFirst: boolean,
  nowMs: number,
): string[] {
  const services = listSavedServices(after, stack)
  // Only a backup finds out what it has to leave out, which is a problem of the stack from then on.
  if (findBackupPlace(after)) return []
  const known = new Set(
    isFirst
      ? []
      : listSavedServices(before, stack)
          .flatMap(mountsOf)
          .map(({ source }) => source),
  )
  const { included, leftOut } = listStackData(after, stack, services)
  const missing = new Set(namesOfMissing(listMissingBackups(after, stack, services, nowMs)))
  const unsaved = new Set([
    ...included.filter(({ source }) => missing.has(source.path ?? source.name)).map(({ mount }) => mount.source),
    ...leftOut.filter(({ reason }) => reason === 'unused').map(({ source }) => source),
  ])
  const added = services.flatMap((service) =>
    mountsOf(service)
      .filter((mount) => unsaved.has(mount.source) && !known.has(mount.source))
      .filter(mayHaveData)
      .map(({ source }) => ({ name: source.includes('{{') ? `the data of ${service.spec.name}` : source })),
  )
  const names = namesOfMissing(added)
  return names.length === 0 ? [] : [`no backup protects ${listSome(names)}: run "skep backup setup"`]
}

const mountsOf = ({ spec }: Service): readonly MountSpec[] => spec.task.container?.mounts ?? []

function mayHaveData({ type, source, readOnly }: MountSpec): boolean {
  if (type !== 'volume' && (type !== 'bind' || readOnly || belongsToHost(cleanPath(source)))) return false
  return source !== ''
}

/** Whether the node has examined the bound path, and it is neither a directory on its own disk nor a file with data. */
function isShareOrSettings(tx: ReadTx, { service, mount, nodeId }: IncludedData): boolean {
  const path = boundPathOfMount(mount)
  if (path === undefined || (fileName.test(path) && !settingsFileName.test(path))) return false
  const examined = tx
    .tasksByNode(nodeId)
    .filter((task) => task.serviceId === service.id && task.status.container?.data)
    .flatMap(dataOf)
    .filter(({ target }) => target === cleanPath(mount.target))
  return examined.length > 0 && examined.every(({ kind }) => kind !== 'directory')
}
