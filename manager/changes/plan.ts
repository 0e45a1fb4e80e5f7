import { createHmac } from 'node:crypto'
import { describeActor, unknownActor, type Actor } from '#model/access/actor.js'
import {
  withNotes,
  type AppliedChange,
  type ChangePlan,
  type ChangeRequest,
  type PlannedChange,
} from '#model/stacks/change-plan.js'
import type { Concern } from '#model/stacks/concern.js'
import { withoutCredentials } from '#model/schema/equality.js'
import { withoutTagTime } from '#model/images/pinned-image.js'
import { stackDefaultsText } from '#model/stacks/stack-defaults.js'
import type { ChangeDeps } from '../control/deps.js'
import { listConcerns } from '../control/risks/risks.js'
import { changeBytesMax } from '../stacks/record.js'
import { hasDefaults } from '../stacks/rules/defaults.js'
import { TransactionTooLargeError } from '../store/memory-store.js'
import { runSteps } from '../store/steps.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import { prepareDeployment, type Deployment } from './deployment.js'
import { describeFailover } from './failover-notes.js'
import { chooseVolumeNodes } from './filled-volumes.js'
import { describeClosedPorts } from './firewall-notes.js'
import { Forecast } from './forecast.js'
import { describeNetworkChange } from './network-changes.js'
import { forecastPaths } from './path-forecast.js'
import { forecastSnapshot, type SnapshotForecast } from './snapshot-forecast.js'
import { writeChanges, type Outcome } from './write-changes.js'

/**
 * Says what changes would do, without doing them: they are written to a copy of the store, and the scheduler places the
 * new tasks on copies of the nodes.
 */
export async function planChanges(
  deps: ChangeDeps,
  request: ChangeRequest,
  actor: Actor = unknownActor,
): Promise<ChangePlan> {
  return (await planDeployment(deps, await prepareDeployment(deps, request, actor), actor)).plan
}

/** The plan, with the state of the objects that it has started from. */
export async function planDeployment(
  deps: ChangeDeps,
  deployment: Deployment,
  actor: Actor,
  write = (tx: WriteTx) =>
    writeChanges(tx, { ...deployment, consent: 'all' }, deps, { actor, nowMs: deps.clock.nowMs() }),
): Promise<{ plan: ChangePlan; bases: Outcome['bases'] }> {
  const before = deps.store.view()
  const copy = deps.store.fork()
  let outcome: Outcome = { changes: [], errors: [], bases: {} }
  try {
    await copy.update(function* (tx) {
      outcome = yield* write(tx)
    }, changeBytesMax)
  } catch (thrown) {
    if (!(thrown instanceof TransactionTooLargeError)) throw thrown
    outcome.errors.push(thrown.message)
  }
  const { changes: applied, errors, bases, revision: _, risks = [], ...remarks } = outcome
  const { stack } = deployment.request
  const getsDefaults = hasDefaults(copy.view(), stack) && !hasDefaults(before, stack)
  const ofDefaults = getsDefaults ? [`stack ${stack} gets the defaults, and keeps them: ${stackDefaultsText}`] : []
  if (getsDefaults) remarks.notes = [...ofDefaults, ...(remarks.notes ?? [])]
  const warningsOf = new Map(applied.map(({ kind, name, warnings }) => [`${kind} ${name}`, warnings]))
  const written = applied.flatMap(({ kind, name }) => (kind === 'service' ? name : []))
  const [ofPaths, ofFirewalls] = await Promise.all([
    forecastPaths(deps, before, copy, deployment.request, written),
    describeClosedPorts(deps, before, copy.view(), written),
  ])
  errors.push(...ofPaths.errors)
  const ofFailover = errors.length > 0 ? [] : describeFailover(before, copy.view(), stack)
  const knownOfFailover = ofFailover.length > 0 ? describeFailover(before, before, stack) : []
  const future = new Forecast(before, copy.view(), deps, remarks.rollbackTo !== undefined)
  const forecast = await runSteps(future.changes(), deps.clock, () => deps.store.nextTurn())
  const withRisk = (change: PlannedChange): PlannedChange =>
    risks.some(({ kind, subject }) => subject === change.name && kind !== 'opens-access')
      ? { ...change, risksData: true }
      : change
  const describeServices = (ignored: readonly string[]): PlannedChange[] =>
    forecast.map((change) => ({
      ...withRisk(change),
      ...(deployment.startingEmpty.includes(change.name) && { startsEmpty: true }),
      warnings: [
        ...(warningsOf.get(`service ${change.name}`) ?? []).filter((warning) => !ignored.includes(warning)),
        ...change.warnings,
        ...(ofPaths.warnings.get(change.name) ?? []),
      ],
    }))
  const others = applied
    .flatMap((change) => plannedChangeOf(change, before, copy.view()))
    .map((change) => (change.kind === 'secret' ? withRisk(change) : change))
  const isPruned = ({ action }: PlannedChange): boolean => action === 'remove'
  const withOthers = (services: PlannedChange[]): PlannedChange[] => [
    ...others.filter((change) => !isPruned(change)),
    ...services,
    ...others.filter(isPruned),
  ]
  const changes = withOthers(describeServices([]))
  // The id leaves out the remarks that change by themselves, so that the user's answer stays valid.
  const { passingRemarks } = deployment
  const lasting = passingRemarks.length > 0 ? withOthers(describeServices(passingRemarks)) : changes
  const volumeNodes = chooseVolumeNodes(future.homes, deployment.request)
  const versions = { before, after: copy.view(), names: forecast.map(({ name }) => name) }
  // The return of a removed stack brings its data along. It is a rollback, although its request does not say so.
  const isReturn = remarks.rollbackTo !== undefined && deployment.request.rollbackTo === undefined
  const ofSnapshot: SnapshotForecast =
    errors.length > 0 || isReturn ? {} : await forecastSnapshot(deps, versions, deployment.request, actor)
  const { snapshot, notes = [], concerns: ofData = [] } = ofSnapshot
  const allNotes = [...ofPaths.notes, ...ofFirewalls, ...ofFailover, ...notes]
  const routine = [...ofDefaults, ...ofFailover.filter((note) => knownOfFailover.includes(note))]
  const ofProject = changes.length === 0 ? [] : (deployment.request.project?.concerns ?? [])
  const concerns = [
    ...ofProject.map((text): Concern => ({ kind: 'project', subject: stack ?? '', text })),
    ...listConcerns(risks),
    ...ofData,
  ]
  const id = planIdOf(before, deployment.request, lasting, [...errors, ...identifyConsent(concerns, actor)])
  return {
    plan: {
      id,
      changes,
      errors,
      concerns,
      ...withNotes(remarks, allNotes, routine),
      ...(snapshot && { snapshot }),
      ...(Object.keys(volumeNodes).length > 0 && { volumeNodes }),
    },
    bases,
  }
}

