/* After `compose up -d`, a script's next command runs in the new version. So it does while a deployment is under way. */
import { isDeepStrictEqual } from 'node:util'
import { delay } from '#base/clock.js'
import { conflict } from '#base/errors.js'
import type { SwarmService, SwarmTask } from '#model/engine-api/extensions.js'
import { isJob } from '#model/monitoring/health.js'
import type { Context } from '../../context.js'
import { isDone, isWanted } from '../../progress/task-states.js'
import type { ProjectContainer } from '../observed.js'
import { serviceOf, type DeployedStack } from './deployed.js'
import { listStackContainers, runningTasks } from './tasks.js'

const pollMs = 250

/**
 * The task in which a command runs. While a deployment is under way, it waits for one with the service's new version, which
 * need not be ready: the command may be the migration that it lacks. Throws `conflict` if there is none in the end.
 */
export async function chooseTaskForCommand(
  context: Context,
  stack: DeployedStack,
  key: string,
  index?: number,
): Promise<ProjectContainer> {
  const revision = stack.json.Revisions.at(-1)
  const isAwaited = revision?.Outcome === 'running' && startsTask(serviceOf(stack, key), index)
  const started = isAwaited ? await awaitNewTask(context, stack, key, index) : undefined
  return started ?? ((await runningTasks(context, stack, key, index))[0] as ProjectContainer)
}

/** Undefined if the service's program has ended, or the deployment has succeeded without a new task. */
async function awaitNewTask(
  context: Context,
  stack: DeployedStack,
  key: string,
  index: number | undefined,
): Promise<ProjectContainer | undefined> {
  const { api, clock, signal, stderr } = context
  const first = serviceOf(stack, key)
  const [id, name, number] = [first.ID ?? '', first.Spec?.Name ?? key, stack.json.Revisions.at(-1)?.Number]
  for (let round = 0; ; round++) {
    const containers = await listStackContainers(context, stack, [key])
    // In this order, the tasks have each of the containers, and the service shows a rollback that has brought one of them.
    const tasks = await api.tasks.list({ service: [id] })
    const service = await api.services.inspect(id)
    const { Outcome: outcome } =
      (await api.stacks.inspect(stack.name)).Revisions.find((one) => one.Number === number) ?? {}
    if (outcome === 'completed') return undefined
    const current = tasks.filter((task) => isWanted(task) && !isOutdated(service, task))
    const ids = new Set(current.map(({ Status }) => Status?.ContainerStatus?.ContainerID))
    const found = containers.find(
      (one) => one.summary.State === 'running' && ids.has(one.id) && (!index || one.number === index),
    )
    const isGivenUp = outcome !== 'running' || (goesBack(service) && !goesBack(first))
    if (found && (round === 0 || !isGivenUp)) return found
    if (isGivenUp || isPaused(service))
      throw conflict(
        `the deployment has not started the new version of ${name}, so the command was not run. See "skep status"`,
      )
    const ended = tasks.filter((task) => task.Status?.State === 'complete' && !isOutdated(service, task))
    if (ended.some((task) => isDone(service, task)) && current.every((task) => ended.includes(task))) return undefined
    if (round === 0)
      stderr.write(
        `Waiting until the deployment has started ${name}. "skep service exec" reaches the task that runs now.\n`,
      )
    await delay(clock, pollMs, signal)
  }
}

/** A paused update, such as one at its canary, starts no task until somebody acts. */
const isPaused = ({ UpdateStatus }: SwarmService): boolean => UpdateStatus?.State?.endsWith('paused') ?? false

const goesBack = ({ UpdateStatus }: SwarmService): boolean => UpdateStatus?.State?.startsWith('rollback') ?? false

/** Whether the service is meant to have a lasting task with this number. */
function startsTask(service: SwarmService, index = 1): boolean {
  const replicas = service.Spec?.Mode?.Replicated?.Replicas ?? Infinity
  return !service.Skep?.Stopped && !isJob(service) && !isPaused(service) && replicas >= Math.max(1, index)
}

/** The previous spec is the last one that has worked, so a task may also have a third version. */
function isOutdated({ Spec, PreviousSpec }: SwarmService, task: SwarmTask): boolean {
  const [own, wanted] = [task.Spec?.ContainerSpec, Spec?.TaskTemplate?.ContainerSpec]
  if (isDeepStrictEqual(own, wanted)) return false
  const fields = ['Image', 'Command', 'Args', 'Env'] as const
  return (
    isDeepStrictEqual(own, PreviousSpec?.TaskTemplate?.ContainerSpec) ||
    fields.some((field) => !isDeepStrictEqual(own?.[field], wanted?.[field]))
  )
}
