/** Finds out about dockerd from the host's files. `root` is the root directory of the host's file system. */
import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'

export interface Dockerd {
  /** The root directory of the process. */
  root: string
  args: string[]
}

/** The processes of dockerd in this daemon's network namespace. Any other runs in a container, or without root. */
export function listDockerds(root: string): Dockerd[] {
  const proc = join(root, 'proc')
  return readdirSync(proc).flatMap((pid) => {
    const read = (file: string): string => orEmpty(() => readFileSync(join(proc, pid, file), 'utf8'))
    if (!/^\d+$/.test(pid) || read('comm') !== 'dockerd\n' || !sharesNetwork(root, pid)) return []
    return { root: join(proc, pid, 'root'), args: read('cmdline').split('\0') }
  })
}

export function sharesNetwork(root: string, pid: string): boolean {
  const networkOf = (one: string): string => orEmpty(() => readlinkSync(join(root, 'proc', one, 'ns/net')))
  return networkOf(pid) === networkOf('self')
}

/** The flags and defaults are those of dockerd(8). */
export async function readDataRoot(dockerd: Dockerd): Promise<string> {
  const given = flagValue(dockerd.args, '--data-root') ?? (await readField(configPathOf(dockerd), 'data-root'))
  return given || '/var/lib/docker'
}

/** See bin/dockerd-wrapper in github.com/canonical/docker-snap. The snap's dockerd is not in the PATH. */
const snap = { dataRoot: '/var/snap/docker/common/var-lib-docker', folder: '/snap/docker/current' }

export const hasDockerSnap = (root: string): boolean => existsSync(join(root, snap.folder))

/**
 * The data directories that a stopped dockerd may have, the likeliest first. If none exists, it is the one that is
 * configured. `recorded` is that of the last migration.
 */
export async function listDataRoots(root: string, recorded: string | undefined): Promise<[string, ...string[]]> {
  const configured = await readDataRoot({ root, args: [] })
  const candidates = [...new Set([recorded ?? configured, configured, snap.dataRoot])]
  const [first = configured, ...others] = candidates.filter((path) => existsSync(join(root, path)))
  return [first, ...others]
}

export function configPathOf({ root, args }: Dockerd): string {
  return join(root, flagValue(args, '--config-file') ?? '/etc/docker/daemon.json')
}

function flagValue(args: string[], name: string): string | undefined {
  if (args.includes(name)) return args[args.indexOf(name) + 1]
  return args.find((one) => one.startsWith(`${name}=`))?.slice(name.length + 1)
}

/** A string of a JSON file. Undefined without the file, and empty if the file lacks the field or is damaged. */
export async function readField(path: string, name: string): Promise<string | undefined> {
  const text = await readFile(path, 'utf8').catch(() => undefined)
  return text && orEmpty(() => (JSON.parse(text) as Record<string, unknown>)[name])
}

/** Processes end while they are read, and those of other users may be hidden. */
function orEmpty(read: () => unknown): string {
  try {
    const value = read()
    return typeof value === 'string' ? value : ''
  } catch {
    return ''
  }
}
