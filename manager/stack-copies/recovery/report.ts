import { notFound } from '#base/errors.js'
import { asSentence } from '#base/sentence.js'
import type { RecoveredStack, RecoveryReport, StackRecoveryReport } from '#model/backups/swarm-recovery.js'
import { buildFor } from '#model/images/pinned-image.js'
import { failureOfStatus } from '#model/monitoring/failure-of.js'
import { describeFailure, describeRemedy } from '#model/monitoring/failure-text.js'
import { isUnschedulable, withoutOutput } from '#model/monitoring/failure.js'
import { NodeState, type Node } from '#model/node.js'
import type { Service } from '#model/service.js'
import { matches, parseConstraints } from '#model/services/constraint.js'
import { isFailure, TaskState } from '#model/task-state.js'
import { holdsSchedules } from '../../activities/rules/schedule-hold.js'
import { listLostGroups } from '../../volume-copies/restore/lost-volumes.js'
import { listMissingAddresses } from '../../specs/rules/closed-ports.js'
import { sealOf } from '../../stacks/rules/seal.js'
import type { ReadTx } from '../../store/store.js'
import { adviseRestore, findRecovery, isRecoveryPaused, listServicesOf } from '../rules/recovery.js'

/** A service that keeps crashing runs for a moment after each restart. */
const provenAfterMs = 20_000

interface Wait {
  text: string
  needsPerson: boolean
  /** Whether a node is working on the task. */
  isStarting: boolean
}

/** Sealed copies are left out, because they have no backups and serve nobody. */
export function reportRecovery(tx: ReadTx, nowMs: number): RecoveryReport {
  const recovery = findRecovery(tx)
  if (!recovery) throw notFound('this swarm was not restored with a recovery file')
  return {
    IsPaused: isRecoveryPaused(tx, recovery),
    AreSchedulesHeld: holdsSchedules(tx),
    LostAddresses: listMissingAddresses(
      tx.list('service').flatMap(({ spec }) => spec.endpoint?.ports ?? []),
      listLiveNodes(tx),
    ),
    Stacks: recovery.stacks
      .filter(({ name }) => !sealOf(tx, name))
      .filter(({ name, backupId }) => backupId !== '' || listServicesOf(tx, name).length > 0)
      .map((stack) => {
        const parts = tx.get('stackRestore', stack.name)?.parts ?? []
        return {
          Name: stack.name,
          ...(stack.backupId !== '' && { BackupTime: new Date(stack.backupTimeMs).toISOString() }),
          RestoredBytes: parts.reduce(
            (sum, part) => sum + (part.state === 'planned' ? part.stagedBytes : part.bytes),
            0,
          ),
          TotalBytes: parts.reduce((sum, { bytes }) => sum + bytes, 0),
          Notes: stack.notes,
          ...judgeStack(tx, stack, nowMs),
        }
      }),
  }
}

const listLiveNodes = (tx: ReadTx): Node[] => tx.list('node').filter(({ status }) => status.state !== NodeState.down)

function judgeStack(tx: ReadTx, stack: RecoveredStack, nowMs: number): Pick<StackRecoveryReport, 'State' | 'Waits'> {
  const { name, phase, error, keptSources } = stack
  const restore = tx.get('stackRestore', name)
  const unmet = describeUnmetNeeds(tx, name)
  if (phase === 'failed')
    return { State: 'blocked', Waits: [asSentence(error), ...unmet, asSentence(adviseRestore(stack))] }
  if (phase !== 'back') {
    const awaited = listLostGroups(tx)
      .filter(({ volumes }) => volumes.some((volume) => keptSources.includes(volume)))
      .map(({ pending }) => pending)
    const texts = [
      error,
      restore?.error ?? '',
      ...awaited.flatMap(({ status, remedy = '' }) => [`it ${status}`, remedy]),
    ]
    return {
      State: awaited.some(({ remedy }) => remedy) ? 'blocked' : 'restoring',
      Waits: texts.filter(Boolean).map(asSentence),
    }
  }
  const waits = listServicesOf(tx, name).flatMap((service) => findWait(tx, service) ?? [])
  const isUnproven =
    restore?.phase === 'starting' || listServicesOf(tx, name).some((one) => hasJustCrashed(tx, one, nowMs))
  if (waits.length === 0) return { State: isUnproven ? 'starting' : 'running', Waits: [] }
  const isStuck = waits.some(({ needsPerson }) => needsPerson) && !waits.some(({ isStarting }) => isStarting)
  return {
    State: isStuck || restore?.phase === 'failed' ? 'blocked' : 'starting',
    Waits: [...waits.map(({ text }) => text), ...unmet],
  }
}

function hasJustCrashed(tx: ReadTx, { id }: Service, nowMs: number): boolean {
  const statuses = tx.tasksByService(id).map(({ status }) => status)
  return (
    statuses.some(({ state }) => state === TaskState.failed) &&
    statuses.some(({ state, appliedAtMs = 0 }) => state === TaskState.running && nowMs - appliedAtMs < provenAfterMs)
  )
}

/** What a new host lacks. The errors of tasks name neither the label of a constraint nor the platform of an image. */
function describeUnmetNeeds(tx: ReadTx, stack: string): string[] {
  const nodes = listLiveNodes(tx)
  return listServicesOf(tx, stack).flatMap(({ spec: { name, task } }) => {
    const ofConstraints = parseConstraints(task.placement?.constraints ?? [])
      .filter((one) => (one.label !== '' || one.key === 'node.role') && !nodes.some((node) => matches([one], node)))
      .map(({ expression }) => `${name} needs a node with ${expression}.`)
    const image = task.container?.fixedImage
    if (!image || nodes.some(({ description }) => buildFor(image, description?.platform))) return ofConstraints
    const platforms = image.builds.map(({ platform }) => platform).join(' and ')
    return [
      ...ofConstraints,
      `The image of ${name} was built for ${platforms}. Add such a host, or deploy its project again.`,
    ]
  })
}

/** Undefined if the service has all its tasks. Jobs do not count, because nobody waits for their next run. */
function findWait(tx: ReadTx, { id, spec: { name, mode }, runs }: Service): Wait | undefined {
  if (runs || (mode.kind !== 'replicated' && mode.kind !== 'global')) return undefined
  const tasks = tx.tasksByService(id).toSorted((a, b) => b.meta.createdAtMs - a.meta.createdAtMs)
  const wanted = tasks.filter(({ desiredState }) => desiredState <= TaskState.running)
  const early = wanted.find(({ status }) => status.state < TaskState.running)
  const running = wanted.filter(({ status }) => status.state === TaskState.running)
  const hasEndedWell = tasks[0]?.status.state === TaskState.complete
  if (!early && (hasEndedWell || running.length >= (mode.kind === 'global' ? 1 : mode.replicas))) return undefined
  const own = early && failureOfStatus(early.status)
  const crashed = tasks.slice(0, wanted.length + 1).find(({ status }) => isFailure(status.state))
  const failure = own ?? (crashed && failureOfStatus(crashed.status))
  const plain = early ? `${name} is starting.` : `${name} has no task. See "skep service ps ${name}".`
  return {
    text: failure
      ? [describeFailure(withoutOutput(failure), name), describeRemedy(failure) ?? []].flat().join(' ')
      : plain,
    needsPerson: !early || isUnschedulable(own) || own?.remedy !== undefined,
    isStarting: !failure && early !== undefined,
  }
}
