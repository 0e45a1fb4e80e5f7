import { splitReference } from './image-reference.js'

/** The first release whose daemons know planned builds, and restarts that keep the image. */
export const approvedBuildsSince = '0.4.0'

const suffix = '.skep-plan'
const tagLengthMax = 128

/**
 * The name of a build that is only planned: `web:2.skep-plan` for `web:2`. No service or container finds it by the
 * image's name until it is tagged with that. It is in the same repository, so the same grant covers it.
 */
export function plannedNameOf(image: string): string {
  const { name, tag } = splitReference(image)
  return `${name}:${(tag || 'latest').slice(0, tagLengthMax - suffix.length)}${suffix}`
}
