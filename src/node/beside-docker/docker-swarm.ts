import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { defaults } from '#model/defaults.js'
import { listDockerds, readDataRoot, readField, sharesNetwork, type Dockerd } from './dockerd.js'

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
  for (const dockerd of listDockerds(root)) {
    const found = await readMembership(dockerd)
    if (found) return { ...found, isRunning: true }
  }
  // Removing Docker's packages leaves its data behind.
  if (!programDirectories.some((directory) => existsSync(join(root, directory, 'dockerd')))) return undefined
  // A daemon in a network namespace of its own shares no ports with the host's Docker.
  const found = sharesNetwork(root, '1') ? await readMembership({ root, args: [] }) : undefined
  return found && { ...found, isRunning: false }
}

async function readMembership(dockerd: Dockerd): Promise<Omit<DockerSwarm, 'isRunning'> | undefined> {
  // dockerd writes this file when it joins, and removes it when it leaves.
  const statePath = join(dockerd.root, await readDataRoot(dockerd), 'swarm/docker-state.json')
  const address = await readField(statePath, 'ListenAddr')
  if (address === undefined) return undefined
  return { listenPort: Number(/:(\d+)$/.exec(address)?.[1] ?? defaults.remoteApiPort) }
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
