import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { currentRelease } from '#model/release.js'
import { allWell, leaderOf } from '../../lab/faults.js'
import type { LabHost } from '../../lab/lab-host.js'
import { programsFolder } from '../../lab/lab-paths.js'
import { skepScript, SshHosts } from '../../lab/ssh-hosts.js'
import { joinSwarm, nodes, tasks, updateState } from '../../lab/swarm.js'
import type { Program } from '../../support/clusters/program.js'
import { assertSuccess, deployStack, runSkep, settling } from '../../support/clusters/stacks.js'
import { backupToolOrSkip } from '../../support/data/backup-tools.js'
import { eventually } from '../../support/eventually.js'
import { cutPowerAndCaches } from '../../support/hosts/power-cut.js'
import { rebootingDaemon } from '../../support/hosts/rebooting-hosts.js'
import {
  drain,
  forEachCluster,
  listPrimaries,
  returnFormerPrimaries,
  setAvailability,
  waitForWrites,
  writesToObserve,
  type ClusterSwarm,
  type Primary,
} from './cluster-swarm.js'
import { fallBehind } from './falling-behind.js'
import type { WatchedCluster } from './watched-cluster.js'

/** Something that happens to all clusters at once. They are judged afterwards. */
export interface Step {
  name: string
  /** It needs three managers, because it takes one away. */
  stopsDaemons?: true
  /** It needs disks that lose what is not synced. */
  cutsPower?: true
  skipIfImpossible?(context: Mocha.Context): unknown
  run(swarm: ClusterSwarm, context: Mocha.Context): Promise<void>
}

const newVersion = (): object => ({ environment: { VERSION: randomUUID() } })

async function update({ lab }: ClusterSwarm, cluster: WatchedCluster): Promise<void> {
  const primary = await cluster.findPrimary()
  assertSuccess(await deployStack(lab, cluster.program, ['--detach=false'], newVersion()))
  for (const { ended, quorum } of cluster.records) {
    assert.deepEqual(ended.toSorted(), quorum.members, 'each member is replaced once')
    if (primary !== undefined && ended.includes(primary)) assert.equal(ended.at(-1), primary, 'the primary is last')
  }
}

const waitForFirstStop = ({ program, records }: WatchedCluster): Promise<boolean> =>
  eventually(`a member of ${program.name} stops`, () => records.every(({ ended }) => ended.length > 0), settling)

/** The clusters go on with two members each, until the user rolls back. */
async function rollBack({ lab }: ClusterSwarm, { program, records, writer }: WatchedCluster): Promise<void> {
  await writer.waitForWrites(writesToObserve)
  assertSuccess(await runSkep(lab.host(1), ['stack', 'rollback', '--quiet', '--detach=false', program.stack]))
  for (const { ended } of records) assert.equal(ended.length, 1, `the update has stopped ${ended.join()}`)
}

/** The first member is the primary of a new cluster. If it returned as an empty primary, the others would copy that. */
async function emptyFirstMember({ lab }: ClusterSwarm, { program, records }: WatchedCluster): Promise<void> {
  if (program.firstVolume === undefined) return
  assertSuccess(await runSkep(lab.host(1), ['volume', 'restore', '--quiet', '--empty', program.firstVolume]))
  await eventually('the first member stops', () => records.some(({ ended }) => ended.length > 0), settling)
}

/** The host of a primary, or else the leader's, with all primaries that it has. */
async function chooseHost(swarm: ClusterSwarm, index: number): Promise<{ host: LabHost; primaries: Primary[] }> {
  const all = await listPrimaries(swarm)
  const host = all.at(index)?.host ?? (await leaderOf(swarm.lab, swarm.lab.host(1)))
  return { host, primaries: all.filter((primary) => primary.host === host) }
}

