/** What a prune has to leave on a node, because tasks of services may need it there later. */
export interface ServiceNeeds {
  /** Of the volumes that were asked about, those that a service mounts. */
  volumes: string[]
  /** As services name them. */
  images: string[]
}

/** What a node leaves in a prune. */
export interface PruneLimits extends ServiceNeeds {
  /** Set if no manager has answered, so that all volumes count as needed. */
  unanswered?: true
}
