import {
  existsSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  rmdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { spawnSync } from 'node:child_process'
import { deleteNetns } from '#engine/kernel/netns.js'
import { eventually } from '../support/eventually.js'

/** Finds everything on the machine that belongs to a lab, by the folder that contains all its paths. */

export interface LabProcess {
  pid: number
  command: string
}

/**
 * Processes whose arguments, working folder or root are in the folder, or that are in one of its network namespaces.
 */
export function processesOf(folder: string): LabProcess[] {
  const namespaces = new Set(netnsFilesOf(folder).map(inodeOf))
  const found: LabProcess[] = []
  for (const entry of readdirSync('/proc')) {
    const pid = Number(entry)
    if (!Number.isInteger(pid) || pid === process.pid) continue
    try {
      const command = readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ').trim()
      // Kernel threads and processes that have ended have no command line.
      if (command === '') continue
      const within = [command, readlinkSync(`/proc/${pid}/cwd`), readlinkSync(`/proc/${pid}/root`)].some((text) =>
        text.includes(`${folder}/`),
      )
      if (within || namespaces.has(statSync(`/proc/${pid}/ns/net`).ino)) found.push({ pid, command })
    } catch {
      // The process ended during the check.
    }
  }
  return found
}

/** Whether this machine runs a daemon that is not in the folder. */
export function anotherDaemonRuns(folder: string): boolean {
  return readdirSync('/proc').some((entry) => {
    if (!/^\d+$/.test(entry)) return false
    try {
      const command = readFileSync(`/proc/${entry}/cmdline`, 'utf8')
      return /skepd\0/.test(command) && !command.includes(`${folder}/`)
    } catch {
      return false
    }
  })
}

/** Mount points in the folder, deepest first, which is the order for unmounting. */
export function mountsOf(folder: string): string[] {
  return readFileSync('/proc/self/mountinfo', 'utf8')
    .split('\n')
    .map((line) =>
      (line.split(' ')[4] ?? '').replace(/\\(\d{3})/g, (_, octal: string) => String.fromCharCode(parseInt(octal, 8))),
    )
    .filter((path) => path.startsWith(`${folder}/`))
    .reverse()
}

/** Files in the folder that keep network namespaces. */
export function netnsFilesOf(folder: string): string[] {
  return readFileSync('/proc/self/mountinfo', 'utf8')
    .split('\n')
    .filter((line) => line.includes(' - nsfs ') && (line.split(' ')[3] ?? '').startsWith('net:'))
    .map((line) => line.split(' ')[4] ?? '')
    .filter((path) => path.startsWith(`${folder}/`))
}

/** Cgroups with this name at the top of any hierarchy, of either version. */
export function cgroupsOf(name: string): string[] {
  const top = '/sys/fs/cgroup'
  const candidates = [join(top, name), ...readdirSync(top).map((controller) => join(top, controller, name))]
  // A hierarchy with several controllers has a link with the name of each.
  return [...new Set(candidates.filter((path) => existsSync(path)).map((path) => realpathSync(path)))]
}

/** All cgroups below it, deepest first. */
export function cgroupsBelow(path: string): string[] {
  return foldersIn(path).flatMap((name) => [...cgroupsBelow(join(path, name)), join(path, name)])
}

/** Empty if the folder does not exist any more. */
function foldersIn(path: string): string[] {
  try {
    return readdirSync(path, { withFileTypes: true }).flatMap((entry) => (entry.isDirectory() ? [entry.name] : []))
  } catch {
    return []
  }
}

/** Kills these processes and those in the cgroups, and waits until they have ended. */
export async function killAll(folder: string, cgroupName: string): Promise<void> {
  await eventually('the processes of the lab end', () => {
    const cgroups = cgroupsOf(cgroupName).flatMap((path) => [...cgroupsBelow(path), path])
    const pids = new Set([...processesOf(folder).map((one) => one.pid), ...cgroups.flatMap(membersOf)])
    for (const pid of pids) signal(pid, 'SIGKILL')
    cgroups.forEach(thaw)
    return pids.size === 0
  })
}

/** Unmounts everything and removes namespaces, cgroups and files. All processes must have ended. */
export async function removeAll(folder: string, cgroupName: string): Promise<void> {
  for (const path of netnsFilesOf(folder)) deleteNetns(path)
  for (const path of mountsOf(folder)) spawnSync('umount', ['-l', path])
  await removeCgroups(cgroupName)
  rmSync(folder, { recursive: true, force: true })
}

export async function removeCgroups(name: string): Promise<void> {
  await eventually('the cgroups of the lab are empty', () => {
    for (const path of cgroupsOf(name)) for (const one of [...cgroupsBelow(path), path]) removeCgroup(one)
    return cgroupsOf(name).length === 0
  })
}

export function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name)
  } catch {
    // The process has ended already.
  }
}

function membersOf(cgroup: string): number[] {
  try {
    return readFileSync(join(cgroup, 'cgroup.procs'), 'utf8')
      .split('\n')
      .filter((line) => line !== '')
      .map(Number)
  } catch {
    return []
  }
}

/** With version 1, a frozen process does not end before it is thawed. */
export function thaw(cgroup: string): void {
  try {
    writeFileSync(join(cgroup, 'freezer.state'), 'THAWED', { flag: 'r+' })
  } catch {
    // The group belongs to another controller, or is gone.
  }
}

function removeCgroup(path: string): void {
  try {
    rmdirSync(path)
  } catch {
    // Its processes are still ending, so try again.
  }
}

function inodeOf(path: string): number {
  try {
    return statSync(path).ino
  } catch {
    return -1
  }
}

/** Whether there is a process with this id and start time (field 22 of /proc/<pid>/stat). */
export function isAlive(pid: number, startTicks: string): boolean {
  return startTicksOf(pid) === startTicks
}

export function startTicksOf(pid: number): string | undefined {
  try {
    // The second field, the name, may contain spaces and parentheses, so count from the last parenthesis.
    return readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)?.split(' ')[19]
  } catch {
    return undefined
  }
}

/** The root of the repository, with `dist`. */
export const repositoryRoot = dirname(dirname(import.meta.dirname))

/** The folder with the programs for labs: `dist`, or another one that they were built to. */
export const programsFolder = process.env['SKEP_DIST'] ?? join(repositoryRoot, 'dist')
