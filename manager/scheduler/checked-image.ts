import { splitReference } from '#model/images/image-reference.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { Task } from '#model/task.js'
import type { ReadTx } from '../store/store.js'

/**
 * Exempts the images of a deployer's task from its node's check if the stack has passed that check before, with any of
 * its services. So its tasks start on any node while the registry is down, or after the login has expired. Only a digest
 * means the same image on every node.
 */
export function withCheckedImage(tx: ReadTx, task: Task): Task {
  const { confinement } = task
  if (!confinement) return task
  const { stack, exemptImages } = confinement
  const passed = imagesOf(task).filter(
    (image) => image.includes('@') && !exemptImages.includes(image) && hasPassed(tx, stack, image),
  )
  if (passed.length === 0) return task
  return { ...task, confinement: { ...confinement, exemptImages: [...exemptImages, ...passed] } }
}

function hasPassed(tx: ReadTx, stack: string, image: string): boolean {
  const { name, digest } = splitReference(image)
  const isSame = (other: string): boolean => other.endsWith(`@${digest}`) && splitReference(other).name === name
  const hasRun = (task: Task): boolean => Boolean(task.status.container?.containerId) && imagesOf(task).some(isSame)
  return tx
    .list('service')
    .filter(({ confinement, spec }) => (confinement?.stack ?? spec.labels[stackLabel]) === stack)
    .some(({ id, confinement }) => confinement?.exemptImages.some(isSame) || tx.tasksByService(id).some(hasRun))
}

function imagesOf({ spec: { container } }: Task): string[] {
  if (!container) return []
  return [container.image, ...container.mounts.flatMap(({ type, source }) => (type === 'image' ? source : []))]
}
