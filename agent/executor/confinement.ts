import { messageOf } from '#base/errors.js'
import { grantCommand, imageRepositoryOf, patternOfTemplate, type Grant } from '#model/access/grant.js'
import { parseReference, type Reference } from '#model/images/image-reference.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { Task } from '#model/task.js'
import { fillIn, taskTemplateValues, type TemplateNode } from '#model/services/task-template-values.js'
import { loginFor } from '#model/images/registry-login.js'
import { containerSpec } from './container-spec.js'
import { TaskError } from './controller.js'

/** What this node knows about the origin of its volumes and images. */
export interface LocalOwners {
  /** Undefined if there is no such volume. */
  volumeLabels(name: string): Readonly<Record<string, string>> | undefined
  /** Whether the image is here, and was neither pulled nor pushed under this name. */
  isLocalImage(name: string): boolean
  /** Rejects unless the registry gives the image for this `X-Registry-Auth`, or has once given it to the stack. */
  checkMayPull(stack: string, image: Reference, auth: string | undefined, signal: AbortSignal): Promise<void>
}

/** Throws `TaskError` if a deployer's task would get a volume or an image that is not its stack's. */
export function checkConfinement(task: Task, node: TemplateNode, owners: LocalOwners | undefined): void {
  if (!task.confinement) return
  if (!owners) throw new TaskError('this node cannot tell whose volumes and images it has')
  const { stack, exemptVolumes } = task.confinement
  const values = taskTemplateValues(task, node)
  const missing: Grant[] = []
  let warning = ''
  for (const source of sourcesOf(task, 'volume').filter((one) => !exemptVolumes.includes(one))) {
    const labels = owners.volumeLabels(fillIn(source, values))
    if (!labels || labels[stackLabel] === stack) continue
    missing.push({ kind: 'volume', value: patternOfTemplate(source, values.Service.Name) ?? source })
    if (stackLabel in labels) warning = ' (WARNING: this gives access to a volume of another stack)'
  }
  for (const name of imagesToCheck(task))
    if (owners.isLocalImage(fillIn(name, values)))
      missing.push({ kind: 'image', value: imageRepositoryOf(name) ?? name })
  if (missing.length === 0) return
  const names = missing.map(({ kind, value }) => `${kind} ${value}`).join(', ')
  throw new TaskError(
    `the stack ${stack} does not own ${names} on ${node.hostname}: use another name, or deploy again after an admin has run${warning}: ${grantCommand(stack, missing)}`,
  )
}

/**
 * Throws `TaskError` unless a deployer's task could pull its images itself. This node or its peers may have them only
 * through the login of another stack.
 */
export async function checkImageLogins(
  task: Task,
  owners: LocalOwners | undefined,
  signal: AbortSignal,
): Promise<void> {
  if (!task.confinement || !owners) return
  const { stack } = task.confinement
  for (const name of imagesToCheck(task)) {
    try {
      await owners.checkMayPull(stack, parseReference(name), loginFor(containerSpec(task), name), signal)
    } catch (thrown) {
      signal.throwIfAborted()
      const command = grantCommand(stack, [{ kind: 'image', value: imageRepositoryOf(name) ?? name }])
      throw new TaskError(
        `No such image: ${name}: ${messageOf(thrown)}. Deploy with a login (--with-registry-auth, or the variable DOCKER_AUTH_CONFIG of a followed stack), or use a node's copy after an admin has run: ${command}`,
      )
    }
  }
}

function imagesToCheck(task: Task): string[] {
  const images = [containerSpec(task).image, ...sourcesOf(task, 'image')]
  return images.filter((name) => !task.confinement?.exemptImages.includes(name))
}

function sourcesOf(task: Task, type: string): string[] {
  return containerSpec(task).mounts.flatMap((mount) => (mount.type === type && mount.source) || [])
}
