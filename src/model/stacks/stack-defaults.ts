/** Tells users what the defaults mean for a stack as a whole. */
export const stackDefaultsText =
  'a failed deployment is rolled back, and what you delete from the Compose file is removed, except data'
