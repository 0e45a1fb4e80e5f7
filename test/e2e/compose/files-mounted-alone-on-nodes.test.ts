import { strict as assert } from 'node:assert'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { VolumeStatusJson } from '#model/data/volume-status.js'
import { powerCut } from '../../lab/faults.js'
import type { LabHost } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'
import { converged, hostnames, printLogs, startSwarm } from '../../lab/swarm.js'
import { createDatabase, insert, loadSqliteImage, select, sqlite } from '../../support/data/sqlite-file.js'
import { eventually } from '../../support/eventually.js'
import { quickService } from '../../support/sources/lab-forge.js'

const patiently = { timeoutMs: 90_000, everyMs: 300 }

/** Each test goes on with the stack of the one before. */
describe('a SQLite file that is mounted alone, on two nodes', function () {
  this.timeout(240_000)
  this.bail(true)
  let lab: Lab
  let manager: LabHost
  let volume: string

  before(async () => {
    lab = await startSwarm({ hosts: 2, managers: 1 })
    manager = lab.host(1)
    await loadSqliteImage(lab.folder, [manager, lab.host(2)])
    const folder = join(lab.folder, 'shop')
    mkdirSync(folder)
    createDatabase(join(folder, 'app.db'), 'a')
    const app = quickService({ image: 'sqlite', volumes: ['./app.db:/app/app.db'], command: ['httpd', '-f'] })
    // Its standby copies are made like the default ones, but more often.
    writeFileSync(join(folder, 'compose.yml'), JSON.stringify({ 'x-failover': 'manual', services: { app } }))
    await manager.skep('node', 'update', '--availability', 'pause', 'h2')
    await manager.skep('deploy', '--yes', '-f', join(folder, 'compose.yml'), 'shop')
    await manager.skep('node', 'update', '--availability', 'active', 'h2')
    volume = await manager.skep('volume', 'ls', '-q', '--filter', 'label=com.docker.stack.namespace=shop')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 25)
  })
  after(() => lab?.close())

  async function runOn(node: string, line: string): Promise<string> {
    const runsThere = async (): Promise<boolean> => {
      const [task] = await converged(manager, 'shop_app', 1)
      return (await hostnames(manager)).get(task?.NodeID ?? '') === node
    }
    await eventually(`the task runs on ${node}`, runsThere, patiently)
    return manager.skep('service', 'exec', 'shop_app', 'sh', '-c', line)
  }

  async function waitForCopy(): Promise<void> {
    const sinceMs = Date.now()
    const isCopied = async (): Promise<boolean> => {
      const statuses = await manager.getJson<VolumeStatusJson[]>('/skep/v1/volume-statuses')
      return statuses.some(({ Name, Standby }) => Name === volume && Date.parse(Standby?.LastTime ?? '') > sinceMs)
    }
    await eventually('a later standby copy is made', isCopied, patiently)
  }

  it('keeps the rows of its log through a move, and a drain that brings it back', async () => {
    await runOn('h1', insert('b'))
    await manager.skep('volume', 'move', '-q', volume, 'h2')
    assert.equal(await runOn('h2', `${insert('c')}; ${select}`), 'a b c')
    await manager.skep('node', 'update', '--availability', 'drain', 'h2')
    assert.equal(await runOn('h1', select), 'a b c')
    await manager.skep('node', 'update', '--availability', 'active', 'h2')
  })

  it('stays on its node if the log cannot be copied into its volume', async () => {
    const inVolume = (line: string) => manager.docker('run', '--rm', '-v', `${volume}:/v`, 'sqlite', 'sh', '-c', line)
    await inVolume('until [ -f /v/.skep-companions ]; do rm -rf /v/.skep-companions; touch /v/.skep-companions; done')
    const { code, stdout, stderr } = await manager.trySkep('volume', 'move', '-q', volume, 'h2')
    assert.equal(code, 1, stdout + stderr)
    assert.match(stderr.replaceAll(/\s+/g, ' '), /cannot copy the log of \/app\/app\.db into volume/)
    assert.equal(await runOn('h1', select), 'a b c')
    await inVolume('rm /v/.skep-companions')
  })

  it('rolls back a half-written transaction on the other node', async () => {
    const fill = 'with recursive n(i) as (select 1 union all select i+1 from n limit 300) select zeroblob(3000) from n'
    const spill = "pragma cache_size=5; begin; update rows set name='half'; delete from large where rowid % 2"
    await runOn('h1', sqlite(`pragma journal_mode=delete; create table large as ${fill}`))
    await runOn('h1', `${sqlite(spill)} '.shell kill -9 $PPID'; test -s /app/app.db-journal`)
    await manager.skep('volume', 'move', '-q', volume, 'h2')
    assert.equal(await runOn('h2', `${select}; ${sqlite('select count(*) from large')}`), 'a b c\n300')
    await runOn('h2', sqlite('pragma journal_mode=wal'))
  })

  it('has its newest log after a power cut, although the volume has that of the last standby copy', async () => {
    await runOn('h2', insert('d'))
    await waitForCopy()
    await runOn('h2', insert('e'))
    await powerCut(lab, lab.host(2))
    await lab.host(2).startDaemon()
    assert.equal(await eventually('the task runs again', () => runOn('h2', select), patiently), 'a b c d e')
  })

  it('has the rows of the last standby copy after a promotion, also if only the log has changed for it', async () => {
    await waitForCopy()
    await runOn('h2', `${sqlite('pragma wal_checkpoint(truncate)')}; ${insert('f')}`)
    await waitForCopy()
    await runOn('h2', insert('g'))
    await waitForCopy()
    await powerCut(lab, lab.host(2))
    await eventually('it is promoted', () => manager.skep('volume', 'promote', '--force', 'shop'), patiently)
    assert.equal(await runOn('h1', `${select}; ${sqlite('pragma integrity_check')}`), 'a b c d e f g\nok')
  })
})
