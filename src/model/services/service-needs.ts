/** The images and volumes that a prune has to leave on a node, because tasks of services may need them there later. */
export interface ServiceNeeds {
  /** The volumes that were asked about and that a service mounts. */
  volumes: string[]
  /** As services name them. */
  images: string[]
  /** True only if the automatic cleanup has asked, and may remove the other images of services now. */
  allowsCleanup?: boolean
}

/** The images and volumes that a node leaves in a prune. */
export interface PruneLimits extends ServiceNeeds {
  /** Set if no manager has answered, so that all volumes count as needed. */
  unanswered?: true
}
