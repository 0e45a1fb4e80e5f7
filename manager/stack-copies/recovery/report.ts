import { notFound } from '#base/errors.js'
import { listSome } from '#base/list-some.js'
import { asSentence } from '#base/sentence.js'
import { encodeImageProgress } from '#model/backups/restore-requests.js'
import {
  failIfAddressLost,
  isRecoveryActor,
  type RecoveredStack,
  type RecoveryReport,
  type StackRecoveryReport,
} from '#model/backups/swarm-recovery.js'
import { buildFor } from '#model/images/pinned-image.js'
import { failureOfStatus } from '#model/monitoring/failure-of.js'
import { describeFailure, describeRemedy, describeRevisionFailure } from '#model/monitoring/failure-text.js'
import { isUnschedulable, withoutOutput } from '#model/monitoring/failure.js'
import { siteName, type Site } from '#model/monitoring/site.js'
import { NodeState, type Node } from '#model/node.js'
import type { Service } from '#model/service.js'
import { matches, parseConstraints } from '#model/services/constraint.js'
import {
  encodeProof,
  noDataChecked,
  proofFields,
  type Judged,
  type Proof,
  type StackVerdict,
} from '#model/stacks/proof.js'
import type { RevisionOutcome } from '#model/stacks/stack-history.js'
import { isFailure, TaskState } from '#model/task-state.js'
import { reportLooseRecovery } from './loose-data.js'
import { holdsSchedules } from '../../activities/rules/schedule-hold.js'
import { listLostGroups } from '../../volume-copies/restore/lost-volumes.js'
import { listMissingAddresses } from '../../specs/rules/closed-ports.js'
import { sealOf } from '../../stacks/rules/seal.js'
import type { ReadTx } from '../../store/store.js'
import { adviseOnFoundData, describeFoundData, listFoundData } from '../rules/found-data.js'
import { adviseRestore, findRecovery, isRecoveryPaused, listServicesOf } from '../rules/recovery.js'

/** The judge's newest verdict. Undefined while it has none. */
export type ReadVerdict = (judged: Judged, services: readonly Service[], isPatient: boolean) => StackVerdict | undefined

type StackState = Pick<StackRecoveryReport, 'State' | 'Waits' | 'Proof' | 'Sites'>

interface Wait {
  text: string
  needsPerson: boolean
  /** Whether a node is working on the task. */
  isStarting: boolean
}

/** Sealed copies are left out, because they have no backups and serve nobody. */
export function reportRecovery(tx: ReadTx, readVerdict: ReadVerdict): RecoveryReport {
  const recovery = findRecovery(tx)
  if (!recovery) throw notFound('this swarm was not restored with a recovery file')
  return {
    IsPaused: isRecoveryPaused(tx, recovery),
    AreSchedulesHeld: holdsSchedules(tx),
    LostAddresses: listLostAddresses(tx),
    ...(recovery.loose && { Loose: reportLooseRecovery(tx, recovery.loose) }),
    Stacks: recovery.stacks
      .filter(({ name }) => !sealOf(tx, name))
      .filter(
        ({ name, backupId, phase }) => (backupId !== '' && phase !== 'back') || listServicesOf(tx, name).length > 0,
      )
      .map((stack) => {
        const restore = tx.get('stackRestore', stack.name)
        const parts = restore?.parts ?? []
        return {
          Name: stack.name,
          ...(stack.backupId !== '' && { BackupTime: new Date(stack.backupTimeMs).toISOString() }),
          ...(stack.backupRevision && { BackupRevision: stack.backupRevision }),
          RestoredBytes: parts.reduce(
            (sum, part) => sum + (part.state === 'planned' ? part.stagedBytes : part.bytes),
            0,
          ),
          TotalBytes: parts.reduce((sum, { bytes }) => sum + bytes, 0),
          ...encodeImageProgress(restore),
          Notes: stack.notes,
          ...reportState(tx, stack, readVerdict),
        }
      }),
  }
}

const listLiveNodes = (tx: ReadTx): Node[] => tx.list('node').filter(({ status }) => status.state !== NodeState.down)