async function rebootAll({ lab, power }: ClusterSwarm): Promise<void> {
  const env = { PATH: power.path, SKEP_HOST: `unix://${lab.host(1).socketPath}` }
  const args = [join(programsFolder, 'skep'), 'node', 'reboot', '--all']
  let hasEnded = false
  const command = lab.outside.run(process.execPath, args, { env, timeoutMs: 900_000 }).finally(() => (hasEnded = true))
  const rebooted = new Set<LabHost>()
  for (;;) {
    await eventually('a host reboots', () => hasEnded || power.ordered.length > 0, { timeoutMs: 900_000 })
    const [host] = power.ordered
    if (!host) break
    // As the units in examples/systemd do at a shutdown.
    await host.stop()
    const directories = ['--data-root', host.dataRoot, '--exec-root', host.execRoot]
    const stopContainers = [join(programsFolder, 'skepd'), 'stop-containers', ...directories]
    await host.runOk(process.execPath, stopContainers, settling)
    await power.turnOff(host)
    await power.boot(host)
    rebooted.add(host)
  }
  assertSuccess(await command)
  assert.equal(rebooted.size, 3)
}

/** An earlier release has no clusters, so the new package has the same daemon. */
async function upgrade(swarm: ClusterSwarm, context: Mocha.Context): Promise<void> {
  const { lab, hosts, clusters } = swarm
  using ssh = await SshHosts.create(lab, backupToolOrSkip(context, 'sshd'))
  const installed = 'Package: skep\nStatus: install ok installed\nVersion: 0\nArchitecture: all\n'
  for (const host of hosts) ssh.write(host, { 'var/lib/dpkg/status': installed, 'usr/bin/skep': skepScript })
  const restarted: LabHost[] = []
  ssh.beforeRestart = (host) => restarted.push(host)
  const args = ['swarm', 'upgrade', `--package=${await ssh.makePackage('new.deb', currentRelease, rebootingDaemon)}`]
  const env = { ...ssh.env, SKEP_HOST: 'ssh://host1' }
  await lab.outside.runOk('skep', args, { env, input: 'a long passphrase', timeoutMs: 900_000 })
  assert.equal(restarted.length, 3)
  await waitForWrites(swarm)
  for (const { ended } of clusters.flatMap(({ records }) => records)) assert.deepEqual(ended, [])
}

/** Returns another host, once the managers have noticed. */
async function killHost({ hosts, power }: ClusterSwarm, dead: LabHost): Promise<LabHost> {
  const survivor = hosts.find((host) => host !== dead) ?? dead
  dead.cutOff()
  await power.turnOff(dead)
  const isDown = async (): Promise<boolean> => (await nodes(survivor)).some(({ status }) => status === 'Down')
  await eventually(`${dead.name} is down`, isDown, settling)
  return survivor
}

async function boot({ lab, power }: ClusterSwarm, hosts: readonly LabHost[]): Promise<void> {
  for (const host of hosts) host.heal()
  await Promise.all(hosts.map((host) => power.boot(host)))
  await allWell(lab.host(1), settling.timeoutMs)
}

const listServices = ({ stack, services }: Program): string[] => services.map((name) => `${stack}_${name}`)

async function killHostDuringUpdate(swarm: ClusterSwarm): Promise<void> {
  const { lab } = swarm
  await forEachCluster(swarm, async ({ program }) =>
    assertSuccess(await deployStack(lab, program, ['--detach'], newVersion())),
  )
  await forEachCluster(swarm, waitForFirstStop)
  const { host: dead } = await chooseHost(swarm, -1)
  const survivor = await killHost(swarm, dead)

  // The host may have died while another member was away, and skep may have chosen a stop before it knew.
  const deadId = await survivor.skep('node', 'inspect', '--format={{.ID}}', dead.name)
  await forEachCluster(swarm, async ({ program, records, writer }) => {
    for (const service of listServices(program)) {
      const haveStopped = async (): Promise<boolean> =>
        (await tasks(survivor, service, { 'desired-state': ['shutdown'] })).every(
          ({ NodeID, Status }) => NodeID === deadId || Status.State !== 'running',
        )
      await eventually(`the chosen stops of ${service} are done`, haveStopped, settling)
    }
    const takesWrites = !program.shrinksQuorum
    if (takesWrites) await writer.waitForWrites(3)
    for (const record of records) record.clear()
    if (takesWrites) await writer.waitForWrites(writesToObserve)
  })

  await boot(swarm, [dead])
  await forEachCluster(swarm, async ({ program }) => {
    for (const service of listServices(program)) await updateState(survivor, service, 'completed', settling.timeoutMs)
  })
}

