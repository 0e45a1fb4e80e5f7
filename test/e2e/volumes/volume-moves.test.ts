import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import type { MovePhase } from '#model/data/volume-move.js'
import type { VolumeMoveJson } from '#model/data/volume-move-json.js'
import { allWell, powerCut } from '../../lab/faults.js'
import { printLogs, running } from '../../lab/swarm.js'
import { builtDaemon, type LabHost } from '../../lab/lab-host.js'
import { programsFolder } from '../../lab/lab-paths.js'
import { DatabaseLab } from '../../support/data/database-lab.js'
import { eventually } from '../../support/eventually.js'

/** A host whose folder has a directory `bin` finds its programs only there. */
const daemonWithOwnPath = ['sh', '-c', '[ -d bin ] && PATH=$PWD/bin; exec "$@"', 'sh', ...builtDaemon]

/** Each test goes on with the database of the one before, which is on `home`. */
describe('moves of a volume, with PostgreSQL under pgbench, between ext4 and btrfs', function () {
  this.timeout(300_000)
  let database: DatabaseLab
  let manager: LabHost
  let home: LabHost
  let other: LabHost

  before(async () => {
    database = await DatabaseLab.start({
      disks: [undefined, { fileSystem: 'ext4' }, { fileSystem: 'btrfs' }],
      daemon: daemonWithOwnPath,
      mountOptions: ['volume-label=team=shop'],
    })
    manager = database.manager
  })
  beforeEach(async () => {
    home = await database.databaseHost()
    other = database.lab.host(home.n === 2 ? 3 : 2)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(database.lab)
    for (const host of [home, other]) {
      await host.run('tc', ['qdisc', 'del', 'dev', 'eth0', 'root'])
      if (!host.running) await host.startDaemon()
      await manager.docker('node', 'update', '--availability', 'active', host.name)
    }
    await allWell(manager, 60_000)
    await eventually('the nodes have cleaned up', async () => (await listMoves()).every(({ CleanedUp }) => CleanedUp), {
      timeoutMs: 90_000,
    })
  })
  after(() => database?.close())

  const listMoves = async (): Promise<VolumeMoveJson[]> =>
    JSON.parse((await manager.api('GET', '/skep/v1/volume-moves')).body) as VolumeMoveJson[]
  const waitForPhase = (phase: MovePhase): Promise<unknown> =>
    eventually(`the move is ${phase}`, async () => (await listMoves()).at(-1)?.Phase === phase, { timeoutMs: 120_000 })
  /** Makes a pass last long enough to act during it. */
  const slowDown = (host: LabHost, rate = '16mbit'): Promise<string> =>
    host.runOk('tc', [
      'qdisc',
      'replace',
      'dev',
      'eth0',
      'root',
      'tbf',
      'rate',
      rate,
      'burst',
      '64k',
      'latency',
      '50ms',
    ])
  const taskId = async (): Promise<string | undefined> => (await running(manager, 'db'))[0]?.ID
  const hasVolume = async (host: LabHost): Promise<boolean> =>
    (await host.tryDocker('volume', 'inspect', 'pgdata')).code === 0
  const assertStayed = async (): Promise<void> => {
    await database.assertIntactOn(home)
    assert.equal(await hasVolume(other), false)
  }
  const assertMoved = async (): Promise<void> => {
    await database.assertIntactOn(other)
    assert.equal(await other.docker('volume', 'inspect', '-f', '{{.Labels.team}}', 'pgdata'), 'shop')
    await eventually('the old copy is set aside', async () => !(await hasVolume(home)))
  }

  it('plans a drain, and changes nothing', async () => {
    const plan = await manager.skep('node', 'update', '--plan', '--availability', 'drain', home.name)
    assert.match(plan, new RegExp(`^pgdata: moves [\\d.]+MB to ${other.name}; db pauses for about \\d+s`))
    assert.equal(await manager.docker('node', 'inspect', '-f', '{{.Spec.Availability}}', home.name), 'active')
    assert.deepEqual(await listMoves(), [])
  })

  it('refuses a node that the constraints exclude', async () => {
    const { code, stderr } = await manager.trySkep('volume', 'move', 'pgdata', 'h1')
    assert.match(stderr, /constraints/)
    assert.equal(code, 1)
  })

  it("loses no transaction in a drain by Docker's client", async () => {
    assert.equal(await manager.docker('node', 'update', '--availability', 'drain', home.name), home.name)
    await waitForPhase('done')
    await assertMoved()
  })

  it('loses no transaction in a drain back, which skep follows', async () => {
    const { code, stdout, stderr } = await manager.trySkep('node', 'update', '--availability', 'drain', home.name)
    assert.match(stderr, new RegExp(`^Moved pgdata from ${home.name} to ${other.name}\\. db paused for`, 'm'))
    assert.doesNotMatch(stderr, /WARNING/)
    assert.deepEqual([code, stdout], [0, `${home.name}\n`])
    await assertMoved()
  })

  it('goes on after Ctrl-C, shows where users look, and can be cancelled without a pause', async () => {
    const task = await taskId()
    await slowDown(home)
    const words = [
      join(programsFolder, 'skep'),
      '-H',
      `unix://${manager.socketPath}`,
      'volume',
      'move',
      'pgdata',
      other.name,
    ]
    const client = manager.spawn(process.execPath, words)
    let output = ''
    for (const stream of [client.stdout, client.stderr]) stream?.on('data', (chunk: Buffer) => (output += chunk))
    await eventually('a part is copied', () => /^pgdata: copying .*0%\)$/m.test(output), { timeoutMs: 60_000 })
    client.kill('SIGINT')
    assert.deepEqual(await once(client, 'close'), [130, null])
    assert.match(output, /The move continues in the background/)
    assert.match((await manager.trySkep('volume', 'ls')).stderr, /the move of pgdata .* is under way: copying/)
    assert.match(await manager.skep('volume', 'move', '--cancel', 'pgdata'), /^Cancelled the move of pgdata/)
    await assertStayed()
    assert.equal(await taskId(), task)
  })

  it('refuses a target without room, and does not pause', async () => {
    const task = await taskId()
    // The target keeps enough room to take tasks.
    const mountPoint = await home.docker('volume', 'inspect', '-f', '{{.Mountpoint}}', 'pgdata')
    const fillers = [mountPoint, other.dataRoot].map((directory) => join(directory, 'filler'))
    for (const filler of fillers) execFileSync('fallocate', ['-l', '2200M', filler])
    try {
      const { code, stderr } = await manager.trySkep('volume', 'move', 'pgdata', other.name)
      assert.match(stderr, new RegExp(`has failed, and the data stays on ${home.name}: .*(room|space)`))
      assert.equal(code, 1)
    } finally {
      for (const filler of fillers) rmSync(filler)
      execFileSync('sync', ['-f', mountPoint, other.dataRoot])
    }
    assert.match((await manager.trySkep('doctor')).stdout, /The move of pgdata .* has failed/)
    await assertStayed()
    assert.equal(await taskId(), task)
  })

  it('names rsync if a node lacks it, and does not pause', async () => {
    const task = await taskId()
    const bin = join(other.folder, 'bin')
    mkdirSync(bin)
    for (const directory of (process.env['PATH'] ?? '').split(delimiter).filter((one) => existsSync(one)))
      for (const name of readdirSync(directory, { withFileTypes: true }).map((entry) => entry.name))
        if (name !== 'rsync' && existsSync(join(directory, name)) && !existsSync(join(bin, name)))
          symlinkSync(join(directory, name), join(bin, name))
    try {
      await other.restart()
      await allWell(manager)
      const { code, stderr } = await manager.trySkep('volume', 'move', 'pgdata', other.name)
      assert.match(stderr, /has failed.*install.*rsync/i)
      assert.equal(code, 1)
    } finally {
      await other.stop()
      rmSync(bin, { recursive: true })
    }
    await other.startDaemon()
    await assertStayed()
    assert.equal(await taskId(), task)
  })

  for (const phase of ['copying', 'finishing'] as const) {
    /** The last pass has to send what was written after the first, so a slow link makes it last too. */
    const startMove = async (): Promise<void> => {
      await slowDown(home, '80mbit')
      const writeBallast = (name: string): void =>
        writeFileSync(join(home.dataRoot, 'volumes/pgdata/_data', name), randomBytes(30 * 2 ** 20))
      rmSync(join(home.dataRoot, 'volumes/pgdata/_data/for-last-pass'), { force: true })
      writeBallast('for-first-pass')
      await manager.skep('volume', 'move', '--detach', 'pgdata', other.name)
      if (phase === 'finishing') {
        const findArrived = (): Promise<string> =>
          other.runOk('find', [join(other.dataRoot, 'volumes/.incoming'), '-type', 'f', '-print', '-quit'])
        await eventually('the first pass has listed the files', async () => (await findArrived()) !== '', {
          timeoutMs: 120_000,
        })
        writeBallast('for-last-pass')
      }
      await waitForPhase(phase)
      await slowDown(home, '1mbit')
    }

    it(`leaves the old place in use if the target loses power while ${phase}`, async () => {
      await startMove()
      await powerCut(database.lab, other)
      await waitForPhase('failed')
      await database.assertIntactOn(home)
      await other.startDaemon()
      await assertStayed()
    })

    it(`goes on at the old place if the source loses power while ${phase}, and boots again`, async () => {
      await startMove()
      await powerCut(database.lab, home)
      await waitForPhase('failed')
      await home.startDaemon()
      await assertStayed()
    })
  }

  it('completes a move whose only manager is killed during it, and the command follows it to its end', async () => {
    await slowDown(home, '80mbit')
    const command = manager.run(
      process.execPath,
      [join(programsFolder, 'skep'), '-H', `unix://${manager.socketPath}`, 'volume', 'move', 'pgdata', other.name],
      { timeoutMs: 240_000 },
    )
    await waitForPhase('copying')
    await manager.kill9()
    await manager.startDaemon()
    const { code, stdout, stderr } = await command
    assert.equal(code, 0, stdout + stderr)
    await assertMoved()
  })
})
