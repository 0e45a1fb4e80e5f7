import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import type { VolumeStatusJson } from '#model/data/volume-status.js'
import { failoverLease } from '#model/services/task-lease.js'
import { powerCut } from '../../lab/faults.js'
import type { LabHost } from '../../lab/lab-host.js'
import { converged, printLogs } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { quickService } from '../../support/sources/lab-forge.js'
import { Servers } from './life/servers.js'

/** Each test goes on with the stack of the one before. It begins on h1, whose exec root is a tmpfs, as `/run` is. */
describe('x-failover in a project with shipped files, which a deployer deploys from a laptop', function () {
  this.timeout(300_000)
  this.bail(true)
  let servers: Servers
  let first: LabHost
  let standby: LabHost

  before(async () => {
    servers = await Servers.create('ordinary', { hosts: 3 })
    first = servers.first
    mkdirSync(first.execRoot, { recursive: true })
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=32m,mode=755', 'tmpfs', first.execRoot])
    await servers.start(
      ['busybox', 'migrate'].map((name) => () => ({ name: `${name}:latest`, command: ['echo', name] })),
    )
    await first.skep('stack', 'grant', 'shop', '--image=busybox', '--image=migrate')
    const invitation = await first.skep('user', 'create', 'ada', '--role', 'deployer', '--stack', 'shop')
    await servers.laptop.skep('context', 'join', 'ada', invitation)
    await servers.laptop.skep('context', 'use', 'ada')
  })
  afterEach(async function () {
    if (this.currentTest?.state !== 'failed') return
    await printLogs(servers.lab, 25)
    console.log(servers.laptop.transcript.join('\n'))
  })
  after(() => servers?.lab.close())

  async function deploy(settings: string): Promise<void> {
    const directory = join(servers.laptop.projects, 'shop')
    mkdirSync(join(directory, 'conf'), { recursive: true })
    writeFileSync(join(directory, 'conf/settings'), settings)
    const db = quickService({
      volumes: ['data:/data', './conf:/conf:ro'],
      pre_start: [{ image: 'migrate', command: ['true'] }],
      healthcheck: { test: ['CMD', 'true'], interval: '2s' },
    })
    const file = { 'x-failover': true, services: { db }, volumes: { data: {} } }
    writeFileSync(join(directory, 'compose.yml'), JSON.stringify(file))
    const { code, stdout, stderr } = await servers.laptop.run(['deploy', '--yes'], { directory })
    assert.equal(code, 0, stdout + stderr)
    servers.checkProjectsAreHidden()
  }

  const inDb = (asked: LabHost, line: string) => asked.skep('service', 'exec', 'shop_db', 'sh', '-c', line)

  /** Waits for a copy that is newer than this time, and returns its node. */
  function waitForCopy(sinceMs = Date.now()): Promise<LabHost> {
    const findCopy = async (): Promise<LabHost | undefined> => {
      const statuses = await first.getJson<VolumeStatusJson[]>('/skep/v1/volume-statuses')
      const copy = statuses.find(({ Name }) => Name === 'shop_data')?.Standby
      assert.ok(Date.parse(copy?.LastTime ?? '') > sinceMs, JSON.stringify(statuses))
      return servers.hosts.find(({ name }) => name === copy?.LastNode)
    }
    return eventually('the volume is copied', findCopy, { timeoutMs: 120_000, everyMs: 500 })
  }

  async function waitUntilStandbyHasAll(): Promise<void> {
    const shippedId = must(
      /"Platform": ?"any",\s*"ID": ?"(sha256:\w+)"/.exec(await first.skep('service', 'inspect', 'shop_db'))?.[1],
      'the files are shipped',
    )
    for (const image of [shippedId, 'busybox', 'migrate']) {
      const isThere = async (): Promise<boolean> => {
        const { body } = await standby.api('GET', '/images/json?all=1')
        return body.includes(image) || (await standby.api('GET', `/images/${image}/json`)).status === 200
      }
      await eventually(`${standby.name} has ${image}`, isThere, { timeoutMs: 60_000, everyMs: 500 })
    }
  }

  it("gives the standby node the images, the hook's image and the files, and tells the deployer", async () => {
    await deploy('one')
    await inDb(first, 'echo row >/data/row')
    for (const n of [2, 3]) await servers.addManager(servers.lab.host(n))
    standby = await waitForCopy()
    await waitUntilStandbyHasAll()
    const foreseesFailover = async (): Promise<true> => {
      const { code, stdout } = await servers.laptop.trySkep('status')
      assert.match(`${code} ${stdout}`, /^0 [^]*If h1 is lost: back by itself/)
      return true
    }
    await eventually('status foresees the failover', foreseesFailover, { timeoutMs: 60_000, everyMs: 1_000 })
  })

  it('keeps the fenced task running while the exec root is full', async () => {
    const readStart = async (): Promise<string> => {
      const [task] = await converged(first, 'shop_db', 1)
      const id = task?.Status.ContainerStatus?.ContainerID ?? ''
      return first.skep('inspect', '-f', '{{.Id}} {{.State.Status}} {{.State.StartedAt}}', id)
    }
    const before = await readStart()
    const filler = join(first.execRoot, 'filler')
    assert.throws(() => writeFileSync(filler, Buffer.alloc(32 * 2 ** 20)), /ENOSPC/)
    await waitForCopy(Date.now() + failoverLease.durationMs)
    rmSync(filler)
    assert.equal(await readStart(), before)
  })

  it('fails over with the files of a second deployment when the first host is cut', async () => {
    await deploy('two')
    standby = await waitForCopy()
    await waitUntilStandbyHasAll()
    await powerCut(servers.lab, first)
    const isBack = async (): Promise<boolean> => (await inDb(standby, 'cat /data/row /conf/settings')) === 'row\ntwo'
    await eventually('db runs again', isBack, { timeoutMs: 120_000, everyMs: 1_000 })
    const { stdout } = await servers.laptop.trySkep('status')
    assert.match(stdout, /shop/)
    assert.doesNotMatch(stdout, /PROBLEM +shop/)
  })
})
