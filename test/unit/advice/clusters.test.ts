import { strict as assert } from 'node:assert'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import { followAdvice } from '#test/support/advice.js'
import { AdvisedSwarm } from './advised-swarm.js'

const member = (replicas: number, more: object = {}): object => ({
  image: 'db:1',
  hostname: 'db-{{.Task.Slot}}',
  deploy: { replicas },
  'x-cluster': true,
  volumes: ['db:/data'],
  ...more,
})
const volumes = { db: { name: '{{.Service.Name}}-{{.Task.Slot}}' } }
const clusterFile = (replicas: number, more: object = {}): object => ({
  services: { db: member(replicas, more) },
  volumes,
})

describe('a cluster that shrinks', function () {
  this.timeout(60_000)
  let swarm: AdvisedSwarm
  beforeEach(async () => (swarm = await AdvisedSwarm.start(5)))
  afterEach(() => swarm[Symbol.asyncDispose]())

  /** Records what the nodes would report: the volumes have data, but for those that were removed. */
  const reportVolumes = (...removed: string[]): Promise<void> =>
    swarm.daemon.manager.store.update((tx) => {
      for (const { data: _, ...record } of tx.list('volumeLocation')) {
        const data = { createdMs: 1, bytes: 1, hasVanished: false }
        tx.update('volumeLocation', { ...record, kind: 'local', ...(!removed.includes(record.volume) && { data }) })
      }
    })
  const runsMembers = (count: number): Promise<void> =>
    swarm.waitUntil(`${count} members run`, () => swarm.running('shop_db').length === count)
  async function found(replicas: number): Promise<void> {
    await swarm.found(clusterFile(replicas))
    await runsMembers(replicas)
    await reportVolumes()
  }

  it('is named in the plan, with what will happen', async () => {
    await found(5)
    const planOf = async (replicas: number): Promise<string> => {
      const path = swarm.write('next.yml', JSON.stringify(clusterFile(replicas)))
      const { stdout, stderr } = await swarm.trySkep(
        'stack',
        'deploy',
        '--plan',
        '--resolve-image=never',
        '-c',
        path,
        'shop',
      )
      return (stdout + stderr).replace(/\s+/g, ' ')
    }
    assert.match(await planOf(2), /left with 2 of its 5 members, which is no majority. Its writes will hang or fail/)
    assert.match(await planOf(3), /left with 3 of its 5 members, so it has no majority in an update, drain or reboot/)
    for (const harmless of [0, 4, 6]) assert.doesNotMatch(await planOf(harmless), /left with/)
  })

  for (const [command, shrink] of Object.entries({
    scale: (replicas: number) => swarm.skep(`service scale --detach shop_db=${replicas}`),
    update: (replicas: number) => swarm.skep(`service update --detach --replicas ${replicas} shop_db`),
    deploy: (replicas: number) => swarm.deploy(clusterFile(replicas)),
  }))
    it(`is named by each step of ${command}, with the way back`, async () => {
      await found(3)
      const first = await shrink(2)
      assert.match(first, /left with 2 of its 3 members, so it has no majority in an update/)
      assert.doesNotMatch(first, /has 2 members/)
      await runsMembers(2)
      const second = await shrink(1)
      assert.match(second, /left with 1 of its 3 members, which is no majority/)
      await runsMembers(1)
      assert.doesNotMatch(await followAdvice(swarm, second, 'cluster-warnings.ts: service scale'), /left with/)
      await runsMembers(3)
    })

  it('is a problem until it is scaled up again, or the volumes of its former members are removed', async () => {
    await found(3)
    await swarm.skep('service scale shop_db=1')
    const text = await swarm.problem('cluster-shrunk')
    assert.match(text, /shop_db was scaled down to 1 of its 3 members[^]*volumes of the others: shop_db-2.* shop_db-3/)
    assert.equal(swarm.watched.rows().find(({ code }) => code === 'cluster-shrunk')?.level, 'problem')
    await followAdvice(swarm, text, 'shrunk-faults.ts: service scale')
    await swarm.resolved('cluster-shrunk')

    await swarm.skep('service scale shop_db=1')
    await swarm.problem('cluster-shrunk')
    await reportVolumes('shop_db-2', 'shop_db-3')
    await swarm.resolved('cluster-shrunk')
  })

  it('is named if a deployment removes one of its services', async () => {
    const one = { image: 'db:1', 'x-cluster': 'etcd' }
    await swarm.found({ services: { a: one, b: one, c: one } })
    const printed = await swarm.deploy({ services: { a: one, b: one } }, 0, '--prune')
    assert.match(printed, /shop_etcd is left with 2 of its 3 members.*deploy their services again/)
  })
})

