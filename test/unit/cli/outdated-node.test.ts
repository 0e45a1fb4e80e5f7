import { strict as assert } from 'node:assert'
import { refusalMessage } from '#model/release.js'
import { FakeDaemon } from './support/fake-daemon.js'
import { runLine } from './support/run-line.js'

describe('a node that the leader refuses for its release', () => {
  const startDaemon = (State: string): Promise<FakeDaemon> =>
    FakeDaemon.start({
      'GET /info': { Swarm: {} },
      'GET /services': [],
      'GET /tasks': [],
      'GET /nodes': [
        {
          ID: 'n2',
          Description: { Hostname: 'h2', Engine: { EngineVersion: '0.4.0' } },
          Status: { State, Message: refusalMessage('0.4.0') },
          Skep: { Cause: 'outdated' },
        },
      ],
    })

  for (const state of ['Disconnected', 'Down']) {
    it(`is listed as ${state} (outdated)`, async () => {
      await using daemon = await startDaemon(state.toLowerCase())
      const { stdout } = await runLine('node ls', { host: daemon.host })
      assert.match(stdout, new RegExp(`h2 +${state} \\(outdated\\)`))
    })
  }

  it('stops "swarm upgrade" with the steps for it', async () => {
    await using daemon = await startDaemon('disconnected')
    const { code, stderr } = await runLine('swarm upgrade', { host: daemon.host })
    assert.equal(code, 1)
    assert.match(stderr, /h2: .*runs skep 0\.4\.0, but this swarm needs .*: install skep \S+ there/)
  })
})

describe('a manager that is too old for its swarm', () => {
  it('does not keep "swarm upgrade" from upgrading it, as another unreachable manager does', async () => {
    // Without a name or an address, the command logs in to no host.
    const manager = (ID: string, EngineVersion: string): object => ({
      ID,
      Description: { Engine: { EngineVersion } },
      Status: { State: 'ready' },
      ManagerStatus: { Reachability: 'unreachable' },
    })
    await using daemon = await FakeDaemon.start({
      'GET /info': { Swarm: { NodeID: 'n1', Skep: { OldestRelease: { Release: '0.6.0' } } } },
      'GET /services': [],
      'GET /tasks': [],
      'GET /nodes': [manager('n2', '0.5.0'), manager('n3', '0.6.0')],
    })
    const { stderr } = await runLine('swarm upgrade', { host: daemon.host })
    assert.deepEqual(stderr.match(/n\d(?=: the leader does not reach)/g), ['n3'])
  })
})

describe('a step of the upgrade that is still open', () => {
  it('stops "swarm upgrade" before it changes a host', async () => {
    const Labels = { 'skep.promote': 'auto', 'skep.copies': '2' }
    const ContainerSpec = {
      Labels: { 'skep.stop-on-disconnect': '30s' },
      Mounts: [{ Source: 'rows', VolumeOptions: { Labels } }],
    }
    await using daemon = await FakeDaemon.start({
      'GET /info': { Swarm: {} },
      'GET /services': [{ Spec: { Name: 'db', TaskTemplate: { ContainerSpec } } }],
      'GET /skep/v1/volume-statuses': [],
      'GET /nodes': [{ ID: 'n1', Status: { State: 'ready' }, ManagerStatus: { Reachability: 'reachable' } }],
    })
    const { stderr } = await runLine('swarm upgrade', { host: daemon.host })
    assert.match(stderr, /Nothing was changed[^]*failover: Volume rows would no longer fail over by itself/)
  })
})
