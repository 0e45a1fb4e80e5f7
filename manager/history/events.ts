import { rfc3339 } from '#base/clock.js'
import type { Actor } from '#model/access/actor.js'
import type { Cluster } from '#model/cluster.js'
import type { ClusterEvent } from '#model/control.js'
import type { BackupRecord } from '#model/data/backup-record.js'
import { backupEventsOf } from '#model/data/backup-status.js'
import { standbyEventsOf } from '#model/data/standby-status.js'
import { decisionsSince } from '#model/services/decision.js'
import { openRolloutOf } from '#model/services/rollout-record.js'
import { deepEqual } from '#model/schema/equality.js'
import { isEarlierVersion } from '#model/services/file-version.js'
import { fallbackCertificateName } from '#model/http/http-secret-rows.js'
import { certificateEventsOf, failureEventsOf } from '#model/http/http-status.js'
import type { Network } from '#model/network.js'
import type { Node } from '#model/node.js'
import { isOneOff } from '#model/jobs/one-off.js'
import type { Service, ServiceSpec } from '#model/service.js'
import type { VolumeStandby } from '#model/data/volume-standby.js'
import { withoutOutput } from '#model/monitoring/failure.js'
import { failureMessage } from '#model/monitoring/failure-message.js'
import { publicText } from '#model/monitoring/public-text.js'
import { failureOfDecision } from '#model/monitoring/failure-of.js'
import { isValidAt, lastValidityOf } from '#pki/certificate-grace.js'
import { wholeSwarm, type StackBackupRecord } from '#model/backups/stack-backup-record.js'
import { actorAttributes, deploymentEvents } from './deployment-events.js'
import { maintenanceEvents } from './maintenance-events.js'
import { moveEvents } from './move-events.js'
import { problemEvents } from './problem-events.js'
import { restoreEvents } from './restore-events.js'
import type { StoreEvent, TableName } from '../store/store.js'

export const tablesWithEvents: readonly TableName[] = [
  'cluster',
  'node',
  'service',
  'network',
  'secret',
  'config',
  'volumeMove',
  'volumeBackup',
  'stackBackup',
  'volumeStandby',
  'httpCertificate',
  'acmeAccount',
  'stack',
  'stackGrants',
  'stackRestore',
  'problem',
]

export function hasEvents(change: StoreEvent): boolean {
  if (change.table === 'cluster') return changedSwarmSettings(change.old, change.object).length > 0
  if (change.table === 'stackGrants') return maintenanceEvents(change, 0).length > 0
  if (change.table === 'stackRestore') return eventsOf(change, 0).length > 0
  return change.table !== 'task' && (tablesWithEvents as readonly string[]).includes(change.table)
}

/** A change of the store as Docker's event stream shows it. `actor` has asked for the transaction. */
export function eventsOf(event: StoreEvent, nowMs: number, actor?: Actor): ClusterEvent[] {
  const found = clusterEvent(event, nowMs)
  if (found) {
    // A loop writes the status of other services in the transaction in which it changes the spec of one.
    const keepsSpec = event.table === 'service' && event.old?.spec === event.object.spec
    if (!keepsSpec) Object.assign(found.attributes, actorAttributes(actor))
    return event.table === 'service' && event.old ? withDecisions(found, event.old, event.object) : [found]
  }
  if (event.table === 'stackGrants') return maintenanceEvents(event, nowMs, actor)
  if (event.action === 'remove') return event.table === 'problem' ? problemEvents(event.object, undefined, nowMs) : []
  switch (event.table) {
    case 'volumeMove':
      return moveEvents(event.old, event.object)
    case 'volumeBackup':
      return backupEvents(event.old, event.object)
    case 'stackBackup':
      return stackBackupEvents(event.old, event.object)
    case 'volumeStandby':
      return standbyEvents(event.old, event.object)
    case 'httpCertificate':
    case 'acmeAccount':
      return certificateEvents(event)
    case 'stack':
      return deploymentEvents(event.old, event.object)
    case 'stackRestore':
      return restoreEvents(event.old, event.object)
    case 'problem':
      return problemEvents(event.old, event.object, nowMs)
    default:
      return []
  }
}

