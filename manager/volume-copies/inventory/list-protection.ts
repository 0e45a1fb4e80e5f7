import { boundedMessageOf } from '#base/bounded-text.js'
import { groupBy } from '#base/group.js'
import { wholeSwarm } from '#model/backups/stack-backup-record.js'
import type { BackupRecord, LastBackup, ScheduleState } from '#model/data/backup-record.js'
import { isLoopbackHost, serverOf } from '#model/data/repository-server.js'
import { losesEverything, type DataProtection } from '#model/data/protection.js'
import { hasRepositoryFault } from '#model/data/repository-faults.js'
import { goodCopyOf } from '#model/data/volume-standby.js'
import { isDownOrRemoved, nodeName } from '#model/node.js'
import { ask, canAnswer } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { adviseVolume } from '#model/data/path-gap.js'
import type { CopiesDeps } from './list-copies.js'
import { listSavedWithStacks, toLastBackup, type SavedWithStack } from './saved-with-stack.js'
import { listServiceData, type ServiceData } from './service-data.js'
import { findLooseBackup } from '../../stack-copies/rules/loose-data.js'
import type { ReadTx } from '../../store/store.js'
import { findFormerPassword } from '../../data/rules/former-passwords.js'
import { findLostBackups } from '../../data/rules/lost-backups.js'
import { backupRecordsOf } from '../../data/rules/promotion-hint.js'
import { listProtectionGaps } from '../../data/rules/protection-gaps.js'
import { listRecordedBackups } from '../../data/rules/recorded-backups.js'

/** A copy. It has a moment only if it would outlive the host of its volume. */
interface Fallback {
  text: string
  momentMs?: number
}

/** For the data of one service or of all: what the loss of its host would cost now. Unprotected data is first. */
export async function listProtection(deps: CopiesDeps, service?: string): Promise<DataProtection[]> {
  const tx = deps.store.view()
  const nowMs = deps.clock.nowMs()
  const gaps = listProtectionGaps(tx, nowMs)
  const backups = new BackupJudge(deps, tx)
  const names = new Map<string, string>([
    ...tx.list('volumeLocation').map(({ nodeId, nodeName: name }) => [nodeId, name] as const),
    ...tx.list('node').map((node) => [node.id, nodeName(node)] as const),
  ])
  const placeOf = ({ nodeId, source }: ServiceData): string => `${nodeId} ${source}`
  const saved = new Map(listSavedWithStacks(tx).map((data) => [placeOf(data), data]))
  const onNodes = listServiceData(tx, [...names.keys()])
  const listed = new Set(onNodes.map(placeOf))
  // Backups also have single files, which the store does not know as data.
  const all = [...onNodes, ...[...saved.values()].filter((data) => !listed.has(placeOf(data)))]
  const byCluster = groupBy(all, ({ clusterKey }) => clusterKey)
  const describe = async (data: ServiceData): Promise<DataProtection> => {
    const { nodeId, kind, source, target, service: owner, clusterKey } = data
    const members = (clusterKey !== undefined && byCluster.get(clusterKey)) || []
    const otherIds = new Set(members.map((one) => one.nodeId).filter((id) => id !== nodeId && !isLost(tx, id)))
    const row = {
      Service: owner,
      Kind: kind,
      Data: source || target,
      NodeID: nodeId,
      NodeName: names.get(nodeId) ?? nodeId,
      ...(otherIds.size > 0 && { OtherMemberHosts: otherIds.size }),
    }
    if (kind === 'imageVolume') return { ...row, Details: ['not a named volume, so skep makes no copies'] }
    const ofBackups = await backups.judge(nodeId, source, saved.get(placeOf(data))?.record)
    if (kind !== 'volume' && ofBackups.length === 0) {
      const advice = `${adviseVolume(row.NodeName, source)} makes it a volume, which can have a standby copy`
      return {
        ...row,
        Details: ['no recorded backup', ...(kind === 'directory' && source.startsWith('/') ? [advice] : [])],
      }
    }
    const fallbacks = [...judgeStandby(tx, nodeId, source), ...ofBackups]
    fallbacks.sort((a, b) => (b.momentMs ?? 0) - (a.momentMs ?? 0))
    const momentMs = fallbacks[0]?.momentMs
    const details = [
      ...fallbacks.map(({ text }) => text),
      ...gaps.filter((gap) => gap.volume === source && gap.nodeId === nodeId).map(({ summary }) => summary),
    ]
    return {
      ...row,
      ...(momentMs !== undefined && { LossSeconds: Math.max(0, Math.ceil((nowMs - momentMs) / 1000)) }),
      Details: details.length > 0 ? [...new Set(details)] : ['no standby copy, no recorded backup'],
    }
  }
  const rows = await Promise.all(all.filter((data) => (service ?? data.service) === data.service).map(describe))
  const keyOf = (row: DataProtection): string =>
    `${Number(!losesEverything(row))} ${row.Service} ${row.Data} ${row.NodeName}`
  return rows.sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1))
}

