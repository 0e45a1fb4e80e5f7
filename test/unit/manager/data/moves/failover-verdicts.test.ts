import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { moveEvents } from '#manager/history/move-events.js'
import { failoverFaults } from '#manager/monitoring/problems/failover-faults.js'
import {
  describeFailoverVerdict,
  describeRestoreVerdict,
  type FailoverVerdictJson,
} from '#model/data/failover-verdicts.js'
import { encodeVolumeMove } from '#model/data/volume-move-json.js'
import { httpLabel } from '#model/http/http-route.js'
import type { Site } from '#model/monitoring/site.js'
import { stackLabel } from '#model/stacks/stack.js'
import { StandbyFixture, twoCopies, withLabels } from '../../volume-copies/standby/fixture.js'
import type { MoveFixture } from './fixture.js'

describe('the verdict on a failover', () => {
  let standby: StandbyFixture
  let swarm: MoveFixture
  let events: string[]
  let status: number

  const listVerdicts = (): FailoverVerdictJson[] => swarm.moves.flatMap((move) => encodeVolumeMove(move).Verdicts ?? [])
  const listOutcomes = (): string[] => listVerdicts().map(({ Kind, Name, Outcome }) => `${Kind} ${Name} ${Outcome}`)
  const listProblems = (): string[] => failoverFaults(swarm.manager.store.view()).map(({ message }) => message)

  /** Runs the services on n1, each with a volume of its short name, and then loses that node. */
  async function loseNodeOf(...names: string[]): Promise<void> {
    for (const name of names) {
      const labels = {
        [httpLabel]: `${name.replace('_', '-')}.test=80`,
        ...(name.startsWith('shop_') && { [stackLabel]: 'shop', 'skep.snapshot': 'off' }),
      }
      await swarm.deploy(name, { ...withLabels(twoCopies, [name.replace('shop_', '')]), labels })
    }
    await standby.pass(35_000)
    await standby.setState('n1', 'down')
    await standby.pass(2_000)
  }

  beforeEach(async () => {
    standby = await StandbyFixture.start()
    swarm = standby.swarm
    swarm.answerStandby = (nodeId, step) => standby.node(nodeId).answer(step)
    ;[events, status] = [[], 200]
    const { manager } = swarm
    manager.store.watch((event) => {
      if (event.table !== 'volumeMove' || event.action === 'remove') return false
      for (const { action, attributes } of moveEvents(event.old, event.object))
        if (action === 'failover') events.push(`${attributes['outcome']}: ${attributes['message']}`)
      return false
    })
    manager.askSites = async (): Promise<Site[]> => {
      const { id, spec } = must(manager.store.view().list('service')[0], 'there is a service')
      const site = { Kind: 'route', Address: 'http://shop.test', Service: spec.name, ServiceID: id } as const
      return [{ ...site, State: status < 500 ? 'answers' : 'fails', Status: status, Detail: `status ${status}` }]
    }
    await swarm.replaceLeader()
  })
  afterEach(() => standby[Symbol.asyncDispose]())

  for (const [service, kind, name] of [
    ['shop_db', 'stack', 'shop'],
    ['db', 'service', 'db'],
  ] as const) {
    it(`says what it has proved of a ${kind}, and comes after the tasks have started`, async () => {
      await loseNodeOf(service)
      await swarm.control.promoteVolume({ volume: 'db' })
      await standby.pass(2_000)
      assert.deepEqual([swarm.nodesOf(service).includes('n2'), listOutcomes()], [true, [`${kind} ${name} running`]])
      await standby.pass(15_000)
      assert.deepEqual([listOutcomes(), listProblems()], [[`${kind} ${name} completed`], []])
      assert.deepEqual(events, [`completed: After the failover, ${name} has started, and its site answers.`])
    })

    it(`is the same in the record, the event and the problem of a ${kind} that fails, until that recovers`, async () => {
      await loseNodeOf(service)
      status = 500
      await swarm.control.promoteVolume({ volume: 'db' })
      await standby.pass(10_000)
      await swarm.replaceLeader()
      await standby.pass(50_000)
      const [text = ''] = listVerdicts().map(describeFailoverVerdict)
      assert.match(text, new RegExp(`^After the failover, ${name} does not work: .*500`))
      assert.deepEqual([events, listProblems()], [[`failed: ${text}`], [text]])
      await swarm.replaceLeader()
      status = 200
      await standby.pass(40_000)
      assert.deepEqual([listOutcomes(), listProblems(), events.length], [[`${kind} ${name} failed`], [], 2])
      assert.match(events[1] ?? '', /^recovered: .* its site answers/)
    })
  }

  it('fails if the program cannot start on the copy', async () => {
    await loseNodeOf('shop_db')
    swarm.manager.agent.behave = () => 'fail'
    await swarm.control.promoteVolume({ volume: 'db' })
    await swarm.settle(150_000)
    assert.deepEqual([listOutcomes(), listProblems().length], [['stack shop failed'], 1])
  })

  it("waits for the failover of the stack's other volume, and does not hold that up", async () => {
    await loseNodeOf('shop_db', 'shop_files')
    await swarm.control.promoteVolume({ volume: 'db' })
    await swarm.settle(200_000)
    assert.deepEqual(listVerdicts().map(describeFailoverVerdict), [
      'shop does not work yet, because it also needs files. Fail over with "skep volume promote files".',
    ])
    await swarm.control.promoteVolume({ volume: 'files' })
    await standby.pass(20_000)
    assert.deepEqual(listOutcomes(), ['stack shop completed', 'stack shop completed'])
  })

  async function restoreOnThirdNode(volume: string): Promise<void> {
    swarm.node('n3').volumes.set(volume, [])
    await swarm.control.recordRestoredVolumes({ volumes: [volume], nodeId: 'n3', backupNodeId: 'n1', momentMs: 0 })
  }

  it('is also given after backups were restored on another node, once the stack has all its volumes', async () => {
    await loseNodeOf('shop_db', 'shop_files')
    await swarm.manager.store.update((tx) => {
      for (const { id } of tx.list('volumeStandby')) tx.remove('volumeStandby', id)
    })
    await restoreOnThirdNode('db')
    await swarm.settle(200_000)
    assert.deepEqual(listVerdicts().map(describeRestoreVerdict), [
      'shop does not work yet, because it also needs files. See "skep volume copies files".',
    ])
    status = 500
    await restoreOnThirdNode('files')
    await standby.pass(60_000)
    assert.deepEqual([listOutcomes(), listProblems().length], [['stack shop failed', 'stack shop failed'], 1])
  })

  it('is given if an automatic failover finds newer data than the standby copy, but not to a restored swarm', async () => {
    await loseNodeOf('db', 'files')
    swarm.manager.leaveOut('volume restorer')
    await swarm.manager.store.update((tx) => {
      const restore = { backupTimeMs: 0, targetId: '', status: 'waits' }
      for (const one of tx.list('volumeLocation'))
        tx.update('volumeLocation', {
          ...one,
          restore: { ...restore, ...(one.volume === 'db' && { isFailover: true }) },
        })
    })
    for (const volume of ['db', 'files']) await restoreOnThirdNode(volume)
    await standby.pass(20_000)
    assert.deepEqual(listOutcomes(), ['service db completed'])
  })

  it('claims nothing of a service that is scaled to 0 before its verdict', async () => {
    await loseNodeOf('db')
    await swarm.control.promoteVolume({ volume: 'db' })
    await standby.pass(2_000)
    await swarm.deploy('db', { ...withLabels(twoCopies, ['db']), mode: { kind: 'replicated', replicas: 0 } })
    await standby.pass(15_000)
    assert.deepEqual([swarm.phases, listOutcomes(), events], [['done'], [], []])
  })

  it('is given to a promotion that an older leader has begun, and not to one that it has ended', async () => {
    await loseNodeOf('shop_db')
    const { store } = swarm.manager
    swarm.stalled.add('adopt')
    const begun = await swarm.control.promoteVolume({ volume: 'db' })
    assert.deepEqual([begun.phase, begun.verdicts], ['switched', undefined])
    await swarm.replaceLeader()
    await swarm.resume()
    await standby.pass(10_000)
    assert.deepEqual(listOutcomes(), ['stack shop completed'])
    await store.update((tx) => {
      const { verdicts: _, ...older } = must(tx.get('volumeMove', begun.id), 'it is kept')
      tx.update('volumeMove', older)
    })
    await swarm.replaceLeader()
    await standby.pass(10_000)
    assert.deepEqual([swarm.phases, listOutcomes()], [['done'], []])
  })
})
