import { listSome } from '#base/list-some.js'
import type { Actor } from '#model/access/actor.js'
import { leftOutReasons } from '#model/backups/left-out.js'
import type { ChangePlan, ChangeRequest } from '#model/stacks/change-plan.js'
import { stackLabel } from '#model/stacks/stack.js'
import { checkSnapshot } from '../stack-copies/rules/snapshot-check.js'
import type { ChangeDeps } from '../control/deps.js'
import { findRisk, listGaps, type Risk } from '../stacks/snapshot-risks.js'
import type { ReadTx } from '../store/store.js'

type SnapshotForecast = NonNullable<ChangePlan['snapshot']>

const forgottenObstacle = 'its volumes are from a removed stack, to which you cannot roll back'
const optOutRemedy = 'To leave data out of snapshots, give it "x-snapshot: off"'

/** Undefined unless the request is risky. Only then are nodes asked. Of several stacks, the worst forecast counts. */
export async function forecastSnapshot(
  deps: ChangeDeps,
  before: ReadTx,
  after: ReadTx,
  { services, rollbackTo, rolledBackServices }: ChangeRequest,
  actor: Actor,
): Promise<SnapshotForecast | undefined> {
  if (rollbackTo !== undefined || rolledBackServices?.length) return undefined
  const forecasts: SnapshotForecast[] = []
  for (const stack of new Set(services.flatMap(({ labels }) => labels[stackLabel] ?? []))) {
    const risk = findRisk(before, after, stack, actor)
    const forecast = risk && (await forecastStack(deps, stack, risk))
    if (forecast) forecasts.push(forecast)
  }
  const worstFirst = ['none', 'partial', 'whole']
  return forecasts.sort((a, b) => worstFirst.indexOf(a.extent) - worstFirst.indexOf(b.extent))[0]
}

async function forecastStack(
  deps: ChangeDeps,
  stack: string,
  { reason, data, former }: Risk,
): Promise<SnapshotForecast | undefined> {
  const { obstacles, leftOut, hasData } = await checkSnapshot(deps, stack, data)
  const [obstacle] = former === 'forgotten' && hasData ? [forgottenObstacle] : obstacles
  if (obstacle !== undefined)
    return { extent: 'none', text: `${reason}, but no snapshot of the data can be taken: ${obstacle}` }
  const gaps = listGaps(deps.store.view(), leftOut)
  const [gap] = gaps
  if (!gap && !hasData) return undefined
  if (!gap) return { extent: 'whole', text: `a snapshot of the data is taken first, because ${reason}` }
  const names = listSome([...new Set(gaps.map(({ source }) => source))])
  return {
    extent: data.included.length > 0 ? 'partial' : 'none',
    text: `${reason}, but a snapshot cannot have ${names}, because ${leftOutReasons[gap.reason]}. ${optOutRemedy}`,
  }
}
