import { strict as assert } from 'node:assert'
import { mkdirSync, readdirSync, renameSync, statfsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { quickLimits } from '#agent/data/backups/next-keep-forecast.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { printLogs, startSwarm } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { skipBecause } from '../../support/skip.js'

/** See statfs(2). */
const ext4Magic = 0xef53

/** Loads its rows at its start, and saves them only at SIGTERM. */
const program = `cat /data/rows >/rows || : >/rows; touch /disk/started
trap 'cp /rows /data/rows; cp /rows /disk/rows; exit' TERM; sleep 1d & wait`

/** The tests share one stack, with a volume and a bound directory. */
describe('a program that saves its data when it stops', function () {
  this.timeout(300_000)
  this.bail(true)
  let lab: Lab
  let host: LabHost
  const at = (name: string): string => join(lab.folder, name)
  const run = (script: string): Promise<string> => host.skep('service', 'exec', 'notes_app', 'sh', '-c', script)

  function deploy(version: number): Promise<string> {
    const app = {
      image: 'busybox',
      command: ['sh', '-c', program],
      environment: { VERSION: String(version) },
      volumes: ['data:/data', `${at('disk')}:/disk`],
      deploy: { update_config: { monitor: '1s' } },
    }
    writeFileSync(at('compose.yml'), JSON.stringify({ services: { app }, volumes: { data: {} } }))
    return host.skep('deploy', '--yes', '-f', at('compose.yml'), 'notes')
  }

  before(async () => {
    lab = await startSwarm({ hosts: 1, managers: 1 })
    host = lab.host(1)
    for (const name of ['mount-point', 'second-mount-point', 'disk']) mkdirSync(at(name))
    await deploy(1)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it('has all rows from before a deployment when that is undone', async () => {
    await run('echo before >> /rows')
    await deploy(2)
    await run('echo after >> /rows')
    await host.skep('restore', 'notes', '--at', 'before-2', '--yes')
    assert.equal(await run('echo $VERSION $(cat /data/rows /disk/rows)'), '1 before before')
  })

  it('has them too beside many files, which the second snapshot does not walk', async function () {
    if (statfsSync(host.dataRoot).type !== ext4Magic) skipBecause(this, 'the temporary directory is not on ext4')
    await run(`mkdir /data/many; cd /data/many; seq ${quickLimits.inodes} | xargs touch; echo last >> /rows`)
    await deploy(3)
    assert.match(await host.skep('backup', 'cp', '--at', 'before-4', 'notes', 'app:/data/rows', '-'), /before\nlast\n/)
    await run('echo before > /rows')
    await deploy(4)
  })

  it('waits for its disk, and writes nothing to the mount point', async () => {
    const container = await host.skep('ps', '-q', '-f', 'name=notes_app')
    renameSync(at('disk'), at('unmounted'))
    renameSync(at('mount-point'), at('disk'))
    await host.skep('kill', container)
    const isReported = async (): Promise<boolean> =>
      /PROBLEM[^]*has\s+vanished[^]*Mount\s+its\s+disk/.test((await host.trySkep('status')).stdout)
    await eventually('status names the disk', isReported, { timeoutMs: 120_000, everyMs: 2_000 })
    assert.deepEqual(readdirSync(at('disk')), [])
    renameSync(at('unmounted'), at('disk'))
    assert.equal(await eventually('it runs', () => run('cat /disk/rows')), 'before')
  })

  it('goes on without its disk by the advised command', async () => {
    const container = await host.skep('ps', '-q', '-f', 'name=notes_app')
    renameSync(at('disk'), at('unmounted'))
    renameSync(at('second-mount-point'), at('disk'))
    await host.skep('kill', container)
    const findAdvice = async (): Promise<string | undefined> =>
      /skep volume confirm (\S+?)\\?"/.exec(await host.skep('service', 'ps', '--no-trunc', 'notes_app'))?.[1]
    const place = await eventually('the task names the command', findAdvice, { timeoutMs: 120_000, everyMs: 2_000 })
    await host.skep('volume', 'confirm', '--force', place ?? '')
    await eventually('it runs', () => readdirSync(at('disk')).includes('started'), { timeoutMs: 120_000 })
  })
})
