import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { readDated } from '#pki/certificate-dates.js'
import { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { programsFolder } from '../../lab/lab-paths.js'
import { joinSwarm, nodes, printLogs } from '../../lab/swarm.js'
import { dayMs, skipWithoutWallClock } from '../../lab/wall-clock.js'
import { removeClockFilesAfterSuite } from '../../support/clocks/clock-files.js'
import { followAdvice } from '../../support/advice.js'
import { eventually } from '../../support/eventually.js'
import { openApiPort } from '../../support/hosts/lab-users.js'
import { issueCertificate } from '../../support/http/issue-certificate.js'

describe('a swarm whose root ends', function () {
  this.timeout(180_000)
  let lab: Lab
  let h1: LabHost, h2: LabHost
  const timeoutMs = 60_000
  const doctor = async (host: LabHost): Promise<string> => (await host.trySkep('doctor')).stdout
  const waitForBoth = (): Promise<unknown> =>
    eventually('both nodes are ready', async () => /h2 answers/.test(await doctor(h1)), { timeoutMs })
  /** Runs the real program on h2, with that host's clock. */
  const skepAsUser = (...words: string[]): Promise<string> =>
    h2.runOk(process.execPath, [join(programsFolder, 'skep'), ...words], { env: h2.wallClock.environment })

  before(async function () {
    skipWithoutWallClock(this)
    lab = await Lab.create({ hosts: 2 })
    ;[h1, h2] = [lab.host(1), lab.host(2)]
    for (const host of lab.hosts) host.wallClock.setDay(0)
    await Promise.all(lab.hosts.map((host) => host.startDaemon()))
    await h1.skep('swarm', 'init')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())
  removeClockFilesAfterSuite()

  it("warns of a company's root, keeps its quorum after the end, and moves to a new root", async () => {
    const { pem, keyPem } = await issueCertificate('corp', undefined, 2 * dayMs)
    const [certPath, keyPath] = [join(lab.folder, 'root.pem'), join(lab.folder, 'key.pem')]
    writeFileSync(certPath, pem)
    writeFileSync(keyPath, keyPem)
    await h1.skep('swarm', 'ca', '--rotate', '--quiet', '--ca-cert', certPath, '--ca-key', keyPath)
    await joinSwarm(h2, h1, 'manager')
    await eventually('both are managers', async () => (await nodes(h1)).every(({ manager }) => manager !== ''))
    const warning = await doctor(h1)
    assert.equal(warning.match(/root CA \(corp\) expires on/g)?.length, 1, warning)
    assert.doesNotMatch(warning, /ok +certificates/)

    await Promise.all(lab.hosts.map((host) => host.stop()))
    for (const host of lab.hosts) host.wallClock.setDay(2.4)
    await Promise.all(lab.hosts.map((host) => host.startDaemon()))
    await waitForBoth()
    const report = await doctor(h1)
    assert.match(report, /root CA \(corp\) expired on/)
    await followAdvice(h1, report.replace(/\s+/g, ' '), 'root-expiry.ts: swarm ca --rotate')
    await eventually('the certificates are in order', async () => !/corp/.test(await doctor(h1)))
    assert.equal((await doctor(h1)).match(/ok +certificates/g)?.length, 2)
  })

  it('takes a join token and an invitation after 21 years, with the roots that it has renewed', async () => {
    await h1.skep('node', 'demote', h2.name)
    await eventually('h2 leaves', () => h2.skep('swarm', 'leave'), { timeoutMs })
    await h1.skep('node', 'rm', '--force', h2.name)
    await openApiPort(h1)
    const token = await h1.skep('swarm', 'join-token', '-q', 'worker')
    await h1.skep('user', 'create', 'ada', '--role', 'admin')
    const joining = ['swarm', 'join', '--token', token, h1.address]

    const readRefusal = async (): Promise<string> => (await h2.trySkep(...joining)).stderr
    h2.wallClock.setDay(-30)
    await h2.restart()
    assert.match(await readRefusal(), /is not valid yet by this host's clock, which shows .* Set this host's clock/)
    h2.wallClock.setDay(21 * 365)
    await eventually('h2 refuses the root', async () =>
      /root CA expired on .* this host's clock shows/.test(await readRefusal()),
    )
    h1.wallClock.setDay(21 * 365)
    await eventually('the root is renewed', async () => readDated(await h1.skep('swarm', 'ca')).length === 2, {
      timeoutMs,
    })
    await eventually('h2 joins', () => h2.skep(...joining), { timeoutMs })
    await waitForBoth()
    assert.doesNotMatch(await doctor(h1), /(WARNING|PROBLEM) +certificates/)

    await skepAsUser('context', 'join', 'prod', await h1.skep('user', 'invite', 'ada'))
    assert.match(await skepAsUser('--context', 'prod', 'whoami'), /^User: +ada/)
  })

  it('names the clock of a host that stood still while it was off, and takes the host back once that is set', async () => {
    await h2.stop()
    const readEnd = async (): Promise<unknown> => /valid until \S+/.exec(await doctor(h1))?.[0]
    const oldEnd = await readEnd()
    h1.wallClock.setDay(21 * 365 + 10)
    await eventually('h1 has renewed its certificate', async () => (await readEnd()) !== oldEnd, { timeoutMs })
    await h2.startDaemon()
    const cause = /manager at \S+ is not valid yet by this host's clock, which shows .* Set this host's clock/
    await eventually('doctor names the clock', async () => cause.test((await doctor(h2)).replace(/\s+/g, ' ')), {
      timeoutMs,
    })
    // The API port renews its certificate apart from the node's, and serves the old one until then.
    const refusal = await eventually(
      'the API port has renewed its certificate',
      () => skepAsUser('--context', 'prod', 'whoami').then(() => undefined, String),
      { timeoutMs, everyMs: 1_000 },
    )
    assert.match(refusal, /not valid yet: this machine's clock is behind/)
    h2.wallClock.setDay(21 * 365 + 10)
    await waitForBoth()
  })
})
