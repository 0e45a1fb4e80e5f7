import { kindOf } from '#base/errors.js'
import type { MoveImage } from '#model/data/volume-move-steps.js'
import { listMountedImages, mountedIdsOf, pinnedIdsOf } from '#model/images/pinned-image.js'
import type { ServiceSpec, TaskSpec } from '#model/service.js'
import { isAsleep } from '#model/services/sleep.js'
import { slotHasTask, type BoundSlot } from './groups.js'
import { commandTask } from '../../orchestrator/start-order/pre-start.js'
import type { ReadTx } from '../../store/store.js'

export interface ImageTarget {
  /** Lets the node fetch the image with this id or name from other nodes. */
  allow(image: string): Disposable
  /** Asks the node `questions.moveImage`. */
  ask(image: MoveImage): Promise<void>
}

/**
 * Resolves when a node has the images of the slots' tasks, and of those that a wake or a start would start.
 * With `withHooks`, those of their `pre_start` hooks follow.
 */
export async function sendImages(
  tx: ReadTx,
  slots: readonly BoundSlot[],
  target: ImageTarget,
  { withHooks = false } = {},
): Promise<void> {
  const wanted = slots.filter(
    ({ service, slot }) => service.stop || isAsleep(service.spec) || slotHasTask(tx, service.id, slot),
  )
  const specs = [...new Set(wanted.map(({ service }) => service.spec))]
  const hooks = withHooks ? specs.flatMap(listHookTasks) : []
  for (const spec of [...specs.map(({ task }) => task), ...hooks]) {
    if (!spec.container) continue
    const { image, fixedImage, registryAuth, pullPolicy } = spec.container
    const permits = [image, ...pinnedIdsOf(spec), ...mountedIdsOf(spec)].map((one) => target.allow(one))
    using _permits = { [Symbol.dispose]: () => permits.forEach((permit) => permit[Symbol.dispose]()) }
    const mounted = listMountedImages(spec).filter((one) => one.fixedImage)
    for (const one of [{ image, fixedImage, registryAuth, pullPolicy }, ...mounted])
      await askUntilThere(target, one as MoveImage)
  }
}

function listHookTasks({ task, before }: ServiceSpec): TaskSpec[] {
  return (before?.preStart ?? []).filter(({ image }) => image !== '').map((hook) => commandTask(task, hook))
}

async function askUntilThere(target: ImageTarget, image: MoveImage): Promise<void> {
  for (;;)
    try {
      return await target.ask(image)
    } catch (thrown) {
      // A large image takes longer than a question stays open.
      if (kindOf(thrown) !== 'deadline') throw thrown
    }
}
