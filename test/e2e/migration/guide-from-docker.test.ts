import { strict as assert } from 'node:assert'
import { existsSync, readdirSync, readFileSync, rmSync, statfsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { findProgram } from '#engine/runtime/programs.js'
import type { Side } from '#model/hosts/migration.js'
import { printLogs } from '../../lab/swarm.js'
import { Lab } from '../../lab/lab.js'
import { repositoryRoot } from '../../lab/lab-paths.js'
import { matchesPage, readBlocks } from '../../support/manual/console-page.js'
import { TwoSwarms } from '../../support/hosts/docker-swarm.js'
import { eventually } from '../../support/eventually.js'
import { skipWithout } from '../../support/skip.js'
import { describeTree, writeVariedTree } from '../../support/data/tree-facts.js'
import { Shop, traefikProgram, waiting } from './shop.js'

const page = readFileSync(join(repositoryRoot, 'docs/guides/from-docker.md'), 'utf8')
const blocks = readBlocks(page).filter(({ language }) => language === 'console')
const both = ['proxy', 'shop']

describe('moving from a Docker swarm of three hosts', function () {
  this.timeout(900_000)
  this.bail(true)
  let lab: Lab
  let swarms: TwoSwarms
  let shop: Shop
  let specsInDocker: string
  let variedTree: string

  const skep = (...args: string[]): Promise<string> => lab.host(1).skep(...args)
  const folderOf = (side: Side, n: number, volume: string): string =>
    join(shop.hostOf(side, n).dataRoot, 'volumes', volume, '_data')
  const readSpecs = (): Promise<string> =>
    swarms.docker('service', 'inspect', '-f', '{{json .Spec}}', 'proxy_traefik', 'shop_db', 'shop_web', 'shop_agent')
  const createInDocker = (name: string, ...args: string[]): Promise<string> =>
    swarms.docker('service', 'create', '-d', '--no-resolve-image', '--stop-signal', 'KILL', '--name', name, ...args)

  /** Kills the command when it prints the step. */
  async function migrate(wantedCode: number | null, args: string[], step?: string): Promise<string> {
    const command = swarms.startMigrate(args)
    if (step !== undefined) await command.reached(step).then(() => command.child.kill('SIGKILL'))
    const { code, output } = await command.ended
    assert.equal(code, wantedCode, output)
    return output
  }

  async function followGuide(verb: string): Promise<void> {
    const [command = '', ...shown] =
      blocks.find(({ text }) => text.startsWith(`$ skep migrate ${verb}`))?.text.split('\n') ?? []
    const printed = (await migrate(0, command.split(' ').slice(3)))
      .replace(/\bh(\d)\b/g, 'host$1')
      .replace(/^ +still waiting.*\n/gm, '')
    assert.ok(matchesPage(printed, shown.join('\n')), printed)
  }

  async function findProblems(): Promise<string> {
    const { body } = await lab.host(1).api('GET', '/skep/v1/doctor')
    return [...new Set(body.match(/migration-unfinished|runs-in-both-swarms/g))].join()
  }

  /** Both daemons and Docker's containers start anew. */
  async function restartHost(n: number): Promise<void> {
    await lab.host(n).kill9()
    await swarms.engine(n).end()
    await swarms.engine(n).start()
    await lab.host(n).startDaemon()
    await swarms.waitForNodes()
    const hasAllHosts = async (): Promise<boolean> => {
      const printed = await migrate(1, ['plan', 'shop'])
      return /state +unfinished/.test(printed) && !/^ +cannot /m.test(printed)
    }
    await eventually('the plan reaches all hosts', hasAllHosts, waiting)
  }

  /** Why the shop does not serve, while only Docker runs it. */
  async function printDockersSide(): Promise<void> {
    console.log(await lab.outside.http(`http://${lab.host(1).ipv4}/cgi-bin/order?0`).catch(String))
    for (const stack of ['proxy', 'shop']) console.log(await swarms.docker('stack', 'ps', '--no-trunc', stack))
    for (const { n } of lab.hosts) console.log(readFileSync(swarms.engine(n).host.logPath, 'utf8').slice(-4000))
    await printLogs(lab, 10)
  }

  before(async function () {
    if (!(await findProgram('dockerd', process.env))) skipWithout(this, 'dockerd', 'run scripts/setup.sh --long')
    if (!existsSync(traefikProgram)) skipWithout(this, 'traefik', 'run scripts/setup.sh --long')
    lab = await Lab.create({ hosts: 3, disks: [undefined, { fileSystem: 'ext4' }] })
    swarms = new TwoSwarms(lab)
    await swarms.start()
    shop = new Shop(swarms)
    await shop.open().catch(async (thrown: unknown) => {
      await printDockersSide()
      throw thrown
    })
    await shop.hostOf('docker', 3).docker('volume', 'create', 'shop_data')
    await lab.host(1).runOk('mkdir', [join(folderOf('docker', 1, 'shop_state'), 'tree')])
    writeVariedTree(join(folderOf('docker', 1, 'shop_state'), 'tree'))
    variedTree = describeTree(join(folderOf('docker', 1, 'shop_state'), 'tree'))
    specsInDocker = await readSpecs()
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 10)
  })
  after(async () => {
    await shop?.close()
    await swarms?.close()
  })

  it('prints the plan of the guide', () => followGuide('plan'))

  it('names all obstacles at once, and changes nothing', async () => {
    const filler = join(lab.host(2).dataRoot, 'filler')
    const { bavail, bsize } = statfsSync(lab.host(2).dataRoot)
    await createInDocker('cache', '--mount', 'dst=/cache', 'tools:1', 'sh', '-c', 'echo x >/cache/x; sleep 10000')
    await lab.host(3).docker('volume', 'create', 'shop_state')
    await shop.hostOf('docker', 1).docker('run', '-d', '--name', 'guest', '-v', 'shop_state:/state', 'tools:1')
    await eventually(
      'the cache has files',
      async () => /anonymous at \/cache of cache\.1 on h\d \([1-9]/.test(await migrate(0, ['plan', 'cache'])),
      waiting,
    )
    await lab.host(2).runOk('fallocate', ['-l', String(bavail * bsize - 20e6), filler])
    const printed = await migrate(1, ['stack', 'shop', 'cache', 'no "such"']).finally(() => rmSync(filler))
    for (const obstacle of [
      /no stack or standalone service "no \\"such\\""/,
      /guest, proxy, shop share .*the network front.*: run "skep migrate stack guest proxy shop"/,
      /guest, proxy, shop share .*the volume shop_state/,
      /h2: .*shop_data.*no room for the copy/,
      /h3: skep has a volume shop_state already/,
    ])
      assert.match(printed, obstacle)
    for (const kind of ['service', 'secret', 'config']) assert.equal(await skep(kind, 'ls', '-q'), '')
    assert.equal(await readSpecs(), specsInDocker)
    await lab.host(3).docker('volume', 'rm', 'shop_state')
    await swarms.docker('rm', '-f', 'guest')
    await swarms.docker('service', 'rm', 'cache')
  })

  it('refuses a second command while one runs', async () => {
    const { child, ended, reached } = swarms.startMigrate(['stack', ...both])
    try {
      await reached('Copying networks')
      child.kill('SIGSTOP')
      assert.match(await migrate(1, ['back', ...both]), /another "skep migrate" is running/)
    } finally {
      child.kill('SIGKILL')
      await ended
    }
  })

  it('returns an unhealthy stack to Docker with the orders that skep has taken', async () => {
    const broken = join(shop.marks, `broken-${await skep('info', '-f', '{{.Swarm.NodeID}}')}`)
    writeFileSync(broken, '')
    await migrate(null, ['stack', ...both], 'Starting')
    await eventually('it is a problem', async () => (await findProblems()) === 'migration-unfinished', waiting)
    await restartHost(2)
    await migrate(null, ['stack', ...both], 'Waiting')
    await shop.checkServedBy('skep')
    const printed = await migrate(1, ['stack', '--timeout', '1s', ...both])
    assert.match(printed, /shop_agent has \d of 3 healthy tasks: .*exit.*Returned proxy, shop to Docker/s)
    await shop.checkServedBy('docker')
    assert.doesNotMatch(printed, /in Docker again/)
    assert.equal(await readSpecs(), specsInDocker)
    rmSync(broken)
  })

  it('moves the stacks as the guide shows, with all orders', async () => {
    await followGuide('stack')
    await shop.checkServedBy('skep')
    assert.equal(await findProblems(), '')
  })

  it('has brought the secret, and left it in no file', async () => {
    const shown = await shop.inDatabase('skep', 'base64', '/run/secrets/db_password')
    assert.deepEqual(Buffer.from(shown, 'base64'), shop.password)
    const start30 = shop.password.subarray(0, 30)
    const places = lab.hosts.flatMap(({ n, logPath, dataRoot }) => {
      const docker = shop.hostOf('docker', n)
      return [logPath, join(dataRoot, 'audit'), docker.logPath, join(docker.dataRoot, 'containers')]
    })
    const found = await lab
      .host(1)
      .run('grep', ['-rlF', '-e', start30.toString(), '-e', start30.toString('base64'), ...places])
    assert.deepEqual([found.code, found.stdout], [1, ''])
    assert.doesNotMatch((await swarms.docker('service', 'ls')) + (await swarms.docker('images')), /reader/)
  })

  it("has brought each host's own volume with its labels and attributes, and has not run the job", async () => {
    for (const { n } of lab.hosts) {
      const ids = (['docker', 'skep'] as const).map((side) =>
        shop.hostOf(side, n).docker('info', '-f', '{{.Swarm.NodeID}}'),
      )
      const written = readFileSync(join(folderOf('skep', n, 'shop_state'), 'nodes'), 'utf8')
      assert.deepEqual([...new Set(written.trim().split('\n'))], await Promise.all(ids))
    }
    assert.equal(describeTree(join(folderOf('skep', 1, 'shop_state'), 'tree')), variedTree)
    assert.equal(
      await lab.host(2).docker('volume', 'inspect', '-f', '{{.Labels.purpose}}', 'shop_data'),
      'orders of the shop\'s "$customers" *',
    )
    assert.equal(readFileSync(join(shop.marks, 'job'), 'utf8'), 'run\n')
  })

  it("changes nothing when the team's files are deployed", async () => {
    for (const stack of both) {
      const { stdout } = await lab.host(1).trySkep('stack', 'deploy', '--plan', '-c', shop.fileOf(stack), stack)
      assert.equal(stdout, 'Nothing to do.\n')
      assert.match(await skep('stack', 'deploy', '-c', shop.fileOf(stack), stack), /^(Service \w+ is unchanged\n?)+$/)
    }
  })

  it('returns the database on the host to which it has moved, though the command is killed in the last pass', async () => {
    const volumesBefore = await shop.hostOf('docker', 2).docker('volume', 'ls', '-q')
    await skep('volume', 'move', 'shop_data', 'h3')
    await shop.checkServedBy('skep')
    await migrate(null, ['back', ...both], 'Copying the last')
    await followGuide('back')
    const added = (await shop.hostOf('docker', 2).docker('volume', 'ls', '-q'))
      .split('\n')
      .filter((name) => !volumesBefore.includes(name) && name.startsWith('shop_data'))
    assert.deepEqual(
      added.flatMap((name) => readdirSync(folderOf('docker', 2, name))),
      ['postgres'],
    )
    assert.deepEqual(readdirSync(folderOf('docker', 2, 'shop_data')), [])
    await shop.checkServedBy('docker')
    assert.equal(await readSpecs(), specsInDocker)
  })

  it('moves everything with --all: also a hand-made service with a volume for each slot, and an unused secret', async () => {
    await swarms.docker('secret', 'create', 'spare', shop.fileOf('proxy'))
    const script = 'echo start >>/data/starts; sleep 10000'
    await createInDocker(
      'queue',
      '--replicas',
      '4',
      '--mount',
      'src=queue-{{.Task.Slot}},dst=/data',
      'tools:1',
      'sh',
      '-c',
      script,
    )
    await eventually('the queue runs', async () => /queue.*4\/4/.test(await swarms.docker('service', 'ls')), waiting)
    await migrate(0, ['stack', '--all'])
    await shop.checkServedBy('skep')
    await shop.close()
    assert.match(await skep('secret', 'ls'), /spare/)
    await migrate(0, ['back', 'queue'])
    const files = lab.hosts.flatMap(({ n }) =>
      [1, 2, 3, 4].map((slot) => join(folderOf('docker', n, `queue-${slot}`), 'starts')),
    )
    assert.deepEqual(
      files.filter(existsSync).map((file) => readFileSync(file, 'utf8')),
      Array(4).fill('start\n'.repeat(3)),
    )
    assert.doesNotMatch(await swarms.docker('node', 'ls'), /Pause/)
    await swarms.docker('service', 'rm', 'queue')
  })

  it("lets an old job's deployment to Docker fail and its rollback do nothing, and keeps the record of the way back", async () => {
    const stopped = await readSpecs()
    await assert.rejects(shop.deployToDocker('shop'), /name conflicts with an existing object/)
    await swarms.docker('service', 'rollback', '-d', 'shop_db')
    assert.equal(await readSpecs(), stopped)
    await assert.rejects(skep('config', 'rm', 'skep-migration'), /in use by the migration of proxy, shop,/)
  })

  it('reports and stops a moved stack that is deployed to Docker again, and makes the user choose which data to keep', async () => {
    await swarms.docker('stack', 'rm', 'shop-moved-to-skep')
    await shop.deployToDocker('shop')
    await eventually('it is a problem', async () => (await findProblems()) === 'runs-in-both-swarms', waiting)
    await eventually('the agents run', async () => /agent.*3\/3/.test(await swarms.docker('service', 'ls')), waiting)
    assert.match(await migrate(0, ['stack', ...both]), /Stopping shop_db in Docker again/)
    assert.equal(await findProblems(), '')
    await skep('service', 'update', '-d', '--env-add', 'VERSION=2', 'shop_web')
    const printed = await migrate(1, ['back', ...both])
    assert.match(printed, /Docker's volume shop_state was written after the move too/)
    assert.match(printed, /shop_web has changed in skep/)
  })

  it('names a node of Docker that is down, and a locked swarm', async () => {
    await swarms.engine(2).end()
    assert.match(await migrate(1, ['back', '--force', '--data', 'skep', ...both]), /h2: Docker does not answer at/)
    await swarms.docker('swarm', 'update', '--autolock')
    await swarms.engine(1).end()
    await swarms.engine(1).start()
    assert.match(await migrate(1, ['plan']), /h1: Docker's swarm is locked: run "docker swarm unlock"/)
  })
})
