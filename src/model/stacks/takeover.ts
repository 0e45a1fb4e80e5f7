import { complete, listOf, text } from '../schema/json-check.js'

/** What `skep stack deploy` is about to change on a host, to put a stack in the place of the project of that name. */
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
