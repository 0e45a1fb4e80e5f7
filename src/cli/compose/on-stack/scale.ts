import { invalid, messageOf } from '#base/errors.js'
import { parseReplicas, prepareScaling, submitUpdate, type ServiceUpdate } from '#client/service-updates.js'
import type { Context } from '../../context.js'
import { followChanges } from '../../progress/converge.js'
import type { FollowedChange } from '../../progress/follower.js'
import { Report } from '../report.js'
import { isDryRun } from '../root-flags.js'
import { serviceOf, type DeployedStack } from './deployed.js'

/** Checks all services before it changes one, and waits until each has its number of replicas. */
export async function scaleOnStack(
  context: Context,
  stack: DeployedStack,
  counts: ReadonlyMap<string, string>,
): Promise<void> {
  const updates = [...counts].map(([key, count]): ServiceUpdate => {
    const service = serviceOf(stack, key)
    try {
      return prepareScaling(service, parseReplicas(count))
    } catch (thrown) {
      throw invalid(`${key}: ${messageOf(thrown)}`, thrown)
    }
  })
  const report = new Report(context, 'scale')
  const changes: FollowedChange[] = []
  for (const update of updates) {
    const ref = update.service.Spec?.Name ?? ''
    const submitted = isDryRun(context) ? undefined : await submitUpdate(context.api, update)
    for (const warning of submitted?.warnings ?? []) context.stderr.write(`${warning}\n`)
    changes.push({ ref, rollout: submitted?.rollout })
  }
  for (const { ref } of changes) report.show(`Service ${ref}`, 'Scaling')
  if (!isDryRun(context)) await followChanges(context, changes, { quiet: true, awaitsCanary: false })
  for (const { ref } of changes) report.show(`Service ${ref}`, 'Scaled')
}
