import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { unavailable } from '#base/errors.js'
import { unlessAborted } from '#base/abort.js'
import { describeOutcome } from '#cli/commands/swarm/recovery-text.js'
import { addRecordedBackup } from '#manager/data/rules/recorded-backups.js'
import { deploymentFaults } from '#manager/monitoring/problems/service-faults.js'
import { standbyFaults } from '#manager/monitoring/problems/volume-faults.js'
import { chooseBackups } from '#manager/stack-copies/recovery/begin-recovery.js'
import { reportRecovery } from '#manager/stack-copies/recovery/report.js'
import { RecoveryVerdicts } from '#manager/stack-copies/recovery/verdicts.js'
import { nextRecord, putRecord } from '#manager/stack-copies/rules/records.js'
import { awaitsRecovery } from '#manager/stack-copies/rules/recovery.js'
import { describeStackObjects } from '#manager/stack-copies/rules/stack-objects.js'
import { describeRevision } from '#manager/stacks/history.js'
import { finishSteps } from '#manager/store/steps.js'
import { restoreSteps } from '#manager/swarm-backup/restore-steps.js'
import { placeSecretName } from '#model/backups/backup-place.js'
import { directoryNameOf } from '#model/backups/directory-name.js'
import { isRecoveryActor } from '#model/backups/swarm-recovery.js'
import type { MountSpec } from '#model/containers/container-spec.js'
import type { Control } from '#model/control.js'
import { directoryLocationPrefix } from '#model/data/directory-location.js'
import type { RestoreOrder } from '#model/data/volume-restore.js'
import type { HeldCopy, ListedBackup } from '#model/data/volume-copy.js'
import type { NodeId } from '#model/ids.js'
import type { Availability } from '#model/node.js'
import { questions } from '#model/questions/questions.js'
import { currentRelease } from '#model/release.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { describeCause } from '#model/stacks/revision-text.js'
import { encodeRevisionDetails } from '#model/stacks/stack-history.js'
import { stackLabel } from '#model/stacks/stack.js'
import { TaskState } from '#model/task-state.js'
import { followAdvice } from '#test/support/advice.js'
import { inJson } from '#test/support/cluster/asked-nodes.js'
import { TestManager, testNode } from '#test/support/cluster/manager-loops.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { nodesAnswering } from '#test/support/cluster/asked-nodes.js'
import { terminalOf } from '#test/support/data/manager-terminal.js'
import { MemoryCatalog } from '#test/support/data/memory-catalog.js'
import { controlFixture, echoQuestion } from '../control/fixture.js'

