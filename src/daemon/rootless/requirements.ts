import { readFileSync } from 'node:fs'
import { userInfo } from 'node:os'
import { errnoOf, internal, messageOf } from '#base/errors.js'
import { readSysctl } from '#engine/kernel/sysctl.js'
import { findProgram } from '#engine/runtime/programs.js'
import { hostPrograms, installAdvice } from '#model/hosts/host-programs.js'
import { freeIds, idRangesOf, parseSubordinateIds } from '#model/containers/subordinate-ids.js'
import type { IdRange } from '#model/containers/id-mapping.js'
import { describeLack, notInstalled, type HostLack } from '../host-lack.js'

/** The programs that make and enter the namespaces of a daemon without root, with their packages. */
const packages = {
  newuidmap: hostPrograms.uidmap,
  newgidmap: hostPrograms.uidmap,
  unshare: hostPrograms.utilLinux,
  nsenter: hostPrograms.utilLinux,
  setsid: hostPrograms.utilLinux,
} as const

/**
 * The programs that can connect the namespace with the host's network. The first is preferred: it opens ports on
 * command, and keeps them while no daemon runs.
 */
const routerPrograms = ['slirp4netns', 'pasta'] as const
export type RouterProgram = (typeof routerPrograms)[number]

export interface RootlessMeans {
  router: { program: RouterProgram; path: string }
  programs: Record<keyof typeof packages, string>
  /** The users and groups of the namespace. Its root is the user who starts the daemon. */
  uids: IdRange[]
  gids: IdRange[]
}

/** Throws `internal` with the missing parts. */
export async function requireMeans(env: NodeJS.ProcessEnv): Promise<RootlessMeans> {
  const { missing, means } = await findMeans(env)
  if (means) return means
  throw internal(
    `skepd was started by ${userInfo().username}, not by root, and this host lacks what that needs:\n${missing.map((lack) => `  - ${describeLack(lack)}`).join('\n')}`,
  )
}

/** Unless a part is missing, there are `means`. */
export async function findMeans(
  env: NodeJS.ProcessEnv,
  { subuid, subgid } = { subuid: '/etc/subuid', subgid: '/etc/subgid' },
): Promise<{ missing: HostLack[]; means?: RootlessMeans }> {
  const missing: HostLack[] = []
  const programs: Record<string, string> = {}
  for (const [name, from] of Object.entries(packages)) {
    const path = await findProgram(name, env)
    if (path === undefined) missing.push(notInstalled(name, installAdvice(from)))
    else programs[name] = path
  }
  let router: RootlessMeans['router'] | undefined
  for (const program of routerPrograms) {
    const path = await findProgram(program, env)
    if (path !== undefined) router ??= { program, path }
  }
  if (!router)
    missing.push({
      part: 'slirp4netns or pasta',
      fault: 'neither is installed',
      remedy: installAdvice(hostPrograms.router),
    })
  const { uid, gid, username } = userInfo()
  const ranges = (path: string, option: string): IdRange[] => {
    try {
      const [all, owners] = [parseSubordinateIds(readList(path), path), [username, String(uid)]]
      if (all.some(({ owner }) => owners.includes(owner))) return idRangesOf(all, owners, path)
      const first = freeIds(all, 65_536)
      const remedy = `add them with "usermod ${option} ${first}-${first + 65_535} ${username}" as root`
      missing.push({ part: path, fault: `has no ids for ${username}`, isPredicate: true, remedy })
    } catch (thrown) {
      missing.push({ part: 'subordinate ids', fault: messageOf(thrown) })
    }
    return []
  }
  const [uids, gids] = [ranges(subuid, '--add-subuids'), ranges(subgid, '--add-subgids')]
  if (!router || missing.length > 0) return { missing }
  const found = programs as RootlessMeans['programs']
  return { missing, means: { router, programs: found, uids: behindRoot(uid, uids), gids: behindRoot(gid, gids) } }
}

/** The user becomes root, and the subordinate ids follow from 1 on, as with Podman and RootlessKit. */
export function behindRoot(own: number, others: readonly IdRange[]): IdRange[] {
  return [{ inside: 0, outside: own, count: 1 }, ...others.map((range) => ({ ...range, inside: range.inside + 1 }))]
}

function readList(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch (thrown) {
    if (errnoOf(thrown) === 'ENOENT') return ''
    throw thrown
  }
}

const forbidding = [
  ['user/max_user_namespaces', '0', '28633'],
  ['kernel/unprivileged_userns_clone', '0', '1'],
  ['kernel/apparmor_restrict_unprivileged_userns', '1', '0'],
] as const

/** The setting with which this host forbids user namespaces to ordinary users, and how to change it. */
export function namespaceRemedy(read: (name: string) => string | undefined = readSysctl): string {
  const found = forbidding.find(([name, value]) => read(name) === value)
  if (!found) return ''
  const [name, value, allowing] = found
  const setting = name.replaceAll('/', '.')
  return `; this host forbids it with ${setting}=${value}: as root, write "${setting}=${allowing}" into /etc/sysctl.d/60-skep.conf and run "sysctl --system"`
}
