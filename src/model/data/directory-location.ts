import type { NodeId } from '../ids.js'
import type { Meta } from '../object.js'

/**
 * A directory on a node's own disk that a single replica has bound for writing. The record outlives the service and the
 * node, because the data does.
 */
export interface DirectoryLocation {
  /** `directoryLocationPrefix`, followed by the node's id. */
  id: string
  meta: Meta
  /** The source and target of the mount, as `TaskData` has them. */
  source: string
  target: string
  serviceName: string
  nodeId: NodeId
  /** For messages after the node was removed. */
  nodeName: string
  /** The service's data is at `home`. Its last task has started `away` from it. A `former` place has older writes. */
  role: 'home' | 'away' | 'former'
}

/** The start of the ids of a directory's records: those of one service, or without it of all. */
export function directoryLocationPrefix(source: string, serviceName?: string): string {
  return `${JSON.stringify(source)}/${serviceName === undefined ? '' : `${serviceName}/`}`
}
