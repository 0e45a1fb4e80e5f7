import type { Duplex } from 'node:stream'
import { splitReference } from '#model/images/image-reference.js'
import { isSameImageName } from '#model/images/pinned-image.js'

/*
 * For an image that no registry has, `docker service update --image` sends the same spec as `docker service scale`: the
 * bare tag. Only the request before it differs, which asks for the registry's digest on the same connection.
 */

/** A client writes the service right after its look-up. */
const validForMs = 10_000

const lastLookUps = new WeakMap<Duplex, { image: string; atMs: number }>()

/** Records that `GET /distribution` was answered on a connection. */
export function recordLookUp(connection: Duplex, image: string, nowMs: number): void {
  lastLookUps.set(connection, { image, atMs: nowMs })
}

/** Whether the image was just looked up on this connection. A look-up counts for one write. */
export function takeLookUp(connection: Duplex, image: string, nowMs: number): boolean {
  const last = lastLookUps.get(connection)
  lastLookUps.delete(connection)
  const { name, tag } = splitReference(image)
  return (
    last !== undefined && nowMs - last.atMs <= validForMs && isSameImageName(last.image, tag ? `${name}:${tag}` : name)
  )
}
