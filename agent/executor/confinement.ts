import { grantCommand, imageRepositoryOf, patternOfTemplate, type Grant } from '#model/grant.js'
import { stackLabel } from '#model/stack.js'
import type { Task } from '#model/task.js'
import { fillIn, taskTemplateValues, type TemplateNode } from '#model/task-template-values.js'
import { containerSpec } from './container-spec.js'
import { TaskError } from './controller.js'

/** What this node knows about the origin of its volumes and images. */
export interface LocalOwners {
  /** Undefined if there is no such volume. */
  volumeLabels(name: string): Readonly<Record<string, string>> | undefined
  /** Whether the image is here, and was neither pulled nor pushed under this name. */
  isLocalImage(name: string): boolean
}

/** Throws `TaskError` if a deployer's task would get a volume or an image that is not its stack's. */
export function checkConfinement(task: Task, node: TemplateNode, owners: LocalOwners | undefined): void {
  if (!task.confinement) return
  if (!owners) throw new TaskError('this node cannot tell whose volumes and images it has')
  const { stack, exemptVolumes, exemptImages } = task.confinement
  const { image, mounts } = containerSpec(task)
  const sourcesOf = (type: string): string[] => mounts.flatMap((mount) => (mount.type === type && mount.source) || [])
  const values = taskTemplateValues(task, node)
  const missing: Grant[] = []
  for (const source of sourcesOf('volume').filter((one) => !exemptVolumes.includes(one))) {
    const labels = owners.volumeLabels(fillIn(source, values))
    if (labels && labels[stackLabel] !== stack)
      missing.push({ kind: 'volume', value: patternOfTemplate(source, values.Service.Name) ?? source })
  }
  for (const name of [image, ...sourcesOf('image')].filter((one) => !exemptImages.includes(one)))
    if (owners.isLocalImage(fillIn(name, values)))
      missing.push({ kind: 'image', value: imageRepositoryOf(name) ?? name })
  if (missing.length === 0) return
  const names = missing.map(({ kind, value }) => `${kind} ${value}`).join(', ')
  throw new TaskError(
    `the stack ${stack} does not own ${names} on ${node.hostname}: use another name, or deploy again after an admin has run: ${grantCommand(stack, missing)}`,
  )
}
