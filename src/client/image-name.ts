import { invalid } from '#base/errors.js'

/** The parts of `host:5000/name:tag@sha256:...`. Missing ones are empty. */
export function splitReference(reference: string): { name: string; tag: string; digest: string } {
  const at = reference.indexOf('@')
  const digest = at < 0 ? '' : reference.slice(at + 1)
  const rest = at < 0 ? reference : reference.slice(0, at)
  const colon = rest.lastIndexOf(':')
  // A colon before a slash belongs to the registry's port.
  if (colon < 0 || rest.indexOf('/', colon) >= 0) return { name: rest, tag: '', digest }
  return { name: rest.slice(0, colon), tag: rest.slice(colon + 1), digest }
}

/** The same for an image to pull or push. Throws `invalid` for an empty name. */
export function namedReference(reference: string): ReturnType<typeof splitReference> {
  const parts = splitReference(reference)
  if (parts.name === '') throw invalid('invalid reference format')
  return parts
}

/** Adds `:latest` if there is neither a tag nor a digest. */
export function familiarName(reference: string): string {
  const { tag, digest } = splitReference(reference)
  return tag === '' && digest === '' ? `${reference}:latest` : reference
}
