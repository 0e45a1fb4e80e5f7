import { shortId } from '#base/short-id.js'
import { splitReference } from './image-reference.js'
import { isSameImageName, pinnedIdsOf } from './pinned-image.js'
import type { ServiceSpec } from '../service.js'

export interface ImageChange {
  /** What differs: the name, the registry's digest for the same name, or the local build for it. */
  kind: 'name' | 'digest' | 'build'
  text: string
}

/** Undefined if the image stays, or if the user has named the new one, which they have not in a rollback. */
export function findImageChange(old: ServiceSpec, next: ServiceSpec, isRollback: boolean): ImageChange | undefined {
  const [before, after] = [imageOf(old), imageOf(next)]
  if (!isSameImageName(before.name, after.name))
    return isRollback
      ? { kind: 'name', text: `${next.name} changes its image from ${before.name} to ${after.name}` }
      : undefined
  if (before.id === after.id || before.id === '' || after.id === '') return undefined
  return {
    kind: after.isLocal ? 'build' : 'digest',
    text: `${next.name} changes its image ${after.name} from build ${shortId(before.id)} to ${shortId(after.id)}`,
  }
}

function imageOf({ task }: ServiceSpec): { name: string; id: string; isLocal: boolean } {
  const { name, tag, digest } = splitReference(task.container?.image ?? '')
  const [pinned] = pinnedIdsOf(task)
  return { name: tag === '' ? name : `${name}:${tag}`, id: pinned ?? digest, isLocal: pinned !== undefined }
}