describe('the stacks of a swarm that was restored with its recovery file', () => {
  const access = { repository: '/backups', credentials: 'RESTIC_PASSWORD=a', key: 'key' }
  let manager: TestManager
  let control: Control
  let catalog: MemoryCatalog
  let verdicts: RecoveryVerdicts
  /** The kinds of the jobs that nodes have finished. */
  let jobs: string[]
  let isStagingSlow: boolean
  let held: Record<string, HeldCopy[]>
  /** The paths and volumes with files, by node. */
  let files: Record<string, string[]>
  let stagedIds: string[]
  let volumeBackups: ListedBackup[]
  let volumeOrders: RestoreOrder[]
  const settle = (ms = 15_000): Promise<void> => manager.pass(ms, 500)
  const findPlace = () => ({ ...access, clusterId: manager.store.view().list('cluster')[0]?.id ?? '' })
  const openCatalog = () => catalog.open(findPlace(), new AbortController().signal)
  const serviceOf = (stack: string): Service =>
    must(manager.store.view().byName('service', `${stack}_app`), 'it exists')
  const report = () =>
    reportRecovery(manager.store.view(), (...asked) =>
      verdicts.read({ ...manager.deps, askSites: manager.askSites }, ...asked),
    )

  /** The first report has the judge begin. */
  async function listStates(): Promise<string[]> {
    report()
    await settle(1_000)
    return report().Stacks.map(({ Name, State }) => `${Name} ${State}`)
  }

  /** The image and node of the stack's task, or else why it waits. */
  function stateOf(stack: string): string {
    const task = manager.tasks(serviceOf(stack).id).find(({ desiredState }) => desiredState <= TaskState.running)
    return (
      (task?.status.state === TaskState.running
        ? `${task.spec.container?.image} on ${task.nodeId}`
        : task?.status.err) ?? ''
    )
  }

  async function deploy(
    stack: string,
    mount: Partial<MountSpec> = {},
    over: Partial<ServiceSpec> = {},
    constraints = ['node.hostname==n1'],
    maxReplicas = 0,
  ): Promise<void> {
    const mounts = [
      { type: 'volume' as const, source: `${stack}_data`, target: '/data', readOnly: false, consistency: '', ...mount },
    ]
    const placement = { constraints, preferences: [], maxReplicas, platforms: [] }
    const task = taskSpec({ container: containerSpec({ image: 'app:1', mounts }), placement })
    await control.createService(serviceSpec(`${stack}_app`, { labels: { [stackLabel]: stack }, task, ...over }))
    await settle(6_000)
  }

  async function deployWithDirectory(stack = 'blog', source = '/srv/db'): Promise<void> {
    await deploy(stack, { type: 'bind', source }, { labels: { [stackLabel]: stack, 'skep.shares-volumes': 'true' } })
    const home = {
      source,
      target: '/data',
      serviceName: `${stack}_app`,
      nodeId: 'n1' as NodeId,
      nodeName: 'n1',
    }
    const id = `${directoryLocationPrefix(source, `${stack}_app`)}n1`
    await manager.store.update((tx) => tx.create('directoryLocation', { ...home, id, role: 'home' }))
  }

  async function backUp(stack: string, timeMs = manager.clock.nowMs(), place = `${stack}_data`): Promise<void> {
    const sources = [
      {
        ...(place.startsWith('/') ? { name: directoryNameOf(place), path: place } : { name: place }),
        series: 'one',
        bytes: 1,
      },
    ]
    const group = {
      snapshotId: 'a'.repeat(64),
      timeMs,
      nodeId: 'n1',
      nodeName: 'n1',
      sources,
      users: [{ service: `${stack}_app`, slot: 1 }],
    }
    const summary = { stack, clusterId: findPlace().clusterId, timeMs, revision: 1, bytes: 1, isScheduled: true }
    const { id } = await openCatalog().saveStack({
      ...summary,
      objects: describeStackObjects(manager.store.view(), stack),
      data: [group],
      images: [],
      leftOut: [],
    })
    const last = {
      id,
      timeMs,
      revision: 1,
      bytes: 1,
      pauseMs: 0,
      fingerprint: '',
      data: [group],
      readOnlyData: [],
      images: [],
      skipped: [],
      leftOut: [],
      heldIds: [],
    }
    await manager.store.update((tx) =>
      putRecord(tx, { ...nextRecord(tx, { stack, schedule: '@daily', included: [] }, timeMs), last }),
    )
  }

  async function upgrade(stack: string): Promise<void> {
    await manager.updateSpec(serviceOf(stack).id, (spec) => ({
      ...spec,
      task: { ...spec.task, container: containerSpec({ ...spec.task.container, image: 'app:2' }) },
    }))
    await settle()
  }

  /** The node `new` takes the place of `n1` and `n2`. */
  async function restoreSwarm({ hasRecoveryFile = true, isPaused = false, untilMs = 0 } = {}): Promise<string[]> {
    await manager.stop()
    await manager.clock.advance(1_000)
    for (const id of ['n1', 'n2']) manager.agent.silent.add(id)
    const nowMs = manager.clock.nowMs()
    const recovery = hasRecoveryFile
      ? { place: findPlace(), backups: (await openCatalog().list()).stacks, ...(untilMs > 0 && { untilMs }) }
      : undefined
    const notes = await manager.store.update((tx) => {
      for (const one of tx.list('cluster'))
        tx.update('cluster', { ...one, backups: { repository: '/backups', key: 'key', createdMs: 0 } })
      tx.create('secret', {
        id: 'place' as never,
        internal: false,
        spec: { name: placeSecretName, labels: {}, data: Buffer.from('old') },
      })
      const node = testNode('new', {
        managerStatus: { raftId: 1, address: '', leader: true, reachability: 'reachable' },
      })
      const description = { ...must(node.description, 'it has one'), engineVersion: currentRelease }
      const availability = isPaused ? 'pause' : 'active'
      tx.create('node', { ...node, description, spec: { ...node.spec, role: 'manager', availability } })
      return restoreSteps.flatMap((step) =>
        step(tx, { nodeId: 'new', nowMs, backupTimeMs: nowMs, ids: manager.ids, recovery }),
      )
    })
    manager.start()
    return notes
  }

  const setAvailability = (id: string, availability: Availability): Promise<void> =>
    manager.setNode(id, (node) => ({ ...node, spec: { ...node.spec, availability } }))

  async function bringBack(id: string): Promise<void> {
    manager.agent.silent.delete(id)
    await manager.setNode(id, (node) => ({ ...node, status: { ...node.status, state: 'ready' } }))
    await manager.agent.poke()
  }

  beforeEach(async () => {
    manager = await TestManager.lead(2)
    const askNode = nodesAnswering(questions.confirmDirectory, () => false, echoQuestion)
    control = controlFixture(Object.assign({}, manager, { cluster: manager.raft }), { askNode }).control
    catalog = new MemoryCatalog(manager.clock)
    Object.assign(manager.deps, { openCatalog: catalog.open })
    verdicts = new RecoveryVerdicts()
    jobs = []
    held = {}
    files = {}
    stagedIds = []
    volumeBackups = []
    volumeOrders = []
    isStagingSlow = false
    manager.askNode = inJson(async (nodeId, kind, body) => {
      if (kind === questions.volumeCopies.kind) return { copies: held[nodeId] ?? [] }
      if (kind === questions.volumeBackups.kind) return volumeBackups
      if (kind === questions.volumeRestore.kind) volumeOrders.push(body as RestoreOrder)
      if ([questions.volumeRestore, questions.volumeStandby].some((one) => one.kind === kind)) return { isDone: true }
      if (kind === questions.filledVolumes.kind) return (files[nodeId] ?? []).filter((one) => !one.startsWith('/'))
      if (kind === questions.pathStates.kind && nodeId === 'new')
        return (body as string[]).map((path) => (files[nodeId]?.includes(path) ? 'directory' : 'empty'))
      if (kind !== questions.backupJob.kind) throw unavailable('it has no session')
      const job = body as { kind: string; order: { snapshotId: string } }
      if (job.kind === 'stage' && isStagingSlow) return {}
      jobs.push(job.kind)
      if (job.kind === 'stage') stagedIds.push(job.order.snapshotId)
      return { result: job.kind === 'swap' ? { kept: [] } : {} }
    })
  })
  afterEach(() => {
    verdicts[Symbol.dispose]()
    return manager[Symbol.asyncDispose]()
  })

  it('get the code of their backup although the state is newer, and start only with their data', async () => {
    await deploy('shop')
    await backUp('shop')
    await upgrade('shop')
    isStagingSlow = true
    await restoreSwarm()
    await settle(3_000)
    assert.deepEqual([stateOf('shop'), await listStates()], ['waits for the recovery of the swarm', ['shop restoring']])
    assert.ok(awaitsRecovery(manager.store.view(), 'shop'))
    await manager.stop()
    manager.start()
    isStagingSlow = false
    await settle()
    assert.deepEqual([stateOf('shop'), await listStates()], ['app:1 on new', ['shop running']])
    const { index } = manager.store.view()
    await settle()
    assert.equal(manager.store.view().index, index)
  })

  it('refuse a deployment that their backup would replace, even if the state lacks them', async () => {
    for (const stack of ['late', 'shop', 'unsaved']) await deploy(stack)
    for (const stack of ['late', 'shop']) await backUp(stack, manager.clock.nowMs() + 60_000)
    await manager.store.update((tx) => tx.remove('service', serviceOf('late').id))
    await restoreSwarm({ isPaused: true })
    await settle()
    const change = (stack: string) => {
      const { id, meta, spec } = serviceOf(stack)
      return control.updateService(id, meta.version, { ...spec, labels: { ...spec.labels, new: 'yes' } }, false)
    }
    await assert.rejects(change('shop'), /about to replace stack shop with its backup/)
    await assert.rejects(deploy('late'), /about to replace stack late with its backup/)
    await change('unsaved')
    await setAvailability('new', 'active')
    await settle(30_000)
    await change('shop')
  })

  it('leave out one that is removed meanwhile', async () => {
    await deploy('shop')
    await backUp('shop')
    await restoreSwarm({ isPaused: true })
    await settle()
    await control.removeService(serviceOf('shop').id)
    await setAvailability('new', 'active')
    await settle(30_000)
    assert.deepEqual([manager.store.view().count('service'), await listStates(), jobs], [0, [], []])
  })

  it('have a new verdict in their history, also without a restore', async () => {
    const port = { name: '', protocol: 'tcp', targetPort: 80, publishedPort: 0, publishMode: 'host' } as const
    let broken = ''
    manager.askSites = async (stack) => [
      {
        Kind: 'port',
        Address: '80/tcp',
        Service: `${stack as string}_app`,
        State: stack === broken ? 'fails' : 'answers',
        Detail: '',
      },
    ]
    await manager.stop()
    manager.start()
    for (const stack of ['blog', 'shop'])
      await deploy(stack, { type: 'tmpfs', source: '' }, { endpoint: { mode: 'vip', ports: [port] } })
    await settle()
    broken = 'shop'
    await restoreSwarm()
    await settle(50_000)
    const listOutcomes = (stack: string) =>
      manager.store
        .view()
        .get('stack', stack)
        ?.revisions.map(({ actor, outcome }) => (isRecoveryActor(actor) ? `recovery ${outcome}` : outcome))
    assert.deepEqual(await listStates(), ['blog running', 'shop blocked'])
    assert.deepEqual(listOutcomes('blog'), ['completed', 'recovery completed'])
    assert.deepEqual(listOutcomes('shop'), ['completed', 'recovery failed'])
    const look = { nowMs: manager.clock.nowMs(), isHeld: () => true }
    const details = finishSteps(describeRevision(manager.store.view(), 'blog', 2, look))
    assert.equal(describeCause(encodeRevisionDetails(details)), 'the recovery of the swarm')
    const faults = deploymentFaults(manager.store.view(), manager.clock.nowMs())
    assert.match(faults.map(({ message }) => message).join(), /^The recovery of shop failed: app does not answer/)
  })

  it('include one that is newer than the state, and not one that was removed before it', async () => {
    for (const [stack, laterMs] of [
      ['gone', 0],
      ['late', 60_000],
    ] as const) {
      await deploy(stack)
      await backUp(stack, manager.clock.nowMs() + laterMs)
      await manager.store.update((tx) => tx.remove('service', serviceOf(stack).id))
    }
    await restoreSwarm()
    await settle()
    assert.deepEqual([stateOf('late'), await listStates()], ['app:1 on new', ['late running']])
  })

  it('get no backup in a second recovery that the first has passed over', async () => {
    await deploy('shop')
    await backUp('shop')
    await restoreSwarm()
    await settle()
    const chosen = must((await openCatalog().list()).stacks[0], 'it has a backup')
    const rejected = { ...chosen, id: 'rejected', timeMs: chosen.timeMs + 1 }
    const later = { ...chosen, id: 'later', timeMs: manager.clock.nowMs() }
    const choose = (...backups: (typeof chosen)[]): string | undefined =>
      chooseBackups(manager.store.view(), backups, later.timeMs).at(-1)?.backup?.id
    assert.deepEqual(
      [choose(chosen, rejected), choose(chosen, rejected, later), choose(rejected)],
      [chosen.id, 'later', 'rejected'],
    )
  })

  it('keep the data and code of a worker that returns during the download', async () => {
    await deploy('shop')
    await backUp('shop')
    await upgrade('shop')
    isStagingSlow = true
    await restoreSwarm()
    await settle(3_000)
    await bringBack('n1')
    isStagingSlow = false
    await settle()
    assert.deepEqual([stateOf('shop'), jobs.includes('swap')], ['app:2 on n1', false])
  })

  it('go on with a standby copy that is newer than their backup', async () => {
    await deploy('shop')
    await backUp('shop')
    held = { n2: [{ kind: 'standby', id: 'copy', timeMs: manager.clock.nowMs() + 500 }] }
    isStagingSlow = true
    await restoreSwarm()
    await bringBack('n2')
    await settle(30_000)
    assert.deepEqual([stateOf('shop'), await listStates()], ['app:1 on n2', ['shop running']])
  })

  it('replace no directory that has files, but keep it or go on as the user decides', async () => {
    for (const stack of ['blog', 'shop']) {
      await deployWithDirectory(stack, `/srv/${stack}`)
      await backUp(stack, undefined, `/srv/${stack}`)
    }
    files = { new: ['/srv/blog', '/srv/shop'] }
    await restoreSwarm()
    await settle()
    assert.deepEqual([await listStates(), stagedIds], [['blog blocked', 'shop blocked'], []])
    assert.match(report().Stacks[0]?.Waits.join() ?? '', /^\/srv\/blog on new already has files/)
    const terminal = terminalOf(manager, control)
    await followAdvice(terminal, stateOf('blog'), 'rules/found-data.ts: volume confirm', { add: ['--force'] })
    await settle(30_000)
    assert.deepEqual([await listStates(), stagedIds], [['blog running', 'shop blocked'], []])
    files = { new: ['/srv/blog'] }
    await settle(30_000)
    assert.deepEqual([await listStates(), stagedIds.length], [['blog running', 'shop running'], 1])
  })

  it('replace no files that appear after the comparison', async () => {
    await deploy('shop')
    await backUp('shop')
    await restoreSwarm()
    manager.store.watch(({ table }) => {
      if (table === 'stackRestore') files = { new: ['shop_data'] }
      return false
    })
    await settle()
    assert.match(report().Stacks[0]?.Waits.join() ?? '', /shop_data on new already has files/i)
    assert.deepEqual(stagedIds, [])
  })

  describe('and a service outside them', () => {
    let savedMs: number
    const volumeOf = (timeMs: number): HeldCopy[] => [{ kind: 'volume', id: 'solo_data', path: '/v', timeMs }]
    const addBackup = (ID: string, NodeID: string, timeMs: number): number => {
      const made = { Time: new Date(timeMs).toISOString(), Bytes: 1, Foreign: false, Hostname: NodeID }
      return volumeBackups.push({ ID, NodeID, ...made, Volumes: [{ Name: 'solo_data', Series: 'one' }] })
    }

    beforeEach(async () => {
      await deploy('solo', {}, { labels: {} })
      savedMs = manager.clock.nowMs()
      const last = { repository: '/backups', secret: placeSecretName, series: 'one', id: 'own', timeMs: savedMs }
      await manager.store.update((tx) => addRecordedBackup(tx, { nodeId: 'n1', volume: 'solo_data', last }, savedMs))
      addBackup('own', 'n1', savedMs)
      await settle(5_000)
    })

    it('replace no older volume that has files, until the user removes it', async () => {
      held = { new: volumeOf(savedMs - 1_000) }
      await restoreSwarm()
      await settle()
      assert.match(stateOf('solo'), /solo_data on new already has files.*restore solo_data --id solo_data --node new/)
      assert.deepEqual(volumeOrders, [])
      held = {}
      await settle(40_000)
      assert.equal(stateOf('solo'), 'app:1 on new')
    })

    it("do not let a twin's backup hide a volume that is newer than their own", async () => {
      addBackup('of twin', 'twin', savedMs + 2_000)
      held = { new: volumeOf(savedMs + 1_000).map((copy) => ({ ...copy, series: 'one' })) }
      await restoreSwarm()
      await settle()
      assert.deepEqual([stateOf('solo'), volumeOrders], ['app:1 on new', []])
    })

    it('get the backup of the chosen swarm and moment', async () => {
      const untilMs = savedMs + 3_000
      addBackup('of twin', 'twin', savedMs + 2_000)
      addBackup('later', 'n1', savedMs + 4_000)
      await restoreSwarm({ untilMs })
      await settle()
      assert.deepEqual([stateOf('solo'), volumeOrders[0]?.recovery], ['app:1 on new', { knownMs: savedMs, untilMs }])
    })

    it('ask before a later backup replaces the volume of a node that has returned', async () => {
      held = { n1: volumeOf(savedMs) }
      await restoreSwarm({ isPaused: true })
      addBackup('of next', 'n2', manager.clock.nowMs() + 1)
      await bringBack('n1')
      await setAvailability('new', 'active')
      await settle()
      assert.match(stateOf('solo'), /the newest copy in reach is backup of next/)
      assert.deepEqual(volumeOrders, [])
    })
  })

  describe('with newer data that no record names', () => {
    const save = (letter: string, laterMs: number, nodeId = 'n1', names = ['shop_data']): number =>
      catalog.unrecorded.push({
        stack: 'shop',
        snapshotId: letter.repeat(64),
        timeMs: manager.clock.nowMs() + laterMs,
        nodeId,
        names,
      })

    beforeEach(async () => {
      await deploy('shop')
      await backUp('shop')
      save('b', 100)
      save('c', 300)
      save('d', 400, 'of-a-twin')
      save('e', 500, 'n1', ['shop_other'])
    })

    it('get the newest of their own', async () => {
      await restoreSwarm()
      await settle(30_000)
      assert.deepEqual([await listStates(), stagedIds], [['shop running'], ['c'.repeat(64)]])
      assert.match(report().Stacks[0]?.Notes.join() ?? '', /shop_data is newer, from a backup .* not completed/)
    })

    it('get none from after the chosen moment', async () => {
      await restoreSwarm({ untilMs: manager.clock.nowMs() + 200 })
      await settle(30_000)
      assert.deepEqual(stagedIds, ['b'.repeat(64)])
    })

    describe('in a stack with two parts from one moment', () => {
      beforeEach(async () => {
        const [saved = assert.fail()] = catalog.descriptions
        const sources = [{ name: 'shop_files', series: 'two', bytes: 1 }]
        const data = saved.data.flatMap((group) => [group, { ...group, snapshotId: 'f'.repeat(64), sources }])
        await openCatalog().saveStack({ ...saved, data, timeMs: saved.timeMs + 1 })
      })

      it('get both from a later moment', async () => {
        save('9', 320, 'n1', ['shop_files'])
        await restoreSwarm()
        await settle(30_000)
        assert.deepEqual(stagedIds.sort(), ['9'.repeat(64), 'c'.repeat(64)])
      })

      for (const [what, laterMs] of [
        ['no newer data', -1],
        ['data of yet another moment', 3_600_000],
      ] as const)
        it(`wait for the user if the other has ${what}`, async () => {
          save('9', laterMs, 'n1', ['shop_files'])
          await restoreSwarm()
          await settle()
          assert.deepEqual([await listStates(), stagedIds], [['shop blocked'], []])
          assert.match(report().Stacks[0]?.Waits.join() ?? '', /newer data of shop_data.*may not match the rest/)
        })
    })

    it("wait for the user if it has only a part of a task's data", async () => {
      const [saved = assert.fail()] = catalog.descriptions
      const data = saved.data.map((group) => ({
        ...group,
        sources: [...group.sources, { name: 'shop_log', series: 'two', bytes: 1 }],
      }))
      await openCatalog().saveStack({ ...saved, data, timeMs: saved.timeMs + 1 })
      await restoreSwarm()
      await settle()
      assert.deepEqual([await listStates(), stagedIds], [['shop blocked'], []])
      assert.match(report().Stacks[0]?.Waits.join() ?? '', /newer data of shop_data.*may not match the rest/)
    })
  })

  it('ask before they use a standby copy from after the chosen moment', async () => {
    await deploy('shop')
    await backUp('shop')
    held = { new: [{ kind: 'standby', id: 'copy', timeMs: manager.clock.nowMs() + 500 }] }
    await restoreSwarm({ untilMs: manager.clock.nowMs() + 100 })
    await settle()
    assert.match(stateOf('shop'), /later than the moment of the recovery/)
  })

  it('say how a paused recovery goes on', async () => {
    await deploy('shop')
    await backUp('shop')
    await restoreSwarm({ isPaused: true })
    await settle()
    await followAdvice(terminalOf(manager, control), stateOf('shop'), 'rules/recovery.ts: node update --availability')
    await settle(30_000)
    assert.deepEqual(await listStates(), ['shop running'])
  })

  it('name the hosts that may still have newer data, but not one that has returned', async () => {
    await setAvailability('n2', 'pause')
    await deploy('shop', { volume: { noCopy: false, subpath: '', labels: { 'skep.copies': '2' } } }, {}, [])
    await setAvailability('n2', 'active')
    await settle()
    await backUp('shop')
    isStagingSlow = true
    await restoreSwarm()
    await settle(3_000)
    const findHosts = (): string | undefined =>
      /If (.*) still exists, it may have newer data of shop_data/.exec(report().Stacks[0]?.Notes.join() ?? '')?.[1]
    assert.equal(findHosts(), 'n1 or n2')
    // The problem of the standby copy would advise its promotion, whichever copy the recovery finds to be the newest.
    assert.deepEqual(standbyFaults(manager.store.view(), manager.clock.nowMs() + 86_400_000), [])
    await bringBack('n2')
    await settle(3_000)
    assert.equal(findHosts(), 'n1')
  })

  it('name a volume that has replaced a directory since the backup, and its host', async () => {
    await deployWithDirectory()
    await backUp('blog', manager.clock.nowMs(), '/srv/db')
    await settle(1_000)
    const mounts = [{ type: 'volume' as const, source: 'moved', target: '/data', readOnly: false, consistency: '' }]
    await manager.updateSpec(serviceOf('blog').id, (spec) => ({
      ...spec,
      task: { ...spec.task, container: containerSpec({ ...spec.task.container, mounts }) },
    }))
    await settle()
    await restoreSwarm()
    await settle()
    assert.match(report().Stacks[0]?.Notes[0] ?? '', /^The volume moved came after the backup, .* If n1 still exists/)
  })

  it("ask for the user's choice at once if the newest copy was kept aside", async () => {
    await deploy('shop')
    await backUp('shop')
    held = { new: [{ kind: 'kept', id: 'shop_data.old-a', timeMs: manager.clock.nowMs() + 500 }] }
    await restoreSwarm()
    await settle()
    const [{ State, Waits } = assert.fail()] = report().Stacks
    assert.equal(State, 'blocked')
    for (const text of [Waits.join(' '), stateOf('shop')])
      assert.match(text, /newest copy .* "skep volume restore shop_data --id shop_data\.old-a --node new"/)
  })

  it('get a volume that they have shared from the newest backup of it', async () => {
    for (const stack of ['blog', 'shop']) {
      await deploy(stack, { source: 'media' }, { labels: { [stackLabel]: stack, 'skep.shares-volumes': 'true' } })
      await backUp(stack, undefined, 'media')
    }
    await restoreSwarm()
    await settle(30_000)
    assert.deepEqual(
      [stateOf('blog'), stateOf('shop'), jobs.filter((kind) => kind === 'swap').length],
      ['app:1 on new', 'app:1 on new', 1],
    )
    const [blog] = report().Stacks
    assert.match(blog?.Notes.join() ?? '', /media is from the backup of stack shop/)
  })

  it('get a directory that they have shared from the newest backup of it', async () => {
    for (const stack of ['blog', 'shop']) {
      await deployWithDirectory(stack)
      await backUp(stack, undefined, '/srv/db')
    }
    await restoreSwarm()
    await settle(30_000)
    assert.deepEqual(
      [stateOf('blog'), stateOf('shop'), jobs.filter((kind) => kind === 'swap').length],
      ['app:1 on new', 'app:1 on new', 1],
    )
    assert.match(report().Stacks[0]?.Notes.join() ?? '', /from the backup of stack shop/)
  })

  it("wait for another stack's directory that they only read", async () => {
    await deployWithDirectory()
    await backUp('blog', undefined, '/srv/db')
    await deploy('proxy', { type: 'bind', source: '/srv/db/public', readOnly: true })
    isStagingSlow = true
    await restoreSwarm()
    await settle(6_000)
    assert.equal(stateOf('proxy'), 'waits for the recovery of the swarm')
    isStagingSlow = false
    await settle()
    assert.deepEqual(await listStates(), ['blog running', 'proxy running'])
  })

  it('do not count as running right after a crash', async () => {
    await deploy('shop')
    await backUp('shop')
    await restoreSwarm()
    await settle()
    await manager.store.update((tx) => {
      for (const task of tx.tasksByService(serviceOf('shop').id))
        tx.update('task', { ...task, status: { ...task.status, state: TaskState.failed } })
    })
    await settle(7_000)
    assert.deepEqual([stateOf('shop'), await listStates()], ['app:1 on new', ['shop starting']])
    await settle(30_000)
    assert.deepEqual(await listStates(), ['shop running'])
  })

  it('run only if their sites answer, and one whose site fails or hangs holds up no other', async () => {
    for (const stack of ['blog', 'shop', 'wiki']) {
      const port = { name: '', protocol: 'tcp', targetPort: 80, publishedPort: 0, publishMode: 'host' } as const
      await deploy(stack, {}, { endpoint: { mode: 'vip', ports: [port] } })
      await backUp(stack)
    }
    let isShopBroken = true
    manager.askSites = async (stack, signal) => {
      if (stack === 'wiki') await unlessAborted(new Promise(() => undefined), signal)
      const State = stack === 'shop' && isShopBroken ? 'fails' : 'answers'
      return [
        {
          Kind: 'port',
          Address: '80/tcp',
          Service: `${stack as string}_app`,
          State,
          Detail: State === 'fails' ? 'status 500' : '',
        },
      ]
    }
    await restoreSwarm()
    await settle(50_000)
    assert.deepEqual(await listStates(), ['blog running', 'shop blocked', 'wiki starting'])
    const text = describeOutcome(report(), manager.clock.nowMs())
    assert.match(
      text,
      /^blog\n[^]*proof {2}started, and its site answers; no data was checked\n[^]*^shop \(DOES NOT ANSWER\)/m,
    )
    assert.match(text, /^ {2}data {3}backup of revision 1 from .* old$/m)
    assert.match(text, /Its data is back, but app does not answer at port 80\/tcp \(status 500\)\./)
    isShopBroken = false
    await settle(11_000)
    assert.equal((await listStates())[1], 'shop running')
  })

  it('do not start, and are not backed up, if their backup cannot be read', async () => {
    await deploy('shop')
    await backUp('shop')
    await restoreSwarm()
    catalog.failure = unavailable('the repository is damaged')
    await settle(120_000)
    assert.match(stateOf('shop'), /whose restore has failed/)
    assert.match(report().Stacks[0]?.Waits.join() ?? '', /damaged.*skep restore shop/)
    assert.deepEqual([await listStates(), awaitsRecovery(manager.store.view(), 'shop')], [['shop blocked'], true])
  })

  it('wait for a directory and a shared volume without a backup, until the user decides', async () => {
    await deploy('shop', {}, { mode: { kind: 'replicated', replicas: 2 } }, ['node.hostname==n1'], 2)
    await deployWithDirectory()
    await restoreSwarm()
    await settle()
    assert.deepEqual(await listStates(), ['blog blocked', 'shop blocked'])
    const terminal = terminalOf(manager, control)
    for (const stack of ['blog', 'shop'])
      await followAdvice(terminal, stateOf(stack), 'rules/recovery.ts: volume confirm', {
        fill: { NODE: 'new' },
        add: ['--force'],
      })
    await settle(30_000)
    assert.deepEqual(
      [stateOf('blog'), stateOf('shop'), await listStates()],
      ['app:1 on new', 'app:1 on new', ['blog running', 'shop running']],
    )
  })

  it('do not start with an empty volume that their backup lacks, even after its node has returned', async () => {
    const mounts = ['data', 'media'].map((key) => ({
      type: 'volume' as const,
      source: `shop_${key}`,
      target: `/${key}`,
      readOnly: false,
      consistency: '',
    }))
    await setAvailability('n2', 'pause')
    await deploy('shop', {}, { task: taskSpec({ container: containerSpec({ mounts }) }) })
    await backUp('shop')
    await restoreSwarm()
    await settle()
    await bringBack('n1')
    await settle()
    assert.match(stateOf('shop'), /^waits for shop_media, which was not restored/)
  })

  it('say why they do not fit a host with too little memory, or of another architecture', async () => {
    const mounts = (stack: string): MountSpec[] => [
      { type: 'volume', source: `${stack}_data`, target: '/data', readOnly: false, consistency: '' },
    ]
    const fixedImage = { builds: [{ platform: 'linux/arm64', id: `sha256:${'a'.repeat(64)}` }], taggedAtMs: 1 }
    const resources = { reservations: { nanoCpus: 0, memoryBytes: 9 * 1024 ** 3, generic: [] } }
    await deploy('arm', {}, { task: taskSpec({ container: containerSpec({ mounts: mounts('arm'), fixedImage }) }) })
    await deploy('big', {}, { task: taskSpec({ container: containerSpec({ mounts: mounts('big') }), resources }) })
    for (const stack of ['arm', 'big']) await backUp(stack)
    // The fake agent would run an image of any architecture.
    manager.agent.silent.add('new')
    await restoreSwarm()
    await settle()
    const [arm, big] = report().Stacks.map(({ State, Waits }) => `${State}: ${Waits.join()}`)
    assert.match(arm ?? '', /image of arm_app was built for linux\/arm64/)
    assert.match(big ?? '', /^blocked: .*insufficient/)
  })

  it('have their directories named as missing if only a backup file is restored', async () => {
    await deployWithDirectory()
    const notes = await restoreSwarm({ hasRecoveryFile: false })
    assert.match(notes.join('\n'), /^Not in the backup: the directory \/srv\/db of blog_app, on n1\./m)
  })
})
