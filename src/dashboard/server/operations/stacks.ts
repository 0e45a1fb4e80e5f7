import { invalid } from '#base/errors.js'
import { defineCall } from '../operation.js'

interface RevisionRef {
  stack: string
  number: number
}

export const stackOperations = {
  'stack.list': defineCall('read', ({ api }, _: undefined) => api.stacks.list()),
  'stack.operations': defineCall('read', ({ api }, _: undefined) => api.stacks.listOperations()),
  'stack.inspect': defineCall('read', ({ api }, stack: string) => api.stacks.inspect(stack)),
  'stack.builds': defineCall('read', async ({ api }, stack: string) => (await api.stacks.inspectSource(stack)).Builds),
  'stack.buildLog': defineCall('read', ({ api }, { stack, id }: { stack: string; id: string }) =>
    api.stacks.readBuildLog(stack, id),
  ),
  'stack.source': defineCall('read', ({ api }, stack: string) => api.stacks.inspectSource(stack)),
  'stack.refusals': defineCall('read', ({ api }, { kind, id }: { kind: 'service' | 'task'; id: string }) =>
    api.stacks.listRefusals(kind, id),
  ),
  'stack.revision': defineCall('read', ({ api }, { stack, number }: RevisionRef) => api.stacks.revision(stack, number)),
  'stack.planRollback': defineCall('read', async ({ api }, { stack, number }: RevisionRef) =>
    api.plans.make(await api.stacks.prepareRollback(stack, number)),
  ),
  /** Goes on only if `planId` is still the rollback's plan, as `--if-plan` does. Returns warnings. */
  'stack.rollback': defineCall('write', async ({ api, signal }, request: RevisionRef & { planId: string }) => {
    if (!request.planId) throw invalid('a rollback needs the id of its plan')
    const changes = await api.stacks.prepareRollback(request.stack, request.number)
    signal.throwIfAborted()
    return (await api.plans.apply(changes, request.planId)).Changes.flatMap(({ Warnings: warnings }) => warnings)
  }),
}
