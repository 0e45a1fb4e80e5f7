import { kindOf } from '#base/errors.js'
import type { PathState } from '#model/data/path-gap.js'
import type { Context } from '../context.js'

/** Asks whether a node has this local path too, and whether it is empty there. Undefined if the daemon cannot say. */
export function examineOnHost(api: Context['api'], nodeId: string, path: string): Promise<PathState | undefined> {
  // The API takes only absolute paths, and a Windows path is missing on every node anyway.
  return api.nodes.examinePath(nodeId, path.startsWith('/') ? path : `/${path}`).catch(unlessRefused)
}

/** Docker's engine, an authorization plugin, or a manager that has lost its swarm. */
export function unlessRefused(thrown: unknown): undefined {
  if (['notFound', 'unsupported', 'forbidden', 'unavailable', 'deadline'].includes(kindOf(thrown))) return undefined
  throw thrown
}
