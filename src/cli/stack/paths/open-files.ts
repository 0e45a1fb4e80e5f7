/** Finds the programs and containers that use files of this machine. It reads /proc (proc(5)), so it finds none on other systems. */
import { readdirSync, readFileSync, readlinkSync, statSync, type BigIntStats } from 'node:fs'
import { posix } from 'node:path'
import { orElse } from '#base/or-else.js'
import { isWithin } from './project-path.js'

// Processes come and go, and those of other users are closed to all but root.
const readProc = (path: string): string => orElse('', () => readFileSync(`/proc/${path}`, 'utf8'))
const listProc = (path: string): string[] => orElse([], () => readdirSync(`/proc/${path}`))
const listProcesses = (): string[] => listProc('').filter((name) => /^\d+$/.test(name))
const describeProcess = (pid: string): string => `${readProc(`${pid}/comm`).trim() || 'a program'} (process ${pid})`

/** All names of a file have the same id. The device's numbers are packed as in makedev(3). */
function fileIdOf({ dev, ino }: BigIntStats): string {
  return `${(dev >> 8n) & 0xfffn}:${(dev & 0xffn) | ((dev >> 12n) & 0xfff00n)}:${ino}`
}

/** Returns a function that says who has locked a file, or has it open for writing. */
export function findFileUsers(): (file: BigIntStats) => string | undefined {
  const pids = new Map<string, string>()
  for (const [, pid = '', major = '', minor = '', inode] of readProc('locks').matchAll(/ (-?\d+) (\w+):(\w+):(\d+) /g))
    pids.set(`${Number.parseInt(major, 16)}:${Number.parseInt(minor, 16)}:${inode}`, pid)
  for (const pid of listProcesses())
    for (const fd of listProc(`${pid}/fd`)) {
      // The last two bits are the access mode of open(2).
      if (!/^flags:\s*\d*[1256]$/m.test(readProc(`${pid}/fdinfo/${fd}`))) continue
      const stat = orElse(undefined, () => statSync(`/proc/${pid}/fd/${fd}`, { bigint: true }))
      if (stat?.isFile()) pids.set(fileIdOf(stat), pid)
    }
  return (file) => {
    const pid = pids.get(fileIdOf(file))
    return pid === undefined ? undefined : describeProcess(pid)
  }
}

interface MountLine {
  device: string
  /** The mounted directory, within its file system. */
  root: string
  target: string
  isWritable: boolean
}

/** A process of a container, of any engine, that has a writable bind of the real path, or of something in it. */
export function findBinder(path: string): string | undefined {
  const own = readMounts('self')
  const holder = own
    .filter(({ target }) => isWithin(path, target))
    .sort((a, b) => a.target.length - b.target.length)
    .at(-1)
  if (!holder) return undefined
  const root = posix.join(holder.root, posix.relative(holder.target, path))
  const isBind = (mount: MountLine): boolean =>
    mount.isWritable &&
    mount.device === holder.device &&
    isWithin(mount.root, root) &&
    // Each namespace begins with copies of the host's mounts.
    !own.some(({ device, target }) => device === mount.device && target === mount.target)
  const seen = new Set<string>()
  for (const pid of listProcesses()) {
    const namespace = orElse(pid, () => readlinkSync(`/proc/${pid}/ns/mnt`))
    if (!seen.has(namespace) && readMounts(pid).some(isBind)) return describeProcess(pid)
    seen.add(namespace)
  }
  return undefined
}

function readMounts(pid: string): MountLine[] {
  const unescape = (text: string): string =>
    text.replaceAll(/\\([0-7]{3})/g, (_, octal: string) => String.fromCodePoint(Number.parseInt(octal, 8)))
  return readProc(`${pid}/mountinfo`)
    .split('\n')
    .flatMap((line) => {
      const [, , device = '', root = '', target = '', options = ''] = line.split(' ')
      return root.startsWith('/')
        ? { device, root: unescape(root), target: unescape(target), isWritable: options.startsWith('rw') }
        : []
    })
}
