/** The release that brought the defaults of `skep deploy`. Older managers would neither apply nor keep them. */
export const defaultsSince = '0.5.0'

/** The release from which a stack with the defaults is never worse off than under Compose. */
export const composeRuleSince = '0.6.0'

/** Tells users what the defaults mean for a stack as a whole. */
export const stackDefaultsText =
  'a failed deployment is rolled back, and what you delete from the Compose file is removed, except data'
