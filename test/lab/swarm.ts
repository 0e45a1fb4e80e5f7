import { join } from 'node:path'
import { writeFileSync } from 'node:fs'
import type { Node, Service } from '#model/engine-api/swarm.js'
import { Lab, type LabOptions } from './lab.js'
import { withPort, type LabHost } from './lab-host.js'
import { busyboxArchive, type ImageRecipe } from '../support/images/busybox-image.js'
import { eventually } from '../support/eventually.js'
import { webImage } from '../support/images/web-image.js'

/** The images of the end-to-end tests. Loading them twice changes nothing. */
export const recipes: ImageRecipe[] = [
  { name: 'busybox:latest', command: ['sh'] },
  webImage('web:1', '1'),
  webImage('web:2', '2'),
  // Ends at once.
  { name: 'web:broken', command: ['sh', '-c', 'echo cannot start >&2; exit 3'] },
  // Runs, and is never healthy.
  webImage('web:sick', 'sick', {
    healthcheck: { Test: ['CMD-SHELL', 'exit 1'], Interval: 200_000_000, Timeout: 1_000_000_000, Retries: 2 },
  }),
]

/** Creates a lab with running daemons that have the images. */
export async function startLab(
  hosts: number,
  flags: readonly string[] = [],
  options: Pick<LabOptions, 'daemon' | 'disks' | 'network'> = {},
): Promise<Lab> {
  const lab = await Lab.create({ hosts, ...options })
  try {
    const archive = join(lab.folder, 'images.tar')
    writeFileSync(archive, await busyboxArchive(recipes))
    await Promise.all(lab.hosts.map((host) => host.startDaemon(flags)))
    await Promise.all(lab.hosts.map((host) => host.docker('load', '-q', '-i', archive)))
    return lab
  } catch (thrown) {
    await lab.close().catch(() => undefined)
    throw thrown
  }
}

/**
 * Removes a host's containers with their anonymous volumes. A container that is removed at the same time is ignored.
 */
export async function removeContainers(host: LabHost): Promise<void> {
  const ids = await containerIds(host, { all: true })
  if (ids.length === 0) return
  await host.tryDocker('rm', '-f', '-v', ...ids)
  const areGone = async (): Promise<boolean> => (await containerIds(host, { all: true })).length === 0
  await eventually(`no container is left on ${host.name}`, areGone)
}

/** The ids of a host's running containers, or of `all`. */
export async function containerIds(host: LabHost, { all = false } = {}): Promise<string[]> {
  return (await host.getJson<{ Id: string }[]>(`/containers/json?all=${Number(all)}`)).map(({ Id }) => Id)
}

/** No machine is so busy that a node misses three of these, and loses its tasks in the middle of a test. */
const longHeartbeat = '20s'

/** Runs `swarm init` for a test that does not wait for a node to be missed. Returns what it prints. */
export function initSwarm(host: LabHost, ...flags: string[]): Promise<string> {
  return host.skep('swarm', 'init', '--dispatcher-heartbeat', longHeartbeat, ...flags)
}

/**
 * Creates a swarm of the lab's hosts. Host 1 initialises it, hosts up to `managers` join as managers, and the others as
 * workers. Only a test that waits for a node to be missed names a short `heartbeat`, such as `1s`.
 */
export async function startSwarm({
  hosts,
  managers,
  heartbeat = longHeartbeat,
  flags = [],
  ...options
}: { hosts: number; managers: number; heartbeat?: string; flags?: readonly string[] } & Pick<
  LabOptions,
  'daemon' | 'disks'
>): Promise<Lab> {
  const lab = await startLab(hosts, flags, options)
  try {
    const first = lab.host(1)
    await first.docker('swarm', 'init', '--dispatcher-heartbeat', heartbeat)
    for (const host of lab.hosts.slice(1)) {
      const role = host.n <= managers ? 'manager' : 'worker'
      const token = await first.docker('swarm', 'join-token', '-q', role)
      await host.docker('swarm', 'join', '--token', token, `${first.ipv4}:2377`)
    }
    await eventually('all nodes are ready and all managers reachable', async () => {
      const lines = await nodes(first)
      return (
        lines.filter(({ status }) => status === 'Ready').length === hosts &&
        lines.filter(({ manager }) => manager === 'Leader' || manager === 'Reachable').length === managers
      )
    })
    return lab
  } catch (thrown) {
    await lab.close().catch(() => undefined)
    throw thrown
  }
}

export async function joinSwarm(host: LabHost, manager: LabHost, role: 'worker' | 'manager' = 'worker'): Promise<void> {
  const token = await manager.skep('swarm', 'join-token', '-q', role)
  await host.skep('swarm', 'join', '--token', token, withPort(manager.address, 2377))
}

