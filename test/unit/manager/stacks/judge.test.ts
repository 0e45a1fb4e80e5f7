import { strict as assert } from 'node:assert'
import { judgeStack } from '#manager/stacks/judge.js'
import { awaitsRollback } from '#manager/stacks/rules/undo.js'
import { describeProof, toFindings, type Proof } from '#model/stacks/proof.js'
import type { Site, SiteVerdict } from '#model/monitoring/site.js'
import type { ServiceSpec } from '#model/service.js'
import type { ChangeRequest } from '#model/stacks/change-plan.js'
import type { StoredRevision } from '#model/stacks/stack-record.js'
import { TaskState } from '#model/task-state.js'
import { volumeMount } from '../data/paths-fixture.js'
import { member, request, startShop } from './fixture.js'

const answers: SiteVerdict = { State: 'answers', Status: 200, Detail: '' }
const error500: SiteVerdict = { State: 'fails', Status: 500, Detail: 'status 500' }
const status = (Status: number): SiteVerdict => ({ State: 'answers', Status, Detail: '' })
const badProxy: SiteVerdict = { State: 'fails', Detail: 'the proxy on n1 fails', Cause: 'host' }
const siteOf = (verdict: SiteVerdict, Address = 'https://shop.test'): Site => ({
  Kind: 'route',
  Address,
  Service: 'shop_web',
  ...verdict,
})
const web = (image: string): ServiceSpec => member('web', image, { labels: { 'skep.http': 'shop.test=80' } })
const worker = (image: string): ServiceSpec => member('worker', image)

/** The first version runs. Its site answers with `site.answer` of the images that web runs, by default 500 for `web:500`. */
async function startSite({ defaults = true, first = 'web:1' } = {}) {
  const site = {
    asked: [] as string[],
    answer: (images: string): SiteVerdict | Promise<SiteVerdict> => (images === 'web:500' ? error500 : answers),
  }
  const shop = await startShop(async () => {
    const images = shop.running('web').join()
    site.asked.push(images)
    return [siteOf(await site.answer(images))]
  })
  const revision = (number: number): StoredRevision =>
    shop.store
      .view()
      .get('stack', 'shop')
      ?.revisions.find((one) => one.number === number) ?? assert.fail(`no revision ${number}`)
  const begin = async (given: Partial<ChangeRequest>): Promise<void> => {
    assert.deepEqual((await shop.control.apply(request(given), undefined, { kind: 'socket' })).errors, [])
    await shop.manager.quiet()
  }
  const pass = (seconds: number): Promise<void> => shop.manager.pass(seconds * 1_000, 1_000)
  /** Lets time pass until the newest revision has a verdict, and so has a rollback that follows it. */
  const finish = async (): Promise<void> => {
    const isOpen = () => shop.outcomes()?.at(-1)?.endsWith('running') || awaitsRollback(shop.store.view(), 'shop')
    for (let second = 0; isOpen(); second++) {
      assert.ok(second < 200, 'a verdict comes')
      await pass(1)
    }
  }
  const deploy = (...services: ServiceSpec[]): Promise<void> => begin({ services }).then(finish)
  /** Ends the tasks of a service, and lets all further ones fail. */
  const crash = async (name: string): Promise<void> => {
    const { id } = shop.service(name)
    const { agent } = shop.manager
    const { behave } = agent
    agent.behave = (task) => (task.serviceId === id ? 'fail' : behave(task))
    agent.failure = { err: 'task: non-zero exit (3)', failure: { kind: 'exited', exitCode: 3 } }
    await shop.store.update((tx) => {
      for (const task of tx.tasksByService(id))
        tx.update('task', { ...task, status: { ...task.status, state: TaskState.failed, ...agent.failure } })
    })
  }
  await begin({ services: [web(first), worker('worker:1')], defaults })
  await finish()
  const proofOf = (number: number): string => describeProof(revision(number).proof ?? assert.fail('no proof'))
  const judge = (isPatient = false) => shop.control.judgeStack('shop', isPatient, new AbortController().signal)
  return { ...shop, site, revision, begin, pass, finish, deploy, crash, proofOf, judge }
}

