/* After `compose up -d`, a script's next command runs in the new version. So it does while a deployment is under way. */
import { isDeepStrictEqual } from 'node:util'
import { delay } from '#base/clock.js'
import type { SwarmService, SwarmTask } from '#model/engine-api/extensions.js'
import type { StackJson } from '#model/stacks/stack-history.js'
import type { Context } from '../../context.js'
import type { ProjectContainer } from '../observed.js'
import { serviceOf, type DeployedStack } from './deployed.js'
import { listStackContainers, runningTasks } from './tasks.js'

const pollMs = 250

/**
 * The task in which a command runs. While a deployment is under way, it waits for one with the service's new version, which
 * need not be ready: the command may be the migration that it lacks. Throws as `runningTasks` does.
 */
export async function chooseTaskForCommand(
  context: Context,
  stack: DeployedStack,
  key: string,
  index?: number,
): Promise<ProjectContainer> {
  const { api, clock, signal, stderr } = context
  const { ID: id = '', Spec: { Name: name = key } = {} } = serviceOf(stack, key)
  for (let json = stack.json, round = 0; isDeploying(json); json = await api.stacks.inspect(stack.name), round++) {
    const service = await api.services.inspect(id)
    if (!awaitsTask(service)) break
    // The list of tasks is the later one, so it has the task of each container.
    const containers = await listStackContainers(context, stack, [key])
    const current = (await api.tasks.list({ service: [id] })).filter((task) => !isOutdated(service, task))
    const ids = new Set(current.map(({ Status }) => Status?.ContainerStatus?.ContainerID))
    const found = containers.find(
      (one) => one.summary.State === 'running' && ids.has(one.id) && (!index || one.number === index),
    )
    if (found) return found
    if (round === 0) stderr.write(`Waiting until the deployment has started ${name}\n`)
    await delay(clock, pollMs, signal)
  }
  return (await runningTasks(context, stack, key, index))[0] as ProjectContainer
}

const isDeploying = ({ Revisions }: StackJson): boolean => Revisions.at(-1)?.Outcome === 'running'

/** A paused update, such as one at its canary, starts no task until somebody acts. */
function awaitsTask({ Skep, UpdateStatus, Spec }: SwarmService): boolean {
  return !Skep?.Stopped && !UpdateStatus?.State?.endsWith('paused') && Spec?.Mode?.Replicated?.Replicas !== 0
}

function isOutdated({ Spec, PreviousSpec }: SwarmService, task: SwarmTask): boolean {
  const isOf = (spec: SwarmService['Spec']): boolean =>
    isDeepStrictEqual(task.Spec?.ContainerSpec, spec?.TaskTemplate?.ContainerSpec)
  return isOf(PreviousSpec) && !isOf(Spec)
}
