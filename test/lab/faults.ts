import { spawnSync } from 'node:child_process'
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { LinkBatch, Links } from '#engine/kernel/link.js'
import { deleteNetns, inNetns } from '#engine/kernel/netns.js'
import { cgroupsBelow, cgroupsOf, mountsOf, netnsFilesOf, processesOf, signal, thaw } from './lab-paths.js'
import type { Lab } from './lab.js'
import type { LabHost } from './lab-host.js'
import { eventually } from '../support/eventually.js'
import { containerIds, nodes, tasks } from './swarm.js'

const containerCgroups = (lab: Lab, host: LabHost): string[] =>
  cgroupsOf(lab.name)
    .flatMap(cgroupsBelow)
    .filter((path) => path.includes(`${host.cgroupParent}/`))

/** The processes in a host's containers, from its cgroups. */
export function containerProcesses(lab: Lab, host: LabHost): number[] {
  return [...new Set(containerCgroups(lab, host).flatMap((path) => readPids(join(path, 'cgroup.procs'))))]
}

/** Simulates a power failure: kills the daemon, the supervisors of its containers and the containers at once. */
export async function powerOff(lab: Lab, host: LabHost): Promise<void> {
  // Kill the supervisors first, so that nobody records how the containers ended.
  for (const { pid } of processesOf(host.folder)) signal(pid, 'SIGKILL')
  await host.kill9()
  await eventually(`nothing runs on ${host.name}`, () => {
    const left = [...processesOf(host.folder).map(({ pid }) => pid), ...containerProcesses(lab, host)]
    for (const pid of left) signal(pid, 'SIGKILL')
    // The power may fail while a copy has frozen the writers.
    containerCgroups(lab, host).forEach(thaw)
    return left.length === 0
  })
}

/** Leaves what a host has after a power failure and a reboot, which is its disk. */
export async function powerCut(lab: Lab, host: LabHost): Promise<void> {
  await powerOff(lab, host)
  for (const path of netnsFilesOf(host.folder)) deleteNetns(path)
  for (const path of mountsOf(host.folder)) if (path !== host.dataRoot) spawnSync('umount', ['-l', path])
  inNetns(host.netns, () => {
    using links = Links.open()
    for (const { name, index, kind } of links.list())
      if (name !== 'eth0' && (kind === 'veth' || kind === 'bridge')) links.apply(new LinkBatch().deleteLink(index))
  })
  spawnSync('nsenter', [`--net=${host.netns}`, 'nft', 'flush', 'ruleset'])
  rmSync(host.execRoot, { recursive: true, force: true })
}

/** The host with the leader, according to the manager of `asked`. */
export function leaderOf(lab: Lab, asked: LabHost): Promise<LabHost> {
  return eventually(`${asked.name} knows the leader`, async () => {
    const name = (await nodes(asked)).find(({ manager }) => manager === 'Leader')?.hostname
    return lab.hosts.find((host) => host.name === name)
  })
}

/** Waits until all nodes are ready and all managers are reachable. */
export async function allWell(asked: LabHost, timeoutMs = 30_000): Promise<void> {
  await eventually(
    'every node is ready and every manager reachable',
    async () => {
      const list = await nodes(asked)
      return (
        list.every(({ status, manager }) => status === 'Ready' && ['', 'Leader', 'Reachable'].includes(manager)) &&
        list.some(({ manager }) => manager === 'Leader')
      )
    },
    { timeoutMs },
  )
}

/** Waits until the hosts run exactly the containers of the wanted tasks, and have removed all others. */
export async function noStrays(
  lab: Lab,
  asked: LabHost,
  service: string,
  count: number,
  timeoutMs = 30_000,
): Promise<void> {
  await eventually(
    `the containers of ${service} are those of its ${count} tasks`,
    async () => {
      const wanted = await tasks(asked, service, { 'desired-state': ['running'] })
      const ids = wanted.map((task) => task.Status.ContainerStatus?.ContainerID ?? '').sort()
      const found = await Promise.all(lab.hosts.filter((host) => host.running).map(runningContainers))
      return ids.length === count && JSON.stringify(found.flat().sort()) === JSON.stringify(ids)
    },
    { timeoutMs },
  )
}

export const runningContainers = (host: LabHost): Promise<string[]> => containerIds(host)

/** Prints how long an action took. There is no assertion about it. */
export function printDuration(what: string, sinceMs: number): void {
  console.log(`      ${what}: ${((performance.now() - sinceMs) / 1000).toFixed(2)} s`)
}

function readPids(path: string): number[] {
  try {
    return readFileSync(path, 'utf8')
      .split('\n')
      .filter((line) => line !== '')
      .map(Number)
  } catch {
    return []
  }
}
