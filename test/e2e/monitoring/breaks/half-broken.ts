import { strict as assert } from 'node:assert'
import type { ProblemJson, ProblemsJson } from '#model/monitoring/problem-json.js'
import { limitContainers, loadOfContainers } from '../../../lab/container-limits.js'
import { converged, nodes, tasks } from '../../../lab/swarm.js'
import { eventually } from '../../../support/eventually.js'
import { failDisk, onHost, pullCable } from './faults.js'
import type { Site } from './site.js'
import { alertDelayMs, smallDisk, type SwarmShape } from './swarm.js'
import { managers, type Break, type Lane } from './trial.js'
import { followAdvice } from '../../../support/advice.js'

/** Each host costs CPU time as long as its swarm runs, so there are few, with lanes of about the same length. */
const workers: SwarmShape = { hosts: 3, managers: 1, disks: [undefined, smallDisk] }
const crowded: Lane = { swarm: workers, host: 2 }

const healthCheck = ['--health-cmd=wget -qO /dev/null 127.0.0.1', '--health-interval=2s', '--health-retries=2']

const shell = (script: string): string[] => ['site', 'sh', '-c', script]

function waitForStatus({ manager, host }: Site, status: RegExp): Promise<boolean> {
  const hasIt = async (): Promise<boolean> =>
    (await nodes(manager)).some((node) => node.hostname === host.name && status.test(node.status))
  return eventually(`${host.name} is ${status}`, hasIt, { timeoutMs: 60_000, everyMs: 1_000 })
}

/** Waits for the problem that the site's host is busy, at any level or at this one. */
function waitUntilBusy({ manager, host }: Site, level?: ProblemJson['Level']): Promise<ProblemJson> {
  const find = async (): Promise<ProblemJson | undefined> =>
    (await manager.getJson<ProblemsJson>('/skep/v1/problems')).Problems.find(
      ({ Code, Subject, Level, EndedAt }) =>
        Code === 'host-busy' && Subject.Name === host.name && EndedAt === undefined && Level === (level ?? Level),
    )
  return eventually(`${host.name} is busy`, find, { timeoutMs: 6 * alertDelayMs, everyMs: 5_000 })
}

/** Follows the alert's advice, and finds the last write before the failure on another host. */
async function failDiskAndDrain(site: Site): Promise<void> {
  const { manager, host, name, remedies } = site
  await manager.skep('service', 'exec', name, 'sh', '-c', 'echo last >/www/row')
  remedies.defer(() => manager.skep('node', 'update', '--availability', 'active', host.name))
  await failDisk(site)
  remedies.defer(async () => {
    const { stdout } = await manager.trySkep('doctor')
    assert.match(stdout, new RegExp(`read-only[^]*--availability drain ${host.name}`))
    assert.doesNotMatch(stdout, /cannot be checked/)
    await followAdvice(manager, stdout, 'disk-problem.ts: node update --availability', { naming: host.name })
    await converged(manager, name, 1, 60_000)
    assert.equal(await manager.skep('service', 'exec', name, 'cat', '/www/row'), 'last')
  })
}

/**
 * Two outages, each too short for an alert of its own. They last until the node is down, because a node counts as
 * flapping for a multiple of the time between its outages, and that has to outlast the alerts' delay.
 */
async function dropLink(site: Site): Promise<void> {
  for (let outage = 0; outage < 2; outage++) {
    site.host.cutOff()
    await waitForStatus(site, /Down/)
    site.host.heal()
    await waitForStatus(site, /Ready/)
    await site.waitUntilUsable(60_000)
  }
}

/** Starts the service `SITE-hog` on the site's host. The site's task has to survive it. */
async function startHog(site: Site, ...args: string[]): Promise<void> {
  const listIds = async (): Promise<string[]> => (await tasks(site.manager, site.name)).map(({ ID }) => ID)
  const [hog, before] = [`${site.name}-hog`, await listIds()]
  site.remedies.defer(async () => assert.deepEqual(await listIds(), before))
  await site.createService(hog, '--init', ...args)
  await converged(site.manager, hog, 1, 60_000)
  site.remedies.defer(() => site.manager.skep('service', 'scale', '-d', `${hog}=0`))
}