/** What the loss of its host would cost, for each volume or path that the swarm's backup takes because no stack's does. */
export function judgeLooseData(
  deps: CopiesDeps,
): (nodeId: string, source: string) => Promise<Pick<DataProtection, 'LossSeconds' | 'Details'>> {
  const tx = deps.store.view()
  const backups = new BackupJudge(deps, tx)
  const schedule = tx.get('stackBackup', wholeSwarm)?.schedule
  const groups = new Map(
    findLooseBackup(tx).groups.flatMap((group) =>
      group.sources.map(({ name, path }) => [`${group.nodeId} ${path ?? name}`, group] as const),
    ),
  )
  return async (nodeId, source) => {
    const group = groups.get(`${nodeId} ${source}`)
    const record = group && schedule && { nodeId, schedule, last: toLastBackup(group, schedule) }
    const fallbacks = await backups.judge(nodeId, source, record)
    const momentMs = Math.max(...fallbacks.flatMap((one) => one.momentMs ?? []))
    return {
      ...(momentMs > 0 && { LossSeconds: Math.max(0, Math.ceil((deps.clock.nowMs() - momentMs) / 1000)) }),
      Details: fallbacks.length > 0 ? [...new Set(fallbacks.map(({ text }) => text))] : ['no recorded backup'],
    }
  }
}

function isLost(tx: ReadTx, nodeId: string): boolean {
  return isDownOrRemoved(tx.get('node', nodeId))
}

function judgeStandby(tx: ReadTx, nodeId: string, volume: string): Fallback[] {
  const records = tx.standbysOfVolume(volume).filter(({ primaryId, everyMs }) => primaryId === nodeId && everyMs > 0)
  return records.map((record) => {
    const copy = goodCopyOf(record)
    if (!copy?.volumes.includes(volume)) return { text: 'no standby copy yet' }
    const text = `standby copy on ${copy.nodeName}`
    if (isLost(tx, copy.nodeId)) return { text: `${text}, which is down` }
    if (copy.isBeforeRestore) return { text: `${text}, but from before a restore` }
    return { text: record.error === '' ? text : `${text}, whose last round has failed`, momentMs: copy.momentMs }
  })
}

/** Finds out whether the last backups would outlive their hosts. It asks a node once about each repository. */
class BackupJudge {
  private readonly doubts = new Map<string, Promise<string | undefined>>()
  private readonly damaged: Set<string | undefined>
  private readonly failures: ScheduleState[]
  private readonly isLost: (backup: LastBackup) => boolean

  constructor(
    private readonly deps: CopiesDeps,
    private readonly tx: ReadTx,
  ) {
    this.failures = [...tx.list('volumeBackup'), ...tx.list('stackBackup')].flatMap(({ schedule }) =>
      schedule?.error ? schedule : [],
    )
    this.isLost = findLostBackups(tx)
    const damaged = this.failures.filter((state) => hasRepositoryFault(state, 'repository-damaged'))
    this.damaged = new Set(damaged.map(({ unusable }) => unusable?.repository))
  }

