import { onAbort } from '#base/abort.js'
import type { Clock } from '#base/clock.js'
import type { ClusterEvent } from '#model/control.js'
import type { BackupRecord } from '#model/data/backup-record.js'
import { backupEventsOf } from '#model/data/backup-status.js'
import { standbyEventsOf } from '#model/data/standby-status.js'
import { decisionsSince } from '#model/decision.js'
import { deepEqual } from '#model/equality.js'
import { isEarlierVersion } from '#model/file-version.js'
import { fallbackCertificateName } from '#model/http-secret-rows.js'
import { certificateEventsOf, failureEventsOf } from '#model/http-status.js'
import type { Node } from '#model/node.js'
import { isOneOff } from '#model/one-off.js'
import type { Service } from '#model/service.js'
import { moveEvents } from '../data/moves/events.js'
import type { VolumeStandby } from '#model/data/volume-standby.js'
import type { Store, StoreEvent, TableName } from '../store/store.js'

const tables: readonly string[] = [
  'node',
  'service',
  'network',
  'secret',
  'config',
  'volumeMove',
  'volumeBackup',
  'volumeStandby',
  'httpCertificate',
  'acmeAccount',
] satisfies TableName[]

/** Changes of the cluster's objects as Docker's event stream shows them, from now on until the signal is aborted. */
export function watchCluster(store: Store, clock: Clock, signal: AbortSignal): AsyncIterable<ClusterEvent> {
  const events = store.watch(({ table }) => tables.includes(table))
  const aborted = onAbort(signal, () => events.close())
  return clusterEvents(events, clock, () => {
    aborted[Symbol.dispose]()
    events.close()
  })
}

async function* clusterEvents(
  events: AsyncIterable<StoreEvent>,
  clock: Clock,
  end: () => void,
): AsyncGenerator<ClusterEvent, void, undefined> {
  try {
    for await (const event of events) {
      const found = clusterEvent(event, clock.nowMs())
      if (found) yield* event.table === 'service' && event.old ? withDecisions(found, event.old, event.object) : [found]
      if (event.table === 'volumeMove' && event.action !== 'remove') yield* moveEvents(event.old, event.object)
      if (event.table === 'volumeBackup' && event.action !== 'remove') yield* backupEvents(event.old, event.object)
      if (event.table === 'volumeStandby' && event.action !== 'remove') yield* standbyEvents(event.old, event.object)
      if (event.table === 'httpCertificate' || event.table === 'acmeAccount') yield* certificateEvents(event)
    }
  } finally {
    end()
  }
}

/** The event for one change. Undefined for tables without events. `nowMs` is the time of a removal. */
function clusterEvent(event: StoreEvent, nowMs: number): ClusterEvent | undefined {
  switch (event.table) {
    case 'node':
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
      return eventOf(event, event.table, event.object.spec.name, nowMs, {})
    default:
      return undefined
  }
}

/** The event of a service's update, once for each decision that the update recorded. */
function withDecisions(update: ClusterEvent, old: Service, next: Service): ClusterEvent[] {
  const events = decisionsSince(old.decisions, next.decisions).map(({ kind, reason }) => ({
    ...update,
    attributes: { ...update.attributes, decision: kind, reason },
  }))
  return events.length > 0 ? events : [update]
}

function backupEvents(old: BackupRecord | undefined, record: BackupRecord): ClusterEvent[] {
  const { volume: name, nodeName: node, problem, meta } = record
  const ofProblem = problem !== '' && problem !== old?.problem ? [{ result: 'failed', error: problem }] : []
  return [...backupEventsOf(old, record), ...ofProblem].map((attributes) => ({
    table: 'volume',
    action: 'backup',
    id: name,
    name,
    timeMs: meta.updatedAtMs,
    attributes: { ...attributes, node },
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
  if (event.action === 'remove' || id === fallbackCertificateName) return []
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
  return {
    ...change('state', old.status.state, next.status.state),
    ...change('availability', old.spec.availability, next.spec.availability),
    ...change('role', old.spec.role, next.spec.role),
    ...change('leader', String(old.managerStatus?.leader ?? false), String(next.managerStatus?.leader ?? false)),
    ...change('reachability', old.managerStatus?.reachability ?? '', next.managerStatus?.reachability ?? ''),
  }
}

function serviceChange(old: Service, next: Service): Record<string, string> {
  const replicas = ({ spec: { mode } }: Service) => (mode.kind === 'replicated' ? String(mode.replicas) : '')
  const image = ({ spec }: Service) => spec.task.container?.image ?? ''
  return {
    ...change('replicas', replicas(old), replicas(next)),
    ...change('image', image(old), image(next)),
    ...change('updatestate', old.updateStatus?.state ?? '', next.updateStatus?.state ?? ''),
  }
}

function change(name: string, old: string, next: string): Record<string, string> {
  return old === next ? {} : { [`${name}.old`]: old, [`${name}.new`]: next }
}