async function takeProcessIds(site: Site): Promise<void> {
  await startHog(site, ...shell('for n in $(seq 60); do sleep 1d & done; touch /full; wait'))
  // Its shell would exit if the limit came first.
  const isFull = (): Promise<string> => site.manager.skep('service', 'exec', `${site.name}-hog`, 'test', '-f', '/full')
  await eventually('the hog has its processes', isFull, { timeoutMs: 60_000, everyMs: 1_000 })
  site.remedies.defer(limitContainers(site.host, 'pids', 50))
}

/** The hog is large, so that the 3% which stay free are more than what the kernel's own share varies by. */
async function takeMemory(site: Site): Promise<void> {
  const { manager, host, name, remedies } = site
  await startHog(site, '--mount=type=tmpfs,target=/hog', ...shell('exec sleep 1d'))
  remedies.defer(limitContainers(host, 'memory', 2 ** 29))
  await manager.skep('service', 'exec', `${name}-hog`, 'dd', 'if=/dev/zero', 'of=/hog/full', 'bs=1M', 'count=300')
  limitContainers(host, 'memory', Math.ceil(1.03 * loadOfContainers(host).memoryBytes))
}

/** Full CPUs are a mere warning for five times the alerts' delay. */
async function takeCpuTime(site: Site): Promise<void> {
  const startMs = performance.now()
  // The limit stays, because the hog would have a whole CPU of the machine until it has stopped.
  limitContainers(site.host, 'cpu', 3_000)
  await startHog(site, ...shell('while :; do :; done'))
  assert.equal((await waitUntilBusy(site)).Level, 'warning')
  await waitUntilBusy(site, 'problem')
  assert.ok(performance.now() - startMs >= 5 * alertDelayMs, 'the warning has become a problem too early')
}

/** Nodes that are neither well nor dead, and hosts that their tasks fill. */
export const halfBrokenBreaks: Break[] = [
  {
    what: "a manager's disk turns read-only under a volume, and it is drained",
    lane: managers,
    host: 3,
    prepare: ({ name }) => ({ canMove: true, flags: ['--mount', `source=${name},target=/www`] }),
    cause: failDiskAndDrain,
    alerts: ['disk-failed. node HOST\\n.*read-only'],
    isOneMessage: true,
  },
  {
    what: "a worker's disk hangs",
    lane: crowded,
    cause: onHost('fsfreeze -f "$DATA"', 'fsfreeze -u "$DATA"'),
    // A daemon that touches the disk stops with it, before it can name the cause.
    alerts: ['(disk-failed|node-down). node HOST'],
  },
  {
    what: "a worker's link keeps dropping",
    lane: { swarm: workers, host: 3 },
    settle: dropLink,
    cause: pullCable,
    alerts: ['node-flapping. node HOST\\n.*three times'],
  },
  {
    what: 'a task takes all process ids',
    lane: crowded,
    prepare: () => ({ flags: healthCheck }),
    cause: takeProcessIds,
    sparesClient: true,
    alerts: ['host-busy. node HOST\\n.*process ids.*Task SITE-hog.1 '],
  },
  {
    what: 'a task takes all memory',
    lane: crowded,
    cause: takeMemory,
    sparesClient: true,
    alerts: ['host-busy. node HOST\\n.*memory.*Task SITE-hog.1 '],
  },
  {
    what: 'a task takes all CPU time for long',
    lane: { swarm: workers, host: 1 },
    settle: takeCpuTime,
    cause: async ({ manager }) => assert.match((await manager.trySkep('doctor')).stdout, /nearly all CPU time/),
    sparesClient: true,
    alerts: ['host-busy. node HOST\\n.*CPU time.*Task SITE-hog.1 '],
  },
]
