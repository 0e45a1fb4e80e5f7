import { conflict, invalid, kindOf } from '#base/errors.js'
import type { Changes } from '#client/plans.js'
import { hasPinnedImage } from '#client/service-images.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import type { ChangePlanJson } from '#model/stacks/change-plan.js'
import type { StackOriginJson } from '#model/stacks/stack-origin.js'
import { checkServiceCount } from '#model/stacks/stack.js'
import type { Context } from '../context.js'
import type { WaitFlags } from '../progress/wait-flags.js'
import { escapeInLines } from '../terminal-text.js'
import { applyChanges, printChanges, type Deployed } from './apply.js'
import { StackBuilds } from './builds.js'
import { withImageNames } from './built-images.js'
import { checkHasServices, describeFile, findHasDefaults, findStack } from './defaults.js'
import { warnOfFile } from './file-warnings.js'
import type { StackFile } from './load.js'
import { ofStack, scopedName } from './names.js'
import { deployOneByOne } from './one-by-one/deploy.js'
import { prepareStack, type ImageOptions, type PreparedStack } from './prepare.js'
import { withConfigHints } from './refusals.js'
import { reviewChanges, showsPlan, type ReviewOptions } from './review.js'
import { withKeptTagsNote } from './settle-images.js'
import { findSettled } from './settled-services.js'
import { findProject } from './takeover/project.js'
import { Takeover } from './takeover/take-over.js'

/** A deployment whose plan has changes and no errors. */
export interface PlannedDeployment {
  changes: Changes
  isTakeover: boolean
}

export interface DeployOptions
  extends Omit<ImageOptions, 'needsApproval' | 'isUnattended' | 'findProject' | 'hasDefaults' | 'isCopy' | 'mayAsk'>,
    ReviewOptions {
  prune: boolean
  /** Gives the stack the defaults of `skep deploy`. */
  defaults?: boolean
  origin?: StackOriginJson
  /** Tries the changes before the builds get their names, and returns whether to go on. `--plan` calls it too. */
  rehearse?: (planned: PlannedDeployment) => Promise<boolean>
  /** It is called just before the stack is changed. */
  onApply?: () => void
  /** As `--lifetime` takes it. */
  lifetime?: string | undefined
  /** Lets a new stack take the place of the project of its name, and says how to wait for that. */
  takeover?: Omit<WaitFlags, 'detach'>
}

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
  warnOfFile(context, file)
  // A pipe whose first command has failed gives an empty file.
  if (options.prune && file.locations.size === 0)
    throw invalid(`the Compose file is empty, so --prune would remove all of ${stack}: for that, use "skep stack rm"`)
  checkServiceCount(Object.keys(file.services).length)
  const { ifPlan } = options
  await using builds = new StackBuilds(context, stack)
  if (ifPlan !== undefined && !options.build) await builds.takeFromPlan(withImageNames(file, stack), ifPlan)
  const present = await findStack(context.api, stack)
  const isCopy = present?.Copy !== undefined
  const hasDefaults = await findHasDefaults(context.api, present, options.defaults)
  if (hasDefaults) checkHasServices(stack, file)
  const deployed = await deployWith(context, stack, file, { ...options, hasDefaults, isCopy }, builds).catch(
    (thrown: unknown) => {
      // With the defaults, a bind that is left is meant for the nodes, unless it leads out of a followed repository.
      throw hasDefaults && file.checkoutRoot === undefined ? thrown : withConfigHints(thrown, stack, file)
    },
  )
  if (typeof deployed !== 'number') builds.releasePlans()
  return deployed
}

