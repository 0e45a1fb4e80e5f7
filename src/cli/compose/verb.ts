import { flag, type FlagTable } from '#base/flags.js'
import type { EngineApi } from '#client/engine.js'
import { findComposeFiles } from '#compose/project.js'
import { verb, type Invocation, type Verb, type VerbOptions } from '../command.js'
import type { Context } from '../context.js'
import { dryRunApi } from './dry-run.js'
import { limitedApi } from './limited-api.js'
import { findDeployedStack, type DeployedStack } from './on-stack/deployed.js'
import { composeFlags, rootFlags } from './root-flags.js'

const dryRunFlag = { 'dry-run': flag.bool(composeFlags['dry-run'].help) } as const

export interface ComposeVerbOptions<T extends FlagTable> extends Omit<VerbOptions<T>, 'run'> {
  /** Gets a stack only with `onStack: 'tasks'`. */
  run(invocation: Invocation<T> & { stack?: DeployedStack }): Promise<number | void>
  /**
   * What the verb does in a project that is deployed as a stack:
   * - `same`: it calls `run` without looking for the stack.
   * - `tasks`: it calls `run` with the stack, whose tasks stand for the project's containers.
   * - A function is called in place of `run`.
   */
  onStack: 'same' | 'tasks' | ((invocation: Invocation<T> & { stack: DeployedStack }) => Promise<number | void>)
  /** The verb starts a project, which has to work on a manager that has lost its swarm too. */
  startsProject?: boolean
}

/** Declares a verb of `skep compose`. Each has the flag `--dry-run`. */
export function composeVerb<const T extends FlagTable>({ onStack, ...options }: ComposeVerbOptions<T>): Verb {
  return verb({
    ...options,
    flags: { ...options.flags, ...dryRunFlag },
    async run(given) {
      const { context: own, flags } = given as Invocation<typeof dryRunFlag>
      const invokeIn = (context: Context): Invocation<T> => ({
        ...(given as unknown as Invocation<T>),
        context: composeContext(context, flags['dry-run']),
      })
      if (onStack === 'same') return options.run(invokeIn(own))
      const { context, stack } = await findTarget(own, options.startsProject === true)
      const invocation = invokeIn(context)
      if (!stack) return options.run(invocation)
      return onStack === 'tasks' ? options.run({ ...invocation, stack }) : onStack({ ...invocation, stack })
    },
  })
}

/** Any manager can act on a stack. A project's containers are on one host, so no other takes its place. */
async function findTarget(
  context: Context,
  mayNotKnow: boolean,
): Promise<{ context: Context; stack: DeployedStack | undefined }> {
  try {
    return { context, stack: await findDeployedStack(context, { mayNotKnow }) }
  } catch (thrown) {
    const standIn = context.findStandIn?.(thrown)
    if (!standIn) throw thrown
    const other = Object.create(context, { api: { value: standIn.api }, host: { value: standIn.host } }) as Context
    const stack = await findDeployedStack(other)
    if (!stack) throw thrown
    return { context: other, stack }
  }
}

/** The context with the variables `COMPOSE_…` of the project's `.env`, and an API that does what the flags allow. */
function composeContext(context: Context, dryRun: boolean): Context {
  const flags = rootFlags(context)
  const folder = flags['project-directory']
  const { environment: found } = findComposeFiles({
    cwd: process.cwd(),
    environment: context.environment,
    files: flags.file,
    envFiles: flags['env-file'],
    ...(folder !== undefined && { folder }),
  })
  const environment = Object.assign(
    Object.create(null) as NodeJS.ProcessEnv,
    Object.fromEntries([...found].filter(([name]) => name.startsWith('COMPOSE_'))),
    context.environment,
  )
  const isDry = dryRun || flags['dry-run']
  const parallel = flags.parallel ?? Number(environment['COMPOSE_PARALLEL_LIMIT'] ?? -1)
  let api: EngineApi | undefined
  return Object.create(context, {
    nounFlags: { value: { ...flags, 'dry-run': isDry } },
    environment: { value: environment },
    api: {
      get: () =>
        (api ??= isDry ? dryRunApi(context.api) : parallel > 0 ? limitedApi(context.api, parallel) : context.api),
    },
  }) as Context
}
