/** Finds the program behind a socket in /proc (proc(5)). `root` is where the host's file system begins. */
import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { basename, join } from 'node:path'
import { orElse } from '#base/or-else.js'

export interface HostProgram {
  pid: number
  name: string
  /** Its working directory. */
  directory: string
  /** The content of /proc/PID/cgroup, which has the id of its container, if any. */
  cgroups: string
  /** The cgroup of its own systemd service, such as `/system.slice/nginx.service`. */
  unitPath: string | undefined
}

/** Looks at the descriptors of all processes. Undefined if the socket's process is gone or hidden. */
export function findProgramOfSocket(root: string, inode: number): HostProgram | undefined {
  const proc = join(root, 'proc')
  const pids = readdirSync(proc).filter((name) => /^\d+$/.test(name))
  const hasSocket = (pid: string): boolean =>
    orElse([], () => readdirSync(join(proc, pid, 'fd'))).some(
      (fd) => orElse('', () => readlinkSync(join(proc, pid, 'fd', fd))) === `socket:[${inode}]`,
    )
  const pid = pids.find(hasSocket)
  if (pid === undefined) return undefined
  const read = (file: string): string => orElse('', () => readFileSync(join(proc, pid, file), 'utf8'))
  // A process chooses its own name, and this one goes into advice that users paste.
  const name = read('comm')
    .trim()
    .replaceAll(/[^\w.-]/g, '_')
  const cgroups = read('cgroup')
  const [, path] = /^\d+:(?:name=systemd)?:(\/system\.slice\/[\w.-]+\.service)$/m.exec(cgroups) ?? []
  return {
    pid: Number(pid),
    name,
    directory: orElse('', () => readlinkSync(join(proc, pid, 'cwd'))),
    cgroups,
    // A program that cron or a CI runner has started is in their unit, and nobody should disable that.
    unitPath: path !== undefined && name !== '' && basename(path).startsWith(name) ? path : undefined,
  }
}

/** Whether systemd starts the service at boot. */
export function isUnitEnabled(root: string, unitPath: string): boolean {
  return existsSync(join(root, 'etc/systemd/system/multi-user.target.wants', basename(unitPath)))
}

/** systemd removes the cgroup of a service that has stopped. With cgroup v1, it has a hierarchy of its own. */
export function isUnitRunning(root: string, unitPath: string): boolean {
  return ['', 'systemd'].some((hierarchy) => existsSync(join(root, 'sys/fs/cgroup', hierarchy, unitPath)))
}
