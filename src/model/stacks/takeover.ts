import { complete, listOf, text } from '../schema/json-check.js'
import { stackLabel } from './stack.js'

export const projectLabel = 'com.docker.compose.project'
/** On an anonymous volume that a stack has inherited from its project: the path in the container. */
export const inheritedPathLabel = 'skep.inherited-path'

export const isAnonymousName = (volume: string): boolean => /^[0-9a-f]{64}$/.test(volume)

/** The labels in the mount of such a volume, by which later deployments know it. */
export function labelsOfInherited(stack: string): Record<string, string> {
  return { [stackLabel]: stack, [projectLabel]: stack }
}

/** The changes that `skep stack deploy` is about to make on a host, to replace a project with the stack of its name. */
export interface TakeoverRequest {
  /** The ids of the containers that tasks replace. */
  Containers: string[]
  /** The names of the host's networks that networks of the swarm replace. */
  Networks: string[]
  /** The ids of the containers that have to be restarted once others have new addresses. */
  Proxies: string[]
  /** The names of the volumes that become the stack's own. */
  Volumes: string[]
}

const names = listOf(text)
export const takeoverRequest = complete<TakeoverRequest>({
  Containers: names,
  Networks: names,
  Proxies: names,
  Volumes: names,
})

export interface TakeoverEnd {
  /** The steps that have failed for good. */
  Errors: string[]
}