describe('the judge', () => {
  it('asks only the new tasks, within the monitoring period, and keeps what it has proved', async () => {
    await using shop = await startSite()
    await shop.begin({ services: [web('web:2')] })
    shop.site.asked = []
    // A site this slow would delay the verdict if it were asked only after the monitoring period.
    shop.site.answer = () => new Promise((resolve) => shop.manager.clock.setTimer(900, () => resolve(answers)))
    await shop.manager.pass(5_300)
    assert.deepEqual(shop.outcomes(), ['1 deploy completed', '2 deploy completed'])
    assert.deepEqual([...new Set(shop.site.asked)], ['web:2'])
    assert.equal(shop.proofOf(2), 'started, and its site answers')
  })

  it('does not count an answer that was asked of an earlier version', async () => {
    await using shop = await startSite()
    let release = (): void => undefined
    await shop.begin({ services: [web('web:2')] })
    const { answer } = shop.site
    shop.site.answer = () => new Promise((resolve) => (release = () => resolve(answers)))
    await shop.pass(2)
    shop.site.answer = answer
    await shop.begin({ services: [web('web:500')] })
    await shop.pass(7)
    release()
    await shop.finish()
    assert.equal(shop.outcomes()?.[2], '3 deploy failed')
  })

  for (const starting of [
    { Status: 502, Detail: 'status 502' },
    { IsSilent: true, Detail: 'timeout after 10 s' },
  ] as const)
    it(`gives a site with a ${starting.Detail} the ten minutes of a slow start, if the stack has data`, async () => {
      await using shop = await startSite()
      const db = member('db', 'db:1', {}, { mounts: [volumeMount('shop_rows')] })
      await shop.deploy(web('web:1'), db)
      await shop.begin({ services: [worker('worker:2')] })
      shop.site.answer = () => ({ State: 'fails', ...starting })
      await shop.manager.pass(500_000, 10_000)
      const open = (await shop.control.getRevision('shop', 3)).revision
      assert.equal(open.message, `web: waits up to 600 s for https://shop.test to answer (${starting.Detail})`)
      await shop.finish()
      assert.equal(shop.outcomes()?.[2], '3 deploy failed')
    })

  it('gives that time to a sealed copy whose first page is slow, unless it is asked about this moment', async () => {
    await using shop = await startSite()
    await shop.deploy(web('web:1'), member('db', 'db:1', {}, { mounts: [volumeMount('shop_rows')] }))
    const { answer } = shop.site
    shop.site.answer = () => ({ State: 'fails', IsSealed: true, IsSilent: true, Detail: 'timeout after 10 s' })
    const [patient, hasty] = [shop.judge(true), shop.judge(false)]
    await shop.pass(100)
    shop.site.answer = answer
    await shop.pass(30)
    assert.deepEqual([(await patient).outcome, (await hasty).outcome], ['completed', 'failed'])
  })

  it("gives it also to the copy of a stack of Docker's client, whose tasks do not wait for their ports", async () => {
    await using shop = await startSite({ defaults: false })
    const { answer } = shop.site
    shop.site.answer = () => ({ State: 'fails', IsSealed: true, Detail: 'the port is closed' })
    const patient = shop.judge(true)
    await shop.pass(100)
    shop.site.answer = answer
    await shop.pass(30)
    assert.equal((await patient).outcome, 'completed')
  })

  it('rolls back a version whose site answers 500, also under another leader', async () => {
    await using shop = await startSite()
    await shop.begin({ services: [web('web:500')] })
    await shop.pass(20)
    const open = (await shop.control.getRevision('shop', 2)).revision
    assert.equal(open.message, 'web: waits up to 30 s for https://shop.test to answer (status 500)')
    await shop.manager.stop()
    shop.manager.start()
    await shop.finish()
    assert.deepEqual(shop.outcomes(), ['1 deploy completed', '2 deploy failed', '3 rollback completed'])
    const { message, proof, hasRun } = shop.revision(2)
    assert.deepEqual(
      [message, proof, hasRun],
      ['web: https://shop.test does not answer: status 500', undefined, undefined],
    )
  })

  it('gives a site time to start', async () => {
    await using shop = await startSite()
    await shop.begin({ services: [web('web:500')] })
    await shop.pass(25)
    shop.site.answer = () => answers
    await shop.finish()
    assert.deepEqual(shop.outcomes(), ['1 deploy completed', '2 deploy completed'])
  })

  it('leaves the failed version of a stack without the defaults, and notes when it recovers', async () => {
    await using shop = await startSite({ defaults: false })
    await shop.deploy(web('web:500'))
    await shop.pass(10)
    assert.deepEqual([shop.outcomes()?.at(-1), shop.revision(2).hasWorked], ['2 deploy failed', undefined])
    shop.site.answer = () => answers
    await shop.pass(10)
    assert.deepEqual([shop.revision(2).hasWorked, shop.revision(2).proof?.answering], [true, 1])
  })

  it('does not go back to a version whose site was failing when the next one came', async () => {
    await using shop = await startSite()
    await shop.begin({ services: [web('web:500')] })
    await shop.pass(10)
    await shop.deploy(web('web:3'))
    assert.equal(shop.outcomes()?.[1], '2 deploy superseded')
    assert.equal((await shop.control.getStack('shop')).rollbackTo, 1)
  })

  it('fails a deployment that breaks a service or a site that it has not changed', async () => {
    await using shop = await startSite()
    await shop.begin({ services: [web('web:2')] })
    await shop.crash('worker')
    await shop.finish()
    assert.deepEqual([shop.revision(2).failure?.service, shop.revision(3).rollbackTo], ['worker', 1])

    await using other = await startSite()
    other.site.answer = () => (other.running('worker').join() === 'worker:2' ? error500 : answers)
    await other.deploy(worker('worker:2'))
    assert.deepEqual(other.outcomes(), ['1 deploy completed', '2 deploy failed', '3 rollback completed'])
  })

  it('undoes nothing for a site that was broken before, and still has a way back', async () => {
    await using shop = await startSite()
    shop.site.answer = () => error500
    await shop.deploy(web('web:2'))
    await shop.deploy(web('web:3'))
    assert.deepEqual(shop.outcomes(), ['1 deploy completed', '2 deploy failed', '3 deploy failed'])
    assert.deepEqual([shop.revision(3).faultOrigin, shop.running('web')], ['earlier', ['web:3']])
    await shop.begin({ rollbackTo: 0 })
    await shop.finish()
    assert.deepEqual([shop.outcomes()?.at(-1), shop.running('web')], ['4 rollback failed', ['web:2']])
  })

  it('undoes nothing for a service that was down before, unless the site breaks too', async () => {
    await using shop = await startSite()
    await shop.crash('worker')
    await shop.deploy(web('web:2'))
    assert.deepEqual([shop.outcomes()?.at(-1), shop.revision(2).faultOrigin], ['2 deploy failed', 'earlier'])
    await shop.deploy(web('web:500'))
    assert.deepEqual([shop.revision(3).failure?.kind, shop.revision(4).rollbackTo], ['site-fails', 2])
  })

  it('gives a service the time to start that has only waited for the one which a deployment corrects', async () => {
    await using shop = await startShop()
    const dependsOn = [{ service: 'shop_api', condition: 'service_started', restart: false, optional: false } as const]
    const front = member('web', 'web:1', { before: { dependsOn, preStart: [] } })
    shop.manager.agent.behave = ({ spec }) =>
      spec.container?.image === 'api:2' ? 'run' : spec.container?.image === 'web:1' ? 'hang' : 'reject'
    await shop.deploy({ services: [member('api', 'api:1'), front], defaults: true })
    await shop.settle()
    await shop.deploy({ services: [member('api', 'api:2'), front] })
    await shop.settle()
    assert.deepEqual(shop.outcomes(), ['1 deploy failed', '2 deploy running'])
    await shop.manager.pass(120_000, 5_000)
    assert.equal(shop.outcomes()?.at(-1), '2 deploy failed', 'it has no more time than any other')
  })

  it('leads back to a first version whose site has never answered, but not to a failed fix', async () => {
    await using never = await startSite({ first: 'web:500' })
    await never.deploy(worker('worker:2'))
    assert.deepEqual(never.outcomes(), ['1 deploy failed', '2 deploy failed'])
    assert.equal((await never.control.getStack('shop')).rollbackTo, 1)

    await using shop = await startSite({ defaults: false })
    await shop.deploy(web('web:500'))
    await shop.deploy(worker('worker:2'))
    await shop.deploy(worker('worker:3'))
    assert.equal((await shop.control.getStack('shop')).rollbackTo, 1)
  })

  it("neither rolls back nor says that a site answers because of the leader's own trouble", async () => {
    await using shop = await startSite()
    await shop.begin({ services: [web('web:2')] })
    shop.site.answer = () => badProxy
    await shop.finish()
    assert.deepEqual([shop.outcomes()?.at(-1), shop.revision(2).faultOrigin], ['2 deploy failed', 'outside'])
    shop.site.answer = () => Promise.reject(new Error('no sockets'))
    await shop.deploy(web('web:3'))
    assert.equal(shop.proofOf(3), 'started; its sites were not asked')

    await using plain = await startSite({ defaults: false })
    plain.site.answer = () => ({ State: 'fails', Detail: 'it has no certificate', Cause: 'certificate' })
    await plain.deploy(web('web:2'))
    assert.equal(plain.proofOf(2), 'started, but its site cannot be reached')
  })

  it('does not undo a revision before which nobody has looked, for a fault that may be older', async () => {
    await using shop = await startSite()
    await shop.begin({ services: [web('web:500')] })
    await shop.store.update((tx) => {
      const stack = tx.get('stack', 'shop') ?? assert.fail()
      tx.update('stack', {
        ...stack,
        revisions: stack.revisions.map(({ proof: _, faultsBefore: _own, ...old }) => old),
      })
    })
    await shop.finish()
    assert.deepEqual([shop.outcomes()?.at(-1), shop.revision(2).faultOrigin], ['2 deploy failed', 'unknown'])
  })

  it("completes a burst of Docker's client at the next one only with a proof", async () => {
    for (const [image, outcome] of [
      ['web:2', 'completed'],
      ['web:500', 'superseded'],
    ] as const) {
      await using shop = await startSite({ defaults: false })
      await shop.update(web(image))
      await shop.pass(8)
      assert.equal((await shop.control.getRevision('shop', 2)).revision.proof, undefined)
      await shop.update(web('web:3'))
      assert.deepEqual([shop.revision(2).outcome, shop.revision(2).proof !== undefined], [outcome, image === 'web:2'])
    }
  })

  it('judges a stack without a new revision, and writes nothing', async () => {
    await using shop = await startSite()
    const { index } = shop.store.view()
    assert.equal((await shop.judge()).outcome, 'completed')
    shop.site.answer = () => error500
    assert.equal((await shop.judge()).message, 'web: https://shop.test does not answer: status 500')
    const patient = shop.judge(true)
    await shop.pass(5)
    shop.site.answer = () => answers
    await shop.pass(3)
    assert.equal((await patient).outcome, 'completed')
    assert.equal(shop.store.view().index, index)
    await shop.crash('worker')
    assert.match((await shop.judge()).message, /^worker: .*exit \(3\)/)
  })
})