function listLostAddresses(tx: ReadTx): string[] {
  const ports = tx.list('service').flatMap(({ spec }) => spec.endpoint?.ports ?? [])
  return listMissingAddresses(ports, listLiveNodes(tx))
}

function reportState(tx: ReadTx, stack: RecoveredStack, readVerdict: ReadVerdict): StackState {
  const { name, phase, error, keptSources } = stack
  const restore = tx.get('stackRestore', name)
  const unmet = describeUnmetNeeds(tx, name)
  if (phase === 'failed')
    return { State: 'blocked', Waits: [asSentence(error), ...unmet, asSentence(adviseRestore(stack))] }
  const found = listFoundData(stack).map((one) => `${describeFoundData(one)}. ${adviseOnFoundData(tx, one)}.`)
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
      State: found.length > 0 || awaited.some(({ remedy }) => remedy) ? 'blocked' : 'restoring',
      Waits: [...found, ...texts.filter(Boolean).map(asSentence)],
    }
  }
  const waits = listServicesOf(tx, name).flatMap((service) => findWait(tx, service) ?? [])
  // The history gets its verdict first, so that it has one when the command ends.
  const isOpen = restore?.phase === 'starting' || findOwnOutcome(tx, name) === 'running'
  if (waits.length === 0) return isOpen ? { State: 'starting', Waits: [] } : reportVerdicts(tx, stack, readVerdict)
  const isStuck = waits.some(({ needsPerson }) => needsPerson) && !waits.some(({ isStarting }) => isStarting)
  return {
    State: isStuck || restore?.phase === 'failed' ? 'blocked' : 'starting',
    Waits: [...waits.map(({ text }) => text), ...unmet],
  }
}

/** The outcome of the stack's newest revision, if the recovery has made it. */
function findOwnOutcome(tx: ReadTx, stack: string): RevisionOutcome | undefined {
  const newest = tx.get('stack', stack)?.revisions.at(-1)
  return newest && isRecoveryActor(newest.actor) ? newest.outcome : undefined
}

/** Services outside of stacks have a verdict each. */
function reportVerdicts(tx: ReadTx, stack: RecoveredStack, readVerdict: ReadVerdict): StackState {
  const { name, backupId } = stack
  const services = listServicesOf(tx, name)
  // The judge has waited already for a restore or revision that has failed.
  const isPatient = tx.get('stackRestore', name)?.phase !== 'failed' && findOwnOutcome(tx, name) !== 'failed'
  const read =
    name === ''
      ? services.map((one) => readVerdict({ serviceId: one.id }, [one], isPatient))
      : [readVerdict(name, services, isPatient)]
  const verdicts = read.filter((verdict) => verdict !== undefined)
  if (verdicts.length < read.length) return { State: 'starting', Waits: [] }
  const lost = listLostAddresses(tx)
  const Sites = verdicts.flatMap((one) => proofFields(one).Sites ?? []).map((site) => failIfAddressLost(site, lost))
  const proofs = verdicts.flatMap((one) => (one.outcome === 'completed' ? one.proof : []))
  // A stack without the defaults has its proof although a proxy or a certificate keeps its visitors away.
  const unreached = Sites.filter(({ State }) => State === 'fails')
  if (proofs.length === verdicts.length && unreached.length === 0) return reportRunning(proofs, Sites)
  const [failure] = verdicts.flatMap((one) => (one.outcome === 'failed' ? one.failure : []))
  const cause = failure
    ? describeRevisionFailure(withoutOutput(failure))
    : `visitors cannot reach ${listSome(unreached.map(siteName))}.`
  const text = backupId === '' ? `It has started, but ${cause}` : `Its data is back, but ${cause}`
  return { State: 'blocked', Waits: [text], Sites }
}

/** No other function says that a stack runs. */
function reportRunning([proof, ...others]: readonly Proof[], Sites: Site[]): StackState {
  return {
    State: 'running',
    Waits: [],
    Sites,
    ...(proof && others.length === 0 && { Proof: encodeProof(proof, noDataChecked) }),
  }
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
function findWait(tx: ReadTx, { id, spec: { name, mode }, runs, stop }: Service): Wait | undefined {
  if (runs || stop || (mode.kind !== 'replicated' && mode.kind !== 'global')) return undefined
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
