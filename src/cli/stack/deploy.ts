import { invalid } from '#base/errors.js'
import { checkServiceCount } from '#model/stacks/stack.js'
import type { Context } from '../context.js'
import type { Deployed } from './apply.js'
import { StackBuilds } from './builds.js'
import { withImageNames } from './built-images.js'
import { checkHasServices, findStack } from './defaults.js'
import { prepareDeployment, type DeploymentInput, type DeployOptions } from './deployment/deployment.js'
import { printUnseenNotes, rehearseIfAsked, reviewIfNeeded, showPlan } from './deployment/plan.js'
import { sendChanges } from './deployment/send.js'
import type { StackFile } from './load.js'
import { withConfigHints } from './refusals.js'

/**
 * Has the managers apply a Compose file, all of it or none, and prints what they did. Returns what to wait for,
 * or the exit code if the review of the plan or a takeover ends the command. Throws `invalid` for
 * mistakes in the file, and the daemon's errors.
 */
export async function deployStack(
  context: Context,
  stack: string,
  file: StackFile,
  options: DeployOptions,
): Promise<Deployed | number> {
  // A pipe whose first command has failed gives an empty file.
  if (options.prune && file.locations.size === 0)
    throw invalid(`the Compose file is empty, so --prune would remove all of ${stack}: for that, use "skep stack rm"`)
  checkServiceCount(Object.keys(file.services).length)
  // The first request that needs the managers' release comes only after the builds.
  await context.api.checkRelease()
  const { ifPlan } = options
  await using builds = new StackBuilds(context, stack)
  if (ifPlan !== undefined && !options.build) await builds.takeFromPlan(withImageNames(file, stack), ifPlan)
  const present = await findStack(context.api, stack)
  const isCopy = present?.Copy !== undefined
  const hasDefaults = Boolean(options.defaults) || Boolean(present?.Defaults)
  if (hasDefaults) checkHasServices(stack, file)
  const input = {
    context,
    stack,
    file,
    options: { ...options, hasDefaults, isCopy, lastReading: present?.Reading },
    builds,
  }
  const deployed = await deployWith(input).catch((unplaced: unknown) => {
    const thrown = file.locations.locate(unplaced)
    // With the defaults, a bind that is left is meant for the nodes, unless it leads out of a followed repository.
    throw hasDefaults && file.checkoutRoot === undefined ? thrown : withConfigHints(thrown, stack, file)
  })
  if (typeof deployed !== 'number') builds.releasePlans()
  return deployed
}

/** The steps of a deployment, in their order. The exit code is 1 if the user declines one. */
async function deployWith(input: DeploymentInput): Promise<Deployed | number> {
  const { options } = input
  const deployment = await prepareDeployment(input)
  if (options.plan) return showPlan(deployment)
  const { isApproved, plan } = await reviewIfNeeded(deployment)
  if (!isApproved) return 1
  printUnseenNotes(deployment)
  await deployment.prepared.shipment?.upload()
  if (!(await rehearseIfAsked(deployment, plan))) return 1
  const filled = await deployment.prepared.paths.copyData(plan, options)
  if (!filled) return 1
  return sendChanges(deployment, plan, filled)
}
