import { strict as assert } from 'node:assert'
import { listSnapshots } from '#manager/stack-copies/rules/snapshots.js'
import { turnOnDefaults } from '#manager/stacks/rules/defaults.js'
import { describeTime } from '#model/monitoring/problem-text.js'
import type { Site } from '#model/monitoring/site.js'
import { followAdvice } from '#test/support/advice.js'
import { noAnswers } from '#test/support/cluster/asked-nodes.js'
import { answerSnapshots } from '#test/support/data/snapshot-answers.js'
import { AdvisedSwarm } from './advised-swarm.js'

type Services = { web: object } & Record<string, object>

const db = { image: 'postgres:17', volumes: ['rows:/var/lib/postgresql/data'] }
const uploads = { volumes: ['uploads:/uploads'] }
const afterMigration = { depends_on: { migrate: { condition: 'service_completed_successfully' } } }
const works = 'After the rollback, shop has started, and its site answers.'
const doesNotWork = /After the rollback, shop does not work: .*500/

describe('the verdict on going back', function () {
  this.timeout(120_000)
  let swarm: AdvisedSwarm
  /** Whether the site answers with 500 while these images of web run. */
  let isBroken: (images: string) => boolean

  const deploy = (given: Services, code = 0, flags = '--detach=false --yes'): Promise<string> => {
    const services = { ...given, web: { ...given.web, 'x-http': 'shop.test=80' } }
    const path = swarm.write('compose.yml', JSON.stringify({ services, volumes: { uploads: {}, rows: {} } }))
    return swarm.skep(`stack deploy ${flags} --resolve-image never -c ${path} shop`, code)
  }
  const giveDefaults = (): Promise<void> => swarm.daemon.manager.store.update((tx) => turnOnDefaults(tx, 'shop'))
  /** The site breaks for good once a task of the image has started, as after a migration in a start script. */
  const breakWith = (image: string): void => {
    const { store } = swarm.daemon.manager
    isBroken = () =>
      store
        .view()
        .list('task')
        .some(({ spec }) => spec.container?.image === image)
  }

  async function askSites(): Promise<Site[]> {
    const { id } = swarm.service('shop_web')
    const site = { Kind: 'route', Address: 'https://shop.test', Service: 'shop_web', ServiceID: id } as const
    return isBroken(swarm.images('shop_web'))
      ? [{ ...site, State: 'fails', Status: 500, Detail: 'status 500' }]
      : [{ ...site, State: 'answers', Status: 200, Detail: '' }]
  }

  beforeEach(async () => {
    swarm = await AdvisedSwarm.start(1, askSites)
    const { manager } = swarm.daemon
    manager.askNode = answerSnapshots(manager.clock, (_node, kind, body) => noAnswers().answer(kind, body))
    isBroken = () => false
  })
  afterEach(() => swarm[Symbol.asyncDispose]())

  it('says that the site answers again, and names the moment of the files that have not gone back', async () => {
    await giveDefaults()
    await deploy({ web: { image: 'web:1', ...uploads } })
    const report = await deploy({ web: { image: 'bad:1', ...uploads } }, 1)
    for (const text of [report, await swarm.problem('deployment-failed'), await swarm.skep('stack history shop 2')]) {
      assert.ok(text.includes(works), text)
    }
    assert.match(report, /--at before-2"\. That returns the code and shop_uploads to .* drops all later writes/)
  })

  for (const [title, own] of [
    ['with', uploads],
    ['without', {}],
  ] as const)
    it(`names the snapshot of the database although the site answers, after a version ${title} a volume has run`, async () => {
      await giveDefaults()
      await deploy({ db, web: { image: 'web:1', ...own } })
      const report = await deploy({ db, web: { image: 'bad:1', ...own } }, 1)
      for (const text of [report, await swarm.problem('deployment-failed')]) {
        assert.ok(text.includes(works), text)
        assert.match(
          text,
          /damaged the data, run "skep restore shop --at before-2"\. That returns the code and shop_rows/,
        )
      }
    })

  it("names the snapshot also for a stack of Swarm's commands, which does not go back by itself", async () => {
    await deploy({ db, web: { image: 'web:1' } })
    await deploy({ db, web: { image: 'bad:1' } }, 1)
    assert.match(
      await swarm.problem('deployment-failed'),
      /damaged the data, run "skep restore shop --at before-2"\. That returns the code and shop_rows/,
    )
  })

  it('names the moment before a second failure, with its time, if the site has worked since the first', async () => {
    await giveDefaults()
    await deploy({ db, web: { image: 'web:1' } })
    assert.ok((await deploy({ db, web: { image: 'bad:1' } }, 1)).includes(works))
    const report = await deploy({ db, web: { image: 'bad:1' } }, 1)
    const snapshot = listSnapshots(swarm.daemon.manager.store.view(), 'shop').find((one) => one.beforeRevision === 4)
    const time = describeTime(snapshot?.description.timeMs ?? 0)
    const advice = `--at before-4". That returns the code and shop_rows to ${time}, before revision 4, and drops`
    for (const text of [report, await swarm.problem('deployment-failed')]) assert.ok(text.includes(advice), text)
    assert.match(await swarm.skep('stack rollback --data --plan shop', 2), /before revision 4/)
  })

  it('names a default volume as it is on its node', async () => {
    await giveDefaults()
    const own = { ...db, volumes: ['/var/lib/postgresql/data'] }
    await deploy({ db: own, web: { image: 'web:1' } })
    breakWith('bad:1')
    const report = await deploy({ db: own, web: { image: 'bad:1' } }, 1)
    assert.match(report, /The data in shop_db\.var-lib-postgresql-data\.1 did not go back\./)
  })

  it('names the data and the snapshot if a start script has broken the earlier version', async () => {
    await giveDefaults()
    await deploy({ db, web: { image: 'web:1', ...uploads } })
    breakWith('bad:1')
    const report = await deploy({ db, web: { image: 'bad:1', ...uploads } }, 1)
    for (const text of [report, await swarm.problem('deployment-failed')]) {
      assert.match(text, doesNotWork)
      assert.match(text, /The data in shop_rows, shop_uploads did not go back\./)
      assert.match(text, /"skep restore shop --at before-2"\. That returns the code and shop_rows, shop_uploads/)
      assert.equal(text.match(/"skep (stack rollback|restore)/g)?.length, 1)
    }
    assert.match(await swarm.skep('stack history shop 2'), doesNotWork)
  })

  for (const [where, environment] of [
    ['is named by a variable', { DATABASE_URL: 'postgres://shop:secret@common_db:5432/shop' }],
    ['is named nowhere', {}],
  ] as const)
    it(`advises no snapshot of the uploads for an outside database that ${where}`, async () => {
      const shop = (image: string): Services => ({
        migrate: { image, environment },
        web: { image: 'web:1', environment: { ...environment, OF: image }, ...uploads, ...afterMigration },
      })
      await giveDefaults()
      await deploy(shop('job:1'))
      assert.match(
        await deploy(shop('bad:1'), 2, '--plan'),
        /a snapshot of shop_uploads is taken first\. It does not cover a database outside the stack/,
      )
      breakWith('bad:1')
      const report = await deploy(shop('bad:1'), 1)
      for (const text of [report, await swarm.problem('deployment-failed')]) {
        assert.match(text, doesNotWork)
        assert.match(text, /The migration of shop_migrate has run, and was not undone\./)
        assert.equal(text.includes('The database is outside the stack'), 'DATABASE_URL' in environment)
        assert.doesNotMatch(text, /--at before|secret/)
      }
      const plan = await swarm.skep('stack rollback --data --plan shop', 2)
      assert.equal(plan.includes('the database stays as it is, because it is outside'), 'DATABASE_URL' in environment)
    })

  it('names a failed migration and its snapshot although the site answers', async () => {
    const shop = (image: string): Services => ({ db, migrate: { image }, web: { image: 'web:1', ...afterMigration } })
    await deploy(shop('job:1'))
    await giveDefaults()
    await deploy(shop('job:1'))
    const report = await deploy(shop('bad:1'), 1)
    assert.ok(report.includes(works), report)
    assert.match(report, /shop_migrate has run, and was not undone\.\nIf the failed version has damaged the data, run/)
  })

  for (const hasDefaults of [true, false])
    for (const isMended of [true, false])
      it(`follows a service's own failure action, ${hasDefaults ? 'with' : 'without'} the defaults, to a site that ${isMended ? 'answers' : 'fails'}`, async () => {
        const shop = (image: string): Services => ({
          web: { image, deploy: { update_config: { failure_action: 'rollback' } } },
        })
        if (hasDefaults) await giveDefaults()
        await deploy(shop('web:1'))
        if (!isMended) breakWith('bad:1')
        const report = await deploy(shop('bad:1'), 1)
        const texts = [report, await swarm.problem('deployment-failed'), await swarm.skep('stack history shop 2')]
        for (const text of texts) assert.ok(isMended ? text.includes(works) : doesNotWork.test(text), text)
        const list = (): Promise<string> => swarm.skep('stack history shop')
        assert.match(await list(), isMended ? /rolled back, works again/ : /rolled back, does not work/)
        isBroken = () => false
        await swarm.watched.pass(60)
        assert.match(await list(), /rolled back, works again/)
      })

  it('is awaited by "stack rollback" on a stack with the defaults, which names the way to what has worked', async () => {
    await giveDefaults()
    for (const image of ['web:1', 'web:2']) await deploy({ web: { image } })
    isBroken = (images) => images === 'web:1'
    const report = await swarm.skep('stack rollback --yes shop', 1)
    assert.match(report, doesNotWork)
    assert.match(
      await swarm.problem('deployment-failed'),
      /was rolled back to revision 1\. After the rollback, shop does/,
    )
    const mended = await followAdvice(swarm, report, 'failed-deployment.ts: stack rollback --to')
    assert.ok(mended.includes(works), mended)
    await swarm.resolved('deployment-failed')
  })

  it('names the snapshot after a rollback by hand to a version that cannot read the data', async () => {
    await giveDefaults()
    for (const image of ['web:1', 'web:2']) await deploy({ web: { image, ...uploads } })
    swarm.failing.add('web:1')
    swarm.daemon.manager.agent.failure = { err: 'task: non-zero exit (3)', failure: { kind: 'exited', exitCode: 3 } }
    const report = await swarm.skep('stack rollback --yes shop', 1)
    assert.match(report, /The data in shop_uploads did not go back\.\n.*"skep restore shop --at before-2"/)
  })

  it('lets a broken stack be rolled back, and judges a rollback that changes nothing', async () => {
    await giveDefaults()
    for (const image of ['web:1', 'web:2']) await deploy({ web: { image } })
    isBroken = (images) => images === 'web:2'
    assert.ok((await swarm.skep('stack rollback --yes shop')).includes(works))
    isBroken = () => true
    assert.match(await swarm.skep('stack rollback --yes --to 1 shop', 1), /Stack shop does not work: .*500/)
  })

  it('is not awaited on other stacks, which the command says, or with --detach', async () => {
    for (const image of ['web:1', 'web:2']) await deploy({ web: { image } })
    isBroken = () => true
    assert.match(await swarm.skep('stack rollback --yes shop'), /goes on in the background, so it is not known yet/)
    await giveDefaults()
    assert.doesNotMatch(await swarm.skep('stack rollback --yes --detach --to 2 shop'), /After the rollback/)
  })
})
