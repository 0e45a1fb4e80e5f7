import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { powerCut } from '../../lab/faults.js'
import type { LabHost } from '../../lab/lab-host.js'
import { Lab } from '../../lab/lab.js'
import { printLogs } from '../../lab/swarm.js'
import { followAdvice } from '../../support/advice.js'
import { createCheapRepository } from '../../support/data/backup-tools.js'
import { eventually } from '../../support/eventually.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'

/** The tests share one repository. Each goes on where the one before has ended. */
describe('the data that a recovery chooses', function () {
  this.timeout(400_000)
  this.bail(true)
  let lab: Lab
  const pathOf = (name: string): string => join(lab.folder, name)
  const recover = (host: LabHost, ...flags: string[]) =>
    host.trySkep('swarm', 'init', '--from', pathOf('recovery'), ...flags)
  const addRow = (host: LabHost, service: string, row: string): Promise<string> =>
    host.skep('service', 'exec', `shop_${service}`, 'sh', '-c', `echo ${row} >>/data/rows`)
  const readRows = (host: LabHost, service: string): Promise<string> =>
    host.skep('service', 'exec', `shop_${service}`, 'sh', '-c', 'echo $(cat /data/rows)')
  const restic = (...args: string[]): string =>
    execFileSync('restic', ['--no-cache', '-r', pathOf('repository'), ...args], {
      env: { PATH: process.env['PATH'], RESTIC_PASSWORD: 'correct horse' },
      encoding: 'utf8',
    })
  const listRecordIds = (): string[] =>
    (JSON.parse(restic('snapshots', '--json', '--path', '/record/content')) as { id: string }[]).map(({ id }) => id)

  before(async () => {
    lab = await Lab.create({ hosts: 3 })
    const host = lab.host(1)
    await Promise.all([...lab.hosts.map((one) => one.startDaemon()), createCheapRepository(pathOf('repository'))])
    writeFileSync(pathOf('image.tar'), await busyboxArchive([{ name: 'busybox:latest', command: ['sh'] }]))
    for (const one of lab.hosts) await one.skep('load', '-q', '-i', pathOf('image.tar'))
    await host.skep('swarm', 'init')
    mkdirSync(pathOf('media'))
    const usual = {
      image: 'busybox',
      command: 'sleep 1d',
      stop_signal: 'KILL',
      deploy: { update_config: { monitor: '1ms' } },
    }
    const services = {
      db: { ...usual, volumes: ['db:/data'] },
      search: { ...usual, volumes: ['index:/data'] },
      web: { ...usual, volumes: [`${pathOf('media')}:/data`] },
    }
    writeFileSync(pathOf('stack.json'), JSON.stringify({ services, volumes: { db: {}, index: {} } }))
    await host.skep('stack', 'deploy', '--detach=false', '--resolve-image=never', '-c', pathOf('stack.json'), 'shop')
    for (const service of Object.keys(services)) await addRow(host, service, 'january')
    const solo = ['--no-resolve-image', '--stop-signal=KILL', '--update-monitor=1ms', '--mount', 'src=solo,dst=/data']
    await host.skep('service', 'create', '--name', 'shop_solo', ...solo, 'busybox', 'sleep', '1d')
    await addRow(host, 'solo', 'january')
    writeFileSync(pathOf('credentials'), 'RESTIC_PASSWORD=correct horse\n')
    const files = ['--credentials-file', pathOf('credentials'), '--recovery-file', pathOf('recovery')]
    await host.skep('backup', 'setup', pathOf('repository'), ...files)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 25)
  })
  after(() => lab?.close())

  it('includes a partial backup, which says what it lacks', async () => {
    const host = lab.host(1)
    await addRow(host, 'db', 'february')
    renameSync(pathOf('media'), pathOf('elsewhere'))
    assert.equal((await host.trySkep('backup', 'now', 'shop')).code, 1)
    renameSync(pathOf('elsewhere'), pathOf('media'))
    const lacks = /changes to \S+\/media since 2\d+-/
    assert.match(await host.skep('backup', 'ls', 'shop'), new RegExp(`manual \\(partial\\) +${lacks.source}`))
    assert.match(await host.skep('restore', 'shop'), lacks)
    const { stdout } = await recover(lab.host(2), '--plan')
    assert.match(
      stdout,
      new RegExp(`^shop\\n {2}data .*\\n {2}note +The backup is partial: it lacks ${lacks.source}`, 'm'),
    )
    assert.match(stdout, /original swarm still runs/)
    assert.equal(await lab.host(2).skep('info', '--format={{.Swarm.LocalNodeState}}'), 'inactive')
  })

  it('is never none because the recovery file is damaged', async () => {
    const text = readFileSync(pathOf('recovery'), 'utf8')
    for (const damaged of [
      text.replace(/(?<=BACKUP_KEY=)./, (first) => (first === 'A' ? 'B' : 'A')),
      text.replace('SWARM_ID=', 'SWARM_ID=a'),
      text.replace('correct horse', 'correct house'),
    ]) {
      writeFileSync(pathOf('damaged'), damaged)
      const { code, stderr } = await lab.host(2).trySkep('backup', 'ls', '--recovery-file', pathOf('damaged'))
      assert.match(stderr, /recovery file.* damaged/)
      assert.equal(code, 1)
    }
  })

  it('includes a backup without a record, and replaces no files of the new host unasked', async () => {
    const [old, host] = [lab.host(1), lab.host(2)]
    const known = listRecordIds()
    await addRow(old, 'db', 'march')
    await old.skep('backup', 'now', 'shop')
    await addRow(old, 'web', 'april')
    await powerCut(lab, old)
    restic('forget', ...listRecordIds().filter((id) => !known.includes(id)))
    await host.skep('run', '--rm', '-v', 'shop_index:/data', 'busybox', 'sh', '-c', 'echo copied >/data/rows')
    const { code, stdout } = await recover(host)
    assert.equal(code, 1, stdout)
    await followAdvice(host, stdout, 'rules/found-data.ts: volume confirm', { add: ['--force'] })
    await followAdvice(host, stdout, 'rules/found-data.ts: volume restore --id --node')
    await eventually('the swarm is back', async () => (await recover(host)).code === 0, { timeoutMs: 120_000 })
    assert.deepEqual(await Promise.all(['db', 'search', 'web'].map((service) => readRows(host, service))), [
      'january february march',
      'copied',
      'january april',
    ])
  })

  it('is that of the swarm which the user chooses, if the old host has written again', async () => {
    const [old, recovered, host] = [lab.host(1), lab.host(2), lab.host(3)]
    for (const service of ['db', 'solo']) await addRow(recovered, service, 'may')
    await recovered.skep('backup', 'now')
    await old.startDaemon()
    await eventually('the old host runs the database', () => readRows(old, 'db'), { timeoutMs: 120_000 })
    await old.skep('backup', 'now')
    assert.match((await old.trySkep('status')).stdout, /Two swarms write backups/)
    assert.match(await recovered.skep('backup', 'ls', 'shop'), /other swarm/)
    // The old host now has the last backup of the service outside the stack, though not the last of all.
    await recovered.skep('backup', 'now', 'shop')
    await Promise.all([old, recovered].map((one) => powerCut(lab, one)))
    rmSync(pathOf('media'), { recursive: true })
    const refusal = await recover(host)
    const [, id = ''] = /--at (\w+) +the swarm that was recovered/.exec(refusal.stderr) ?? assert.fail(refusal.stderr)
    const { code, stdout, stderr } = await recover(host, '--at', id)
    assert.equal(code, 0, stdout + stderr)
    assert.equal(await readRows(host, 'db'), 'january february march may')
    assert.equal(await readRows(host, 'solo'), 'january may')
  })
})
