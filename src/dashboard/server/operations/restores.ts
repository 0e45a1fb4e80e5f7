import { conflict, invalid, kindOf } from '#base/errors.js'
import { checkStackName } from '#model/stacks/stack.js'
import { defineCall } from '../operation.js'

export interface MomentRequest {
  stack: string
  /** The id of one of the stack's moments. */
  moment: string
  /** The name of a copy beside the stack, as `--as`. Without it, the stack itself returns to the moment. */
  copy?: string | undefined
}

export const restoreOperations = {
  'restore.moments': defineCall('read', ({ api }, stack: string) => api.restores.listMoments(stack)),
  'restore.plan': defineCall('read', async ({ api }, request: MomentRequest) =>
    api.restores.plan(targetOf(request), { From: request.stack, Moment: request.moment }),
  ),
  /** Goes on only if `planId` is still the restore's plan, as `--if-plan` does. */
  'restore.start': defineCall('write', async ({ api }, request: MomentRequest & { planId: string }) => {
    if (!request.planId) throw invalid('a restore needs the id of its plan')
    const body = { From: request.stack, Moment: request.moment, PlanID: request.planId }
    return api.restores.start(targetOf(request), body)
  }),
  /** `id` is that of the restore which the page shows. Somebody may have begun another one since. */
  'restore.cancel': defineCall('write', async ({ api }, { stack, id }: { stack: string; id: string }) => {
    if ((await api.restores.inspect(stack)).ID !== id)
      throw conflict(`Another restore of ${stack} has replaced this one.`)
    await api.restores.cancel(stack)
  }),
  'snapshot.request': defineCall('write', ({ api }, stack: string) => api.restores.requestSnapshot(stack)),
  /** Whether a snapshot has left any record. The leader drops one for which the nodes have found no data. */
  'snapshot.isRecorded': defineCall('read', ({ api }, { stack, id }: { stack: string; id: string }) =>
    api.restores.inspectSnapshot(stack, id).then(
      () => true,
      (thrown: unknown) => {
        if (kindOf(thrown) !== 'notFound') throw thrown
        return false
      },
    ),
  ),
}

/** The stack that gets the data. The API takes a copy with the original's name for a restore of the original. */
function targetOf({ stack, copy }: MomentRequest): string {
  if (copy === undefined) return stack
  checkStackName(copy)
  if (copy === stack) throw invalid(`The copy needs another name than ${stack}.`)
  return copy
}