/** The event for a change of one of Docker's objects, if it has one. `nowMs` is the time of a removal. */
function clusterEvent(event: StoreEvent, nowMs: number): ClusterEvent | undefined {
  switch (event.table) {
    case 'cluster': {
      const changed = changedSwarmSettings(event.old, event.object).join(',')
      return changed === '' ? undefined : eventOf(event, 'daemon', 'swarm', nowMs, { subject: 'swarm', changed })
    }
    case 'node':
      if (event.old && (isRoutineRenewal(event.old, event.object) || isPathSurvey(event.old, event.object)))
        return undefined
      return eventOf(
        event,
        event.table,
        nodeName(event.object),
        nowMs,
        event.old ? nodeChange(event.old, event.object) : {},
      )
    case 'service':
      // Its client renews it every few seconds.
      if (event.old && isOneOff(event.object.spec)) return undefined
      if (event.old && hasOnlyNewVerdict(event.old, event.object)) return undefined
      return eventOf(
        event,
        event.table,
        event.object.spec.name,
        nowMs,
        event.old ? serviceChange(event.old, event.object) : {},
      )
    case 'secret':
    case 'config':
      // Users see the version that has the name.
      if (isEarlierVersion(event.object.spec.name)) return undefined
      return eventOf(event, event.table, event.object.spec.name, nowMs, {})
    case 'network':
      // Leases change with each address from an IPAM plugin.
      if (event.old && !deepEqual(event.old.leases, event.object.leases)) return undefined
      return eventOf(
        event,
        event.table,
        event.object.spec.name,
        nowMs,
        event.old ? networkChange(event.old, event.object) : {},
      )
    default:
      return undefined
  }
}

/** The event of a service's update, once for each decision that the update recorded. */
function withDecisions(update: ClusterEvent, old: Service, next: Service): ClusterEvent[] {
  const events = decisionsSince(old.decisions, next.decisions).map((decision) => {
    const failure = failureOfDecision(decision)
    const reason = publicText(failure ? failureMessage(withoutOutput(failure)) : decision.reason)
    return { ...update, attributes: { ...update.attributes, decision: decision.kind, reason } }
  })
  return events.length > 0 ? events : [update]
}

function backupEvents(old: BackupRecord | undefined, record: BackupRecord): ClusterEvent[] {
  const { volume: name, nodeName: node, last, meta } = record
  return backupEventsOf(old, last ? { last } : {}).map((attributes) => ({
    table: 'volume',
    action: 'backup',
    id: name,
    name,
    timeMs: meta.updatedAtMs,
    attributes: { ...attributes, node },
  }))
}

function stackBackupEvents(old: StackBackupRecord | undefined, record: StackBackupRecord): ClusterEvent[] {
  const { id, meta } = record
  const withRepository = ({ schedule, last }: StackBackupRecord) => ({
    schedule,
    ...(last && { last: { id: last.id, repository: schedule.settings.repository } }),
  })
  // The run ends later than the moment by which users know its backup.
  const ofMoment = record.last && { moment: rfc3339(record.last.timeMs) }
  return backupEventsOf(old && withRepository(old), withRepository(record)).map((attributes) => ({
    table: 'daemon',
    action: 'backup',
    id,
    name: id === wholeSwarm ? 'swarm' : id,
    timeMs: meta.updatedAtMs,
    attributes: { ...attributes, ...('backup' in attributes && ofMoment) },
  }))
}

function standbyEvents(old: VolumeStandby | undefined, record: VolumeStandby): ClusterEvent[] {
  return standbyEventsOf(old, record).flatMap((attributes) =>
    record.volumes.map((name) => ({
      table: 'volume',
      action: 'copy',
      id: name,
      name,
      timeMs: record.meta.updatedAtMs,
      attributes: { ...attributes, node: record.primaryName },
    })),
  )
}

function certificateEvents(event: Extract<StoreEvent, { table: 'httpCertificate' | 'acmeAccount' }>): ClusterEvent[] {
  const { id, meta } = event.object
  if (id === fallbackCertificateName) return []
  const all =
    event.table === 'acmeAccount'
      ? failureEventsOf(event.old, event.object, 'acme')
      : certificateEventsOf(event.old, event.object)
  return all.map((attributes) => ({
    table: 'daemon',
    action: 'certificate',
    id,
    name: id,
    timeMs: meta.updatedAtMs,
    attributes,
  }))
}

function eventOf(
  { action, object }: Extract<StoreEvent, { object: object }>,
  table: ClusterEvent['table'],
  name: string,
  nowMs: number,
  changed: Record<string, string>,
): ClusterEvent {
  const timeMs = action === 'remove' ? nowMs : object.meta.updatedAtMs
  return { table, action, id: object.id, name, timeMs, attributes: { name, ...changed } }
}

function nodeName({ spec, description }: Node): string {
  return spec.name !== '' ? spec.name : (description?.hostname ?? '')
}

