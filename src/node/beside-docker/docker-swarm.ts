import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { defaults } from '#model/defaults.js'

/** This host's membership in a swarm of Docker. */
export interface DockerSwarm {
  /** Where dockerd listens whenever it is a manager. */
  listenPort: number
  isRunning: boolean
}

export interface HostPorts {
  findDockerSwarm(): Promise<DockerSwarm | undefined>
  /** The ports on which a program or the kernel listens now, such as `4789/udp`. */
  listBound(): Promise<Set<string>>
}

/** The state of a listening socket in /proc/net/tcp (proc_net_tcp). */
const tcpListen = '0A'
const programDirectories = ['usr/bin', 'usr/sbin', 'usr/local/bin', 'usr/local/sbin']

/** Reads the host whose file system begins at `root`. */
export function hostPorts(root = '/'): HostPorts {
  return { findDockerSwarm: () => findDockerSwarm(root), listBound: () => listBound(root) }
}

/** Open ports would not show a dockerd that is stopped, locked or still starting, so this reads its files. */
async function findDockerSwarm(root: string): Promise<DockerSwarm | undefined> {
  const proc = join(root, 'proc')
  const networkOf = (pid: string): string => orEmpty(() => readlinkSync(join(proc, pid, 'ns/net')))
  const own = networkOf('self')
  for (const pid of readdirSync(proc).filter((name) => /^\d+$/.test(name))) {
    const read = (file: string): string => orEmpty(() => readFileSync(join(proc, pid, file), 'utf8'))
    if (read('comm') !== 'dockerd\n' || networkOf(pid) !== own) continue
    const found = await readMembership(join(proc, pid, 'root'), read('cmdline').split('\0'))
    if (found) return { ...found, isRunning: true }
  }
  // Removing Docker's packages leaves its data behind.
  if (!programDirectories.some((directory) => existsSync(join(root, directory, 'dockerd')))) return undefined
  // A daemon in a network namespace of its own shares no ports with the host's Docker.
  const found = networkOf('1') === own ? await readMembership(root, []) : undefined
  return found && { ...found, isRunning: false }
}

/** The flags and defaults are those of dockerd(8). */
async function readMembership(root: string, args: string[]): Promise<Omit<DockerSwarm, 'isRunning'> | undefined> {
  const configPath = flagValue(args, '--config-file') ?? '/etc/docker/daemon.json'
  const dataRoot = flagValue(args, '--data-root') ?? (await readField(join(root, configPath), 'data-root'))
  // dockerd writes this file when it joins, and removes it when it leaves.
  const statePath = join(dataRoot || '/var/lib/docker', 'swarm/docker-state.json')
  const address = await readField(join(root, statePath), 'ListenAddr')
  if (address === undefined) return undefined
  return { listenPort: Number(/:(\d+)$/.exec(address)?.[1] ?? defaults.remoteApiPort) }
}

function flagValue(args: string[], name: string): string | undefined {
  if (args.includes(name)) return args[args.indexOf(name) + 1]
  return args.find((one) => one.startsWith(`${name}=`))?.slice(name.length + 1)
}

/** A string of a JSON file. Undefined without the file, and empty if the file lacks the field or is damaged. */
async function readField(path: string, name: string): Promise<string | undefined> {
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

async function listBound(root: string): Promise<Set<string>> {
  const bound = new Set<string>()
  for (const table of ['tcp', 'tcp6', 'udp', 'udp6']) {
    const protocol = table.slice(0, 3)
    // A kernel without IPv6 lacks two of the tables.
    const text = await readFile(join(root, 'proc/self/net', table), 'latin1').catch(() => '')
    for (const [, port = '', state] of text.matchAll(/: \w+:(\w+) \w+:\w+ (\w+) /g))
      if (protocol === 'udp' || state === tcpListen) bound.add(`${parseInt(port, 16)}/${protocol}`)
  }
  return bound
}
