/** Whether `pinned` is `image` with a digest, as `web:latest@sha256:...` is for `web` and for `web:latest`. */
export function isPinnedForm(pinned: string, image: string): boolean {
  return !image.includes('@') && [`${image}@`, `${image}:latest@`].some((start) => pinned.startsWith(start))
}

/** The warning for a service that keeps its digest because the registry did not give the current one. */
export function keptDigestWarning(service: string, image: string): string {
  return `the registry did not return the digest of image ${image}, so ${service} keeps its current image. To get a newer build, try again later or use another tag`
}
