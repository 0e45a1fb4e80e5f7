import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { apiRoutes } from '#api/routes.js'
import { Client } from '#client/client.js'
import { changesStack } from '#model/command-release.js'
import { currentRelease, oldestRelease } from '#model/release.js'
import { fakeDeps } from '#test/support/api/fake-backends.js'
import { startManagerDaemon, type ManagerDaemon } from '#test/support/api/manager-daemon.js'
import { FakeDaemon } from '../cli/support/fake-daemon.js'
import { runLine } from '../cli/support/run-line.js'

const oldLibrary = { 'User-Agent': 'skep', 'x-skep-release': oldestRelease }
const oldCommand = { ...oldLibrary, 'x-skep-client': 'ann@laptop' }
const shop = { Stack: 'shop' }

describe('the release of a client that changes a stack', () => {
  let daemon: ManagerDaemon
  beforeEach(async () => (daemon = await startManagerDaemon(2)))
  afterEach(() => daemon[Symbol.asyncDispose]())

  const post = (path: string, headers: Record<string, string>, body: object = {}): Promise<unknown> =>
    new Client({ host: daemon.host }).json('POST', path, { headers, body })
  const tooOld = {
    kind: 'conflict',
    message: new RegExp(
      `is skep ${oldestRelease}, and the swarm runs ${currentRelease}.* Install skep ${currentRelease}`,
    ),
  }

  // With another kind of error, the previous release would deploy the file object by object.
  it('refuses the previous command with a conflict', async () => {
    for (const path of ['/skep/v1/plan', '/skep/v1/apply', '/skep/v1/stacks/shop/stop'])
      await assert.rejects(post(path, oldCommand, shop), tooOld)
  })

  it('knows a command whose user has no name by its file', async () => {
    await assert.rejects(post('/skep/v1/apply', oldLibrary, { ...shop, Defaults: true }), tooOld)
  })

  it('tells a later command to upgrade the swarm, and accepts another patch', async () => {
    const sentBy = (release: string) => post('/skep/v1/plan', { ...oldCommand, 'x-skep-release': release }, shop)
    await assert.rejects(sentBy('0.99.0'), /Upgrade the swarm with "skep swarm upgrade"/)
    await sentBy(currentRelease.replace(/\d+$/, '9'))
  })

  it("serves programs, both releases of the library, and the previous command's plans for single services", async () => {
    await post('/skep/v1/plan', { 'User-Agent': 'curl/8', 'x-skep-client': 'ci@runner' }, shop)
    await post('/skep/v1/plan', oldLibrary, shop)
    await post('/skep/v1/plan', {}, shop)
    await post('/skep/v1/plan', oldCommand)
  })

  it('refuses every client while a manager has the previous release', async () => {
    await daemon.manager.setNode('n2', (node) => ({
      ...node,
      spec: { ...node.spec, role: 'manager' },
      description: { ...must(node.description, 'it has one'), engineVersion: oldestRelease },
    }))
    await assert.rejects(post('/skep/v1/stacks/shop/restore', {}), /changes no stack while n2 still runs skep/)
  })

  it('does not matter for looking, backups, failovers, moves, the maintenance page and the routes of Docker', () => {
    const free = apiRoutes(fakeDeps()).filter(({ method, path }) => !changesStack(method, path))
    const ofStacks = free.filter(({ method, path }) => method !== 'GET' && /v1\/(stacks|volumes)\//.test(path))
    assert.deepEqual(ofStacks.map(({ path }) => path.split('/').at(-1)).sort(), [
      'backup',
      'backup-test',
      'move',
      'off',
      'on',
      'promote',
      'snapshots',
    ])
  })
})

describe('a command that meets a daemon of the previous release', () => {
  it('deploys nothing, and says how to upgrade, but lists', async () => {
    await using daemon = await FakeDaemon.start(
      { 'GET /services': [], 'GET /containers/json': [], 'GET /networks': [] },
      { Server: `Skep/${oldestRelease} (linux)` },
    )
    const stdin = 'services: {web: {image: nginx}}'
    const { code, stderr } = await runLine('stack deploy -c - shop', { host: daemon.host, stdin })
    assert.equal(code, 1)
    assert.match(stderr, new RegExp(`the swarm runs ${oldestRelease}.* Upgrade the swarm with "skep swarm upgrade"`))
    assert.match((await runLine('stack rm shop', { host: daemon.host })).stderr, /needs the same release/)
    const client = new Client({ host: daemon.host, isCommand: true })
    await assert.rejects(client.json('POST', '/skep/v1/stacks/shop/restore'), { kind: 'conflict' })
    assert.deepEqual(
      daemon.calls.filter(({ method }) => method !== 'GET'),
      [],
    )
    assert.equal((await runLine('service ls', { host: daemon.host })).code, 0)
  })
})
