import type { Changes } from '#client/plans.js'
import type { StackOriginJson } from '#model/stacks/stack-origin.js'
import type { Context } from '../../context.js'
import type { WaitFlags } from '../../progress/wait-flags.js'
import type { StackBuilds } from '../builds.js'
import { describeFile } from '../defaults.js'
import { withinLimit } from '../inputs/describe.js'
import type { StackFile } from '../load.js'
import { scopedName } from '../names.js'
import { prepareStack, type ImageOptions, type PreparedStack } from '../prepare.js'
import type { ReviewOptions } from '../review.js'
import { findProject } from '../takeover/project.js'
import { Takeover } from '../takeover/take-over.js'
import { findLeftNetworks } from './left-networks.js'

/** A deployment whose plan has changes and no errors. */
export interface PlannedDeployment {
  changes: Changes
  isTakeover: boolean
}

export interface DeployOptions
  extends Omit<ImageOptions, 'isUnattended' | 'findProject' | 'hasDefaults' | 'isCopy' | 'mayAsk' | 'plan'>,
    ReviewOptions {
  prune: boolean
  /** Gives the stack the defaults of `skep deploy`. */
  defaults?: boolean
  /** Starts no service that is new or stopped. */
  stopped?: boolean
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

/** What a command has asked for, and what the stack is like now. */
export interface DeploymentInput {
  context: Context
  stack: string
  file: StackFile
  options: DeployOptions & { hasDefaults: boolean; isCopy: boolean }
  builds: StackBuilds
}

/** A Compose file that is converted and built, and has changed nothing in the stack yet. */
export interface Deployment extends DeploymentInput {
  prepared: PreparedStack
  /** Absent unless the stack replaces a project. */
  takeover: Takeover | undefined
  /** The unused networks of the project, which go just before the stack's are created. */
  leftNetworks: string[]
  changes: Changes
  /** What only the command knows to be at stake. The managers add it to the plan. */
  concerns: Pick<Changes, 'Concerns'>
}

export async function prepareDeployment(input: DeploymentInput): Promise<Deployment> {
  const { context, stack, file, options, builds } = input
  const prepared = await prepareStack(context, stack, file, imageOptionsOf(input), builds)
  // A takeover adds to the specs, so it comes before the changes.
  const takeover = prepared.project && new Takeover(context, prepared.project, prepared, file)
  const leftNetworks = options.takeover && !takeover ? await findLeftNetworks(context.api, prepared) : []
  const texts = [...(options.brief?.examine(true, prepared.project).concerns ?? []), ...prepared.paths.concerns]
  const concerns = texts.length > 0 ? { Concerns: texts } : {}
  return { ...input, prepared, takeover, leftNetworks, concerns, changes: changesOf(prepared, options) }
}

function imageOptionsOf(input: DeploymentInput): ImageOptions {
  const { context, stack, file, options } = input
  const isUnattended = options.decide !== undefined
  // The end of a lifetime must not take a project's data along.
  const mayTakeOver = options.takeover && options.lifetime === undefined
  return {
    ...options,
    isUnattended,
    mayAsk: !isUnattended && !options.yes && !options.plan && options.ifPlan === undefined,
    ...(mayTakeOver && { findProject: () => findProject(context.api, stack, file) }),
  }
}

function changesOf(prepared: PreparedStack, options: DeploymentInput['options']): Changes {
  const { stack, file, secrets, configs, networks, targets } = prepared
  const inputs = options.hasDefaults && file.inputs ? withinLimit(file.inputs) : undefined
  const external = [secrets, configs, { ...networks, kept: [] }].flatMap(({ own, kept, nameOf }) => {
    const defined = new Set([...own.map(({ Name: name }) => name), ...kept])
    return [...nameOf.values()].filter((name) => !defined.has(name))
  })
  const written = [...(file.writtenLabels ?? [])].flatMap(([key, labels]) =>
    Object.keys(labels).length > 0 ? [[scopedName(stack, key), labels] as const] : [],
  )
  return {
    Stack: stack,
    Secrets: secrets.own,
    Configs: configs.own,
    Networks: networks.own,
    Services: targets.map(({ spec }) => spec),
    ...(options.prune && { Prune: true }),
    ...(options.lifetime !== undefined && { Lifetime: options.lifetime }),
    ...(options.defaults && { Defaults: true }),
    ...(options.stopped && { Stopped: true }),
    ...(written.length > 0 && { WrittenLabels: Object.fromEntries(written) }),
    ...(options.origin && { Origin: options.origin }),
    ...(inputs && { Inputs: inputs }),
    Reading: prepared.reading,
    ...((options.prune || external.length > 0) && { External: external }),
    ...(options.withRegistryAuth && {
      RegistryAuth: Object.fromEntries(targets.flatMap(({ spec, auth }) => (auth ? [[spec.Name ?? '', auth]] : []))),
    }),
    ...(options.hasDefaults && { File: describeFile(stack, file, prepared.paths.decided.paths) }),
  }
}
