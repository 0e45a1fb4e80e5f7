import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { LabHost } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'
import { initSwarm, printLogs, startLab } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'

const quick = { image: 'busybox', stop_signal: 'SIGKILL' }
/** Like a database, it writes once more when it is told to stop. */
const serving = 'trap "date > /data/stopped; exit" TERM; echo one > /data/index.html; httpd -h /data; sleep 1d & wait'

describe('a deployment that fails on a real volume', function () {
  this.timeout(300_000)
  let lab: Lab
  let host: LabHost

  /** Returns all output of the command, which has to exit with `code`. */
  async function deploy(code: number, script: string, more: object = {}): Promise<string> {
    const services = {
      web: { image: 'busybox', command: ['sh', '-c', script], volumes: ['data:/data'], ports: ['8000:80'] },
      worker: { ...quick, command: 'sleep 1d', environment: { OF: script } },
      ...more,
    }
    const path = join(host.folder, 'compose.yml')
    writeFileSync(path, JSON.stringify({ services, volumes: { data: {} } }))
    const { stdout, stderr, ...outcome } = await host.trySkep('deploy', '--yes', '-f', path, 'shop')
    assert.equal(outcome.code, code, stdout + stderr)
    return stdout + stderr
  }
  const waitForSite = (): Promise<unknown> =>
    eventually('the site answers', async () => (await host.http(`http://${host.ipv4}:8000/`)).body === 'one\n')

  before(async () => {
    lab = await startLab(1)
    host = lab.host(1)
    await initSwarm(host, '--advertise-addr', host.address)
    await deploy(0, serving)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it('goes back, and says why', async () => {
    const report = await deploy(1, 'chmod 775 /data; cat /data/index.html; echo no module named missing; exit 3')
    assert.match(report, /exited with code 3\.\nThe last lines of its log:\n {2}one\n {2}no module named missing\n/)
    assert.match(report, /rolled back to revision 1\.\nAfter the rollback, shop has started, and its site answers/)
    assert.match(report, /shop_web runs the earlier version\.\n {2}shop_worker runs the earlier version\.\n/)
    await waitForSite()
  })

  it('keeps the output of a new service that its rollback removes', async () => {
    const added = { ...quick, command: ['sh', '-c', 'echo no such queue; exit 4'], restart: 'no' }
    assert.match(await deploy(1, serving, { added }), /its log:\n {2}no such queue\nStack shop was rolled back/)
    assert.doesNotMatch(await host.skep('service', 'ls'), /shop_added/)
  })

  it('takes back what the version has written, also if the worker has changed with it', async () => {
    const report = await deploy(1, 'echo two > /data/format; exit 3')
    assert.match(report, /shop_worker runs the earlier version\.\nThe data in shop_data went back too\./)
    assert.equal(await host.skep('service', 'exec', 'shop_web', 'ls', '/data'), 'index.html\nstopped')
    await waitForSite()
  })

  it('says what it has proved, and stays if its site was broken before', async () => {
    const readNewest = async (): Promise<string> =>
      host.skep(
        'stack',
        'history',
        'shop',
        (await host.skep('stack', 'history', '-q', 'shop')).split('\n').at(-1) ?? '',
      )
    const helper = (version: string) => ({ helper: { ...quick, command: 'sleep 1d', environment: { V: version } } })
    const proof = 'started, and its site answers'
    assert.match(await deploy(0, serving, helper('1')), new RegExp(`^Stack shop has ${proof}\\.$`, 'm'))
    assert.match(await readNewest(), new RegExp(`^Outcome: +completed\\nProof: +${proof}$`, 'm'))

    const script = String.raw`printf '%s\n' '#!/bin/sh' 'printf "Status: 500 No\r\n\r\n"' > cgi-bin/index.cgi`
    const breakPage = `cd /data; rm index.html; mkdir cgi-bin; ${script}; chmod +x cgi-bin/*`
    await host.skep('service', 'exec', 'shop_web', 'sh', '-c', breakPage)
    const report = await deploy(1, serving, helper('2'))
    assert.match(
      report,
      /web does not answer at port 8000\/tcp \(status 500\)\.\nIts log is empty\.\nThis fault was there before/,
    )
    assert.match(await readNewest(), /a deployment\n[^]*^Outcome: +failed: web does not answer/m)
    assert.equal((await host.http(`http://${host.ipv4}:8000/`)).status, 500)
  })
})
