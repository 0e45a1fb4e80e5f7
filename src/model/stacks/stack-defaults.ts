/** The release that brought the defaults of `skep deploy`. Older managers would neither apply nor keep them. */
export const defaultsSince = '0.5.0'
