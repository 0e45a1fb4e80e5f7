import { strict as assert } from 'node:assert'
import { digestOfSpec, parseFollow } from '#model/images/followed-image.js'
import { settingWarnings } from '#model/settings/warnings.js'
import { gitFollower } from '#model/stacks/stack-source.js'
import { follow } from '#test/support/cluster/followed-source.js'
import { currentRelease, oldestRelease } from '#model/release.js'
import { member, request } from './fixture.js'
import { admin, digest, following, minuteMs, startFollowing, update } from './following-fixture.js'

describe('a followed image', function () {
  this.timeout(120_000)

  it('has a mode and a schedule, and a warning where it cannot work', () => {
    assert.deepEqual(parseFollow('report 0 4,16 * * *'), { mode: 'report', schedule: '0 4,16 * * *' })
    for (const [text, error] of Object.entries({
      true: /write deploy or report/,
      'deploy @every 5s': /at least 1m/,
      'deploy 4': /invalid schedule/,
    }))
      assert.throws(() => parseFollow(text), error)
    const labels = { 'skep.follow': 'deploy' }
    assert.match(settingWarnings(member('web', `web@${digest('1')}`, { labels })).join(), /does not come from a tag/)
    assert.match(settingWarnings({ ...following('web'), labels }).join(), /only reports new images/)
  })

  it('costs one question for each tag and login, and no write, until one revision brings a new digest', async () => {
    await using shop = await startFollowing()
    const { deploy, registry, store, pass, push, versions, control, service } = shop
    const withLogin = member(
      'own',
      `web:latest@${digest('1')}`,
      { labels: { 'skep.follow': 'report @every 1m' } },
      { registryAuth: 'e30=' },
    )
    const job = member('job', 'web:latest', { mode: { kind: 'replicatedJob', maxConcurrent: 1, totalCompletions: 1 } })
    const plain = member('plain', `web:latest@${digest('1')}`)
    await deploy({ services: [following('web'), following('worker'), withLogin, plain, job], commit: 'abc' })
    await pass(1)
    const { index } = store.view()
    registry.asked.length = 0
    await pass(3)
    assert.deepEqual(registry.asked.sort(), [...Array(3).fill('m1 web:latest'), ...Array(3).fill('m1 web:latest e30=')])
    assert.equal(store.view().index, index)
    await push('2')
    assert.deepEqual(['web', 'worker', 'own', 'plain'].map(versions), ['2', '2', '1', '1'])
    assert.equal(service('job').jobStatus?.jobIteration, 0)
    const { revisions, commit } = await control.getStack('shop')
    assert.deepEqual(
      [revisions.length, revisions[1]?.actor, commit],
      [2, { kind: 'follower', name: 'image', stack: 'shop' }, 'abc'],
    )
    assert.match(
      shop.faults(),
      /^image-available shop_own has a new image web:latest \(2{12}\).* --image web:latest shop_own"\.$/,
    )
  })

  it('is not new if its index has changed only for other platforms, and is compared once', async () => {
    await using shop = await startFollowing()
    const { deploy, registry, push, versions, control } = shop
    await deploy({ services: [following('web'), following('worker'), following('told', '1', 'report @every 1m')] })
    registry.sameAs = { 2: '1' }
    await push('2', 4)
    assert.deepEqual([versions(), shop.faults(), registry.comparisons], ['1', '', 1])
    assert.equal((await control.getStack('shop')).revisions.length, 1)
    await push('3')
    assert.deepEqual(['web', 'worker'].map(versions), ['3', '3'])
  })

  it('is a problem after a rollback, and does not come back in another index', async () => {
    await using shop = await startFollowing()
    const { deploy, registry, push, versions, control } = shop
    await deploy({ services: [following('web', '1', 'deploy @every 1m', { ...(update && { update }) })] })
    await push('a', 4)
    assert.deepEqual([versions(), shop.levels()], ['1', ['problem']])
    const { revisions } = await control.getStack('shop')
    registry.sameAs = { b: 'a' }
    await push('b', 4)
    assert.equal((await control.getStack('shop')).revisions.length, revisions.length)
    assert.match(shop.faults(), /has failed before/)
  })

  it('is deployed only at the time of its schedule, also by a new leader', async () => {
    await using shop = await startFollowing()
    const { deploy, registry, versions, manager } = shop
    const hour = new Date(manager.clock.nowMs() + 3 * 60 * minuteMs).getUTCHours()
    await deploy({ services: [following('web', '1', `deploy 0 ${hour} * * *`)] })
    registry.version = '2'
    await shop.changeLeader()
    await manager.pass(110 * minuteMs, 10 * minuteMs)
    assert.deepEqual([versions(), shop.faults(), registry.asked.length], ['1', '', 2])
    await manager.pass(80 * minuteMs, 5 * minuteMs)
    assert.equal(versions(), '2')
  })

  it('is not tried again after a failure, not even by a commit, unless a person deploys it', async () => {
    await using shop = await startFollowing()
    const { deploy, push, versions, outcomes, control, service } = shop
    const rollingBack = (version: string) => following('web', version, undefined, update && { update })
    await deploy({ services: [rollingBack('1')] })
    await push('a', 3)
    await shop.changeLeader()
    await follow(shop.store, 'shop', 'abc')
    const committed = { ...rollingBack('a'), mode: { kind: 'replicated', replicas: 2 } } as const
    assert.deepEqual(
      (await control.apply(request({ services: [committed], commit: 'abc' }), undefined, gitFollower('shop'))).errors,
      [],
    )
    await push('a')
    assert.deepEqual(
      [versions(), outcomes()],
      ['1,1', ['1 deploy completed', '2 deploy rolled_back', '3 deploy completed']],
    )
    assert.match(shop.faults(), /image-waiting .* It has failed before/)
    await shop.store.update((tx) => tx.remove('stackSource', 'shop'))
    await follow(shop.store, 'shop', 'def')
    const reporting = following('web', 'a', 'report')
    const { errors } = await control.apply(
      request({ services: [reporting], commit: 'def' }),
      undefined,
      gitFollower('shop'),
    )
    assert.deepEqual([errors, digestOfSpec(service('web').spec)], [[], digest('1')])
    await deploy({ services: [following('web')] })
    // Without a failure action, the rollback is a revision of its own.
    for (const version of ['b', '2', 'b', '1']) await push(version)
    assert.deepEqual([versions(), outcomes()?.length, shop.faults()], ['1', 9, ''])
    await control.apply(request({ services: [following('web', 'a')] }), undefined, admin)
    assert.deepEqual(service('web').failedDigests, { digests: [digest('b')] })
  })

  it('waits for a hold, also one that comes during the pull, while tasks are still replaced', async () => {
    await using shop = await startFollowing()
    const { deploy, push, pass, versions, control, registry, manager, service } = shop
    await deploy({ services: [following('web')] })
    registry.onPull = () => control.holdStack('shop', 'the sale', admin)
    await push('2')
    registry.onPull = async () => undefined
    assert.match(shop.faults(), /image-waiting .* Stack shop is held .*the sale/)
    const [task] = manager.running(service('web').id)
    const node = await control.getNode(task?.nodeId ?? '')
    await control.updateNode(node.id, node.meta.version, { ...node.spec, availability: 'drain' }, admin)
    await pass(1)
    assert.deepEqual([versions(), manager.running(service('web').id)[0]?.nodeId === node.id], ['1', false])
    await control.holdStack('shop', undefined, admin)
    await pass(1)
    assert.deepEqual([versions(), shop.faults()], ['2', ''])
  })

  it('waits until the last node is upgraded', async () => {
    await using shop = await startFollowing()
    await shop.deploy({ services: [following('web')] })
    await shop.manager.setRelease('n1', oldestRelease)
    await shop.push('2')
    assert.match(shop.faults(), /image-waiting .* Not all nodes are upgraded/)
    await shop.manager.setRelease('n1', currentRelease)
    await shop.pass(1)
    assert.deepEqual([shop.versions(), shop.faults()], ['2', ''])
  })

  it('undoes no change that is made during the pull', async () => {
    await using shop = await startFollowing()
    const { deploy, push, versions, registry } = shop
    await deploy({ services: [following('web')] })
    registry.onPull = async () => {
      registry.onPull = async () => undefined
      await shop.update(following('web', '1', undefined, { mode: { kind: 'replicated', replicas: 2 } }))
    }
    await push('2', 3)
    assert.equal(versions(), '2,2')
  })

  it("changes nothing while a policy refuses the image, or the stack's grants do not cover the service", async () => {
    await using shop = await startFollowing()
    const { deploy, push, pass, versions, control, registry, outcomes } = shop
    const ports = [{ name: '', protocol: 'tcp', targetPort: 80, publishedPort: 8080, publishMode: 'host' }] as const
    const { changes } = await deploy({
      services: [following('web', '1', undefined, { endpoint: { mode: 'vip', ports: [...ports] } })],
    })
    assert.match(
      changes[0]?.warnings.join() ?? '',
      /new images of shop_web will wait.*skep stack grant shop --port 8080/s,
    )
    await push('2')
    assert.match(shop.faults(), /image-waiting .* needs the grant --port 8080\. An admin can grant that with/)
    registry.refusal = 'it has no signature'
    await control.changeGrants({ stack: 'shop', added: [{ kind: 'port', value: '8080' }], removed: [] }, admin)
    await pass(0.5)
    assert.match(shop.faults(), /image-waiting .* It has no signature/)
    assert.equal(outcomes()?.length, 1)
    registry.refusal = ''
    await pass(2)
    assert.deepEqual([versions(), shop.faults()], ['2', ''])
  })

  it('is a problem while its registry cannot be read, which is left alone for as long as it asks', async () => {
    await using shop = await startFollowing()
    const { deploy, pass, registry } = shop
    const other = member('db', `db:16@${digest('1')}`, { labels: { 'skep.follow': 'deploy @every 1m' } })
    await deploy({ services: [following('web'), other] })
    registry.failure = { error: 'toomanyrequests: slow down', retryAfterMs: 20 * minuteMs }
    await pass(1)
    assert.match(shop.faults(), /image-unreadable .* of shop_web\. toomanyrequests: slow down/)
    registry.failure = undefined
    registry.asked.length = 0
    await shop.manager.pass(18 * minuteMs, minuteMs)
    assert.deepEqual(registry.asked, [])
    await pass(3)
    assert.equal(shop.faults(), '')
  })
})