/** The new, changed or pruned secret, config or network. The forecast has the services. */
function plannedChangeOf({ kind, name, action }: AppliedChange, before: ReadTx, after: ReadTx): PlannedChange[] {
  if (kind === 'service' || action === 'unchanged') return []
  const differences = kind === 'network' ? describeNetworkChange(before, after, name) : ['content']
  return [
    {
      kind,
      name,
      action,
      differences: action === 'update' ? differences : [],
      replaced: 0,
      started: 0,
      stopped: 0,
      parallelism: 0,
      startFirst: false,
      hasVolumes: false,
      problem: '',
      waitsFor: '',
      warnings: [],
    },
  ]
}

/** Consent is one person's, to these very concerns. Why a snapshot does not fit has figures that change by themselves. */
function identifyConsent(concerns: readonly Concern[], actor: Actor): string[] {
  if (concerns.length === 0) return []
  const isLasting = ({ kind }: Concern): boolean => kind !== 'no-snapshot' && kind !== 'partial-snapshot'
  // Two jobs of one pipeline have the same account on different machines.
  const person = actor.kind === 'socket' ? (actor.name?.split('@')[0] ?? '') : describeActor(actor)
  return [person, ...concerns.map((one) => `${one.kind} ${one.subject} ${isLasting(one) ? one.text : ''}`)]
}

function planIdOf(before: ReadTx, request: ChangeRequest, changes: PlannedChange[], verdicts: string[]): string {
  // Versions tell that somebody else has changed a service since, even if the changes to make are the same.
  const versions = changes.map(({ kind, name }) =>
    kind === 'service' ? before.byName(kind, name)?.specVersion : before.byName(kind, name)?.id,
  )
  // Credentials differ after each login to some registries.
  const services = request.services.map((spec) => ({ ...spec, task: withoutTagTime(withoutCredentials(spec.task)) }))
  // The id covers the content of secrets, and ends up in logs: without the key nobody can test guesses against it.
  const digest = createHmac('sha256', before.list('cluster')[0]?.rootCa.joinTokens.manager ?? '')
  digest.update(JSON.stringify([changes, versions, verdicts, services]))
  for (const { data } of [...request.secrets, ...request.configs]) digest.update(`${data.length} `).update(data)
  return digest.digest('hex').slice(0, 12)
}
