import { readFileSync } from 'node:fs'

let known: boolean | undefined

/**
 * Whether this process is in a user namespace (user_namespaces(7)). Its root then lacks rights over the host: it cannot
 * make device files, and overlayfs keeps its marks in other attributes.
 */
export function isInUserNamespace(): boolean {
  return (known ??= !mapsAllUsers(readFileSync('/proc/self/uid_map', 'utf8')))
}

/** The highest id of a namespace whose ids begin with 0, from the text of its `uid_map` or `gid_map`. */
export function lastId(idMap: string): number {
  const ends = idMap.split('\n').map((line) => {
    const [inside = 0, , count = 0] = line.trim().split(/\s+/).map(Number)
    return inside + count - 1
  })
  return Math.max(...ends)
}

/** Whether the text of `uid_map` belongs to the initial user namespace. */
export function mapsAllUsers(uidMap: string): boolean {
  return /^\s*0\s+0\s+4294967295\s*$/.test(uidMap)
}
