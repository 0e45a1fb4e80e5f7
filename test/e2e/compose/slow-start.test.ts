import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { LabHost } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'
import { skepProgram } from '../../lab/skep-in-process.js'
import { initSwarm, printLogs, startLab } from '../../lab/swarm.js'
import { followAdvice } from '../../support/advice.js'
import { eventually } from '../../support/eventually.js'

const serving = 'echo one >/data/index.html; echo listening; exec httpd -f -h /data'
const migrating = 'echo two >/data/index.html; for i in $$(seq 9999); do echo step $$i; sleep 1; done'
const patiently = { timeoutMs: 120_000, everyMs: 500 }

describe('a slow start in a stack with data', function () {
  this.bail(true)
  this.timeout(300_000)
  let lab: Lab
  let host: LabHost

  /** Returns the words that deploy the version. */
  function writeVersion(script: string, more: object = {}): string[] {
    const app = {
      image: 'busybox',
      command: ['sh', '-c', script],
      stop_signal: 'SIGKILL',
      volumes: ['data:/data'],
      ports: ['8000:80'],
      healthcheck: { test: 'test ! -e /data/sick && wget -qO- 127.0.0.1', interval: '2s', retries: 1 },
      ...more,
    }
    const path = join(host.folder, 'compose.yml')
    writeFileSync(path, JSON.stringify({ services: { app }, volumes: { data: {} } }))
    return ['deploy', '--yes', '-f', path, 'shop']
  }
  const waitForSite = (): Promise<unknown> =>
    eventually(
      'the site answers',
      async () => (await host.http(`http://${host.ipv4}:8000/`)).body === 'one\n',
      patiently,
    )

  before(async () => {
    lab = await startLab(1)
    host = lab.host(1)
    await initSwarm(host, '--advertise-addr', host.address)
    await host.skep(...writeVersion(serving))
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it('shows its log as it comes, and after Ctrl-C a command that goes back while it still starts', async () => {
    const command = host.spawn(process.execPath, [
      skepProgram,
      '-H',
      `unix://${host.socketPath}`,
      ...writeVersion(migrating),
    ])
    const closed = once(command, 'close')
    let output = ''
    for (const stream of [command.stdout, command.stderr])
      stream?.on('data', (data: Buffer) => (output += data.toString()))
    try {
      await eventually('the log follows', () => /Its log follows[^]*^shop_app \| step 34$/m.test(output), patiently)
    } finally {
      command.kill('SIGINT')
    }
    assert.deepEqual(await closed, [130, null], output)
    // Only the command has changed, and the way back comes once, when it can be typed.
    assert.doesNotMatch(output, /upgrade|go back now[^]*go back now/)
    const parting = output.slice(output.indexOf('Operation continuing'))
    await followAdvice(host, parting, 'slow-starts.ts: stack rollback --to', { add: ['--detach=false'] })
    await waitForSite()
  })

  it('says nothing with --quiet until the timeout, and then also how to take the data back', async () => {
    const words = writeVersion(`touch /data/half; ${migrating}`, { pre_start: [{ command: 'true' }] })
    const { code, stdout, stderr } = await host.trySkep(...words, '--quiet', '--timeout', '30s')
    assert.equal(code, 124, stdout + stderr)
    assert.doesNotMatch(stdout + stderr, /step \d/)
    await followAdvice(host, stderr, 'stack-moment.ts: restore --at', { add: ['--yes'] })
    await waitForSite()
    assert.doesNotMatch(await host.skep('service', 'exec', 'shop_app', 'ls', '/data'), /half/)
  })

  it('fails after the time that the file sets, and goes back if the data is unchanged', async () => {
    const words = writeVersion('echo stuck; sleep 1d', { deploy: { update_config: { monitor: '3s' } } })
    const { code, stderr } = await host.trySkep(...words)
    assert.equal(code, 1, stderr)
    assert.match(stderr, /app failed its health check\.[^]*its log:\n {2}stuck\nStack shop was rolled back/)
    await waitForSite()
  })

  it('keeps serving while a deployment waits for a health check that cannot pass, if nothing else is new', async () => {
    const words = writeVersion(serving, { healthcheck: { test: 'moved-away', interval: '1s', retries: 1 } })
    const { code, stderr } = await host.trySkep(...words, '--timeout', '10s')
    assert.equal(code, 124, stderr)
    await eventually(
      'the check fails',
      async () => /failed its health check/.test((await host.trySkep('status')).stdout),
      patiently,
    )
    await waitForSite()
    await host.skep(...writeVersion(serving))
  })

  it("runs a script's next command in the new version, which answers only after that command", async () => {
    const script = 'sleep 1; until test -e /migrated; do sleep 0.2; done; exec httpd -f -h /data'
    const words = writeVersion(script, { environment: { VERSION: 'next' } })
    assert.equal((await host.trySkep(...words, '--timeout', '1ms')).code, 124)
    const migrate = ['sh', '-c', 'touch /migrated; echo $VERSION']
    assert.equal(await host.skep('compose', '-p', 'shop', 'exec', 'app', ...migrate), 'next')
    await host.skep(...words)
    assert.equal((await host.http(`http://${host.ipv4}:8000/`)).body, 'one\n')
    await host.skep(...writeVersion(serving))
  })

  it('runs no such command in the old version if the deployment fails first', async () => {
    const words = writeVersion(`${serving} -v`, { pre_start: [{ command: ['sh', '-c', 'sleep 5; exit 3'] }] })
    assert.equal((await host.trySkep(...words, '--timeout', '1ms')).code, 124)
    const { code, stdout, stderr } = await host.trySkep('compose', '-p', 'shop', 'exec', 'app', 'echo', 'ran')
    assert.deepEqual([code, stdout], [1, ''])
    assert.match(stderr, /has not started the new version of shop_app/)
    await host.skep(...writeVersion(serving))
  })

  it('serves although it never becomes healthy outside a deployment, and is a problem with the end of its log', async () => {
    await host.skep('service', 'exec', 'shop_app', 'touch', '/data/sick')
    const problem = /PROBLEM +shop_app is down\. A task on \S+ failed its health check\.\n +\| listening\n/
    const isReported = async (): Promise<boolean> => problem.test((await host.trySkep('status')).stdout)
    await eventually('status has the problem', isReported, { ...patiently, everyMs: 5_000 })
    await waitForSite()
    assert.match(await host.skep('service', 'ps', '--filter', 'desired-state=running', 'shop_app'), /Starting/)
  })
})