async function cutAllPower(swarm: ClusterSwarm): Promise<void> {
  const { lab, hosts, clusters } = swarm
  // Only the latest writes are in danger, as on hosts that have run for a while.
  for (const { dataRoot } of hosts) execFileSync('sync', ['-f', dataRoot])
  await forEachCluster(swarm, ({ writer }) => writer.waitForWrites(5))
  for (const host of hosts) host.cutOff()
  await cutPowerAndCaches(lab, hosts)
  const records = clusters.flatMap((cluster) => cluster.records)
  await eventually('no member is left', () => records.every(({ present }) => present.length === 0))
  for (const record of records) record.clear()
  for (const cluster of clusters) if (cluster.program.losesWritesInPowerCut) cluster.excuseWrites()
  await boot(swarm, hosts)
}

/** With two primaries on different hosts, a drain and a dead host each come once for the first and once for the last. */
export const allSteps: Step[] = [
  { name: 'an empty first member', run: (swarm) => forEachCluster(swarm, (one) => emptyFirstMember(swarm, one)) },
  { name: 'an update', run: (swarm) => forEachCluster(swarm, (cluster) => update(swarm, cluster)) },
  {
    name: 'a version that crashes',
    run: (swarm) =>
      forEachCluster(swarm, async (cluster) => {
        const crashing = { entrypoint: ['sh', '-c', 'exit 3'] }
        const { code, stdout, stderr } = await deployStack(swarm.lab, cluster.program, ['--detach=false'], crashing)
        assert.equal(code, 1, `${stdout}${stderr}`)
        await rollBack(swarm, cluster)
      }),
  },
  {
    name: 'a version that never joins',
    run: (swarm) =>
      forEachCluster(swarm, async (cluster) => {
        const hanging = { entrypoint: ['sh', '-c', 'exec sleep 1d'], stop_signal: 'SIGKILL' }
        assertSuccess(await deployStack(swarm.lab, cluster.program, ['--detach'], hanging))
        await waitForFirstStop(cluster)
        await rollBack(swarm, cluster)
      }),
  },
  {
    name: "a drain of a primary's host",
    async run(swarm) {
      const { host, primaries } = await chooseHost(swarm, 0)
      await drain(swarm, host)
      await returnFormerPrimaries(swarm, primaries, () => setAvailability(swarm, host, 'active'))
    },
  },
  { name: 'heavy writes while a member falls behind', run: fallBehind },
  { name: 'a reboot of all hosts', stopsDaemons: true, run: rebootAll },
  {
    name: 'an upgrade of skep',
    stopsDaemons: true,
    skipIfImpossible: (context) => backupToolOrSkip(context, 'sshd'),
    run: upgrade,
  },
  {
    name: 'a dead host',
    stopsDaemons: true,
    async run(swarm) {
      const { host, primaries } = await chooseHost(swarm, 0)
      await killHost(swarm, host)
      await returnFormerPrimaries(swarm, primaries, () => boot(swarm, [host]))
    },
  },
  { name: 'a dead host during an update', stopsDaemons: true, run: killHostDuringUpdate },
  { name: 'a power cut of everything', stopsDaemons: true, cutsPower: true, run: cutAllPower },
  {
    // It changes the swarm's hosts, so it comes last.
    name: 'a drain onto a new host',
    async run(swarm) {
      const { lab } = swarm
      await lab.host(4).startDaemon()
      await joinSwarm(lab.host(4), lab.host(1))
      await allWell(lab.host(1), settling.timeoutMs)
      await drain(swarm, (await chooseHost(swarm, -1)).host)
    },
  },
]