/** The nodes as `docker node ls` shows them, sorted by name. */
export async function nodes(
  host: LabHost,
): Promise<{ hostname: string; status: string; availability: string; manager: string }[]> {
  const capitalize = (word = ''): string => word.charAt(0).toUpperCase() + word.slice(1)
  const list = await host.getJson<Node[]>('/nodes')
  return list
    .map(({ Description, Status, Spec, ManagerStatus }) => ({
      hostname: Description?.Hostname ?? '',
      status: capitalize(Status?.State),
      availability: capitalize(Spec?.Availability),
      manager: ManagerStatus?.Leader ? 'Leader' : capitalize(ManagerStatus?.Reachability),
    }))
    .sort((a, b) => a.hostname.localeCompare(b.hostname, 'en', { numeric: true }))
}

export interface TaskJson {
  ID: string
  Slot?: number
  NodeID?: string
  DesiredState: string
  Status: {
    State: string
    Err?: string
    Message?: string
    ContainerStatus?: { ContainerID?: string; ExitCode?: number }
    PortStatus?: { Ports?: { PublishedPort: number; TargetPort: number }[] }
  }
  Spec: { ContainerSpec: { Image: string } }
}

/** Tasks of a service by the API of a manager. */
export async function tasks(
  host: LabHost,
  service: string,
  filters: Record<string, string[]> = {},
): Promise<TaskJson[]> {
  const query = encodeURIComponent(JSON.stringify({ service: [service], ...filters }))
  return host.getJson<TaskJson[]>(`/v1.45/tasks?filters=${query}`)
}

/** Running tasks that should run. */
export async function running(host: LabHost, service: string): Promise<TaskJson[]> {
  return (await tasks(host, service, { 'desired-state': ['running'] })).filter(
    (task) => task.Status.State === 'running',
  )
}

/** Waits until exactly `count` tasks run and no other one should run, and returns them. */
export function converged(host: LabHost, service: string, count: number, timeoutMs = 30_000): Promise<TaskJson[]> {
  return eventually(
    `${service} has ${count} running tasks`,
    async () => {
      const wanted = await tasks(host, service, { 'desired-state': ['running'] })
      return wanted.length === count && wanted.every((task) => task.Status.State === 'running') && wanted
    },
    { timeoutMs },
  )
}

/** How many of the tasks are on each host, by host name. */
export async function spread(host: LabHost, some: readonly TaskJson[]): Promise<Record<string, number>> {
  const names = await hostnames(host)
  const counts: Record<string, number> = {}
  for (const task of some) {
    const name = names.get(task.NodeID ?? '') ?? '?'
    counts[name] = (counts[name] ?? 0) + 1
  }
  return counts
}

/** Host names by node id. */
export async function hostnames(host: LabHost): Promise<Map<string, string>> {
  const list = await host.getJson<{ ID: string; Description: { Hostname: string } }[]>('/v1.45/nodes')
  return new Map(list.map((node) => [node.ID, node.Description.Hostname]))
}

/** The address at which a task with a port published in host mode answers. */
export async function endpointOf(lab: Lab, manager: LabHost, task: TaskJson): Promise<string> {
  const name = (await hostnames(manager)).get(task.NodeID ?? '')
  const host = lab.hosts.find((one) => one.name === name)
  const port = task.Status.PortStatus?.Ports?.[0]?.PublishedPort
  if (!host || !port) throw new Error(`task ${task.ID} has no published port yet`)
  return `http://${host.ipv4}:${port}/`
}

/** Waits until the update of a service has a state (`completed`, `paused`, ...). */
export function updateState(host: LabHost, service: string, state: string, timeoutMs = 60_000): Promise<string> {
  return eventually(
    `the update of ${service} is ${state}`,
    async () => {
      const { UpdateStatus: update } = await host.getJson<Service>(`/v1.45/services/${service}`)
      return update?.State === state && `${state}: ${update.Message ?? ''}`
    },
    { timeoutMs },
  )
}

/** The last lines of the hosts' logs, without API requests and refused calls, to explain a failed test. */
export async function printLogs(lab: Lab, lines = 60): Promise<void> {
  for (const host of lab.hosts) {
    const { stdout } = await host.run('sh', [
      '-c',
      'grep -v -e \'"part":"api","status":\' -e \'"msg":"call refused"\' "$0" | tail -n "$1"',
      host.logPath,
      String(lines),
    ])
    console.log(
      `---- ${host.name}\n${stdout
        .split('\n')
        .map((line) => line.slice(0, 400))
        .join('\n')}`,
    )
  }
}