  /** A volume's record repeats the backup of its stack, but does not know whether later runs have failed. */
  judge(nodeId: string, source: string, ofStack: SavedWithStack['record'] | undefined): Promise<Fallback[]> {
    const own = backupRecordsOf(this.tx, nodeId, source).flatMap((record) => {
      const recorded = listRecordedBackups(record)
      return recorded.filter(({ id }) => id !== ofStack?.last.id).map((one) => this.judgeBackup(nodeId, record, one))
    })
    return Promise.all([...own, ...(ofStack ? [this.judgeBackup(nodeId, ofStack, ofStack.last)] : [])])
  }

  private async judgeBackup(
    homeId: string,
    { nodeId, schedule }: Pick<BackupRecord, 'nodeId' | 'schedule'>,
    backup: LastBackup,
  ): Promise<Fallback> {
    const { repository, timeMs, secret } = backup
    const text = `backup in ${repository}`
    if (this.damaged.has(repository)) return { text: `${text}, which is damaged` }
    if (this.isGone(backup)) return { text: `${text}, which is gone` }
    if (secret !== '' && !this.tx.byName('secret', secret))
      return { text: `${text}, whose secret ${secret} was removed` }
    const former = findFormerPassword(this.tx, backup)
    if (former)
      return {
        text: `${text}, but secret ${secret} has another password now (--secret ${former.id} has the former one)`,
      }
    const isLockedOut =
      schedule && hasRepositoryFault(schedule, 'repository-password', repository) && schedule.endedMs >= timeMs
    if (isLockedOut && repository === schedule?.settings.repository && secret === schedule.settings.credentialsFrom)
      return { text: `${text}, which secret ${secret} does not open` }
    const key = `${nodeId} ${homeId} ${repository}`
    if (!this.doubts.has(key))
      this.doubts.set(
        key,
        repository.startsWith('/') ? this.findDoubt(nodeId, homeId, repository) : this.doubtServer(homeId, repository),
      )
    const doubt = await this.doubts.get(key)
    if (doubt !== undefined) return { text: `${text}, ${doubt}` }
    if (this.isLost(backup)) return { text: `${text}, which was created anew after that backup` }
    const hasFailed = schedule?.error && schedule.settings.repository === repository
    return { text: hasFailed ? `${text}, whose last run has failed` : text, momentMs: timeMs }
  }

  /** Whether the run of any volume has missed the repository on its server since. A directory is looked at instead. */
  private isGone({ repository, timeMs }: LastBackup): boolean {
    return (
      !repository.startsWith('/') &&
      this.failures.some((state) => state.endedMs >= timeMs && hasRepositoryFault(state, 'repository-gone', repository))
    )
  }

  /** Why a server does not count. Without an answer of the volume's node, only its address can tell. */
  private async doubtServer(homeId: string, repository: string): Promise<string | undefined> {
    const home = this.tx.get('node', homeId)
    const place = canAnswer(home)
      ? await ask(this.deps, homeId, questions.repositoryPlace, repository).catch(() => undefined)
      : undefined
    if (place !== undefined) return place === 'disk' ? 'but on the same host' : undefined
    const { host = '' } = serverOf(repository) ?? {}
    const names = [home?.status.address, home?.description?.hostname.toLowerCase()]
    return isLoopbackHost(host) || names.includes(host) ? 'but at an address of the same host' : undefined
  }

  /** Why a directory does not count. If the node that has written to it is away, a manager may see the same share. */
  private async findDoubt(writerId: string, homeId: string, path: string): Promise<string | undefined> {
    const managers = this.tx.list('node').filter(({ managerStatus }) => managerStatus)
    const node = [this.tx.get('node', writerId), ...managers].find((one) => canAnswer(one))
    const unknown = 'which is not known to be a network share, because its host does not answer'
    if (!node) return unknown
    try {
      const place = await ask(this.deps, node.id, questions.repositoryPlace, path)
      if (place === 'share') return undefined
      if (node.id !== writerId) return unknown
      if (place === 'missing') return `which ${nodeName(node)} does not find`
      return writerId === homeId ? 'but on the same host' : undefined
    } catch (thrown) {
      return `${unknown} (${boundedMessageOf(thrown)})`
    }
  }
}
