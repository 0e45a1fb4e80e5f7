/** Values that the build sets. A run from the sources reports `dev`. */
export const version: string = process.env.SKEP_VERSION ?? 'dev'
export const commit: string = process.env.SKEP_COMMIT ?? 'unknown'
