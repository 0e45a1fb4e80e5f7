/** What the members of clusters, and replicas with a volume each, mean for the work on a node. */
export interface NodeMembersJson {
  /** What a drain would do to them, if that needs the user's attention. */
  DrainWarnings: string[]
  /** One sentence for each that a drain has yet to stop, except those that leave with their volumes. */
  Undrained: string[]
  /** Why the host may not go down now. */
  HostWaits: HostWaitJson[]
  /** One text for each task, of any service, that a drain leaves running with its paths. Absent if there are none. */
  Held?: string[]
}

export interface HostWaitJson {
  /** The names of the cluster's services. */
  Services: string[]
  /** False for replicas with a volume each that are not declared a cluster. */
  IsCluster: boolean
  /** Whether the node alone has more members than may be away, so that waiting does not help. */
  IsCrowded: boolean
  Reason: string
}

/** The way to stop members although the budget does not allow it. */
export const proceedRemedy = (service: string): string => `"skep service proceed ${service}" overrides that`
