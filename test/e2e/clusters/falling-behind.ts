import { strict as assert } from 'node:assert'
import type { SwarmTask } from '#model/engine-api/extensions.js'
import type { LabHost } from '../../lab/lab-host.js'
import { Application } from '../../support/clusters/application.js'
import type { RunningContainer } from '../../support/clusters/containers.js'
import type { CatchUpLimit } from '../../support/clusters/program.js'
import { settling } from '../../support/clusters/stacks.js'
import { eventually } from '../../support/eventually.js'
import {
  drain,
  forEachCluster,
  listPrimaries,
  setAvailability,
  waitForWrites,
  type ClusterSwarm,
} from './cluster-swarm.js'
import { isolate } from './isolation.js'
import type { QuorumRecord } from './quorum-watch.js'
import type { WatchedCluster } from './watched-cluster.js'

/** A cluster, its limit, and the members to which the limit applies. */
interface Limited {
  cluster: WatchedCluster
  limit: CatchUpLimit
  record: QuorumRecord
}

/**
 * One member of each cluster is cut off, and misses more than the others keep for it. Then another host is drained.
 * The drain must wait until the member has got a full copy, and no person helps with that.
 */
export async function fallBehind(swarm: ClusterSwarm): Promise<void> {
  const primaries = await listPrimaries(swarm)
  const countPrimaries = (host: LabHost): number => primaries.filter((primary) => primary.host === host).length
  const [behind, drained] = swarm.hosts.toSorted((a, b) => countPrimaries(a) - countPrimaries(b))
  assert.ok(behind && drained)

  const isolations: Disposable[] = []
  await forEachLimited(swarm, async ({ cluster, limit, record }) => {
    const member = memberOn(behind, record)
    const peers = cluster.records.flatMap(({ present }) => present).filter((one) => one !== member)
    isolations.push(isolate(member, peers))
    await eventually(
      `skep shows that ${member.hostname} is away`,
      () => showsMemberAway(behind, swarm, cluster),
      settling,
    )
    await cluster.writer.waitForWrites(3)
    using application = new Application(swarm.lab, { timeoutMs: 60_000 })
    await limit.exceed(application, member.hostname)
  })
  await setAvailability(swarm, drained, 'drain', '--detach')
  await waitForWrites(swarm)
  await forEachLimited(swarm, async ({ record }) =>
    assert.deepEqual(record.ended, [], 'a member has stopped too early'),
  )

  const healedAt = new Date()
  for (const isolation of isolations) isolation[Symbol.dispose]()
  await forEachLimited(swarm, async (limited) => {
    const { hostname } = memberOn(drained, limited.record)
    const hasStopped = (): boolean => limited.record.ended.includes(hostname)
    await eventually(`the drain stops ${hostname}`, hasStopped, { ...settling, everyMs: 50 })
    await assertEvidence(swarm, limited, healedAt, new Date())
  })
  if (swarm.failures.size === 0) await drain(swarm, drained)
  await setAvailability(swarm, drained, 'active')
}

const forEachLimited = (swarm: ClusterSwarm, work: (limited: Limited) => Promise<void>): Promise<void> =>
  forEachCluster(swarm, async (cluster) => {
    const [limit, record] = [cluster.program.catchUpLimit, cluster.records[0]]
    if (limit && record) await work({ cluster, limit, record })
  })

function memberOn(host: LabHost, { present }: QuorumRecord): RunningContainer {
  return present.find((member) => member.host === host) ?? assert.fail(`no member runs on ${host.name}`)
}

async function showsMemberAway(host: LabHost, { lab }: ClusterSwarm, { program }: WatchedCluster): Promise<boolean> {
  const filters = { node: [host.name], label: [`com.docker.stack.namespace=${program.stack}`] }
  const tasks = await lab.host(1).getJson<SwarmTask[]>(`/tasks?filters=${encodeURIComponent(JSON.stringify(filters))}`)
  return tasks.some(({ Skep }) => Skep?.Traffic?.State === 'off')
}

async function assertEvidence({ lab }: ClusterSwarm, { cluster, limit }: Limited, from: Date, to: Date): Promise<void> {
  const flags = ['--timestamps', `--since=${from.toISOString()}`]
  const { stdout, stderr } = await lab.host(1).trySkep('stack', 'logs', ...flags, cluster.program.stack)
  const lines = `${stdout}${stderr}`.split('\n')
  for (const pattern of limit.evidence) {
    const line = lines.find((one) => pattern.test(one))
    assert.ok(line, `the next member has stopped, and no log line matches ${pattern}:\n${lines.slice(-60).join('\n')}`)
    const loggedAt = new Date(line.slice(0, line.indexOf(' ')))
    assert.ok(loggedAt <= to, `the next member stopped at ${to.toISOString()}, before this line: ${line}`)
  }
  console.log(`      ${cluster.program.name} has passed ${limit.name}`)
}