describe('the host names of a cluster', () => {
  it('get a warning if they are all the same', async () => {
    await using swarm = await AdvisedSwarm.start(3)
    const warning = /all members of shop_db have the host name (shop_)?db, .* (shop_)?db-\{\{\.Task\.Slot\}\}/
    assert.doesNotMatch(await swarm.deploy(clusterFile(3)), /host name/)
    assert.match(await swarm.deploy(clusterFile(3, { hostname: 'db' })), warning)
    assert.match(await swarm.deploy(clusterFile(3, { hostname: '{{.Service.Name}}' })), warning)
    assert.doesNotMatch(await swarm.deploy(clusterFile(3, { hostname: 'db-{{.Node.Hostname}}' })), /host name/)
  })
})

for (const table of ['secret', 'config'] as const)
  describe(`a cluster whose external ${table} has got a wrong content`, function () {
    this.timeout(60_000)
    let swarm: AdvisedSwarm
    const file = (image: string): object => ({
      ...clusterFile(3, { image, [`${table}s`]: ['login'] }),
      [`${table}s`]: { login: { external: true } },
    })
    const contentOf = (id = ''): string =>
      Buffer.from(swarm.daemon.manager.store.view().get(table, id)?.spec.data ?? []).toString()
    const loginOf = ({ spec }: Task): string => contentOf(spec.container?.[`${table}s`][0]?.id)
    const allRunWith = (content: string): Promise<void> =>
      swarm.waitUntil(
        `all members have "${content}"`,
        () => swarm.running('shop_db').map(loginOf).join() === [content, content, content].join(),
      )
    async function change(content: string, flags = ''): Promise<void> {
      await swarm.skep(`${table} update --detach ${flags} login -`, 0, { stdin: content })
      await swarm.watched.pass(20)
    }

    beforeEach(async () => {
      swarm = await AdvisedSwarm.start(3)
      swarm.daemon.manager.agent.behave = (task) => {
        if (task.desiredState !== TaskState.running) return 'run'
        return loginOf(task) === 'never joins' ? 'hang' : loginOf(task) === 'crashes' ? 'fail' : 'run'
      }
      await swarm.skep(`${table} create login -`, 0, { stdin: 'right' })
      await swarm.found(file('db:1'))
    })
    afterEach(() => swarm[Symbol.asyncDispose]())

    for (const wrong of ['never joins', 'crashes'])
      it(`is brought back by a rollback of its stack, if its member ${wrong}`, async () => {
        await change(wrong)
        assert.match(
          await swarm.skep('stack rollback --detach=false shop'),
          /shop_db uses the content that \w+ login had in revision 1/,
        )
        await allRunWith('right')
        assert.equal(contentOf(swarm.daemon.manager.store.view().byName(table, 'login')?.id), wrong)
      })

    it('is offered a rollback, which a rollback of its stack does not undo', async () => {
      await change('never joins')
      const text = await swarm.problem('stop-waiting')
      assert.doesNotMatch(text, /proceed/)
      assert.match(await swarm.skep('service ps shop_db'), /skep service rollback shop_db/)
      await followAdvice(swarm, text, 'service-faults.ts: service rollback', { naming: 'shop_db' })
      await swarm.resolved('stop-waiting')
      await swarm.skep('stack rollback --detach=false --to 1 shop')
      await allRunWith('right')
    })

    it('keeps a content that works, and is told how to get the earlier one', async () => {
      await change('also right')
      await allRunWith('also right')
      await swarm.watched.pass(20)
      const printed = await swarm.skep('stack rollback --detach=false shop')
      await allRunWith('also right')
      await followAdvice(swarm, printed, 'rollback-files.ts: service rollback')
      await allRunWith('right')
    })

    it('refuses a rollback that would change nothing, and names the command that works', async () => {
      if (table === 'config') await change('also right')
      await swarm.watched.pass(40)
      await change('never joins', table === 'secret' ? '--drop-old' : '')
      const refusal = await swarm.skep('stack rollback --detach --to 1 shop', 1)
      const fill = { FILE: swarm.write('login', 'right') }
      if (table === 'secret') await followAdvice(swarm, refusal, 'rollback-files.ts: secret update', { fill })
      else await followAdvice(swarm, refusal, 'rollback-files.ts: config update', { fill })
      await allRunWith('right')
    })
  })
