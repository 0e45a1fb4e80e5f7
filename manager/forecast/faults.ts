/* Warns of the stacks that ask for an automatic failover, and would not survive the loss of some host. */
import type { Clock } from '#base/clock.js'
import { groupBy } from '#base/group.js'
import { asksForFailover } from '#model/data/failover.js'
import { isRebooting } from '#model/hosts/reboot.js'
import { isPassingCause, type HostLoss } from '#model/monitoring/host-loss.js'
import { describeOutcome, explainCause, listHosts } from '#model/monitoring/host-loss-text.js'
import { isOpenProblem, serviceSubject, stackSubject, type Fault } from '#model/monitoring/problem.js'
import { NodeState } from '#model/node.js'
import { hasActivity } from '#model/services/activity.js'
import { stackLabel } from '#model/stacks/stack.js'
import { canForecast, forecastLosses, type Forecast } from './forecast.js'
import { isMeantToRun, isUp } from './lost-node.js'
import { subjectKeyOf } from './needs.js'
import { sealOf } from '../stacks/rules/seal.js'
import type { Steps } from '../store/steps.js'
import type { ReadTx } from '../store/store.js'

const code = 'failover-incomplete'

/** The keys of the stacks that ask for an automatic failover, and are not being deployed. */
export function listAskingSubjects(view: ReadTx): string[] {
  const asking = view.list('service').filter((service) => asksForFailover(service.spec) && isMeantToRun(service))
  return [...groupBy(asking, subjectKeyOf)].flatMap(([key, own]) => {
    const services = [...own, ...view.servicesInStack(key)]
    const isChanging =
      view.get('stack', key)?.revisions.at(-1)?.outcome === 'running' ||
      services.some((service) => hasActivity(service, 'update') || hasActivity(service, 'held'))
    return isChanging || sealOf(view, key) ? [] : key
  })
}

/** While a node restarts or looks for the leader, the warnings stay as they are. */
export function forecastFaults(view: ReadTx, forecast: Forecast): Fault[] {
  const isAway = view.list('node').some((node) => node.status.state === NodeState.disconnected || isRebooting(node))
  if (view.count('node') > 1 && (isAway || !canForecast(view)))
    return view
      .byIdPrefix('problem', `${code}/`, Infinity)
      .filter(isOpenProblem)
      .map(({ subject, level, message, remedy }) => ({ code, subject, level, message, remedy }))
  // A manager that is down has a problem of its own, which says that the quorum is at risk.
  const isQuorumTold = !view.managers().every(isUp)
  return listAskingSubjects(view).flatMap((key) => {
    const losses = (forecast.get(key) ?? []).flatMap((loss) => {
      const Causes = loss.Causes.filter((cause) => {
        const { Kind, Name = '' } = cause
        if (Kind === 'needs') return !isPassingFor(view, forecast, Name, loss)
        return !isPassingCause(cause) && !(Kind === 'quorum' && isQuorumTold)
      })
      return Causes.length > 0 || loss.LeftData.length > 0 ? { ...loss, Causes } : []
    })
    return describeLosses(view, key, losses) ?? []
  })
}

/** Whether the stack of a needed service only waits for its first copies. */
function isPassingFor(view: ReadTx, forecast: Forecast, name: string, { Hosts: [host] }: HostLoss): boolean {
  const service = view.byName('service', name)
  const loss = service && forecast.get(subjectKeyOf(service))?.find(({ Hosts }) => Hosts[0] === host)
  return loss !== undefined && loss.Causes.every(isPassingCause)
}

function describeLosses(view: ReadTx, key: string, losses: readonly HostLoss[]): Fault | undefined {
  const sorted = losses.toSorted((a, b) => (a.Hosts[0] ?? '').localeCompare(b.Hosts[0] ?? '', 'en', { numeric: true }))
  const down = sorted.filter(({ Causes }) => Causes.length > 0)
  const [first] = down.length > 0 ? down : sorted
  const service = view.byName('service', first?.Causes[0]?.Service ?? first?.LeftData[0]?.Service ?? '')
  if (!first || !service) return undefined
  const isStack = stackLabel in service.spec.labels
  const subject = isStack ? stackSubject(key) : serviceSubject(service)
  const named = { Name: subject.name, Kind: subject.kind }
  const hosts = listHosts((down.length > 0 ? down : sorted).flatMap(({ Hosts }) => Hosts))
  const [cause] = first.Causes
  const [reason, remedy] = cause
    ? explainCause(named, first, cause)
    : [
        `It would be ${describeOutcome(named, { ...first, Outcome: 'back', Reduced: [] })}.`,
        'Keep that data in a named volume that only one replica uses, or that all replicas share.',
      ]
  return {
    code,
    subject,
    level: 'warning',
    message: `${subject.name} would not survive the loss of ${hosts}, although it asks for failover. ${reason}`,
    remedy,
  }
}

/** The leader's judge runs every few seconds, and uses a forecast for at least this long. */
const reuseMinMs = 15_000
/** And for this many times as long as it has taken. */
const reuseFactor = 100

/** The warnings as the leader finds them, from the store alone. */
export function recentForecastFaults(clock: Clock): (view: ReadTx) => Steps<Fault[]> {
  let last: { faults: Fault[]; untilMs: number } | undefined
  return function* (view) {
    const startMs = clock.monotonicMs()
    if (last && startMs < last.untilMs) return last.faults
    const faults = forecastFaults(view, yield* forecastLosses(view, listAskingSubjects(view), clock.nowMs()))
    const endMs = clock.monotonicMs()
    last = { faults, untilMs: endMs + Math.max(reuseMinMs, reuseFactor * (endMs - startMs)) }
    return faults
  }
}
