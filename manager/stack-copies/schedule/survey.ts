import { createHash } from 'node:crypto'
import { wholeSwarm } from '#model/backups/stack-backup-record.js'
import { hasEnded } from '#model/data/volume-move.js'
import { httpRoutesOf, secretsOf } from '#model/http/http-route.js'
import { serviceSpec, type Service, type ServiceSpec } from '#model/service.js'
import { toComparable } from '../../stacks/rules/members.js'
import type { ReadTx } from '../../store/store.js'
import { backupPolicyOf, listSavedServices } from '../rules/policy.js'
import { awaitsRecovery } from '../rules/recovery.js'
import { hasMixedData } from '../rules/restore-gates.js'
import { isRestoringData } from '../rules/restores.js'
import { listStackData, type StackData } from '../rules/stack-data.js'
import { savedSpecOf } from '../rules/stack-objects.js'

/** What a backup of a stack, or of `wholeSwarm`, would have now. */
export interface Survey extends StackData {
  stack: string
  services: Service[]
  schedule: string
  /** It changes with the code and settings, and is the same on every manager. */
  fingerprint: string
}

/** Undefined for a stack that has no backups. */
export function surveyStack(tx: ReadTx, stack: string, services = listSavedServices(tx, stack)): Survey | undefined {
  const { schedule } = backupPolicyOf(tx, stack, services)
  if (schedule === undefined || (services.length === 0 && stack !== wholeSwarm)) return undefined
  const parts = services.map((service) => {
    const spec = savedSpecOf(service)
    const routeSecrets = httpRoutesOf(spec.labels).flatMap(secretsOf)
    return [service.id, digestSpec(spec), routeSecrets.map((name) => tx.byName('secret', name)?.id)]
  })
  const fingerprint = digest([parts, stack === wholeSwarm && summarizeSwarm(tx)])
  return { stack, services, schedule, fingerprint, ...listStackData(tx, stack, services) }
}

/** What a backup waits for, because it would have code and data that do not belong together. */
export interface Obstacle {
  kind: 'deployment' | 'move' | 'restore'
  /** Continues "waiting for". */
  text: string
}

export function findObstacle(tx: ReadTx, { stack, services, included }: Survey): Obstacle | undefined {
  if (stack === wholeSwarm) return undefined
  if (isRestoringData(tx, stack) || hasMixedData(tx, stack) || awaitsRecovery(tx, stack))
    return { kind: 'restore', text: 'the restore of the stack' }
  const moving = included.find(({ source }) => !tx.movesOfVolume(source.name).every(hasEnded))
  if (moving) return { kind: 'move', text: `the move of volume ${moving.source.name}` }
  const revision = tx.get('stack', stack)?.revisions.at(-1)
  // A canary may wait for days.
  if (revision?.outcome !== 'running' || services.some(({ canary }) => canary?.isWaiting)) return undefined
  return { kind: 'deployment', text: `the deployment of revision ${revision.number}` }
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
