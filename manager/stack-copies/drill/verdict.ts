import { localVolumeMounts } from '#model/data/local-volumes.js'
import { hasKind, outputOf, taskIdOf, withoutOutput } from '#model/monitoring/failure.js'
import { failureOfTask } from '#model/monitoring/failure-of.js'
import { describeFailure } from '#model/monitoring/failure-text.js'
import type { Service } from '#model/service.js'
import { shortName } from '#model/stacks/stack.js'
import { isFailure } from '#model/task-state.js'
import { judgeService } from '../../stacks/service-verdict.js'
import type { Verdict } from '../../stacks/task-verdict.js'
import type { Watch } from '../../stacks/watch.js'
import type { ReadTx } from '../../store/store.js'
import { listJudgedServices, listRunningTasks } from './copy.js'
import { failed, type Ending } from './ending.js'

/** A database without a health check counts as running at once, and may give up only while it recovers. */
const steadyMs = 15_000
const startMaxMinutes = 30

interface Judged extends Verdict {
  service: Service
}

/** Judges the copy as a deployment is judged. Undefined while that is open. */
export function judgeCopy(tx: ReadTx, copy: string, watch: Watch): 'steady' | Ending | undefined {
  const services = listJudgedServices(tx, copy)
  const open = services
    .map((service): Judged => ({ service, ...judgeService(tx, service, watch) }))
    .filter(({ outcome }) => outcome !== 'completed')
    .sort((a, b) => rankAsCause(b) - rankAsCause(a))
  const isLate = watch.hasHeld('starting', startMaxMinutes * 60_000)
  const taskIds = services.flatMap((service) => listRunningTasks(tx, service).map(({ id }) => id))
  if (watch.hasHeld(`running ${taskIds.sort().join()}`, steadyMs) && open.length === 0) return 'steady'
  const hasCrashed = ({ service }: Judged): boolean =>
    tx.tasksByService(service.id).some(({ status }) => isFailure(status.state))
  // An application may crash for as long as its database needs to recover.
  const isStarting = (one: Judged): boolean => !one.failure && !hasCrashed(one) && !one.service.startOrder?.waitsFor
  const isHopeless = !open.some(isStarting) && watch.hasHeld('started', steadyMs) && open.some(({ failure }) => failure)
  if (!isHopeless && !isLate) return undefined
  const cause = open.find((one) => one.failure || hasCrashed(one)) ?? open[0]
  return cause && explain(tx, copy, cause)
}

/** If a database and its application both fail, the database is the likely cause. */
function rankAsCause({ service, failure }: Judged): number {
  return hasKind(failure, 'dependency-failed') ? -1 : Math.sign(localVolumeMounts(service.spec.task).length)
}

function explain(tx: ReadTx, copy: string, { service, failure: judged }: Judged): Ending {
  const name = shortName(copy, service.spec.name)
  const tasks = tx.tasksByService(service.id).toSorted((a, b) => b.meta.createdAtMs - a.meta.createdAtMs)
  const crashed = tasks.find(({ status }) => isFailure(status.state))
  const failure = judged ?? (crashed && failureOfTask(crashed))
  const what = failure
    ? describeFailure(withoutOutput(failure), name)
    : `${name} was not ready after ${startMaxMinutes} minutes.`
  const remedy = 'If it fails only because the copy is sealed off, give it "x-backup-check: off".'
  return { ...failed(`${what} ${remedy}`), output: outputOf(failure), taskId: taskIdOf(failure) ?? tasks[0]?.id }
}
