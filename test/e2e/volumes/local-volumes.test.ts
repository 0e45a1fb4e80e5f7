import { strict as assert } from 'node:assert'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import type { LabHost } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'
import { programsFolder } from '../../lab/lab-paths.js'
import { eventually } from '../../support/eventually.js'
import { converged, spread, startSwarm, tasks } from '../../lab/swarm.js'

describe('services with local volumes in a swarm', function () {
  this.timeout(120_000)
  let lab: Lab
  let manager: LabHost
  before(async () => {
    lab = await startSwarm({ hosts: 2, managers: 1 })
    manager = lab.host(1)
  })
  after(() => lab?.close())
  afterEach(async () => {
    for (const { name } of lab.hosts) await manager.docker('node', 'update', '--availability', 'active', name)
  })

  const create = (name: string, ...flags: string[]): string[] => [
    ...['service', 'create', '-d', '--no-resolve-image', '--init', '--restart-delay', '100ms', '--name', name],
    ...['--mount', `src=${name},dst=/data`, ...flags, 'busybox:latest', 'sleep', '1d'],
  ]
  const hostOf = async (service: string): Promise<string> =>
    must(Object.keys(await spread(manager, await converged(manager, service, 1)))[0], `${service} runs`)

  it('keeps a task whose volume cannot move waiting for its drained node, until the policy lets it go', async () => {
    await manager.docker(...create('db'))
    const home = await hostOf('db')
    const other = home === 'h1' ? 'h2' : 'h1'
    await manager.docker('node', 'update', '--availability', 'pause', other)
    const drain = await manager.trySkep('node', 'update', '--availability', 'drain', home)
    assert.equal(drain.stdout.trim(), home)
    assert.match(
      drain.stderr,
      new RegExp(`^WARNING: new tasks of db.1 wait: .*${home} holds its volume db, but is drained`),
    )
    await eventually('the task says what it waits for', async () =>
      (await tasks(manager, 'db')).some(
        ({ Status }) => Status.State === 'pending' && Status.Err?.includes('holds its volume db'),
      ),
    )
    await manager.docker('node', 'update', '--availability', 'active', other)
    const update = await manager.trySkep('service', 'update', '-d', '--volume-policy', 'fresh', 'db')
    assert.match(update.stderr, /may start without the data of the volume db/)
    assert.notEqual(await hostOf('db'), home)
  })

  it('restores one replica, or gives its data up, while the other one runs on', async () => {
    const mount = ['--mount', 'src=kv{{.Task.Slot}},dst=/data,volume-label=own=yes']
    const flags = ['-d', '--no-resolve-image', '--init', '--name', 'kv', '--replicas', '2', ...mount]
    await manager.skep('service', 'create', ...flags, 'busybox:latest', 'sleep', '1d')
    const findTask = async (slot: number) =>
      must(
        (await converged(manager, 'kv', 2)).find(({ Slot }) => Slot === slot),
        `kv.${slot} runs`,
      )
    const first = await findTask(1)
    const restore = async (...options: string[]): Promise<{ said: string; files: string }> => {
      const old = await findTask(2)
      const said = await manager.skep('volume', 'restore', 'kv2', ...options)
      await eventually('it is replaced', async () => (await findTask(2)).ID !== old.ID)
      return { said, files: await manager.skep('exec', 'kv.2', 'ls', '/data') }
    }
    await manager.skep('exec', 'kv.2', 'touch', '/data/saved')
    writeFileSync(join(lab.folder, 'restic'), 'RESTIC_PASSWORD=correct horse\n')
    await manager.skep('secret', 'create', 'restic', join(lab.folder, 'restic'))
    await manager.skep('volume', 'backup', 'kv2', '--to', join(lab.folder, 'repository'), '--secret', 'restic')
    await manager.skep('exec', 'kv.2', 'touch', '/data/later')

    const restored = await restore()
    assert.equal(restored.files, 'saved')
    const emptied = await restore('--empty')
    assert.match(emptied.said, /^kv2 starts empty on h\d\.\nThe former data of kv2 is kept as volume kv2\.old-/)
    assert.equal(emptied.files, '')
    assert.equal((await restore('--id', /kv2\.old-\w+/.exec(restored.said)?.[0] ?? '')).files, 'later\nsaved')
    const nodeId = must(first.NodeID, 'it has a node')
    assert.equal((await restore('--empty', '--node', nodeId)).files, '')
    assert.equal((await findTask(2)).NodeID, nodeId)
    assert.equal(await manager.skep('--node', nodeId, 'volume', 'inspect', '-f', '{{.Labels.own}}', 'kv2'), 'yes')
    assert.equal((await findTask(1)).ID, first.ID)
    await manager.skep('service', 'rm', 'kv')
  })

  it('runs a command beside a service on another node, and gives it the volume only at 0 replicas or on request', async () => {
    await manager.docker('network', 'create', '-d', 'overlay', 'back')
    writeFileSync(join(lab.folder, 'key'), 'hush')
    await manager.docker('secret', 'create', 'key', join(lab.folder, 'key'))
    await manager.docker(
      ...create(
        'app',
        '--constraint',
        'node.hostname==h2',
        '--network',
        'back',
        '--secret',
        'key',
        '-e',
        'WHO={{.Service.Name}}',
      ),
    )
    await hostOf('app')
    await manager.skep('service', 'exec', 'app', 'sh', '-c', 'echo old > /data/rows')
    const run = (script: string, ...flags: string[]) =>
      manager.trySkep('service', 'run', ...flags, 'app', 'sh', '-c', script)

    const beside = await run('echo $WHO $(cat /run/secrets/key) $(ls /data); touch /data/new; exit 7')
    assert.deepEqual([beside.code, beside.stdout], [7, 'app hush\n'])
    assert.match(beside.stderr, /\/data is empty and read-only[^]*Read-only file system/)
    assert.equal((await run('cat /data/rows', '--share-volumes')).stdout, 'old\n')

    await manager.skep('service', 'scale', 'app=0')
    const skep = [join(programsFolder, 'skep'), '-H', `unix://${manager.socketPath}`]
    const append = ['service', 'run', '-i', 'app', 'sh', '-c', 'cat >> /data/rows; cat /data/rows']
    assert.equal((await manager.run(process.execPath, [...skep, ...append], { input: 'new\n' })).stdout, 'old\nnew\n')
    assert.equal((await run('nslookup app. | grep -c $(hostname -i)')).stdout, '0\n')
    await manager.run('sh', ['-c', '"$@" service run app yes | head -1', 'sh', process.execPath, ...skep])
    assert.doesNotMatch(await manager.skep('service', 'ls'), /app_run/)
    await eventually(
      'no container is left',
      async () => (await lab.host(2).docker('ps', '-aq', '-f', 'name=app')) === '',
    )
  })

  it("keeps an image's volume through a prune and its service's removal, and names a directory that stays behind", async () => {
    const worker = lab.host(2)
    await manager.docker('create', '--name', 'origin', 'busybox:latest', 'true')
    await manager.docker('commit', '-c', 'VOLUME /rows', 'origin', 'journal:1')
    const flags = ['-d', '--no-resolve-image', '--init', '--name', 'journal', '--constraint', 'node.hostname==h2']
    await manager.skep(
      'service',
      'create',
      ...flags,
      '--mount',
      'type=bind,src=/var/tmp,dst=/files',
      'journal:1',
      'sleep',
      '1d',
    )
    await hostOf('journal')
    await manager.skep('service', 'exec', 'journal', 'touch', '/rows/one')
    await manager.docker('service', 'update', '--force', 'journal')
    await worker.docker('system', 'prune', '-f', '--volumes')
    assert.equal(await manager.skep('service', 'exec', 'journal', 'ls', '/rows'), 'one')
    const { stdout: plan } = await manager.trySkep('node', 'update', '--plan', '--availability', 'drain', 'h2')
    assert.match(plan, /^the directory \/var\/tmp of journal stays behind on h2/m)
    await manager.docker('service', 'rm', 'journal')
    assert.equal(await worker.docker('run', '--rm', '-v', 'journal.rows.1:/old', 'busybox:latest', 'ls', '/old'), 'one')
  })

  it("holds back a service that Docker's client renames and changes, but not one that it adds", async () => {
    const deploy = (...names: string[]): Promise<string> => {
      const common = { image: 'busybox:latest', init: true, volumes: ['rows:/data'] }
      const services = Object.fromEntries(
        names.map((name) => [name, { ...common, command: ['sh', '-c', 'exec sleep 1d', name] }]),
      )
      const path = join(lab.folder, 'books.yml')
      writeFileSync(path, JSON.stringify({ version: '3.8', services, volumes: { rows: {} } }))
      return manager.docker('stack', 'deploy', '--resolve-image', 'never', '-c', path, 'books')
    }
    await deploy('db')
    await deploy('db', 'worker')
    await hostOf('books_worker')
    await deploy('pg', 'worker')
    await eventually('the renamed service waits', async () =>
      (await manager.docker('service', 'ps', '--no-trunc', 'books_pg')).includes('waits for the service books_db'),
    )
    await manager.docker('service', 'rm', 'books_db')
    await hostOf('books_pg')
    await manager.docker('stack', 'rm', 'books')
  })

  it("keeps the replicas of Docker's client that share a volume on one node", async () => {
    await manager.docker(...create('shared', '--replicas', '2'))
    assert.deepEqual(Object.values(await spread(manager, await converged(manager, 'shared', 2))), [2])
  })

  it('moves a task whose volume was created on the nodes as a mount', async () => {
    const share = join(lab.folder, 'share')
    mkdirSync(share)
    for (const host of lab.hosts)
      await host.docker('volume', 'create', '-o', 'type=none', '-o', 'o=bind', '-o', `device=${share}`, 'files')
    await manager.docker(...create('files'))
    const first = await hostOf('files')
    await manager.docker('node', 'update', '--availability', 'drain', first)
    await eventually('the task runs on the other node', async () => (await hostOf('files')) !== first)
  })

  it('holds such a task back on a node that lacks the mount, until it is created there', async () => {
    const share = join(lab.folder, 'uploads')
    mkdirSync(share)
    writeFileSync(join(share, 'photo'), '')
    const createShare = (host: LabHost): Promise<string> =>
      host.docker('volume', 'create', '-o', 'type=none', '-o', 'o=bind', '-o', `device=${share}`, 'uploads')
    await createShare(manager)
    await manager.docker(...create('uploads'))
    assert.equal(await hostOf('uploads'), 'h1')
    await manager.docker('node', 'update', '--availability', 'drain', 'h1')
    await eventually('the task says what it waits for', async () =>
      (await tasks(manager, 'uploads')).some(({ Status }) => Status.Err?.includes('is a share on h1')),
    )
    await createShare(lab.host(2))
    assert.equal(await eventually('it runs', () => manager.skep('exec', 'uploads.1', 'ls', '/data')), 'photo')
  })
})
