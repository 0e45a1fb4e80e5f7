import { strict as assert } from 'node:assert'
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
    assert.equal(shop.proofOf(2), 'started, and its site answers; no data was checked')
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
    assert.equal(shop.proofOf(3), 'started; its sites were not asked, and no data was checked')

    await using plain = await startSite({ defaults: false })
    plain.site.answer = () => ({ State: 'fails', Detail: 'it has no certificate', Cause: 'certificate' })
    await plain.deploy(web('web:2'))
    assert.equal(plain.proofOf(2), 'started, but its site cannot be reached; no data was checked')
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

describe('a proof', () => {
  const describeSites = (...verdicts: SiteVerdict[]): string =>
    describeProof(toFindings(verdicts.map((one) => siteOf(one))) as Proof)

  it('tells the sites that cannot be checked from those that do not answer', () => {
    assert.equal(
      describeSites(answers, { State: 'unchecked', Detail: 'UDP' }),
      'started, and 1 of its 2 sites answers (1 cannot be checked); no data was checked',
    )
  })

  it('says that a site answers only if it has', () => {
    const asleep: SiteVerdict = { State: 'asleep', Detail: '' }
    assert.deepEqual(
      [[], [answers, answers], [answers, asleep], [asleep], [asleep, badProxy]].map((all) => describeSites(...all)),
      [
        'started; it has no site, and no data was checked',
        'started, and its sites answer; no data was checked',
        'started, and 1 of its 2 sites answers; no data was checked',
        'started, but its site sleeps, and was not asked; no data was checked',
        'started, but its sites are not known to answer; no data was checked',
      ],
    )
  })

  it('keeps 32 sites, and the failing ones among them', () => {
    const many = Array.from({ length: 100 }, (_, at) => siteOf(at === 99 ? error500 : answers, `https://${at}.test`))
    const { sites, count, answering } = toFindings(many)
    assert.deepEqual([sites.length, sites.at(-1)?.state, count, answering], [32, 'fails', 100, 99])
  })
})