describe('the comparison of a site with its earlier answers', () => {
  /** The site answers with the status in the name of web's image, such as `web:404`. */
  const byImage = (images: string): SiteVerdict => {
    const number = Number(/^web:(\d{3})/.exec(images)?.[1] ?? 200)
    return number === 500 ? error500 : status(number)
  }
  async function start(options: Parameters<typeof startSite>[0] = {}) {
    const shop = await startSite(options)
    shop.site.answer = byImage
    return shop
  }
  const excused = (image: string): ServiceSpec => {
    const spec = web(image)
    return { ...spec, labels: { ...spec.labels, 'skep.http.expect-errors': 'true' } }
  }
  const lastOf = (shop: { outcomes(): string[] | undefined }): string | undefined => shop.outcomes()?.at(-1)

  for (const code of [400, 401, 403, 404])
    it(`rolls back a version that answers ${code} where the site had a page, and names the label`, async () => {
      await using shop = await start()
      await shop.deploy(web(`web:${code}`))
      assert.deepEqual(shop.outcomes(), ['1 deploy completed', '2 deploy failed', '3 rollback completed'])
      assert.equal(
        shop.revision(2).message,
        `web: https://shop.test does not answer: status ${code}, where it had 200. If that is intended, deploy it once with the label skep.http.expect-errors=true`,
      )
    })

  it('accepts a 404 that was deployed once with the label, and a rollback to it', async () => {
    await using shop = await start()
    await shop.deploy(excused('web:404'))
    await shop.deploy(web('web:404b'))
    await shop.deploy(web('web:4'))
    await shop.begin({ rollbackTo: 3 })
    await shop.finish()
    assert.deepEqual(shop.outcomes()?.slice(1), [
      '2 deploy completed',
      '3 deploy completed',
      '4 deploy completed',
      '5 rollback completed',
    ])
    assert.deepEqual(
      [2, 3, 4, 5].filter((number) => shop.revision(number).answersBefore),
      [],
    )
  })

  it('accepts a login that the site has got by itself, in a deployment, an update and a scaling', async () => {
    const scaled = { ...web('web:1'), mode: { kind: 'replicated', replicas: 2 } } as const
    for (const [change, spec] of [
      ['deploy', web('web:2')],
      ['update', web('web:2')],
      ['update', scaled],
    ] as const) {
      await using shop = await start()
      shop.site.answer = () => status(401)
      assert.equal((await shop.judge()).outcome, 'completed')
      await shop[change](spec)
      await shop.finish()
      assert.match(lastOf(shop) ?? '', /^2 \w+ completed$/)
    }
  })

  it('compares with the last proof after a step without a revision, such as a failover', async () => {
    await using shop = await start()
    const deps = { ...shop.manager.deps, askSites: async () => [siteOf(status(404))] }
    const options = { isPatient: false, isAfterStep: true, signal: new AbortController().signal }
    assert.match((await judgeStack(deps, 'shop', options)).message, /status 404, where it had 200/)
  })

  it('takes a rate limit for no fault', async () => {
    await using shop = await start()
    await shop.deploy(web('web:429'))
    assert.equal(lastOf(shop), '2 deploy completed')
  })

  it('keeps expecting a page that a failed update has lost, until it is back', async () => {
    await using shop = await start({ defaults: false })
    await shop.update(web('web:404'))
    await shop.finish()
    await shop.pass(40)
    assert.deepEqual([lastOf(shop), shop.revision(2).hasWorked], ['2 requests failed', undefined])
    assert.equal((await shop.judge()).outcome, 'failed')
    await shop.deploy(web('web:404b'))
    assert.deepEqual([lastOf(shop), shop.revision(3).faultOrigin], ['3 deploy failed', 'earlier'])
    shop.site.answer = () => answers
    await shop.pass(30)
    assert.equal(shop.revision(3).hasWorked, true)
  })

  it('fails a rollback after which the page is gone, and a fix that turns a 500 into a 404', async () => {
    await using shop = await start({ defaults: false })
    await shop.deploy(web('web:2'))
    shop.site.answer = (images) => (images === 'web:1' ? status(404) : answers)
    await shop.begin({ rollbackTo: 1 })
    await shop.finish()
    assert.equal(lastOf(shop), '3 rollback failed')

    await using other = await start()
    other.site.answer = (images) => (images === 'web:1' ? error500 : status(404))
    await other.deploy(web('web:2'))
    assert.equal(lastOf(other), '2 deploy failed')
  })

  for (const [every, Status] of [
    [2, 500],
    [2, 503],
    [7, 500],
  ] as const)
    it(`fails a version that answers one of ${every} requests with ${Status} within a minute, in a stack with data`, async () => {
      await using shop = await start()
      await shop.deploy(web('web:1'), member('db', 'db:1', {}, { mounts: [volumeMount('shop_rows')] }))
      let count = 0
      const bad = { State: 'fails', Status, Detail: `status ${Status}` } as const
      await shop.begin({ services: [worker('worker:2')] })
      shop.site.answer = () => (++count % every === 0 ? bad : answers)
      await shop.pass(60)
      assert.deepEqual([shop.revision(3).outcome, shop.revision(3).faultOrigin], ['failed', undefined])
      assert.match(shop.revision(3).message, /status 50\d, for some of the requests$/)
    })

  it('undoes nothing for a site that has failed every second request before', async () => {
    await using shop = await start()
    let count = 0
    shop.site.answer = () => (++count % 2 === 0 ? error500 : answers)
    await shop.deploy(web('web:2'))
    await shop.pass(100)
    const { outcome, faultOrigin, hasWorked } = shop.revision(2)
    assert.deepEqual([outcome, faultOrigin, hasWorked], ['failed', 'earlier', undefined])
  })

  it('lets a slow start end with a few wrong answers', async () => {
    await using shop = await start()
    await shop.deploy(web('web:1'), member('db', 'db:1', {}, { mounts: [volumeMount('shop_rows')] }))
    await shop.begin({ services: [worker('worker:2')] })
    shop.site.answer = () => ({ State: 'fails', Status: 502, Detail: 'status 502' })
    await shop.pass(60)
    shop.site.answer = () => status(404)
    await shop.pass(20)
    shop.site.answer = () => answers
    await shop.finish()
    assert.equal(lastOf(shop), '3 deploy completed')
  })

  it('fails behind the maintenance page only what has worked there before', async () => {
    const behind = (verdict: SiteVerdict): SiteVerdict =>
      verdict.State === 'fails' ? { ...verdict, IsInMaintenance: true } : { ...verdict, State: 'maintenance' }
    for (const image of ['web:404', 'web:500']) {
      await using shop = await start()
      shop.site.answer = (images) => behind(byImage(images))
      await shop.deploy(web(image))
      assert.deepEqual(shop.outcomes()?.slice(1), ['2 deploy failed', '3 rollback completed'])
    }
    await using down = await start()
    down.site.answer = () => behind(error500)
    await down.deploy(web('web:2'))
    assert.equal(down.proofOf(2), 'started, but its site shows the maintenance page')
  })
})

