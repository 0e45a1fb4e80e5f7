import { readInRoot } from '../../containers/files/rootfs-path.js'
import { resolveUser } from '../../runtime/bundle/user.js'

/** Docker's limit, because some programs store ids as signed numbers. */
const idMax = 0x7fff_ffff

export interface Owner {
  uid: number
  gid: number
}

/**
 * The owner `user[:group]` of files in an image, as in BuildKit: a number alone is also the group's, a name alone has
 * the user's main group, and a name that the image does not know means root. Such names are added to `unknown`.
 */
export function ownerIn(root: string, spec: string, unknown: string[] = []): Owner {
  const colon = spec.indexOf(':')
  const user = colon < 0 ? spec : spec.slice(0, colon)
  const group = colon < 0 ? undefined : spec.slice(colon + 1)
  const owner = userOwner(root, user, unknown)
  return group === undefined || group === '' ? owner : { ...owner, gid: groupId(root, group, unknown) }
}

function userOwner(root: string, user: string, unknown: string[]): Owner {
  const id = user === '' ? 0 : idOf(user)
  if (id !== undefined) return { uid: id, gid: id }
  try {
    const { uid, gid } = resolveUser(user, readInRoot(root, '/etc/passwd'), '')
    return { uid, gid }
  } catch {
    unknown.push(user)
    return { uid: 0, gid: 0 }
  }
}

function groupId(root: string, group: string, unknown: string[]): number {
  const id = idOf(group)
  if (id !== undefined) return id
  try {
    return resolveUser(`0:${group}`, '', readInRoot(root, '/etc/group')).gid
  } catch {
    unknown.push(group)
    return 0
  }
}

function idOf(text: string): number | undefined {
  if (text === 'root') return 0
  return /^\d{1,10}$/.test(text) && Number(text) <= idMax ? Number(text) : undefined
}
