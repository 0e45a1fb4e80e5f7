import { strict as assert } from 'node:assert'
import { existsSync } from 'node:fs'
import { cp, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import type { SwarmInitOptions } from '#api/swarm/backend.js'
import { must } from '#base/assert.js'
import { Scope } from '#base/scope.js'
import { swarmBackupsBackend } from '#daemon/backends/swarm-backups.js'
import { managerUnlockKey } from '#manager/trust/keys/unlock-key.js'
import { defaultClusterSpec } from '#model/defaults.js'
import type { SwarmNode } from '#node/swarm-node.js'
import { systemClock } from '#sys/system-clock.js'
import { eventually } from '#test/support/eventually.js'
import { loopbackOptions, loopbackNode } from '#test/support/cluster/loopback-node.js'
import { secret, service } from '#test/support/cluster/objects.js'

describe('a swarm that is restored from a backup', function () {
  this.timeout(120_000)
  const passphrase = 'correct horse'
  const scope = new Scope()
  let root: string
  let original: SwarmNode
  let founding: SwarmInitOptions
  let worker: SwarmNode
  let file: Buffer

  const start = (name: string): SwarmNode => scope.use(loopbackNode(join(root, name)))
  const restore = async (node: SwarmNode, content = file, options?: SwarmInitOptions) =>
    node.restore({
      ...(options ?? (await loopbackOptions())),
      file: Readable.from([content]),
      passphrase,
      signal: scope.signal,
    })

  before(async () => {
    root = await mkdtemp(join(tmpdir(), 'skep-restore-'))
    scope.defer(() => rm(root, { recursive: true, force: true }))
    const defaults = defaultClusterSpec()
    const spec = { ...defaults, raft: { ...defaults.raft, electionTick: 3 }, encryption: { autoLockManagers: true } }
    ;[original, worker, founding] = [start('original'), start('worker'), { ...(await loopbackOptions()), spec }]
    await original.init(founding)
    const { joinTokens } = (await original.control().getCluster()).rootCa
    const remoteAddrs = [founding.advertiseAddr]
    await worker.join({ ...(await loopbackOptions()), remoteAddrs, joinToken: joinTokens.worker })
    await original.membership?.manager?.store.update((tx) => {
      tx.create('secret', secret('word'))
      tx.create('service', service('web'))
    })
    file = await buffer(swarmBackupsBackend(original, systemClock).backUp(passphrase))
  })
  after(() => scope[Symbol.asyncDispose]())

  it('is refused on a node that is in a swarm, whose backup only a manager makes', async () => {
    await assert.rejects(restore(worker), /already part of a swarm.*swarm leave --force/)
    assert.throws(() => swarmBackupsBackend(worker, systemClock).backUp(passphrase), /not a swarm manager/)
  })

  it('leaves nothing after a file that is cut off, or a manager that cannot start', async () => {
    const node = start('failed')
    await assert.rejects(restore(node, file.subarray(0, -1)), /cut off or damaged/)
    await assert.rejects(restore(node, file, founding), /in use|EADDRINUSE/)
    assert.equal(await node.isInSwarm(), false)
    assert.equal(existsSync(join(root, 'failed/swarm')), false)
  })

  it('has its objects, tokens and unlock key, takes a new manager and an old worker, and restarts', async () => {
    const [before, options] = [await original.control().getCluster(), await loopbackOptions()]
    const [oldId, workerId] = [original, worker].map((node) => must(node.membership, 'it is a member').identity.nodeId)
    let node = start('restored')
    const { NodeID, Backup } = await restore(node, file, options)
    assert.deepEqual([Backup.ClusterID, Backup.Services, Backup.Secrets, Backup.Networks], [before.id, 1, 1, 0])
    assert.deepEqual((await node.control().getCluster()).rootCa, before.rootCa)
    const view = () => must(node.membership?.manager, 'it is a manager').store.view()
    assert.deepEqual(view().list('secret'), original.membership?.manager?.store.view().list('secret'))
    assert.deepEqual(
      node.membership?.manager?.raft.members().map(({ nodeId }) => nodeId),
      [NodeID],
    )
    const old = must(view().get('node', oldId ?? ''), 'the old manager is listed')
    assert.deepEqual([old.status.state, old.spec.role, old.managerStatus], ['down', 'worker', undefined])
    assert.ok(must(view().get('node', NodeID), 'it is listed').meta.version > before.meta.version)

    await node[Symbol.asyncDispose]()
    node = start('restored')
    await node.start()
    assert.ok(node.locked)
    await node.unlock(must(managerUnlockKey(before), 'autolock is on'))
    await eventually('it leads again', () => node.membership?.manager?.isLeader, { timeoutMs: 60_000 })

    const remoteAddrs = [options.advertiseAddr]
    const second = start('second')
    await second.join({ ...(await loopbackOptions()), remoteAddrs, joinToken: before.rootCa.joinTokens.manager })
    await eventually('the new manager has the state', () => second.membership?.manager?.store.view().count('secret'))
    const ofFollower = swarmBackupsBackend(second, systemClock)
    const summary = await ofFollower.verify(ofFollower.backUp(passphrase), passphrase)
    assert.deepEqual([summary.Confirmed, summary.Nodes], [true, 4])

    assert.equal(view().get('node', workerId ?? '')?.status.state, 'down', 'the original keeps its worker')
    await original[Symbol.asyncDispose]()
    await eventually('the worker has lost its manager', () => worker.membership?.session.state.connected === false)
    await worker.join({ ...founding, advertiseAddr: '', remoteAddrs, joinToken: '' })
    await eventually('it is back with its id', () => view().get('node', workerId ?? '')?.status.state === 'ready')
  })

  it('does not demote a surviving manager from the address of a lost one, until that is told to join', async () => {
    const [lost, survivor, options] = [start('lost'), start('survivor'), await loopbackOptions()]
    await lost.init({ ...options, spec: founding.spec })
    const remoteAddrs = [options.advertiseAddr]
    const { joinTokens } = (await lost.control().getCluster()).rootCa
    await survivor.join({ ...(await loopbackOptions()), remoteAddrs, joinToken: joinTokens.manager })
    await eventually('both vote', () => survivor.membership?.state.managers.filter((one) => one.nodeId).length === 2)
    const content = await buffer(swarmBackupsBackend(lost, systemClock).backUp(passphrase))
    await lost[Symbol.asyncDispose]()
    await restore(start('successor'), content, options)
    const hasMet = (): boolean => {
      const state = survivor.membership?.session.state
      return !survivor.membership?.manager || (state?.connected === false && /was restored/.test(state.error))
    }
    await eventually('it has met the restored swarm', hasMet, { timeoutMs: 60_000, everyMs: 10 })
    assert.ok(survivor.membership?.manager, 'it has kept its log')
    await survivor.join({ ...options, advertiseAddr: '', remoteAddrs, joinToken: '' })
    await eventually('it is a worker there', () => survivor.membership?.identity.role === 'worker')
  })

  it('is no swarm after a crash before its state file was written', async () => {
    const folder = join(root, 'restored/swarm')
    await cp(folder, join(root, 'crashed/swarm'), { recursive: true, filter: (path) => !path.endsWith('state.json') })
    const node = start('crashed')
    await node.start()
    assert.deepEqual([await node.isInSwarm(), existsSync(join(root, 'crashed/swarm'))], [false, false])
  })
})