function nodeChange(old: Node, next: Node): Record<string, string> {
  const version = old.description?.engineVersion
  return {
    ...change('state', old.status.state, next.status.state),
    ...change('availability', old.spec.availability, next.spec.availability),
    ...change('role', old.spec.role, next.spec.role),
    ...change('leader', String(old.managerStatus?.leader ?? false), String(next.managerStatus?.leader ?? false)),
    ...change('reachability', old.managerStatus?.reachability ?? '', next.managerStatus?.reachability ?? ''),
    ...(version && change('version', version, next.description?.engineVersion ?? '')),
    ...(!deepEqual(old.spec.labels, next.spec.labels) && { changed: 'labels' }),
    ...certificateChange(old, next),
  }
}

/** Each node renews its certificate every few days. In a large swarm, those steps would fill the history. */
function isRoutineRenewal(old: Node, next: Node): boolean {
  const { certificate, description } = next
  if (deepEqual(old.certificate, certificate) && old.description?.keyDigest === description?.keyDigest) return false
  const restOf = (node: Node): object => ({
    ...node,
    meta: undefined,
    certificate: node.certificate.role,
    description: { ...node.description, keyDigest: '' },
  })
  return deepEqual(restOf(old), restOf(next)) && Object.keys(certificateChange(old, next)).length === 0
}

/** An admin's consent, and the first renewal after a certificate that was not valid. */
function certificateChange(old: Node, next: Node): Record<string, string> {
  const { readmittedUntilMs, certificatePem } = next.certificate
  if (readmittedUntilMs !== undefined && readmittedUntilMs !== old.certificate.readmittedUntilMs)
    return change('certificate', 'expired', 'readmitted')
  const before = certificatePem === old.certificate.certificatePem ? undefined : lastValidityOf(old)
  const nowMs = next.meta.updatedAtMs
  if (!before || isValidAt(before, nowMs)) return {}
  return change('certificate', nowMs < before.notBeforeMs ? 'not-yet-valid' : 'expired', 'renewed')
}

/** A network outlives its removal until its last task has ended, so only this event can name who removed it. */
function networkChange(old: Network, next: Network): Record<string, string> {
  return next.pendingDelete && !old.pendingDelete ? change('state', 'active', 'removing') : {}
}

/** Docker has no event for that, and a stack has the event of its revision. */
function hasOnlyNewVerdict(old: Service, next: Service): boolean {
  const isDecided = openRolloutOf(old) !== undefined && openRolloutOf(next) === undefined
  return isDecided && deepEqual({ ...old, meta: next.meta, rollouts: next.rollouts }, next)
}

function serviceChange(old: Service, next: Service): Record<string, string> {
  const replicas = ({ spec: { mode } }: Service) => (mode.kind === 'replicated' ? String(mode.replicas) : '')
  const image = ({ spec }: Service) => spec.task.container?.image ?? ''
  const changed = changedSettings(old.spec, next.spec)
  return {
    ...change('replicas', replicas(old), replicas(next)),
    ...change('image', image(old), image(next)),
    ...change('stopped', String(old.stop !== undefined), String(next.stop !== undefined)),
    ...change('updatestate', old.updateStatus?.state ?? '', next.updateStatus?.state ?? ''),
    ...(changed.length > 0 && { changed: changed.join(',') }),
  }
}

/** The names of the other settings that differ, such as `env` and `labels`. Their values may be secret. */
function changedSettings(old: ServiceSpec, next: ServiceSpec): string[] {
  if (old === next) return []
  const names = new Set([
    ...changedFields(old, next),
    ...changedFields(old.task, next.task),
    ...changedFields(old.task.container ?? {}, next.task.container ?? {}),
  ])
  if (next.mode.kind === 'replicated') names.delete('mode')
  return [...names].sort()
}

/** Only names, such as `http` and `joinTokens`. */
function changedSwarmSettings(old: Cluster | undefined, next: Cluster): string[] {
  const settingsOf = ({ spec, rootCa: { joinTokens }, unlockKeys }: Cluster) => ({ ...spec, joinTokens, unlockKeys })
  return old ? changedFields(settingsOf(old), settingsOf(next)).sort() : []
}

/** These are compared by themselves, or are not settings. */
const skippedFields = new Set(['task', 'container', 'image', 'hasEmptyPrivileges', 'omitsEmptyResources'])

function changedFields(old: object, next: object): string[] {
  return Object.keys({ ...old, ...next }).filter(
    (key) => !skippedFields.has(key) && !deepEqual(Reflect.get(old, key), Reflect.get(next, key)),
  )
}

function change(name: string, old: string, next: string): Record<string, string> {
  return old === next ? {} : { [`${name}.old`]: old, [`${name}.new`]: next }
}

/** Whether the leader has only recorded which paths the node lacks. */
function isPathSurvey(old: Node, next: Node): boolean {
  return !deepEqual(old.paths, next.paths) && deepEqual({ ...old, meta: 0, paths: 0 }, { ...next, meta: 0, paths: 0 })
}
