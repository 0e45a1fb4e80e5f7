import type { EngineApi } from '#client/engine.js'
import { shortName } from '#model/stacks/stack.js'
import type { TakeoverPlan } from './plan.js'
import type { ReplacedProject } from './project.js'

type FirstTasks = TakeoverPlan['firstTasks']

/** Gives each first task the host name of a container of its service, because programs keep data under that name. */
export function inheritHostnames(
  api: Pick<EngineApi, 'containers'>,
  { name, containers }: Pick<ReplacedProject, 'name' | 'containers'>,
  tasks: FirstTasks,
): Promise<FirstTasks> {
  return Promise.all(
    tasks.map(async (task) => {
      const own = containers.filter(({ service }) => service === shortName(name, task.Service))
      const container = own[Math.max(task.Slot, 1) - 1]
      const Hostname = container && (await api.containers.inspect(container.id)).Config?.Hostname
      return Hostname ? { ...task, Hostname } : task
    }),
  )
}
