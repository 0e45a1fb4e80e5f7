import { strict as assert } from 'node:assert'
import { readFileSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { IdentityFiles } from '#agent/identity/identity-files.js'
import { joinCluster } from '#agent/identity/join.js'
import { keySeal } from '#agent/identity/key-seal.js'
import { NodeIdentity } from '#agent/identity/node-identity.js'
import { must } from '#base/assert.js'
import { delay } from '#base/clock.js'
import { messageOf } from '#base/errors.js'
import { idSource } from '#base/id.js'
import { nullLogger, type Logger } from '#base/log.js'
import { Scope } from '#base/scope.js'
import { Manager } from '#manager/manager.js'
import { foundCluster } from '#manager/trust/ca/found-cluster.js'
import { defaultClusterSpec } from '#model/defaults.js'
import { NodeRole } from '#model/node.js'
import { ManagerDisk } from '#node/manager-disk.js'
import { ManagerRole } from '#node/manager-role.js'
import { systemClock } from '#sys/system-clock.js'
import { systemRng } from '#sys/system-rng.js'
import { ConnectionPool } from '#wire/grpc/grpc-client.js'
import { controlClient } from '#wire/services/control-client.js'
import { controlService } from '#wire/services/control-service.js'
import { raftService } from '#wire/services/raft-service.js'
import { clientOf } from '#wire/transport.js'
import { eventually } from '../../support/eventually.js'
import { freePort } from '../../support/free-port.js'

/**
 * Two real managers over loopback. No agent renews certificates, so a node keeps a manager's until a test changes it.
 */
describe('the role of a manager', () => {
  let scope: Scope
  const ids = idSource(systemRng)
  const deps = { clock: systemClock, rng: systemRng, log: nullLogger }
  beforeEach(() => (scope = new Scope()))
  afterEach(() => scope[Symbol.asyncDispose]())

  async function folder(): Promise<string> {
    const path = await mkdtemp(join(tmpdir(), 'skep-role-'))
    scope.defer(() => rm(path, { recursive: true, force: true }))
    return path
  }

  async function startFirst(address: string): Promise<Manager> {
    const spec = defaultClusterSpec()
    const pool = { defaultAddressPool: ['10.0.0.0/8'], subnetSize: 24, dataPathPort: 4789 }
    const founded = await foundCluster({
      spec,
      ...pool,
      availability: 'active',
      address: '127.0.0.1',
      nowMs: systemClock.nowMs(),
      ids,
    })
    const root = await folder()
    const identity = await NodeIdentity.adopt({ ...deps, files: new IdentityFiles(root) }, founded.identity)
    const options = {
      dir: join(root, 'raft'),
      identity,
      listenAddress: address,
      advertiseAddress: address,
      ids,
      ...deps,
    }
    const manager = scope.use(await Manager.start({ ...options, start: { kind: 'found', founded } }))
    await manager.leaderKnown(scope.signal)
    return manager
  }

  async function startSecond(
    first: Manager,
    joined: string,
    log: Logger = nullLogger,
  ): Promise<{ role: ManagerRole; identity: NodeIdentity; disk: ManagerDisk; keyText: () => string }> {
    const { rootCa } = await first.control.getCluster()
    const issued = await joinCluster({
      token: rootCa.joinTokens.manager,
      managers: [joined],
      availability: 'active',
      clock: systemClock,
      signal: scope.signal,
    })
    const root = await folder()
    const files = new IdentityFiles(root)
    const identity = await NodeIdentity.adopt({ ...deps, files }, issued)
    const address = await freeAddress()
    const disk = new ManagerDisk(join(root, 'swarm'), files, systemClock, nullLogger)
    const state = { listenAddress: address, advertiseAddress: address }
    const role = scope.use(
      new ManagerRole({
        disk,
        state,
        identity,
        otherManagers: () => [joined],
        signal: scope.signal,
        ids,
        ...deps,
        log,
      }),
    )
    await role.begin({ kind: 'join', managers: [joined] })
    return {
      role,
      identity,
      disk,
      keyText: () => readFileSync(join(root, 'swarm', 'certificates', 'swarm-node.key'), 'utf8'),
    }
  }

  /** Requests a role as a user does. The managers update the node too, so it may take several attempts. */
  const requestRole = (first: Manager, nodeId: string, role: NodeRole) =>
    eventually(`the role ${role} is requested`, async () => {
      const { id, meta, spec } = await first.control.getNode(nodeId)
      return first.control.updateNode(id, meta.version, { ...spec, role })
    })
  const bothVote = (first: Manager, nodeId: string) =>
    eventually(
      'both managers vote',
      () =>
        first.raft.members().filter(({ learner }) => !learner).length === 2 &&
        first.raft.members().some((member) => member.nodeId === nodeId),
    )

  it('starts a new manager if the node is promoted again before it has the certificate of a worker', async () => {
    const address = await freeAddress()
    const first = await startFirst(address)
    const { role, identity } = await startSecond(first, address)
    await bothVote(first, identity.nodeId)
    const before = role.manager
    assert.ok(before)
    await requestRole(first, identity.nodeId, NodeRole.worker)
    await eventually('it is removed from the Raft group', () => first.raft.members().length === 1)
    await requestRole(first, identity.nodeId, NodeRole.manager)
    await eventually('it has started a new manager', () => role.manager !== undefined && role.manager !== before)
    await bothVote(first, identity.nodeId)
    assert.equal(role.failure, '')
    // A leader without a majority does not answer, because there may be a new one.
    await role[Symbol.asyncDispose]()
    const read = first.control.getCluster().then(
      () => 'answered',
      () => 'refused',
    )
    assert.equal(await Promise.race([read, delay(systemClock, 300).then(() => 'waits')]), 'waits')
  })

  it('is refused while the node is demoted, which is not a failure', async () => {
    const address = await freeAddress()
    const first = await startFirst(address)
    const warned: string[] = []
    const log: Logger = {
      ...nullLogger,
      warn: (message, fields) => void warned.push(`${message}: ${messageOf(fields?.err)}`),
      child: () => log,
    }
    const { role, identity } = await startSecond(first, address, log)
    await bothVote(first, identity.nodeId)
    await requestRole(first, identity.nodeId, NodeRole.worker)
    await eventually('it is not a manager', () => first.raft.members().length === 1 && role.manager === undefined)
    await eventually('it was refused', () =>
      warned.some((message) => /cannot change the role to manager yet: .*was made a worker/.test(message)),
    )
    assert.equal(role.failure, '')
    role.change(NodeRole.worker)
    await role[Symbol.asyncDispose]()
    assert.equal(first.raft.members().length, 1)
    // A removed node is still refused once it is no longer on the list of refused certificates.
    await first.store.update((tx) => tx.remove('node', identity.nodeId))
    const pool = scope.use(new ConnectionPool(identity, systemClock))
    for (const ask of [
      () => controlClient(clientOf(controlService, pool.to(address))).getCluster(),
      () => clientOf(raftService, pool.to(address)).resolveAddress({ raftId: first.raft.raftId }),
    ])
      await assert.rejects(ask, { kind: 'forbidden', message: /is for manager nodes.*is not in the swarm any more/ })
  })

  it('renews its certificate when autolock is turned on, and its data key with each unlock key', async () => {
    const address = await freeAddress()
    const first = await startFirst(address)
    const { identity, disk, keyText } = await startSecond(first, address)
    await bothVote(first, identity.nodeId)
    let renewals = 0
    identity.renewSoon = () => {
      renewals++
    }
    const change = (autoLockManagers: boolean, managerUnlockKey = false) =>
      eventually('the swarm is changed', async () => {
        const { meta, spec } = await first.control.getCluster()
        return first.control.updateCluster(
          meta.version,
          { ...spec, encryption: { autoLockManagers } },
          { workerToken: false, managerToken: false, managerUnlockKey },
        )
      })
    const renewedAfter = (id: number | undefined) =>
      eventually(
        'only the new data key is left',
        () => disk.lock.dataKeys?.length === 1 && disk.lock.dataKeys[0].id !== id && disk.lock.dataKeys[0],
      )
    const initial = must(disk.lock.dataKeys, 'there is a data key')
    await change(true)
    const locked = await renewedAfter(initial[0].id)
    assert.ok(keyText().includes('SEALED') && disk.lock.sealed)
    assert.throws(() => keySeal(initial).open(keyText()))
    assert.equal(renewals, 1)
    await change(true, true)
    await renewedAfter(locked.id)
    assert.equal(renewals, 1, 'the private key was not stored in clear this time')
    await change(false)
    await eventually(
      'the private key is stored in clear again',
      () => !disk.lock.sealed && !keyText().includes('SEALED'),
    )
  })
})

const freeAddress = async (): Promise<string> => `127.0.0.1:${await freePort()}`
