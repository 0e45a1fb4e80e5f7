import { invalid, kindOf } from '#base/errors.js'
import type { Changes } from '#client/plans.js'
import { hasPinnedImage } from '#client/service-images.js'
import type { Context } from '../context.js'
import { applyChanges, printChanges, type Deployed } from './apply.js'
import { readGitCommit } from './git-commit.js'
import type { StackFile } from './load.js'
import { ofStack, scopedName } from './names.js'
import { deployOneByOne } from './one-by-one/deploy.js'
import { approveBuilds, type PlannedBuild } from './planned-builds.js'
import { prepareStack, type ImageOptions, type PreparedStack } from './prepare.js'
import { reviewChanges, showsPlan, type ReviewOptions } from './review.js'

export interface DeployOptions extends Omit<ImageOptions, 'needsApproval' | 'ifPlan'>, ReviewOptions {
  prune: boolean
  /** For the history, if the file is not in a work tree of git. */
  commit?: string
  /** As `--lifetime` takes it. */
  lifetime?: string | undefined
}

/**
 * Has the managers apply a Compose file, all of it or none, and prints what they did. Returns what to wait for,
 * or the exit code if the review of the plan ends the command. Throws `invalid` for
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
  // Git works while the images are looked up. A file from standard input may come from anywhere.
  const gitCommit = options.plan || file.files[0] === '-' ? undefined : readGitCommit(file.folder, context.environment)
  const needsApproval = showsPlan(context, options) || options.ifPlan !== undefined
  const prepared = await prepareStack(context, stack, file, { ...options, needsApproval })
  const changes = changesOf(prepared, options)
  // Older managers plan the removal of a service only if it is named.
  const planned = { ...changes, RemovedServices: options.prune ? prepared.leftOut : [] }
  const review = (builds: readonly PlannedBuild[] = []) =>
    reviewChanges(context, withBuilds(planned, builds), options, scopedName(stack, ''))
  const builds = options.build ? prepared.plannedBuilds : await keepApproved(context, planned, prepared, options)
  const shown = showsPlan(context, options) || builds.length > 0 ? await review(builds) : undefined
  if (typeof shown === 'number') return shown
  await approveBuilds(context, builds)
  const commit = options.commit ?? (await gitCommit)
  const request = { ...changes, ...(commit !== undefined && { Commit: commit }) }
  // Requests for single objects cannot carry a lifetime.
  const needsApply = options.decide !== undefined || options.lifetime !== undefined
  const applied = await applyChanges(context, request, shown, options).catch(needsApply ? undefined : unlessUnavailable)
  if (applied) printChanges(context, applied, await findUnpinned(context, prepared))
  else {
    const plan = shown ?? (await review())
    if (typeof plan === 'number') return plan
    await deployOneByOne(context, prepared, options.prune, plan)
  }
  return { stack, specs: prepared.targets.map(({ spec }) => spec), applied }
}

function withBuilds(changes: Changes, builds: readonly PlannedBuild[]): Changes {
  return builds.length === 0 ? changes : { ...changes, PlannedImages: builds.map(({ image }) => image) }
}

/** The builds of an earlier command count only if `--if-plan` names the plan that was made with them. */
async function keepApproved(
  { api }: Context,
  changes: Changes,
  { plannedBuilds: builds }: PreparedStack,
  { ifPlan }: ReviewOptions,
): Promise<PlannedBuild[]> {
  return builds.length > 0 && (await api.plans.make(withBuilds(changes, builds))).Id === ifPlan ? builds : []
}

function changesOf({ stack, secrets, configs, networks, targets }: PreparedStack, options: DeployOptions): Changes {
  const external = [secrets, configs, networks].flatMap(({ own, nameOf }) => {
    const defined = new Set(own.map(({ Name: name }) => name))
    return [...nameOf.values()].filter((name) => !defined.has(name))
  })
  return {
    Stack: stack,
    Secrets: secrets.own,
    Configs: configs.own,
    Networks: networks.own,
    Services: targets.map(({ spec }) => spec),
    ...(options.prune && { Prune: true }),
    ...(options.lifetime !== undefined && { Lifetime: options.lifetime }),
    ...((options.prune || external.length > 0) && { External: external }),
    ...(options.withRegistryAuth && {
      RegistryAuth: Object.fromEntries(targets.flatMap(({ spec, auth }) => (auth ? [[spec.Name ?? '', auth]] : []))),
    }),
  }
}

/** Undefined if the daemon is too old to apply changes, or an authorization plugin denies the route. */
function unlessUnavailable(thrown: unknown): undefined {
  if (kindOf(thrown) === 'unsupported' || kindOf(thrown) === 'forbidden') return undefined
  throw thrown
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
