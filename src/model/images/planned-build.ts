/**
 * A deployment builds under a temporary tag, because later commands roll out whatever an image's name means. The tag is
 * in the image's repository, so the same grant covers it. It keeps the build until the services have its id.
 */
import { splitReference } from './image-reference.js'

const tagLengthMax = 128
const temporaryPattern = /:[\w.-]+\.skep-([0-9a-f]{12})-[0-9a-z]+$/

/** The temporary name of one deployment's build. `key` is random, or names its plan. */
export function temporaryNameOf(image: string, stack: string, key: string): string {
  const { name, tag } = splitReference(image)
  const suffix = `.skep-${builderIdOf(stack)}-${key}`
  return `${name}:${(tag || 'latest').slice(0, tagLengthMax - suffix.length)}${suffix}`
}

/** Stands for a stack in tags, which the deployers of other stacks can read. It is the end of a 64-bit FNV-1a hash. */
export function builderIdOf(stack: string): string {
  let hash = 0xcbf29ce484222325n
  for (const byte of new TextEncoder().encode(stack)) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n)
  return hash.toString(16).padStart(12, '0').slice(-12)
}

/** The `builderIdOf` the stack. Undefined unless the name is from `temporaryNameOf`. */
export function builderOfName(name: string): string | undefined {
  return temporaryPattern.exec(name)?.[1]
}
