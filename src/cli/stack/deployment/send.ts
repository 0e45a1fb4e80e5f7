/** The steps of a deployment that change the stack. */
import { conflict } from '#base/errors.js'
import type { Changes } from '#client/plans.js'
import { hasPinnedImage } from '#client/service-images.js'
import type { AppliedChangesJson, ChangePlanJson } from '#model/stacks/change-plan.js'
import type { Context } from '../../context.js'
import { applyChanges, printChanges, type Deployed } from '../apply.js'
import { lacksConsent } from '../consent.js'
import { findStack } from '../defaults.js'
import { ofStack } from '../names.js'
import type { PreparedStack } from '../prepare.js'
import { findSettled } from '../settled-services.js'
import { waitForChangeovers } from './changeover.js'
import type { Deployment } from './deployment.js'
import { review } from './plan.js'

/** A copy runs its builds by their ids, because their names are the original's. */
async function nameBuilds({ options, builds }: Deployment): Promise<void> {
  if (!options.isCopy) await builds.approve()
}

/**
 * Has the managers apply the changes. `filled` names the volumes that have got their first data. Returns what to wait
 * for, or the exit code if nothing is left to wait for.
 */
export async function sendChanges(
  deployment: Deployment,
  plan: ChangePlanJson | undefined,
  filled: Pick<Changes, 'FilledVolumes'>,
): Promise<Deployed | number> {
  const { context, file, options, takeover, leftNetworks, changes } = deployment
  const { commit, subject } = file
  const request = {
    ...changes,
    ...filled,
    ...(commit !== undefined && { Commit: commit }),
    ...(subject && { Subject: subject }),
  }
  if (options.isCopy) await checkStillSealed(context, deployment.stack)
  options.onApply?.()
  if (takeover) {
    // This returns only when the stack runs, and its programs may need the names before that.
    await nameBuilds(deployment)
    await takeover.run(request, plan, { ...options, ...options.takeover })
    return 0
  }
  for (const name of leftNetworks) await context.api.networks.remove(name)
  try {
    const applied = await applyChanges(context, { ...request, ...deployment.concerns }, plan, options)
    await nameBuilds(deployment)
    return await reportApplied(deployment, applied)
  } catch (thrown) {
    if (plan || !lacksConsent(thrown)) throw thrown
    const { isApproved, plan: shown } = await review(deployment)
    return isApproved ? sendChanges(deployment, shown, filled) : 1
  }
}

async function reportApplied(
  { context, stack, options, prepared }: Deployment,
  applied: AppliedChangesJson,
): Promise<Deployed> {
  const unpinned = await findUnpinned(context, prepared)
  // The plan has shown the rest already.
  if (options.brief) for (const warning of [...unpinned.values()].flat()) context.stderr.write(`${warning}\n`)
  else printChanges(context, applied, unpinned)
  if (applied.Changes.some(({ Kind, Action }) => Kind === 'network' && Action === 'update'))
    await waitForChangeovers(context, stack)
  const before = prepared.targets.flatMap(({ present }) => present ?? [])
  const listServices = () => context.api.services.list({ filters: ofStack(stack) })
  const settled = await findSettled(before, applied, listServices)
  return { stack, specs: prepared.targets.map(({ spec }) => spec), applied, settled }
}

/** A fork may expire during a long build. A new stack of its name would have the original's settings, and no seal. */
async function checkStillSealed({ api }: Context, stack: string): Promise<void> {
  if (!(await findStack(api, stack))?.Copy)
    throw conflict(`the copy ${stack} was removed meanwhile, so nothing was deployed. Make it again`)
}

/** The warnings about images without a digest, by service. They are not true of an image that the daemon has pinned. */
async function findUnpinned({ api }: Context, { stack, targets }: PreparedStack): Promise<Map<string, string[]>> {
  const found = new Map(targets.map(({ spec, unpinned }) => [spec.Name ?? '', unpinned]))
  if (targets.every(({ unpinned }) => unpinned.length === 0)) return found
  // The deployment itself is done.
  const services = await api.services.list({ filters: ofStack(stack) }).catch(() => [])
  for (const service of services) if (hasPinnedImage(service)) found.delete(service.Spec?.Name ?? '')
  return found
}
