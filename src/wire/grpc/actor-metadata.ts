import type { Metadata } from '@grpc/grpc-js'
import type { Actor } from '#model/access/actor.js'

const kindKey = 'skep-actor'
/** Binary, because a certificate may have any character in its name. */
const nameKey = 'skep-actor-name-bin'
/** X.509 allows 64 characters in a common name. */
const nameLengthMax = 256

export function writeActor(metadata: Metadata, actor: Actor): void {
  metadata.set(kindKey, actor.kind)
  if ('name' in actor) metadata.set(nameKey, Buffer.from(actor.name.slice(0, nameLengthMax)))
}

/** Undefined if the call names no client, or a kind that this release does not know. */
export function readActor(metadata: Metadata): Actor | undefined {
  const kind = metadata.get(kindKey)[0]
  if (kind === 'socket') return { kind }
  if (kind !== 'tls' && kind !== 'user') return undefined
  return { kind, name: (metadata.get(nameKey)[0]?.toString() ?? '').slice(0, nameLengthMax) }
}
