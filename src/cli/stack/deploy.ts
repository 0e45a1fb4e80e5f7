import { invalid, kindOf, messageOf, StatusError } from '#base/errors.js'
import type { Changes } from '#client/plans.js'
import { hasPinnedImage } from '#client/service-images.js'
import { nothingChanged, type AppliedChangesJson } from '#model/change-plan.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { needsConsent } from '#model/plan-text.js'
import type { Context } from '../context.js'
import type { StackFile } from './load.js'
import { ofStack, scopedName } from './names.js'
import { deployOneByOne } from './one-by-one/deploy.js'
import { prepareStack, type ImageOptions, type PreparedStack } from './prepare.js'
import { reviewChanges, showsPlan, type ReviewOptions } from './review.js'

export interface DeployOptions extends ImageOptions, ReviewOptions {
  prune: boolean
}

/**
 * Has the managers apply a Compose file, all of it or none, and prints what they did. Returns the specs of the services,
 * each after those that it depends on, or the exit code if the review of the plan ends the command. Throws `invalid` for
 * mistakes in the file, and the daemon's errors.
 */
export async function deployStack(
  context: Context,
  stack: string,
  file: StackFile,
  options: DeployOptions,
): Promise<ServiceSpec[] | number> {
  // A pipe whose first command has failed gives an empty file.
  if (options.prune && file.locations.size === 0)
    throw invalid(`the Compose file is empty, so --prune would remove all of ${stack}: for that, use "skep stack rm"`)
  const prepared = await prepareStack(context, stack, file, options)
  const changes = changesOf(prepared, options)
  // Older managers plan the removal of a service only if it is named.
  const planned = { ...changes, RemovedServices: options.prune ? prepared.leftOut : [] }
  const review = () => reviewChanges(context, planned, options, scopedName(stack, ''))
  const shown = showsPlan(context, options) ? await review() : undefined
  if (typeof shown === 'number') return shown
  // A user who was asked has agreed to that plan, and to no other.
  const applied = await apply(context, changes, shown && needsConsent(shown) ? shown.Id : options.ifPlan)
  if (applied) await printChanges(context, prepared, applied)
  else {
    const plan = shown ?? (await review())
    if (typeof plan === 'number') return plan
    await deployOneByOne(context, prepared, options.prune, plan)
  }
  return prepared.targets.map(({ spec }) => spec)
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
    ...(options.prune && { Prune: true, External: external }),
    ...(options.withRegistryAuth && {
      RegistryAuth: Object.fromEntries(targets.flatMap(({ spec, auth }) => (auth ? [[spec.Name ?? '', auth]] : []))),
    }),
  }
}

/** Undefined if the daemon or the leader is too old for it, or an authorization plugin denies the route. */
async function apply(
  { api }: Context,
  changes: Changes,
  planId: string | undefined,
): Promise<AppliedChangesJson | undefined> {
  try {
    return await api.plans.apply(changes, planId)
  } catch (thrown) {
    const kind = kindOf(thrown)
    if (kind === 'unsupported' || kind === 'forbidden') return undefined
    // A refusal reads the same as after a plan, without a word on who has found it.
    if (messageOf(thrown).includes(nothingChanged)) throw new StatusError(kind, messageOf(thrown), { cause: thrown })
    throw thrown
  }
}

async function printChanges(context: Context, prepared: PreparedStack, applied: AppliedChangesJson): Promise<void> {
  const { stdout, stderr } = context
  const unpinned = await findUnpinned(context, prepared)
  for (const { Kind: kind, Name: name, Id: id, Action: action, Warnings: warnings } of applied.Changes) {
    const isService = kind === 'service'
    if (action === 'remove') stderr.write(`Removing ${kind} ${name}\n`)
    else if (action === 'create') stdout.write(`Creating ${kind} ${name}\n`)
    else if (action === 'update') stdout.write(`Updating ${kind} ${name}${isService ? ` (id: ${id})` : ''}\n`)
    else if (isService) stdout.write(`Service ${name} is unchanged\n`)
    const ofImage = isService && action !== 'unchanged' ? (unpinned.get(name) ?? []) : []
    for (const warning of [...warnings, ...ofImage]) stderr.write(`${warning}\n`)
  }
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
