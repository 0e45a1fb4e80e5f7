/** The images and volumes that a prune has to leave on a node, because tasks of services may need them there later. */
export interface ServiceNeeds {
  /** The volumes that were asked about and that a service mounts. */
  volumes: string[]
  /** As services name them. */
  images: string[]
  /** True only if the automatic cleanup has asked, and may remove the other images of services now. */
  allowsCleanup?: boolean
  /** Absent if no stack is protected. */
  protection?: VolumeProtection
  /**
   * For each volume that was asked about, a service whose present spec names it. It leaves out a volume that the swarm knows
   * on another node too, because a user has to remove one of the two.
   */
  users?: { services: Record<string, string> }
  /**
   * Those that no service mounts any more, and whose default standby copy is about to go. Its node would keep that copy as
   * an old one if the original went first.
   */
  copied?: { volumes: string[] }
}

/** The volumes that nobody may remove. Only a node knows the stack in a volume's label. */
export interface VolumeProtection {
  /** The protected stacks. */
  stacks: string[]
  /** For each volume that was asked about, a protected stack that mounts it. */
  mounted: Record<string, string>
}

/** The images and volumes that a node leaves in a prune. */
export interface PruneLimits extends ServiceNeeds {
  /** Set if no manager has answered, so that all volumes count as needed. */
  unanswered?: true
}
