import type { SwarmTask } from '#model/engine-api/extensions.js'
import { serviceNameLabel, type Side } from '#model/hosts/migration.js'
import { waitUntil } from '../wait-until.js'
import { onEach, type Swarms } from './hosts.js'
import { mayRun, type Service } from './services.js'

const stopMarginMs = 60_000

export function printObstacles({ context }: Swarms, obstacles: string): void {
  context.stderr.write(`  still waiting: ${obstacles}\n`)
}

export function waitWithProgress(
  swarms: Swarms,
  timeoutMs: number,
  listObstacles: () => Promise<string[]>,
): Promise<void> {
  return waitUntil(swarms.context, timeoutMs, listObstacles, { onWait: (text) => printObstacles(swarms, text) })
}

/** Asks the managers for tasks that may yet start, and then each host, which knows best what it runs. */
export async function findRunning(
  swarms: Swarms,
  side: Side,
  ids: string[],
  names: string[],
  services: readonly Service[],
): Promise<string[]> {
  if (swarms.isLocal) return []
  const tasks = (await swarms[side].tasks.list()).filter((task) => ids.includes(task.ServiceID ?? '') && mayRun(task))
  if (tasks.length > 0) return describeRunning(side, tasks, services)
  const found = await onEach(side === 'docker' ? swarms.hosts : swarms.members, async (host) => {
    // skep gives a volume free when it removes the container.
    const containers = await host[side].containers.list({ all: side === 'skep' })
    const running = containers.map(({ Labels }) => Labels?.[serviceNameLabel])
    return names.filter((name) => running.includes(name)).map((name) => `${name} has not stopped on ${host.name}`)
  })
  return found.flat()
}

/** Leaves out nodes that are down, because they never report the end of a task. */
export async function findStoppingInDocker({ docker }: Swarms, services: readonly Service[]): Promise<string[]> {
  if (services.length === 0) return []
  const [tasks, nodes] = await Promise.all([docker.tasks.list(), docker.nodes.list()])
  const stopping = tasks
    .filter((task) => mayRun(task) && ['shutdown', 'remove'].includes(task.DesiredState ?? ''))
    .filter(({ ServiceID }) => services.some(({ ID }) => ID === ServiceID))
    .filter(({ NodeID }) => nodes.some(({ ID, Status }) => ID === NodeID && Status?.State !== 'down'))
  return describeRunning('docker', stopping, services)
}

/** One sentence for each service of the tasks, and one for all tasks whose services an interrupted run has removed. */
function describeRunning(side: Side, tasks: readonly SwarmTask[], services: readonly Service[]): string[] {
  const sentences = services
    .filter(({ ID }) => tasks.some(({ ServiceID }) => ServiceID === ID))
    .map(({ Spec: { Name: name } }) => `${name} has not stopped: see "${side} service ps ${name}"`)
  const [orphan] = tasks.filter(({ ServiceID }) => !services.some(({ ID }) => ID === ServiceID))
  if (orphan) sentences.push(`tasks of removed services have not stopped: see "${side} inspect ${orphan.ID}"`)
  return sentences
}

export function stopTimeoutMs(services: readonly Service[]): number {
  const periods = services.map(({ Spec }) => (Spec.TaskTemplate?.ContainerSpec?.StopGracePeriod ?? 0) / 1e6)
  return stopMarginMs + Math.max(0, ...periods)
}

/** Waits for both even if one fails, so that no request arrives after what the caller does about the error. */
export async function waitForBoth<A, B>(first: Promise<A>, second: Promise<B>): Promise<[A, B]> {
  await Promise.allSettled([first, second])
  return [await first, await second]
}
