import type { Metadata } from '@grpc/grpc-js'
import type { Actor } from '#model/access/actor.js'

const kindKey = 'skep-actor'
/** Binary, because a certificate may have any character in its name. */
const nameKey = 'skep-actor-name-bin'
const stackKey = 'skep-actor-stack'
/** X.509 allows 64 characters in a common name. */
const nameLengthMax = 256

export function writeActor(metadata: Metadata, actor: Actor): void {
  metadata.set(kindKey, actor.kind)
  if ('name' in actor && actor.name !== undefined)
    metadata.set(nameKey, Buffer.from(actor.name.slice(0, nameLengthMax)))
  if (actor.kind === 'follower') metadata.set(stackKey, actor.stack)
}

/** Undefined if the call names no client, or a kind that this release does not know. */
export function readActor(metadata: Metadata): Actor | undefined {
  const kind = metadata.get(kindKey)[0]
  const name = (metadata.get(nameKey)[0]?.toString() ?? '').slice(0, nameLengthMax)
  if (kind === 'socket') return { kind, ...(name !== '' && { name }) }
  if (kind === 'follower' && (name === 'git' || name === 'image'))
    return { kind, name, stack: metadata.get(stackKey)[0]?.toString() ?? '' }
  return kind === 'tls' || kind === 'user' ? { kind, name } : undefined
}
