import type { Task } from '#model/task.js'
import type { ReadTx } from '../store/store.js'

/**
 * Exempts the image of a deployer's task from its node's check if another task of the service has passed that check. So
 * the service can move to another node while its registry is down, or after its login has expired. Only a digest means
 * the same image on every node.
 */
export function withCheckedImage(tx: ReadTx, task: Task): Task {
  const { confinement } = task
  const image = task.spec.container?.image
  if (!confinement || !image?.includes('@') || confinement.exemptImages.includes(image)) return task
  const hasPassed = ({ spec, status }: Task): boolean =>
    spec.container?.image === image && Boolean(status.container?.containerId)
  if (!tx.tasksByService(task.serviceId).some(hasPassed)) return task
  return { ...task, confinement: { ...confinement, exemptImages: [...confinement.exemptImages, image] } }
}
