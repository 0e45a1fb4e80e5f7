import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import type { SwarmTask } from '#model/engine-api/extensions.js'
import { allWell } from '../../lab/faults.js'
import { printLogs } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { skipWithoutApplicationImages } from '../../support/images/application-images.js'
import { minifluxImages, minifluxTags } from '../../support/images/miniflux-images.js'
import { assertExit } from './life/judge.js'
import { Outsider } from './life/outsider.js'
import { Reader } from './life/reader.js'
import { Servers } from './life/servers.js'

const [older, newer] = minifluxTags
const patiently = { timeoutMs: 120_000, everyMs: 1_000 }

/** We did not write it. It has no volume, and migrates its database in its own start. */
describe('the life of Miniflux', function () {
  this.timeout(900_000)
  this.bail(true)
  let servers: Servers
  let reader: Reader
  let outsider: Outsider

  before(async function () {
    skipWithoutApplicationImages(this, `miniflux-${newer}`)
    servers = await Servers.create('ordinary')
    await servers.start(minifluxImages)
    reader = new Reader(servers)
    outsider = new Outsider(servers, undefined, () => [{ ports: [{ port: 8080 }], routes: [] }])
  })
  afterEach(async function () {
    if (this.currentTest?.state !== 'failed') return
    await printLogs(servers.lab, 15)
    await servers.laptop.trySkep('stack', 'ps', '--no-trunc', 'reader')
    console.log(servers.laptop.transcript.join('\n'))
  })
  after(() => servers?.close())

  function waitUntilLate(): Promise<SwarmTask> {
    const isLate = ({ Status, Skep }: SwarmTask): boolean =>
      Status?.State === 'starting' && Skep?.Failure?.Kind === 'unhealthy'
    return eventually('a task fails its health check', async () => (await reader.listTasks()).find(isLate), patiently)
  }
  const listRunning = async (): Promise<SwarmTask[]> =>
    (await reader.listTasks()).filter(({ Status }) => Status?.State === 'running')

  it('begins with a Compose file that knows nothing of skep', async () => {
    assertExit(await reader.deploy(older), 0)
    await reader.checkRows()
    await outsider.check()
  })

  it('is upgraded by one start, whose migration outlasts the health check', async () => {
    const [version, schema] = [await reader.readVersion(), await reader.readSchemaVersion()]
    const lock = await reader.holdUpMigrations()
    const deployed = reader.deploy(newer)
    const late = await waitUntilLate()
    await reader.checkRows()
    const isSlow = (): boolean => Date.now() - Date.parse(late.Status?.Timestamp ?? '') > 35_000
    await eventually('the start counts as slow', isSlow, patiently)
    await lock[Symbol.asyncDispose]()
    const outcome = await deployed
    assertExit(outcome, 0)
    assert.match(outcome.stdout, /^reader_app is still starting\..*\n.* after an upgrade, /m)
    assert.deepEqual(
      (await listRunning()).map(({ ID }) => ID),
      [late.ID],
    )
    assert.notEqual(await reader.readVersion(), version)
    assert.ok((await reader.readSchemaVersion()) > schema, 'the database was not migrated')
    await reader.checkRows()
    await outsider.check()
  })

  it('is a problem while it starts slowly after a crash, and comes back without another start', async () => {
    const { first, laptop } = servers
    const lock = await reader.holdUpMigrations()
    const [crashing] = await listRunning()
    await first.skep('kill', must(crashing?.Status?.ContainerStatus?.ContainerID, 'it has a container'))
    const late = await waitUntilLate()
    const isReported = async (): Promise<boolean> =>
      /PROBLEM +reader_app is down\. A task on \S+ failed its health check/.test(
        (await laptop.trySkep('status')).stdout,
      )
    await eventually('status has the problem', isReported, { ...patiently, everyMs: 5_000 })
    await lock[Symbol.asyncDispose]()
    await eventually('the same task is ready', async () => (await listRunning())[0]?.ID === late.ID, patiently)
    await allWell(first, 90_000)
    await reader.checkRows()
    await outsider.check()
  })

  it('has all rows after a power cut', async () => {
    await servers.switchOff()
    await eventually('it answers', () => reader.readVersion(), patiently)
    await reader.checkRows()
    await allWell(servers.first, 90_000)
    assert.match((await reader.deploy(newer)).stdout, /^Nothing has changed\.$/m)
    await outsider.check()
  })
})
