import { strict as assert } from 'node:assert'
import type { Socket } from 'node:dgram'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { processesOf, signal } from '../../lab/lab-paths.js'
import { eventually } from '../../support/eventually.js'
import { allWell, containerProcesses, runningContainers } from '../../lab/faults.js'
import { lookUpOverTcp, NameLookups, slowNameServer } from '../networks/name-lookups.js'
import { converged, nodes, printLogs, spread, startSwarm } from '../../lab/swarm.js'

describe('a restart of skepd', function () {
  this.timeout(120_000)
  let lab: Lab
  let manager: LabHost
  let worker: LabHost
  let upstream: Socket
  let client: string
  const outsideName = 'example.org'

  before(async () => {
    lab = await startSwarm({ hosts: 3, managers: 1, heartbeat: '1s' })
    ;[manager, worker] = [lab.host(1), lab.host(2)]
    upstream = slowNameServer(lab.outside.netns, '198.51.100.7')
    await manager.docker('network', 'create', '-d', 'overlay', '--attachable', 'back')
    await createService('web', '--network', 'back', '--constraint', 'node.hostname==h2')
    await converged(manager, 'web', 1)
    await worker.docker('network', 'create', 'local')
    await worker.docker('run', '-d', '--name', 'neighbour', '--network', 'local', 'busybox', 'sleep', '1000')
    client = await worker.docker(
      'run',
      '-d',
      '--network',
      'back',
      '--dns',
      lab.outside.ipv4,
      'busybox',
      'sleep',
      '1000',
    )
    await worker.docker('network', 'connect', 'local', client)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(async () => {
    upstream?.close()
    await lab?.close()
  })

  const createService = (name: string, ...flags: string[]): Promise<string> =>
    manager.docker('service', 'create', '-d', '--name', name, ...flags, 'web:1')
  const statusOf = async ({ name }: LabHost): Promise<string | undefined> =>
    (await nodes(manager)).find(({ hostname }) => hostname === name)?.status
  const helpers = (pattern: RegExp): number[] =>
    processesOf(worker.folder).flatMap(({ pid, command }) => (pattern.test(command) ? [pid] : []))
  const [holder, standby] = [/^\/bin\/sh .*skepd-name-holder/s, /^\S*node .* serve-names /]

  /** Lookups in the client whose every name has an address. */
  const beginLookups = async (): Promise<NameLookups> => {
    const [task] = await converged(manager, 'web', 1)
    const names = ['web', 'tasks.web', `web.1.${task?.ID}`, 'neighbour', outsideName]
    const lookups = new NameLookups(join(worker.execRoot, 'netns', client), names)
    await lookups.allAnswered()
    assert.equal([...lookups.answers].filter((answer) => / [\d.]+$/.test(answer)).length, names.length)
    return lookups
  }

  it('loses no lookup, also when the new daemon finds no manager', async () => {
    using lookups = await beginLookups()
    const before = [...lookups.answers]
    await worker.stop()
    assert(before.includes(`web ${(await lookUpOverTcp(join(worker.execRoot, 'netns', client), 'web')).join()}`))
    await lookups.allAnswered()
    await manager.stop()
    await worker.startDaemon()
    await eventually('the daemon answers alone', () => helpers(standby).length === 0)
    await lookups.allAnswered()
    // This daemon passes on the names that it has inherited.
    await worker.restart()
    await lookups.allAnswered()
    await manager.startDaemon()
    await allWell(manager)
    await lookups.allAnswered()
    assert.deepEqual([...lookups.answers], before)
  })

  it('keeps names resolving when the daemon or its helpers are killed', async () => {
    // Without a goodbye, the tasks would be replaced if this took long.
    await manager.docker('swarm', 'update', '--dispatcher-heartbeat', '30s')
    await worker.restart()
    await allWell(manager)
    using lookups = await beginLookups()
    const before = [...lookups.answers]
    const kill = async (pattern: RegExp): Promise<void> => {
      const [first = 0] = await eventually('one helper runs', () => helpers(pattern).length === 1 && helpers(pattern))
      signal(first, 'SIGKILL')
      await eventually('another takes its place', () => helpers(pattern).some((pid) => pid !== first))
    }
    await kill(holder)
    // The daemon has recorded the new holder before it answers.
    await worker.docker('version')
    for (const killed of [() => worker.kill9(), () => kill(standby)]) {
      await killed()
      lookups.excuseUnanswered()
      await lookups.allAnswered()
    }
    await manager.docker('swarm', 'update', '--dispatcher-heartbeat', '1s')
    await worker.startDaemon()
    await allWell(manager)
    await lookups.allAnswered()
    assert.deepEqual([...lookups.answers], before)
  })

  it('leaves a node its tasks while they run, and no longer', async () => {
    const [silent, before] = [lab.host(3), await runningContainers(worker)]
    await silent.restart()
    await allWell(manager)
    await worker.stop()
    assert.match(await manager.skep('node', 'ls'), /h2 +Disconnected \(restarting\)/)
    assert.match((await manager.trySkep('node', 'rm', 'h2')).stderr, /is not down and can't be removed/)
    await createService('new', '--replicas', '3')
    assert.equal((await spread(manager, await converged(manager, 'new', 3)))['h2'], undefined)
    await manager.docker('service', 'rm', 'new')
    // A new leader, and then as long as it takes to see that a daemon without a goodbye is gone.
    await silent.kill9()
    await manager.restart()
    await eventually('h3 is down', async () => (await statusOf(silent)) === 'Down', { timeoutMs: 30_000 })
    assert.equal(await statusOf(worker), 'Disconnected')
    await Promise.all([worker.startDaemon(), silent.startDaemon()])
    await allWell(manager)
    assert.deepEqual(await runningContainers(worker), before)

    // The host shuts down after the goodbye. Its kernel still answers.
    await worker.stop()
    assert.equal(helpers(/answer-probes/).length, 1)
    for (const pid of containerProcesses(lab, worker)) signal(pid, 'SIGKILL')
    await eventually('h2 is down', async () => (await statusOf(worker)) === 'Down')
    await eventually('no helper is left', () => helpers(/serve-names|answer-probes/).length === 0)
    await worker.startDaemon()
  })
})
