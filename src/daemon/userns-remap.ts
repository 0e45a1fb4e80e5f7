import { appendFileSync, readFileSync } from 'node:fs'
import { errnoOf, invalid } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { createUserNamespace } from '#engine/containers/user-namespaces.js'
import type { OverlaySnapshotter } from '#engine/snapshot/overlay.js'
import type { IdMapping, IdRange } from '#model/containers/id-mapping.js'
import {
  freeIds,
  idMax,
  idRangesOf,
  parseSubordinateIds,
  type SubordinateIds,
} from '#model/containers/subordinate-ids.js'

/** Docker's user for `--userns-remap default`. Only its name is used, so it needs no account. */
const defaultUser = 'dockremap'
/** As many ids as useradd(8) gives each user. */
const defaultCount = 65_536

/** The owner of the ids for `--userns auto`. */
const ownUser = 'skep'
const ownCount = 4096 * 65_536
/** The end of systemd's ranges ("Users, Groups, UIDs and GIDs on systemd Systems"). */
const ownFirst = 0x7000_0000

/** The host's lists of users and of their subordinate ids. */
export interface UserFilePaths {
  passwd: string
  group: string
  subuid: string
  subgid: string
}

const systemFiles: UserFilePaths = {
  passwd: '/etc/passwd',
  group: '/etc/group',
  subuid: '/etc/subuid',
  subgid: '/etc/subgid',
}

/** Parses `--userns-remap`: a name or number, and a group after a colon. Throws `invalid` with Docker's text. */
export function parseRemap(setting: string): { user: string; group: string } {
  const [user = '', group, ...more] = setting.split(':')
  if (user === '' || group === '' || more.length > 0)
    throw invalid(`Invalid user/group specification in --userns-remap: ${JSON.stringify(setting)}`)
  return { user: user === 'default' ? defaultUser : user, group: group ?? (user === 'default' ? defaultUser : user) }
}

/**
 * The users of containers for a setting that is not empty. Undefined for root, which means the host's users. `default`
 * takes free ids for its user if it has none. Throws `invalid` if a user has no subordinate ids.
 */
export function remappedUsers(setting: string, files: UserFilePaths = systemFiles): IdMapping | undefined {
  const { user, group } = parseRemap(setting)
  const users = namesOf(user, files.passwd)
  if (users.includes('root') || users.includes('0')) return undefined
  if (setting === 'default') for (const path of [files.subuid, files.subgid]) reserveIds(path, user, defaultCount)
  // Both files have names of users (subgid(5)). Older versions of Docker wanted the group's in the second.
  return {
    uids: rangesIn(files.subuid, users),
    gids: rangesIn(files.subgid, users, namesOf(group, files.group)),
  }
}

/** A name with its number, or a number with its name: the files may have either. */
function namesOf(name: string, path: string): string[] {
  const line = readList(path)
    .split('\n')
    .map((one) => one.split(':'))
    .find(([known = '', , id = '']) => name === known || name === id)
  const [known = name, , id = name] = line ?? []
  return [...new Set([name, known, id])]
}

function rangesIn(path: string, names: readonly string[], otherwise: readonly string[] = []): IdRange[] {
  const all = parseSubordinateIds(readList(path), path)
  const has = (owners: readonly string[]): boolean => all.some(({ owner }) => owners.includes(owner))
  return idRangesOf(all, !has(names) && has(otherwise) ? otherwise : names, path)
}

/**
 * The ids for containers with users of their own: the ids of the user `skep`, who needs no account. If there are none
 * yet, takes ids for 4,096 containers, where neither useradd(8) nor systemd gives any away. Throws `invalid`.
 */
export function ownIds(files: UserFilePaths = systemFiles): { uids: SubordinateIds[]; gids: SubordinateIds[] } {
  const idsIn = (path: string): SubordinateIds[] => {
    reserveIds(path, ownUser, ownCount, ownFirst)
    return parseSubordinateIds(readList(path), path).filter(({ owner }) => owner === ownUser)
  }
  return { uids: idsIn(files.subuid), gids: idsIn(files.subgid) }
}

/** Adds a range for a user without any. */
function reserveIds(path: string, user: string, count: number, from?: number): void {
  const text = readList(path)
  const all = parseSubordinateIds(text, path)
  if (all.some(({ owner }) => owner === user)) return
  const first = freeIds(all, count, from)
  if (first + count - 1 > idMax) throw invalid(`${path} has no room for ${count} ids of ${user}: add a shorter range`)
  const newline = text === '' || text.endsWith('\n') ? '' : '\n'
  appendFileSync(path, `${newline}${user}:${first}:${count}\n`, { mode: 0o644 })
}

function readList(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch (thrown) {
    if (errnoOf(thrown) === 'ENOENT') return ''
    throw thrown
  }
}

/**
 * The users of containers by the daemon's setting, after a check that this host can do it. Undefined for the host's own.
 * Throws `invalid` or `internal` with the remedy.
 */
export async function openRemap(
  setting: string,
  given: { snapshots: OverlaySnapshotter; execRoot: string; log: Logger },
): Promise<IdMapping | undefined> {
  if (setting === '') return undefined
  const mapping = remappedUsers(setting)
  if (!mapping) {
    given.log.warn('root cannot be remapped to itself: containers have the users of this host')
    return undefined
  }
  using namespace = await createUserNamespace(mapping, given.execRoot)
  await given.snapshots.checkUsers(namespace)
  return mapping
}
