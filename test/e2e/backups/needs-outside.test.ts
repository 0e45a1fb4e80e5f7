import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { LabHost } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'
import { skepProgram } from '../../lab/skep-in-process.js'
import { printLogs, startSwarm } from '../../lab/swarm.js'
import { followAdvice } from '../../support/advice.js'
import { createCheapRepository } from '../../support/data/backup-tools.js'
import { eventually } from '../../support/eventually.js'

const busybox = { image: 'busybox', stop_signal: 'SIGKILL' }

/** Each test goes on with the stacks of the one before. */
describe('the test of a stack that downloads its settings at each start, and never gives up', function () {
  this.bail(true)
  this.timeout(300_000)
  let lab: Lab
  let host: LabHost
  const pathOf = (name: string): string => join(lab.folder, name)
  const deploy = (stack: string, file: object): Promise<string> => {
    writeFileSync(pathOf(`${stack}.yml`), JSON.stringify(file))
    return host.skep('deploy', '--yes', '-f', pathOf(`${stack}.yml`), stack)
  }

  function deployShop(more: object = {}): Promise<string> {
    const download = `until timeout 2 wget -qO- http://${host.ipv4}:8099/hostname; do yes no settings | head -20; sleep 1; done`
    const web = { ...busybox, command: ['sh', '-c', `${download}; exec httpd -f`], ports: ['8000:80'], ...more }
    const db = { ...busybox, command: 'sleep 1d', volumes: ['data:/data'] }
    return deploy('shop', { services: { web, db }, volumes: { data: {} } })
  }

  before(async () => {
    lab = await startSwarm({ hosts: 1, managers: 1 })
    host = lab.host(1)
    await deploy('settings', { services: { web: { ...busybox, command: 'httpd -f -h /etc', ports: ['8099:80'] } } })
    await deployShop()
    await createCheapRepository(pathOf('repository'))
    writeFileSync(pathOf('restic.env'), 'RESTIC_PASSWORD=correct horse\n')
    const setup = ['--credentials-file', pathOf('restic.env'), '--recovery-file', pathOf('recovery')]
    await host.skep('backup', 'setup', pathOf('repository'), ...setup)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it('names the service, shows a part of its log, and ends with the advised command', async () => {
    const command = host.spawn(process.execPath, [
      skepProgram,
      '-H',
      `unix://${host.socketPath}`,
      'backup',
      'test',
      'shop',
    ])
    using _command = { [Symbol.dispose]: () => void command.kill() }
    const closed = once(command, 'close')
    let output = ''
    for (const stream of [command.stdout, command.stderr])
      stream?.on('data', (data: Buffer) => (output += data.toString()))
    const advice =
      /If web needs that .*"x-backup-check: off".*\nTo end .*\n[^]*_web \| no settings\n[^]*The log goes on.*\n/
    await eventually('the advice is above the log', async () => advice.test(output), { timeoutMs: 120_000 })
    await followAdvice(host, output, 'backup/test.ts: stack rm')
    assert.deepEqual(await closed, [1, null], output)
    assert.match(output, /was not tested/)
    assert.equal(output.match(/_web \| /g)?.length, 60)
  })

  it('passes without that service', async () => {
    await deployShop({ 'x-backup-check': 'off' })
    await host.skep('backup', 'now', 'shop')
    const output = await host.skep('backup', 'test', 'shop')
    assert.match(output, /web is not tested[^]*was restored and works/)
    assert.doesNotMatch(output, /still starting/)
  })
})
