import { strict as assert } from 'node:assert'
import { setTimeout as sleep } from 'node:timers/promises'
import { limitContainers, memoryOfContainers } from '../../../lab/container-limits.js'
import type { LabDisk } from '../../../lab/lab-disk.js'
import { converged, nodes, tasks } from '../../../lab/swarm.js'
import { eventually } from '../../../support/eventually.js'
import { failDisk, onHost, pullCable } from './faults.js'
import type { Site } from './site.js'
import type { SwarmShape } from './swarm.js'
import type { Break } from './trial.js'

const disk: LabDisk = { fileSystem: 'ext4', bytes: 512 * 2 ** 20 }
const managers: SwarmShape = { hosts: 3, managers: 3, disks: [undefined, undefined, disk] }
const workers: SwarmShape = { hosts: 5, managers: 1, disks: [undefined, disk] }
const crowded = { swarm: workers, host: 4 }

const healthCheck = ['--health-cmd=wget -qO /dev/null 127.0.0.1', '--health-interval=2s', '--health-retries=2']

const untilFull = ['--health-cmd=test -f /full', '--health-interval=2s', '--health-retries=100']
const shell = (script: string): string[] => ['site', 'sh', '-c', script]

function waitForStatus({ manager, host }: Site, status: RegExp): Promise<boolean> {
  const hasIt = async (): Promise<boolean> =>
    (await nodes(manager)).some((node) => node.hostname === host.name && status.test(node.status))
  return eventually(`${host.name} is ${status}`, hasIt, { timeoutMs: 60_000, everyMs: 1_000 })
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
    await manager.skep('node', 'update', '--availability', 'drain', host.name)
    assert.equal(await manager.skep('service', 'exec', name, 'cat', '/www/row'), 'last')
  })
}

/** Each outage ends before it could be an alert of its own. */
async function dropLink(site: Site): Promise<void> {
  for (let outage = 0; outage < 2; outage++) {
    site.host.cutOff()
    await waitForStatus(site, /Unknown|Down/)
    site.host.heal()
    await waitForStatus(site, /Ready/)
    await site.waitUntilUsable(60_000)
    await sleep(15_000)
  }
}

/** Starts the service `SITE-hog` on the site's host, and then leaves all containers there only so much. */
async function startHog(site: Site, args: string[], ...limit: [Parameters<typeof limitContainers>[1], number]) {
  const [hog, before] = [`${site.name}-hog`, await tasks(site.manager, site.name)]
  site.remedies.defer(async () => {
    assert.deepEqual(
      (await tasks(site.manager, site.name)).map(({ ID }) => ID),
      before.map(({ ID }) => ID),
    )
  })
  await site.createService(hog, '--init', ...args)
  await converged(site.manager, hog, 1, 60_000)
  site.remedies.defer(() => site.manager.skep('service', 'scale', '-d', `${hog}=0`))
  site.remedies.defer(limitContainers(site.host, ...limit))
}

/** Nodes that are neither well nor dead, and hosts that their tasks fill. */
export const halfBrokenBreaks: Break[] = [
  {
    what: "a manager's disk turns read-only under a volume, and it is drained",
    lane: { swarm: managers, host: 3 },
    prepare: ({ name }) => ({ canMove: true, flags: ['--mount', `source=${name},target=/www`] }),
    cause: failDiskAndDrain,
    alerts: ['disk-failed. node HOST\\n.*read-only'],
    isOneMessage: true,
  },
  {
    what: "a worker's disk hangs",
    lane: { swarm: workers, host: 2 },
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
    cause: (site) =>
      startHog(site, [...untilFull, ...shell('for n in $(seq 60); do sleep 1d & done; touch /full; wait')], 'pids', 50),
    sparesClient: true,
    alerts: ['host-busy. node HOST\\n.*process ids.*Task SITE-hog.1 '],
  },
  {
    what: 'a task takes all memory',
    lane: crowded,
    cause: async (site) => {
      await startHog(site, shell('exec sleep 1d'), 'memory', 2 ** 28)
      await site.manager.skep(
        'service',
        'exec',
        `${site.name}-hog`,
        'sh',
        '-c',
        'head -c 60000000 /dev/zero >/dev/shm/full',
      )
      limitContainers(site.host, 'memory', Math.ceil(1.03 * memoryOfContainers(site.host)))
    },
    sparesClient: true,
    alerts: ['host-busy. node HOST\\n.*memory.*Task SITE-hog.1 '],
  },
  {
    what: 'a task takes all CPU time for long',
    lane: { swarm: workers, host: 5 },
    // It is a mere warning for five times the alerts' delay.
    settle: async (site) => {
      await startHog(site, shell('sleep 5; while :; do :; done'), 'cpu', 3_000)
      await sleep(120_000)
    },
    cause: async ({ manager }) => assert.match((await manager.trySkep('doctor')).stdout, /nearly all CPU time/),
    sparesClient: true,
    alerts: ['host-busy. node HOST\\n.*CPU time.*Task SITE-hog.1 '],
  },
]
