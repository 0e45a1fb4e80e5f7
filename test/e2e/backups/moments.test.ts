import { strict as assert } from 'node:assert'
import { mkdirSync, readFileSync, statfsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { printLogs, startSwarm } from '../../lab/swarm.js'
import { followAdvice } from '../../support/advice.js'
import { createCheapRepository } from '../../support/data/backup-tools.js'
import { runShell } from '../../support/data/tree-facts.js'
import { eventually } from '../../support/eventually.js'

/** The tests share one stack, whose database begins on the worker. Each goes on where the one before has ended. */
describe('skep restore', function () {
  this.timeout(300_000)
  this.bail(true)
  let lab: Lab
  let host: LabHost
  const yes = { add: ['--yes'] }

  const inDatabase = (script: string, stack = 'shop'): Promise<string> =>
    host.skep('service', 'exec', `${stack}_db`, 'sh', '-c', script)
  const addRow = (row: string): Promise<string> => inDatabase(`echo ${row} >> /data/rows`)
  const read = async (stack = 'shop'): Promise<string> =>
    `${await host.skep('service', 'exec', `${stack}_web`, 'sh', '-c', 'echo $VERSION')}: ${await inDatabase('echo $(cat /data/rows)', stack)}`
  const findId = async (reason: RegExp): Promise<string> => {
    const list = await host.skep('restore', 'shop')
    const row = list.split('\n').find((line) => reason.test(line))
    assert.ok(row, list)
    return row.split(' ')[0] ?? ''
  }

  const copyRows = async (...flags: string[]): Promise<string> => {
    const file = join(lab.folder, 'rows')
    await host.skep('backup', 'cp', ...flags, 'shop', 'db:/data/rows', file)
    return readFileSync(file, 'utf8').trim().replaceAll('\n', ' ')
  }

  async function deploy(version: number): Promise<string> {
    const server = {
      image: 'busybox',
      command: 'sleep 1d',
      stop_signal: 'SIGKILL',
      deploy: { update_config: { monitor: '1s' } },
    }
    const services = {
      db: { ...server, volumes: ['data:/data'] },
      web: { ...server, environment: { VERSION: String(version) } },
    }
    const file = join(lab.folder, 'shop', 'compose.yml')
    writeFileSync(file, JSON.stringify({ services, volumes: { data: {} } }))
    return host.skep('deploy', '--yes', '-f', file, 'shop')
  }

  before(async () => {
    lab = await startSwarm({ hosts: 2, managers: 1 })
    host = lab.host(1)
    mkdirSync(join(lab.folder, 'shop'))
    await lab.host(2).skep('volume', 'create', '--label', 'com.docker.stack.namespace=shop', 'shop_data')
    await deploy(1)
    await addRow('monday')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it('lists a snapshot on request, and one before a deployment that only changes a service without data', async () => {
    assert.match(await host.skep('status', 'shop'), /^ {2}undo {2}no snapshot yet$/m)
    await followAdvice(host, await host.skep('restore', 'shop'), 'moment-list.ts: stack snapshot')
    await addRow('tuesday')
    await deploy(2)
    await addRow('wednesday')
    assert.match(
      await host.skep('restore', 'shop'),
      /^before-2 .* before revision 2 +h2 .*\n[0-9a-f]{12} .* on request +h2 /m,
    )
    assert.match(await host.skep('status', 'shop'), /^ {2}undo {2}back to .*, by 2 snapshots$/m)
  })

  it('gives single files of the snapshots on another node, without a repository', async () => {
    const [, id = '', time = ''] = /^(\w+) +(\S+ \S+) +on request/m.exec(await host.skep('restore', 'shop')) ?? []
    for (const at of [id, id.slice(0, 8)]) assert.equal(await copyRows('--at', at), 'monday')
    // The time is in whole seconds, which both snapshots could share.
    assert.match(await copyRows('--at', time), /^monday/)
    for (const flags of [['--at', 'before-2'], ['--at', '0s'], []])
      assert.equal(await copyRows(...flags), 'monday tuesday')
    assert.match(await host.skep('backup', 'ls', '--at', id, 'shop', 'db:/data'), /\nrows +file +7B +0644 +0:0 /)
    assert.match(
      await host.skep('backup', 'ls', '--at', id, 'shop'),
      /^Moment \w+ contains:[^]*\ndb:\/data +shop_data +h2 /,
    )
    await assert.rejects(copyRows('--at', 'before-9'), /stack shop has no moment before-9/)
    await assert.rejects(copyRows('--at', '1d'), /stack shop has no backup or snapshot up to /)
    await assert.rejects(
      host.skep('backup', 'ls', '--at', id, 'shop', 'db:/data/none'),
      /moment \w+ has no \/data\/none/,
    )
  })

  it('opens a moment beside the stack, as often as asked', async () => {
    for (const name of ['then', 'again']) {
      const output = await host.skep('restore', 'shop', '--at', 'before-2', '--as', name)
      assert.equal(await read(name), '1: monday tuesday')
      await inDatabase('rm /data/rows', name)
      await followAdvice(host, output, 'return-to-moment.ts: stack rm --volumes')
    }
    assert.equal(await read(), '2: monday tuesday wednesday')
  })

  it('asks before it goes back, and is undone by the same command', async () => {
    const id = await findId(/on request/)
    const refused = await host.trySkep('restore', 'shop', '--at', id)
    assert.match(refused.stderr, /Returns shop to .*on request.*\n {2}shop_data on h2[^]*add --yes/)
    const output = await host.skep('restore', 'shop', '--at', id, '--yes')
    assert.equal(await read(), '1: monday')
    assert.equal(await copyRows('--at', await findId(/before the restore/)), 'monday tuesday wednesday')
    await followAdvice(host, output, 'stack-moment.ts: restore --at', yes)
    assert.equal(await read(), '2: monday tuesday wednesday')
  })

  it('uses a snapshot whose volume has left its node', async () => {
    await host.skep('node', 'update', '--availability', 'drain', 'h2')
    await eventually('the database has moved', async () => (await host.skep('ps', '-q', '-f', 'name=shop_db')) !== '')
    await eventually('it runs', () => addRow('thursday'))
    const { stderr } = await host.trySkep('restore', 'shop', '--at', 'before-2', '--yes')
    await followAdvice(host, stderr, 'from-snapshot.ts: node update --availability')
    const output = await host.skep('restore', 'shop', '--at', 'before-2', '--yes')
    assert.equal(await read(), '1: monday tuesday')
    await followAdvice(host, output, 'stack-moment.ts: restore --at', yes)
    assert.equal(await read(), '2: monday tuesday wednesday thursday')
  })

  it('opens a volume that was set aside', async () => {
    const list = await host.skep('restore', 'shop')
    const id = list.match(/^old-\w+(?= .* h2 )/gm)?.[0] ?? assert.fail(list)
    assert.match(await copyRows('--at', id), /^monday tuesday/)
    await host.skep('restore', 'shop', '--at', id, '--as', 'aside')
    assert.match(await read('aside'), /^2: monday tuesday/)
    await host.skep('stack', 'rm', '--volumes', 'aside')
  })

  it('takes a backup for a time, and undoes that too', async () => {
    const [repository, recovery, credentials] = ['repository', 'recovery', 'credentials'].map((name) =>
      join(lab.folder, name),
    ) as [string, string, string]
    await createCheapRepository(repository)
    writeFileSync(credentials, 'RESTIC_PASSWORD=correct horse\n')
    await host.skep('backup', 'setup', repository, '--recovery-file', recovery, '--credentials-file', credentials)
    await addRow('friday')
    const output = await host.skep('restore', 'shop', '--at', '0s', '--yes')
    assert.match(output, /backup/)
    assert.equal(await read(), '2: monday tuesday wednesday thursday')
    await followAdvice(host, output, 'stack-moment.ts: restore --at', yes)
    assert.equal(await read(), '2: monday tuesday wednesday thursday friday')
  })

  it('takes the files for a time from a snapshot that is newer than the backup', async () => {
    assert.match(await copyRows('--at', '0s'), /thursday$/)
    await host.skep('stack', 'snapshot', 'shop')
    assert.match(await copyRows('--at', '0s'), /friday$/)
    assert.match(await copyRows(), /thursday$/)
  })

  it('brings back a removed stack', async () => {
    await host.skep('stack', 'rm', '--volumes', 'shop')
    assert.match(await copyRows('--at', 'removal'), /friday$/)
    await host.skep('restore', 'shop', '--at', await findId(/when the stack was removed/), '--yes')
    assert.equal(await read(), '2: monday tuesday wednesday thursday friday')
  })

  it('brings it back after a deployment has started an empty database, which was backed up', async () => {
    await host.skep('stack', 'rm', '--volumes', 'shop')
    const output = await deploy(3)
    await addRow('stranger')
    await host.skep('backup', 'now', 'shop')
    const undone = await followAdvice(host, output, 'stack-moment.ts: restore --at', yes)
    assert.equal(await read(), '2: monday tuesday wednesday thursday friday')
    await followAdvice(host, undone, 'stack-moment.ts: restore --at', yes)
    assert.equal(await read(), '3: stranger')
  })

  it('finds room for a copy of a sparse file that is longer than the disk', async () => {
    const { bavail, bsize } = statfsSync(lab.folder)
    await inDatabase(`truncate -s ${2 * bavail * bsize} /data/sparse`)
    const id = /--at (\w+)/.exec(await host.skep('stack', 'snapshot', 'shop'))?.[1] ?? assert.fail()
    const { stderr } = await host.trySkep('restore', 'shop', '--at', id)
    assert.match(stderr, /add --yes/)
    assert.doesNotMatch(stderr, /no room/)
    await host.skep('restore', 'shop', '--at', id, '--as', 'sparse')
    assert.equal(await read('sparse'), '3: stranger')
  })

  it('copies a directory that needs many answers of its node, without reading the rest', async () => {
    const sums = 'md5sum large many/* | md5sum'
    const expected = await inDatabase(
      `mkdir -p /data/part/many; cd /data/part; head -c 5000000 /dev/urandom > large
       for n in $(seq 1500); do echo $n > many/$((1000 + n)); done; ${sums}`,
    )
    await host.skep('stack', 'snapshot', 'shop')
    await host.skep('backup', 'cp', '--at', '0s', 'shop', 'db:/data/part', lab.folder)
    assert.equal(runShell(join(lab.folder, 'part'), sums).trim(), expected)
  })
})
