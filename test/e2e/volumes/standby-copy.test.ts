import { strict as assert } from 'node:assert'
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { eventually } from '../../support/eventually.js'
import { printLogs, startSwarm } from '../../lab/swarm.js'

describe('a standby copy', function () {
  this.timeout(120_000)
  let lab: Lab

  before(async () => {
    lab = await startSwarm({ hosts: 2, managers: 1 })
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  const findFolder = (host: LabHost, volume: string): Promise<string> =>
    host.docker('volume', 'inspect', '-f', '{{.Mountpoint}}', volume)

  it("follows a worker's volume through a move to its standby, shows a fault, and ends with its label", async () => {
    const [manager, worker] = [lab.host(1), lab.host(2)]
    const standbyFolders = new Map<LabHost, string>()
    for (const host of lab.hosts) {
      await host.docker('volume', 'create', 'probe')
      standbyFolders.set(host, join(dirname(dirname(await findFolder(host, 'probe'))), '.standby'))
    }
    const listCopies = (host: LabHost): string[] => {
      const folder = standbyFolders.get(host) ?? ''
      const paths = (existsSync(folder) ? readdirSync(folder) : []).flatMap((id) =>
        ['a', 'b'].map((name) => join(folder, id, name, 'data/_data/file')),
      )
      return paths.filter(existsSync).map((path) => readFileSync(path, 'utf8'))
    }
    const readStatus = (): Promise<string> =>
      manager.docker('volume', 'inspect', '-f', '{{.Status.Standby.State}} {{.Status.Standby.LastNode}}', 'data')

    await assert.rejects(worker.skep('volume', 'create', '--copies', '3', 'data'), /use 2 for a standby copy/)
    await worker.skep('volume', 'create', '--copies', '2', '--copy-every', '1h', 'data')
    writeFileSync(join(await findFolder(worker, 'data'), 'file'), 'one')
    await manager.skep('volume', 'update', '--copy-every', '1s', 'data')
    await eventually('the manager has a copy', () => listCopies(manager).includes('one'))
    await manager.docker('volume', 'prune', '-af')
    assert.equal(await manager.docker('volume', 'ls', '-q'), '')

    await manager.skep('volume', 'move', 'data', 'h1')
    await eventually(
      'the copy has changed sides',
      async () => listCopies(manager).length === 0 && (await readStatus()) === 'ok h2',
    )
    assert.ok(listCopies(worker).includes('one'))
    assert.equal(await manager.docker('volume', 'ls', '-q'), 'data')

    await manager.docker('node', 'update', '--availability', 'drain', 'h2')
    await eventually('it has failed', async () => (await readStatus()) === 'failed h2')
    assert.match(
      JSON.stringify(await manager.api('GET', '/volumes')),
      /the standby copy of volume data on h1 has failed/,
    )
    const report = await manager.skep('doctor').catch(String)
    assert.match(
      report,
      /The standby copy of volume data on h1 has failed\. No node can take.* The last good copy, on h2, is from \d/,
    )
    // The client rounds the end down to a second.
    await eventually('the events show it', async () =>
      /volume copy data .*result=done[^]*result=failed/.test(
        await manager.docker('events', '--since', '10m', '--until', '0s', '--filter', 'event=copy'),
      ),
    )

    await manager.skep('volume', 'update', '--copies', '1', 'data')
    await eventually('the copy is gone', () => listCopies(worker).length === 0)
  })

  it('goes on when its host returns from a snapshot that is older than the setting', async () => {
    const [manager, worker] = [lab.host(1), lab.host(2)]
    const snapshot = join(worker.folder, 'snapshot')
    const copyDisk = async (from: string, to: string): Promise<void> => {
      await worker.stop()
      await worker.runOk('rsync', ['-aI', '--delete', `${from}/`, to])
      await worker.startDaemon()
    }
    const copies = join(dirname(dirname(await findFolder(manager, 'data'))), '.standby')
    const writeAndAwaitCopy = async (row: string): Promise<void> => {
      writeFileSync(join(await findFolder(worker, 'rows'), 'file'), row)
      await eventually('the manager has a copy', () => manager.runOk('grep', ['-rl', row, copies]), {
        timeoutMs: 60_000,
      })
    }
    await worker.skep('volume', 'create', 'rows')
    await manager.docker('node', 'update', '--availability', 'active', 'h2')
    await copyDisk(worker.dataRoot, snapshot)
    await worker.skep('volume', 'update', '--copies', '2', '--copy-every', '1s', 'rows')
    await writeAndAwaitCopy('before the return')
    await copyDisk(snapshot, worker.dataRoot)
    await writeAndAwaitCopy('after the return')
    assert.equal(await worker.skep('volume', 'inspect', '-f', '{{index .Labels "skep.copy-every"}}', 'rows'), '1s')
  })
})
