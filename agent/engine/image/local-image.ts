import { parseReference, repositoryOf } from '#model/images/image-reference.js'
import type { ImageStore } from './image-store.js'

/** Whether this host has the image, and has neither pulled it from the name's repository nor pushed it there. */
export function isLocalImage(store: ImageStore, name: string): boolean {
  const record = store.lookUp(name)
  if (!record) return false
  if (store.isIdReference(name)) return true
  const repository = repositoryOf(parseReference(name))
  return !store.namesLeadingTo(record.id).some((one) => one.digest && repositoryOf(one) === repository)
}
