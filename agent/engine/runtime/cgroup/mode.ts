import { mkdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { mount } from '../../kernel/mount.js'
import { isInUserNamespace } from '../../kernel/own-users.js'
import { errnoOf, messageOf, StatusError } from '#base/errors.js'
import { readIfPresent } from '#sys/files.js'
import { delegatedMode } from './delegated.js'
import { cgroupRoot } from './root.js'

/** The set-up of cgroups on this host. `isForbidden` is set if this process may not make any. */
export type CgroupMode = { isForbidden?: true } & (
  | {
      version: 2
      controllers: readonly string[]
      /** The group that has all others of this process: `/` unless it is in a user namespace. */
      root?: string
    }
  /**
   * `hierarchies`: the directory of each controller's hierarchy. `unified`: another hierarchy without controllers, in
   * which runtimes also create groups.
   */
  | { version: 1; hierarchies: ReadonlyMap<string, string>; unified?: string }
)

interface CgroupMount {
  folder: string
  type: 'cgroup' | 'cgroup2'
  options: string[]
}

/** The kernel's data for `planCgroups`. */
export interface CgroupFacts {
  /** The text of /proc/self/mountinfo. */
  mountInfo: string
  /** The text of /proc/cgroups. */
  controllers: string
  /** `cgroup.controllers` of a cgroup2 mount beside v1 hierarchies. Empty if there is none. */
  unifiedControllers: string
}

/**
 * The mode, and the v1 hierarchies to mount first: if a `unified` mount beside v1 hierarchies still has controllers,
 * crun does not work until they have their own hierarchies. Throws `internal` if no cgroups are mounted.
 */
export function planCgroups(facts: CgroupFacts): { mode: CgroupMode; toMount: string[] } {
  const mounts = parseCgroupMounts(facts.mountInfo)
  const v2 = mounts.find((one) => one.type === 'cgroup2' && one.folder === cgroupRoot)
  if (v2)
    return {
      mode: { version: 2, controllers: facts.unifiedControllers.split(/\s+/).filter((name) => name !== '') },
      toMount: [],
    }
  const names = new Set(
    facts.controllers
      .split('\n')
      .filter((line) => line !== '' && !line.startsWith('#'))
      .map((line) => line.split(/\s+/)[0] ?? ''),
  )
  const hierarchies = new Map<string, string>()
  for (const one of mounts) {
    if (one.type !== 'cgroup') continue
    for (const option of one.options)
      if ((names.has(option) || option.startsWith('name=')) && !hierarchies.has(option))
        hierarchies.set(option, one.folder)
  }
  if (hierarchies.size === 0) {
    throw new CgroupMountError(
      `no cgroups are mounted on ${cgroupRoot}`,
      `mount them: mount -t cgroup2 cgroup2 ${cgroupRoot}`,
    )
  }
  const toMount = facts.unifiedControllers.split(/\s+/).filter((name) => name !== '' && !hierarchies.has(name))
  for (const name of toMount) hierarchies.set(name, join(cgroupRoot, name))
  const unified = mounts.find((one) => one.type === 'cgroup2')?.folder
  return { mode: { version: 1, hierarchies, ...(unified !== undefined && { unified }) }, toMount }
}

/** The usual mounts come first. A further one, as in another program's container, may show only a part of its hierarchy. */
function parseCgroupMounts(mountInfo: string): CgroupMount[] {
  const mounts: CgroupMount[] = []
  for (const line of mountInfo.split('\n')) {
    const [before = '', after] = line.split(' - ')
    const [type = '', , superOptions = ''] = (after ?? '').split(' ')
    const folder = before.split(' ')[4] ?? ''
    if (type === 'cgroup' || type === 'cgroup2') mounts.push({ folder, type, options: superOptions.split(',') })
  }
  const isUsual = ({ folder }: CgroupMount): boolean => dirname(folder) === cgroupRoot
  return [...mounts.filter(isUsual), ...mounts.filter((one) => !isUsual(one))]
}

/**
 * Detects the mode and completes a v1 set-up so that an OCI runtime can work. May be repeated. Throws `internal` with
 * the remedy.
 */
export function prepareCgroups(): CgroupMode {
  const plan = planCgroups(readFacts())
  if (isInUserNamespace()) return delegatedMode(plan.mode)
  for (const name of plan.toMount) {
    const target = join(cgroupRoot, name)
    try {
      mkdirSync(target, { recursive: true })
      mount({ source: 'cgroup', target, type: 'cgroup', data: name })
    } catch (thrown) {
      // Another daemon on this kernel may have mounted it first.
      if (errnoOf(thrown) === 'EBUSY') continue
      throw new CgroupMountError(
        `cannot mount the cgroup hierarchy ${name}: ${messageOf(thrown)}`,
        `run as root, or: mount -t cgroup -o ${name} cgroup ${target}`,
        thrown,
      )
    }
  }
  return plan.mode
}

/**
 * Another daemon on this kernel may move a controller from the unified hierarchy to a mount of its own meanwhile. So the
 * mounts are read last, or that controller would be missing from both.
 */
export function readFacts(read: (path: string) => string | undefined = readIfPresent): CgroupFacts {
  const unified = read(join(cgroupRoot, 'cgroup.controllers')) ?? read(join(cgroupRoot, 'unified/cgroup.controllers'))
  return {
    unifiedControllers: unified?.trim() ?? '',
    controllers: read('/proc/cgroups') ?? '',
    mountInfo: read('/proc/self/mountinfo') ?? '',
  }
}

export class CgroupMountError extends StatusError {
  constructor(
    readonly fault: string,
    readonly remedy: string,
    cause?: unknown,
  ) {
    super('internal', `${fault}; ${remedy}`, { cause })
  }
}
