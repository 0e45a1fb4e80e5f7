/** How long a stack lives after its last deployment. */
export interface Lifetime {
  /** 0 is for ever. */
  durationMs: number
  removesVolumes: boolean
}

/** The lifetime that a stack got with its last deployment. */
export interface StackLifetime extends Lifetime {
  /** Otherwise a deployment has named it, and later ones keep it. */
  isFromGrant: boolean
  expiresAtMs: number
  /** The stack is removed, and nodes may still have volumes that go with it. */
  hasEnded: boolean
}
