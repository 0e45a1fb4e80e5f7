import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ServiceSpec } from '#model/service.js'
import { exec, type ExecResult } from '#sys/exec.js'
import { startManagerDaemon, type ManagerDaemon } from '../../support/api/manager-daemon.js'
import { earlierCommand, isInHistory, type EarlierRelease } from '../../support/releases/earlier-release.js'
import { skipBecause } from '../../support/skip.js'
import { runLine } from '../../unit/cli/support/run-line.js'

const releases = ['0.3.0', '0.4.0', '0.5.0'] as const
const deploy = 'stack deploy --resolve-image never -c - pg'
const file = (keys: string, image = 'db:1'): string => `services: {db: {image: "${image}", ${keys}}}`
const ofCluster = 'x-cluster: true, x-traffic-check: {tcp: 5432, primary: true}'
const withReplica = 'x-cluster: true, x-traffic-check: {tcp: 5432, primary: true, replica: {tcp: 5433}}'

describe('the real commands of earlier releases, against a service with later settings', function () {
  this.timeout(120_000)
  let daemon: ManagerDaemon
  let home: string

  before(async function () {
    if (!isInHistory('0.3.0')) skipBecause(this, 'the earlier commands need the git history: git fetch --unshallow')
    this.timeout(600_000)
    for (const release of releases) await earlierCommand(release)
  })
  beforeEach(async () => {
    home = mkdtempSync(join(tmpdir(), 'older-commands-'))
    daemon = await startManagerDaemon(1)
  })
  afterEach(async () => {
    await daemon[Symbol.asyncDispose]()
    rmSync(home, { recursive: true })
  })

  const spec = (): ServiceSpec => daemon.manager.store.view().byName('service', 'pg_db')!.spec
  const trafficCheck = (): string => spec().task.container?.labels['skep.traffic-check'] ?? ''

  async function runCurrent(line: string, stdin = ''): Promise<void> {
    const { code, stderr } = await runLine(line, { host: daemon.host, stdin })
    assert.equal(code, 0, stderr)
  }
  async function runEarlier(release: EarlierRelease, line: string, input = ''): Promise<ExecResult> {
    const [node = '', ...program] = await earlierCommand(release)
    return exec(node, [...program, '-H', daemon.host, ...line.split(' ')], { input, cwd: home, env: { HOME: home } })
  }
  async function assertWorks(release: EarlierRelease, line: string, input = ''): Promise<string> {
    const { code, stdout, stderr } = await runEarlier(release, line, input)
    assert.equal(code, 0, stderr)
    return stdout + stderr
  }
  async function assertRefused(release: EarlierRelease, line: string, input: string, message: RegExp): Promise<void> {
    const before = spec()
    const { code, stdout, stderr } = await runEarlier(release, line, input)
    assert.equal(code, 1)
    assert.match(stdout + stderr, message)
    assert.equal(spec(), before)
  }

  it('do not strip a cluster from an unchanged file', async () => {
    await runCurrent(deploy, file(ofCluster))
    const before = spec()
    const warning = /db keeps x-cluster and x-traffic-check, .* upgrade the command/
    assert.match(await assertWorks('0.3.0', `${deploy} --plan`, file(ofCluster)), /Nothing to do/)
    const output = await assertWorks('0.3.0', deploy, file(ofCluster))
    assert.match(output, warning)
    assert.match(output, /Service pg_db is unchanged/)
    assert.deepEqual(spec(), before)
    assert.doesNotMatch(await assertWorks('0.4.0', deploy, file(ofCluster, 'db:2')), /keeps/)
    assert.match(await assertWorks('0.4.0', deploy, file('', 'db:3')), warning)
    assert.equal(spec().task.container?.image, 'db:3')
    assert.equal(spec().labels['skep.cluster'], before.labels['skep.cluster'])
    assert.match(trafficCheck(), /primary/)
    await runCurrent(deploy, file(''))
    assert.equal(trafficCheck(), '')
  })

  it('do not strip a later option of a setting that they know', async () => {
    await runCurrent(deploy, file(withReplica))
    const message = /pg_db would lose .*replica.*: upgrade the command/
    await assertRefused('0.4.0', deploy, file(ofCluster), message)
    await assertRefused('0.4.0', deploy, file(withReplica), /replica/)
    await assertRefused('0.4.0', 'service update -d --traffic-check tcp=5432,primary=true pg_db', '', message)
    await assertWorks('0.3.0', deploy, file(withReplica, 'db:2'))
    assert.match(trafficCheck(), /replica/)
  })

  it('keep later settings in an update of something else, and roll back', async () => {
    await runCurrent(deploy, file(ofCluster))
    await runCurrent(deploy, file(withReplica))
    await assertWorks('0.4.0', 'service rollback -d pg_db')
    assert.doesNotMatch(trafficCheck(), /replica/)
    await runCurrent(deploy, file(withReplica))
    for (const release of releases) {
      await assertWorks(release, `service update -d --env-add BY=${release} pg_db`)
      assert.deepEqual(spec().task.container?.env, [`BY=${release}`])
      assert.match(trafficCheck(), /replica/)
    }
  })

  it('still remove the settings that they know', async () => {
    await runCurrent(deploy, file('x-cluster: true, x-rebalance: "off"'))
    await assertWorks('0.4.0', 'service update -d --cluster false pg_db')
    await assertWorks('0.3.0', deploy, file(''))
    assert.deepEqual(
      Object.keys(spec().labels).filter((label) => label.startsWith('skep.')),
      [],
    )
    await runCurrent(deploy, file(withReplica))
    assert.doesNotMatch(await assertWorks('0.5.0', deploy, file('')), /keeps/)
    assert.equal(trafficCheck(), '')
  })
})
