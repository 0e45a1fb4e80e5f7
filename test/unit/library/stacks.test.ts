import { strict as assert } from 'node:assert'
import type { StackSpec } from '#library/api.js'
import { connect } from '#library/connect.js'
import { startManagerDaemon } from '#test/support/api/manager-daemon.js'
import { FakeDaemon } from '../cli/support/fake-daemon.js'

const shop = (image: string, ...others: string[]): StackSpec => ({
  Name: 'shop',
  Networks: [{ Name: 'shop_net' }],
  Secrets: [{ Name: 'shop_key', Data: Buffer.from('k').toString('base64') }],
  Services: ['shop_web', ...others].map((name) => ({
    Name: name,
    TaskTemplate: {
      ContainerSpec: { Image: image, Secrets: [{ SecretName: 'shop_key', File: { Name: 'key' } }] },
      Networks: [{ Target: 'shop_net' }],
    },
  })),
})

describe('the stacks of the library', () => {
  const lines = ({ Changes: changes }: { Changes: { Action: string; Name: string }[] }): string[] =>
    changes.map(({ Action: action, Name: name }) => `${action} ${name}`)

  it('are planned, deployed by the id of the plan, and pruned', async () => {
    await using daemon = await startManagerDaemon(1)
    const { stacks, services } = connect({ host: daemon.host })
    const plan = await stacks.plan(shop('x:1', 'shop_worker'))
    const created = ['create shop_key', 'create shop_net', 'create shop_web', 'create shop_worker']
    assert.deepEqual([lines(plan), plan.Errors, await services.list()], [created, [], []])
    await assert.rejects(stacks.deploy(shop('x:2', 'shop_worker'), { ifPlan: plan.Id }), { kind: 'conflict' })
    assert.deepEqual(lines(await stacks.deploy(shop('x:1', 'shop_worker'), { ifPlan: plan.Id })), created)
    await daemon.manager.pass(3_000, 500)

    const auth = { shop_web: { username: 'ann', password: 'p' } }
    assert.deepEqual(lines(await stacks.deploy(shop('x:2'), { prune: true, auth })), [
      'remove shop_worker',
      'unchanged shop_key',
      'unchanged shop_net',
      'update shop_web',
    ])
    const [web] = await services.list({ filters: { label: ['com.docker.stack.namespace=shop'] } })
    assert.equal(web?.Spec?.TaskTemplate?.ContainerSpec?.Image, 'x:2')
    const { registryAuth = '' } = (await daemon.control.getService('shop_web')).spec.task.container ?? {}
    assert.match(Buffer.from(registryAuth, 'base64').toString(), /"ann"/)
  })

  it('have a history, and are rolled back by the id of a plan', async () => {
    await using daemon = await startManagerDaemon(1)
    const { stacks, services } = connect({ host: daemon.host })
    for (const version of [1, 2]) {
      await stacks.deploy(shop(`x:${version}`), { commit: `c${version}` })
      await daemon.manager.pass(20_000, 2_000)
    }
    const { Revisions: revisions, Secrets: secrets } = await stacks.history('shop')
    assert.deepEqual([revisions.map((one) => one.Commit), secrets], [['c1', 'c2'], ['shop_key']])
    assert.deepEqual((await stacks.revision('shop', 2)).Changes[0]?.Differences, ['image x:1 → x:2'])
    const plan = await stacks.planRollback('shop')
    assert.deepEqual([plan.RollbackTo, lines(plan)], [1, ['update shop_web']])
    await assert.rejects(stacks.rollback('shop', { ifPlan: 'other' }), { kind: 'conflict' })
    await assert.rejects(stacks.rollback('shop', { to: 0 }), { kind: 'invalid' })
    assert.equal((await stacks.rollback('shop', { to: 1, ifPlan: plan.Id })).Revision, 3)
    assert.equal((await services.inspect('shop_web')).Spec?.TaskTemplate?.ContainerSpec?.Image, 'x:1')
  })

  it('are refused with a kind', async () => {
    await using daemon = await startManagerDaemon(1)
    const { stacks } = connect({ host: daemon.host })
    const many = shop('x:1', ...Array.from({ length: 500 }, (_, at) => `shop_${at}`))
    for (const call of [() => stacks.plan(many), () => stacks.deploy(many)])
      await assert.rejects(call, { kind: 'invalid', message: /may have 500 services, and this one has 501/ })
    await assert.rejects(stacks.deploy({ ...shop('x:1'), Secrets: [] }), {
      kind: 'invalid',
      message: 'service shop_web: secret not found: shop_key\nNothing was changed.',
    })
    await assert.rejects(stacks.deploy({ ...shop('x:1'), Name: '' }), {
      kind: 'invalid',
      message: /invalid stack name/,
    })
    await using old = await FakeDaemon.start({})
    await assert.rejects(connect({ host: old.host }).stacks.deploy(shop('x:1')), { kind: 'unsupported' })
  })
})
