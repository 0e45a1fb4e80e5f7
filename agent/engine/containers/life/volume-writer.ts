import { lstatSync } from 'node:fs'
import { insideId, type FileOwner, type IdMapping } from '#model/containers/id-mapping.js'
import { resolveUser } from '../../runtime/bundle/user.js'
import { resolveInRoot } from '../../snapshot/resolve-in-root.js'
import type { Container } from '../container.js'
import type { MountRecord } from '../container-record.js'
import { readInRoot } from '../files/rootfs-path.js'

/**
 * Finds the user who will write to a volume. That is the container's user, but root mostly changes to the owner of the mount
 * point in the image. Undefined if both are root. With `mapping`, `rootfs` shows the owners as the host has them.
 */
export function findWriter(
  { record }: Container,
  { destination }: MountRecord,
  rootfs: string,
  mapping: IdMapping | undefined,
): FileOwner | undefined {
  const user = resolveUser(
    record.config.User ?? '',
    readInRoot(rootfs, '/etc/passwd'),
    readInRoot(rootfs, '/etc/group'),
  )
  if (user.uid !== 0) return { uid: user.uid, gid: user.gid }
  const stat = lstatSync(resolveInRoot(rootfs, destination), { throwIfNoEntry: false })
  if (!stat) return undefined
  const uid = mapping ? insideId(mapping.uids, stat.uid) : stat.uid
  return uid === 0 ? undefined : { uid, gid: mapping ? insideId(mapping.gids, stat.gid) : stat.gid }
}
