import { strict as assert } from 'node:assert'
import type { NetworkInterfaceInfo } from 'node:os'
import { nullLogger } from '#base/log.js'
import { NodeRole } from '#model/node.js'
import { hasMoved } from '#node/address-changes.js'
import { AddressWatch, CopyOfManagerError } from '#node/address-watch.js'
import type { ChosenState, SwarmState } from '#node/state-file.js'
import { upgradeSwarmState } from '#node/upgrade/swarm-state.js'
import { systemClock } from '#sys/system-clock.js'
import { GrpcServer } from '#wire/grpc/grpc-server.js'
import { freePort } from '../../support/free-port.js'
import { testCluster } from '../wire/test-cluster.js'

describe('a manager that starts with another address, while nobody answers at the old one', () => {
  const tls = { certPem: '', keyPem: '', rootsPem: '', clusterId: 'swarm', nodeId: 'me' }
  const identity = { nodeId: 'me', role: NodeRole.manager, current: () => tls }
  let port: number
  let ofOldRelease: ChosenState
  let stored: SwarmState

  function watch(engineId: string, address: string): AddressWatch {
    return new AddressWatch({
      interfaces: () => ({ eth0: [{ address, family: 'IPv4', internal: false } as NetworkInterfaceInfo] }),
      engineId,
      member: () => undefined,
      onChange: () => Promise.resolve(),
      clock: systemClock,
      log: nullLogger,
    })
  }

  /** Where the daemon says that it is, and whether it calls the workers there. */
  async function start(engineId: string, state: ChosenState): Promise<[string, boolean]> {
    using addresses = watch(engineId, '127.0.0.2')
    const present = await addresses.update(
      upgradeSwarmState(state, (chosen) => addresses.follow(chosen)),
      identity,
    )
    return [present.advertiseAddress, hasMoved(present)]
  }

  before(async () => {
    port = await freePort()
    const advertiseAddress = `127.0.0.1:${port}`
    ofOldRelease = { listenAddress: `0.0.0.0:${port}`, advertiseAddress, dataPathAddress: '127.0.0.1', managers: [] }
    using first = watch('original', '127.0.0.1')
    stored = first.follow(ofOldRelease)
  })

  it('moves and calls its workers', async () => {
    assert.deepEqual(await start('original', stored), [`127.0.0.2:${port}`, true])
  })

  it('does neither if another daemon has restored its files', async () => {
    assert.deepEqual(await start('other', stored), [`127.0.0.1:${port}`, false])
  })

  it('calls nobody if the files are of release 0.1.0, and so may be a backup', async () => {
    assert.deepEqual(await start('other', ofOldRelease), [`127.0.0.2:${port}`, false])
  })
})

describe('a manager that starts without its address', () => {
  it('goes on, unless a host with its certificate answers there', async () => {
    const source = await (await testCluster()).identity('me', 'manager')
    const identity = { nodeId: 'me', role: NodeRole.manager, current: () => source.current() }
    const common = { clock: systemClock, log: nullLogger }
    const address = `127.0.0.1:${await freePort()}`
    const state: SwarmState = {
      listenAddress: address,
      advertiseAddress: address,
      dataPathAddress: '127.0.0.1',
      followed: [{ current: '127.0.0.1', first: '127.0.0.1', device: 'vpn0', others: [] }],
      engineId: 'same',
      managers: [],
    }
    using addresses = new AddressWatch({
      ...common,
      interfaces: () => ({}),
      engineId: 'same',
      member: () => undefined,
      onChange: () => Promise.resolve(),
    })
    assert.equal(await addresses.update(state, identity), state)
    await using _original = await GrpcServer.listen({ ...common, address, identity: source, isRevoked: () => false })
    await assert.rejects(addresses.update(state, identity), CopyOfManagerError)
  })
})
