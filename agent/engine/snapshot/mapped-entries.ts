import { invalid } from '#base/errors.js'
import type { TarEntry } from '#base/tar/header.js'
import { hostId, insideId, rootOwner, type IdMapping } from '#model/containers/id-mapping.js'

/**
 * Converts entries of archives for files that are seen from the host while they belong to the users of a user namespace.
 * Archives have the owners that the namespace's programs see.
 */

const capabilityName = 'security.capability'
/** `struct vfs_ns_cap_data` of linux/capability.h: the older version lacks the root user's id at the end. */
const capabilityBytes = { withoutRoot: 20, withRoot: 24 }
const capabilityVersion = { withoutRoot: 2, withRoot: 3 }
const versionAt = 3

/** The entry as the namespace's programs see it. */
export function entryInside(entry: TarEntry, users: IdMapping): TarEntry {
  const capability = entry.xattrs.get(capabilityName)
  return {
    ...entry,
    uid: insideId(users.uids, entry.uid),
    gid: insideId(users.gids, entry.gid),
    ...(capability && { xattrs: new Map(entry.xattrs).set(capabilityName, withoutRoot(capability, users)) }),
  }
}

/** The entry as the host sees it. Throws `invalid` for an owner that the namespace does not have. */
export function entryOnHost(entry: TarEntry, users: IdMapping): TarEntry {
  const [uid, gid] = [hostId(users.uids, entry.uid), hostId(users.gids, entry.gid)]
  if (uid === undefined || gid === undefined)
    throw invalid(`Container ID ${uid === undefined ? entry.uid : entry.gid} cannot be mapped to a host ID`)
  const capability = entry.xattrs.get(capabilityName)
  return {
    ...entry,
    uid,
    gid,
    ...(capability && { xattrs: new Map(entry.xattrs).set(capabilityName, withRoot(capability, users)) }),
  }
}

/** Capabilities that count for the namespace. Others stay as they are, which gives them no more power. */
function withoutRoot(value: Buffer, users: IdMapping): Buffer {
  const { uid } = rootOwner(users)
  if (value.length !== capabilityBytes.withRoot || value.readUInt32LE(capabilityBytes.withoutRoot) !== uid) return value
  const short = Buffer.from(value.subarray(0, capabilityBytes.withoutRoot))
  short[versionAt] = capabilityVersion.withoutRoot
  return short
}

function withRoot(value: Buffer, users: IdMapping): Buffer {
  if (value.length !== capabilityBytes.withoutRoot) return value
  const long = Buffer.alloc(capabilityBytes.withRoot)
  value.copy(long)
  long[versionAt] = capabilityVersion.withRoot
  long.writeUInt32LE(rootOwner(users).uid, capabilityBytes.withoutRoot)
  return long
}
