import type { Context } from '../../context.js'

/** Whether nodes have rejected the tasks of a service, and none has got a container. Then its binds lead to nothing. */
export async function wasAlwaysRejected({ api }: Pick<Context, 'api'>, serviceId: string): Promise<boolean> {
  const tasks = await api.tasks.list({ service: [serviceId] })
  const states = tasks.map(({ Status }) => Status?.State ?? 'new')
  const hasRun = states.some((state) => ['running', 'complete', 'failed', 'orphaned'].includes(state))
  return states.includes('rejected') && !hasRun && !tasks.some(({ Status }) => Status?.ContainerStatus?.ContainerID)
}
