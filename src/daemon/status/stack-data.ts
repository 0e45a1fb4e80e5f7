import type { Container } from '#engine/containers/container.js'
import type { ReadTx } from '#manager/store/store.js'
import type { BackupStatus } from '#model/data/backup-status.js'
import type { DataProtection } from '#model/data/protection.js'
import { dataOf, isOnNode, isSystemPath } from '#model/data/task-data.js'
import { nodeName } from '#model/node.js'
import type { Service } from '#model/service.js'
import { isPlaced, isWanted } from '#model/task.js'

const notCopied = 'not a named volume, so skep makes no copies'

/** Each piece once, although several services may mount it. */
export function withoutRepeats(rows: readonly DataProtection[]): DataProtection[] {
  const keyOf = ({ Kind, Service, NodeID, Data }: DataProtection): string =>
    `${NodeID} ${Kind === 'anonymous' || Kind === 'imageVolume' ? Service : ''} ${Data}`
  return [...new Map(rows.toReversed().map((row) => [keyOf(row), row])).values()].reverse()
}

/** The written places that the list of protection leaves out, because they go with their task or are not on a node's disk. */
export function listOtherData(tx: ReadTx, { id, spec }: Service): DataProtection[] {
  const tasks = tx.tasksByService(id).filter((task) => isPlaced(task) && isWanted(task))
  return tasks.flatMap((task) => {
    const node = tx.get('node', task.nodeId)
    return dataOf(task)
      .filter((data) => !isOnNode(data) && !data.readOnly && !isSystemPath(data.source))
      .map(({ kind, source, target }) => ({
        Service: spec.name,
        Kind: kind,
        Data: source || target,
        NodeID: task.nodeId,
        NodeName: node ? nodeName(node) : task.nodeId,
        Details: [
          kind === 'remote' || kind === 'cluster'
            ? 'its driver stores it, and skep makes no copies'
            : kind === 'path'
              ? 'no recorded backup'
              : notCopied,
        ],
      }))
  })
}

export interface ProjectDataDeps {
  host: Pick<DataProtection, 'NodeID' | 'NodeName'>
  findSchedule(volume: string): BackupStatus | undefined
  /** Undefined if that cannot be found out. */
  isOnThisHost(repository: string): Promise<boolean | undefined>
  nowMs: number
}

/** Lists the data that the containers of a Compose project write. Only scheduled backups are recorded for them. */
export function listProjectData(deps: ProjectDataDeps, containers: readonly Container[]): Promise<DataProtection[]> {
  const rows = containers.flatMap(({ name: Service, record }) =>
    record.mounts
      .filter(
        ({ type, readWrite, source }) => readWrite && (type === 'volume' || (type === 'bind' && !isSystemPath(source))),
      )
      .map(async ({ type, anonymous, name = '', source, destination }): Promise<DataProtection> => {
        const row = { Service, ...deps.host, Details: [notCopied] }
        if (type === 'bind') return { ...row, Kind: 'path', Data: source }
        if (anonymous) return { ...row, Kind: 'anonymous', Data: destination }
        return { ...row, Kind: 'volume', Data: name, ...(await judgeBackup(deps, name)) }
      }),
  )
  return Promise.all(rows)
}

async function judgeBackup(
  deps: ProjectDataDeps,
  volume: string,
): Promise<Pick<DataProtection, 'LossSeconds' | 'Details'>> {
  const { Repository, LastTime, Damaged } = deps.findSchedule(volume) ?? {}
  if (Repository === undefined) return { Details: ['no scheduled backup'] }
  if (LastTime === undefined) return { Details: ['no backup yet'] }
  const text = `backup in ${Repository}`
  if (Damaged) return { Details: [`${text}, which is damaged`] }
  const isHere = await deps.isOnThisHost(Repository)
  if (isHere !== false) return { Details: [`${text}, ${isHere ? 'but on the same host' : 'which cannot be examined'}`] }
  return { LossSeconds: Math.max(0, Math.ceil((deps.nowMs - Date.parse(LastTime)) / 1000)), Details: [text] }
}
