import { createHash } from 'node:crypto'
import { wholeSwarm } from '#model/backups/stack-backup-record.js'
import { httpRoutesOf, secretsOf } from '#model/http/http-route.js'
import { serviceSpec, type Service, type ServiceSpec } from '#model/service.js'
import { toComparable } from '../../stacks/rules/members.js'
import { findBlocker, type Blocker } from '../../stacks/rules/operations/turns.js'
import type { ReadTx } from '../../store/store.js'
import { findBackupWaiter, listWaitersServices } from '../rules/backup-instead.js'
import { backupPolicyOf, listSavedServices } from '../rules/policy.js'
import { findRecovery } from '../rules/recovery.js'
import { listStackData, type StackData } from '../rules/stack-data.js'
import { savedSpecOf } from '../rules/stack-objects.js'

/** What a backup of a stack, or of `wholeSwarm`, would have now. */
export interface Survey extends StackData {
  stack: string
  services: Service[]
  schedule: string
  /** It changes with the code and settings, and is the same on every manager. */
  fingerprint: string
  /** When the swarm was recovered, or 0. Its data may differ from that of the backups before. */
  recoveredAtMs: number
}

/** Undefined for a stack that has no backups. */
export function surveyStack(tx: ReadTx, stack: string, present = listSavedServices(tx, stack)): Survey | undefined {
  const { schedule } = backupPolicyOf(tx, stack, present)
  const waiter = findBackupWaiter(tx, stack)
  const services = waiter ? listWaitersServices(waiter, present) : present
  if (schedule === undefined || (services.length === 0 && stack !== wholeSwarm)) return undefined
  const parts = services.map((service) => {
    const spec = savedSpecOf(service)
    const routeSecrets = httpRoutesOf(spec.labels).flatMap(secretsOf)
    return [service.id, digestSpec(spec), routeSecrets.map((name) => tx.byName('secret', name)?.id)]
  })
  const fingerprint = digest([parts, stack === wholeSwarm && summarizeSwarm(tx)])
  const recoveredAtMs = findRecovery(tx)?.startedAtMs ?? 0
  return { stack, services, schedule, fingerprint, recoveredAtMs, ...listStackData(tx, stack, services) }
}

/** Finds the activity that makes a backup wait or fail. `waitedMs` is the time that the backup has waited so far. */
export function findBackupBlocker(tx: ReadTx, { stack, included }: Survey, waitedMs: number): Blocker | undefined {
  if (stack === wholeSwarm) return undefined
  const subject = { stack, data: included.map(({ source }) => source.name) }
  // A deployment that waits for this backup must not hold it up.
  return findBlocker(tx, 'backup', subject, findBackupWaiter(tx, stack) ? Infinity : waitedMs)
}

/** The parts of the swarm's state that are worth a backup of their own. The keys of sign-ins come and go all day. */
function summarizeSwarm(tx: ReadTx): unknown {
  const [cluster] = tx.list('cluster')
  return [
    [cluster?.spec, cluster?.rootCa.digest],
    (['node', 'network', 'secret', 'config', 'alertChannel', 'stackSource'] as const).map((table) =>
      tx.list(table).map(({ id }) => id),
    ),
    tx
      .list('user')
      .flatMap(({ id, role, stacks, keys, origin }) => (origin ? [] : [id, role, stacks, keys.map((key) => key.id)])),
    tx.list('issuer').map(({ meta }) => meta.version),
    tx.list('stackGrants').flatMap(({ id, grants }) => grants.map((grant) => [id, grant])),
    tx.list('httpCertificate').flatMap(({ issued }) => issued ?? []),
    tx.list('stackBackup').flatMap(({ id, last }) => (id === wholeSwarm || !last ? [] : last.id)),
  ]
}

const specDigests = new WeakMap<ServiceSpec, string>()

function digestSpec(spec: ServiceSpec): string {
  const known = specDigests.get(spec) ?? digest(serviceSpec.toJson(toComparable(spec)))
  specDigests.set(spec, known)
  return known
}

function digest(value: unknown): string {
  const sortKeys = (_: string, part: unknown): unknown =>
    part && typeof part === 'object' && !Array.isArray(part)
      ? Object.entries(part)
          .filter(([, field]) => field !== undefined)
          .sort(([a], [b]) => (a < b ? -1 : 1))
      : part
  return createHash('sha256').update(JSON.stringify(value, sortKeys)).digest('hex').slice(0, 32)
}