async function deployWith(
  context: Context,
  stack: string,
  file: StackFile,
  options: DeployOptions & { hasDefaults: boolean; isCopy: boolean },
  builds: StackBuilds,
): Promise<Deployed | number> {
  const needsApproval = showsPlan(context, options) || options.ifPlan !== undefined
  // The end of a lifetime must not take a project's data along.
  const mayTakeOver = options.takeover && options.lifetime === undefined
  const search = mayTakeOver ? { findProject: () => findProject(context.api, stack, file) } : {}
  const isUnattended = options.decide !== undefined
  const mayAsk = !isUnattended && !options.yes && !options.plan && options.ifPlan === undefined
  const prepared = await prepareStack(
    context,
    stack,
    file,
    { ...options, needsApproval, isUnattended, mayAsk, ...search },
    builds,
  )
  const takeover = prepared.project && new Takeover(context, prepared.project, prepared, file)
  const changes = {
    ...changesOf(prepared, options),
    ...(options.hasDefaults && { File: describeFile(stack, prepared.file) }),
  }
  const { sharedNames } = builds
  const { paths } = prepared
  const planned = {
    ...(takeover?.toPlan(changes) ?? changes),
    ...paths.toPlan(),
    // Older managers plan the removal of a service only if it is named.
    RemovedServices: options.prune ? prepared.leftOut : [],
    ...(sharedNames.length > 0 && { PlannedImages: sharedNames }),
  }
  // A daemon of 0.4.0 has one tag for the builds of all plans, so these may be another plan's.
  if (sharedNames.length > 0 && !options.build && (await context.api.plans.make(planned)).Id !== options.ifPlan)
    return deployWith(context, stack, file, options, new StackBuilds(context, stack))
  let made: ChangePlanJson | undefined
  // In a project that builds, the images of registries are other people's.
  const pulled = Object.values(file.services).some(({ build }) => build) ? [] : prepared.targets
  const amend = (plan: ChangePlanJson): ChangePlanJson => {
    const withPaths = paths.amend(takeover?.amend(plan) ?? plan, options)
    return (made = withKeptTagsNote({ ...withPaths, Notes: [...(withPaths.Notes ?? []), ...prepared.notes] }, pulled))
  }
  const review = () => reviewChanges(context, planned, withProject(options, prepared), scopedName(stack, ''), amend)
  const isReviewed =
    showsPlan(context, options) ||
    (needsApproval && builds.awaitApproval) ||
    takeover ||
    paths.needsPlan ||
    (options.hasDefaults && mayLeaveData(prepared))
  const shown = isReviewed ? await review() : undefined
  const rehearse = () => options.rehearse?.({ changes, isTakeover: takeover !== undefined })
  if (options.plan && made?.Changes.length && made.Errors.length === 0) {
    await rehearse()
    await builds.keepForPlan(made.Id)
  }
  if (typeof shown === 'number') return shown
  if (!showsPlan(context, options))
    for (const note of [...paths.listNotes(), ...prepared.notes]) context.stderr.write(escapeInLines(`note: ${note}\n`))
  await prepared.shipment?.upload()
  if (made?.Changes.length && (await rehearse()) === false) return 1
  const filled = await paths.copyData(shown, options)
  if (!filled) return 1
  // A copy runs its builds by their ids, because their names are the original's.
  if (options.isCopy) await checkStillSealed(context, stack)
  else await builds.approve()
  const { commit, subject } = file
  const request = {
    ...changes,
    ...filled,
    ...(commit !== undefined && { Commit: commit }),
    ...(subject && { Subject: subject }),
  }
  options.onApply?.()
  if (takeover) return takeover.run(request, { ...options, ...options.takeover }).then(() => 0)
  // Requests for single objects cannot carry a lifetime, or turn on the defaults.
  const needsApply =
    options.decide !== undefined || options.lifetime !== undefined || options.defaults || paths.needsPlan
  const applied = await applyChanges(context, request, shown, options).catch(needsApply ? undefined : unlessUnavailable)
  const specs = prepared.targets.map(({ spec }) => spec)
  if (applied) {
    const unpinned = await findUnpinned(context, prepared)
    // The plan has shown the rest already.
    if (options.brief) for (const warning of [...unpinned.values()].flat()) context.stderr.write(`${warning}\n`)
    else printChanges(context, applied, unpinned)
    const before = prepared.targets.flatMap(({ present }) => present ?? [])
    const listServices = () => context.api.services.list({ filters: ofStack(stack) })
    return { stack, specs, applied, settled: await findSettled(before, applied, listServices) }
  }
  const plan = shown ?? (await review())
  if (typeof plan === 'number') return plan
  return { stack, specs, rollouts: await deployOneByOne(context, prepared, options.prune, plan) }
}

/** Only the plan tells whether a database would start empty. A script that keeps all mounts is spared that request. */
function mayLeaveData({ targets, leftOut }: PreparedStack): boolean {
  const listMounts = (spec: ServiceSpec | undefined): string[] =>
    (spec?.TaskTemplate?.ContainerSpec?.Mounts ?? []).map(({ Source, Target }) => `${Source}:${Target}`)
  return (
    leftOut.length > 0 ||
    targets.some(({ spec, present }) => listMounts(present?.Spec).some((mount) => !listMounts(spec).includes(mount)))
  )
}

/** A fork may expire during a long build. A new stack of its name would have the original's settings, and no seal. */
async function checkStillSealed({ api }: Context, stack: string): Promise<void> {
  if (!(await findStack(api, stack))?.Copy)
    throw conflict(`the copy ${stack} was removed meanwhile, so nothing was deployed. Make it again`)
}

/** Lets a brief review see the project that the stack replaces. */
function withProject(options: ReviewOptions, { project }: PreparedStack): ReviewOptions {
  const { brief } = options
  return brief ? { ...options, brief: { ...brief, examine: (plan) => brief.examine(plan, project) } } : options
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
    ...(options.defaults && { Defaults: true }),
    ...(options.origin && { Origin: options.origin }),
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
