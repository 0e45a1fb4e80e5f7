import { customRandom } from 'nanoid'
import type { Rng } from './rng.js'

/** Ids as an argument. They are created before proposing, never while applying. */
export interface IdSource {
  /** A cluster object's id: 25 characters of base 36, as Swarm mode prints them. */
  objectId(): string
  /** A container's, image build's or exec's id: 64 hexadecimal characters. */
  hexId(): string
}

/** Creates ids with a generator: unguessable with the system's, repeatable with a seeded one. */
export function idSource(rng: Rng): IdSource {
  const bytes = (count: number): Uint8Array => {
    const random = new Uint8Array(count)
    for (let at = 0; at < count; at++) random[at] = rng.below(256)
    return random
  }
  const randomHex = customRandom('0123456789abcdef', 64, bytes)
  return {
    objectId: customRandom('0123456789abcdefghijklmnopqrstuvwxyz', 25, bytes),
    // The first 12 characters are a container's host name. Resolvers take a name of only digits for an address.
    hexId: () => randomHex().replace(/^\d(?=\d{11})/, 'a'),
  }
}

/** Brands a primitive type, so that swapped arguments do not compile. */
export type Brand<T, Name extends string> = T & { readonly __brand: Name }