describe('a proof', () => {
  const describeSites = (...verdicts: SiteVerdict[]): string =>
    describeProof(toFindings(verdicts.map((one) => siteOf(one))) as Proof)

  it('tells the sites that cannot be checked from those that do not answer', () => {
    assert.equal(
      describeSites(answers, { State: 'unchecked', Detail: 'UDP' }),
      'started, and 1 of its 2 sites answers (1 cannot be checked)',
    )
  })

  it('says that a site answers only if it has', () => {
    const asleep: SiteVerdict = { State: 'asleep', Detail: '' }
    assert.deepEqual(
      [[], [answers, answers], [answers, asleep], [asleep], [asleep, badProxy]].map((all) => describeSites(...all)),
      [
        'started; it has no site',
        'started, and its sites answer',
        'started, and 1 of its 2 sites answers',
        'started, but its site sleeps, and was not asked',
        'started, but its sites are not known to answer',
      ],
    )
  })

  it('keeps 32 sites, and the failing ones among them', () => {
    const many = Array.from({ length: 100 }, (_, at) => siteOf(at === 99 ? error500 : answers, `https://${at}.test`))
    const { sites, count, answering } = toFindings(many)
    assert.deepEqual([sites.length, sites.at(-1)?.state, count, answering], [32, 'fails', 100, 99])
  })
})
