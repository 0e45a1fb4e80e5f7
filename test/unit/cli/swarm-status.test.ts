import { strict as assert } from 'node:assert'
import { FakeDaemon } from './support/fake-daemon.js'
import { runLine } from './support/run-line.js'

const nodeOf = (name: string, state: string, issuer = 'new') => ({
  ID: `id-${name}`,
  Spec: { Role: 'manager' },
  Status: { State: state },
  Description: { Hostname: name, TLSInfo: { CertIssuerSubject: issuer } },
})

describe('swarm ca --rotate', () => {
  /** The node h2 is down, and gets its certificate after it was listed so often. */
  async function rotate(listingsUntilBack: number) {
    let listings = 0
    const isBack = (): boolean => listings > listingsUntilBack
    await using daemon = await FakeDaemon.start({
      'GET /swarm': () => ({ TLSInfo: { CertIssuerSubject: 'new' }, RootRotationInProgress: !isBack() }),
      'POST /swarm/update': {},
      'GET /nodes': () => [
        nodeOf('h1', 'ready', listings++ === 0 ? 'old' : 'new'),
        isBack() ? nodeOf('h2', 'ready') : nodeOf('h2', 'down', 'old'),
      ],
    })
    return await runLine('swarm ca --rotate', { host: daemon.host })
  }

  it('names the nodes that it waits for', async () => {
    const { code, stdout } = await rotate(5)
    assert.equal(code, 0)
    assert.deepEqual(stdout.match(/(?<=waiting for: ).*/g), ['h2 (down), h1', 'h2 (down)', 'no node'])
  })

  it('ends with the remedy if a node stays down', async () => {
    const { code, stderr } = await rotate(Infinity)
    assert.equal(code, 1)
    assert.match(stderr, /the rotation waits for h2 \(down\), and continues in the background: .*skep node rm/)
  })
})

describe('listings of a swarm', () => {
  it('do not call a lost manager joining', async () => {
    const nodes = [nodeOf('lost', 'down'), nodeOf('promoted', 'ready')]
    await using daemon = await FakeDaemon.start({ 'GET /nodes': nodes, 'GET /info': {} })
    const { stdout } = await runLine('node ls --format {{.Hostname}}={{.ManagerStatus}}', { host: daemon.host })
    assert.equal(stdout, 'lost=\npromoted=Joining\n')
  })

  it('show the whole reason for which a task waits', async () => {
    const Err = 'no suitable node (the node h2 holds its volume, and is drained)'
    const tasks = ['pending', 'rejected'].map((State, at) => ({ Slot: at + 1, Status: { State, Err } }))
    const service = { ID: 'svc1', Spec: { Name: 'web' } }
    const answers = { 'GET /tasks': tasks, 'GET /services': [service], 'GET /services/web': service }
    await using daemon = await FakeDaemon.start(answers)
    const { stdout } = await runLine('service ps --format {{.Error}} web', { host: daemon.host })
    assert.equal(stdout, `"${Err}"\n"no suitable node (the node h2…"\n`)
  })

  it('show the task that survived a rollback above those that failed', async () => {
    const tasks = ['running', 'shutdown', 'shutdown'].map((DesiredState, at) => ({
      ID: `t${at}`,
      ServiceID: 'svc1',
      Slot: 1,
      CreatedAt: `2026-01-01T00:00:0${at}Z`,
      DesiredState,
    }))
    const service = { ID: 'svc1', Spec: { Name: 'web' } }
    const answers = { 'GET /tasks': tasks, 'GET /services': [service], 'GET /services/web': service }
    await using daemon = await FakeDaemon.start(answers)
    assert.equal((await runLine('service ps -q web', { host: daemon.host })).stdout, 't0\nt2\nt1\n')
  })
})
