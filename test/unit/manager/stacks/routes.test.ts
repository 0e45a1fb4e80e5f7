import { strict as assert } from 'node:assert'
import { request as send, type IncomingMessage } from 'node:http'
import { once } from 'node:events'
import { json } from 'node:stream/consumers'
import { Scope } from '#base/scope.js'
import type { ChangePlanJson } from '#model/stacks/change-plan.js'
import { currentRelease } from '#model/release.js'
import type { StackJson } from '#model/stacks/stack-history.js'
import { eventually } from '#test/support/eventually.js'
import { startManagerDaemon, type ManagerDaemon } from '#test/support/api/manager-daemon.js'
import { testNode } from '#test/support/cluster/manager-loops.js'
import { runLine } from '../../cli/support/run-line.js'
import { startManagers } from '../loopback-managers.js'
import { member, request } from './fixture.js'

async function call<T>({ host }: ManagerDaemon, path: string, body?: object): Promise<[number, T]> {
  const options = { socketPath: host.replace('unix://', ''), path: `/skep/v1/${path}`, agent: false }
  const outgoing = send({ ...options, method: body ? 'POST' : 'GET', headers: { 'content-type': 'application/json' } })
  const [response] = (await once(outgoing.end(body && JSON.stringify(body)), 'response')) as [IncomingMessage]
  return [response.statusCode ?? 0, (await json(response)) as T]
}

describe('the routes for stacks', () => {
  it('refuse a rollback to an image that neither a node nor its registry has', async () => {
    await using daemon = await startManagerDaemon(1)
    const digest = `sha256:${'1'.repeat(64)}`
    for (const image of [`reg.test/web:1@${digest}`, 'web:2'])
      await daemon.control.apply(request({ services: [member('web', image)] }))
    const errors = async () => (await call<ChangePlanJson>(daemon, 'plan', { Stack: 'shop', RollbackTo: 1 }))[1].Errors
    assert.match(
      (await errors()).join(),
      /needs image reg.test\/web:1@sha256:1+, which no node has and which cannot be pulled/,
    )
    assert.equal((await call(daemon, 'apply', { Stack: 'shop', RollbackTo: 1 }))[0], 400)
    daemon.manager.imageHolders.set(digest, ['n1'])
    assert.deepEqual(await errors(), [])
    daemon.manager.imageHolders.clear()
    daemon.backends.images.add(`reg.test/web:1@${digest}`)
    assert.deepEqual(await errors(), [])
  })

  it('keep as many revisions as "swarm update" says, and name what is wrong with a request', async () => {
    await using daemon = await startManagerDaemon(1)
    const setLimit = (limit: number) => runLine(`swarm update --stack-history-limit ${limit}`, { host: daemon.host })
    assert.match((await setLimit(0)).stderr, /invalid stack history limit 0: keep from 1 to 50 revisions/)
    assert.equal((await setLimit(1)).code, 0)
    for (const image of ['web:1', 'web:2']) await daemon.control.apply(request({ services: [member('web', image)] }))
    const [, { Revisions: revisions }] = await call<StackJson>(daemon, 'stacks/shop')
    assert.deepEqual(
      revisions.map(({ Number: number }) => number),
      [2],
    )
    const statuses = ['stacks/none', 'stacks/shop/revisions/1', 'stacks/shop/revisions/x'].map((path) =>
      call(daemon, path),
    )
    assert.deepEqual(
      (await Promise.all(statuses)).map(([status]) => status),
      [404, 404, 400],
    )
  })

  it('give the same history on each manager', async () => {
    await using scope = new Scope()
    const { managers } = await startManagers(scope, 3)
    const { store, control } = managers.find(({ isLeader }) => isLeader) ?? assert.fail('no leader')
    const description = { ...(testNode('n').description ?? assert.fail()), engineVersion: currentRelease }
    await store.update((tx) => {
      for (const node of tx.list('node')) tx.update('node', { ...node, description })
    })
    const follower = managers.find(({ isLeader }) => !isLeader) ?? assert.fail('no follower')
    const idle = (image: string) => member('web', image, { mode: { kind: 'replicated', replicas: 0 } })
    await follower.control.createService(idle('web:1'), { kind: 'socket' })
    await follower.control.apply(request({ services: [idle('web:2')], commit: 'abc' }), undefined, {
      kind: 'tls',
      name: 'ci',
    })
    const { revision, rollbackTo } = await follower.control.apply(request({ rollbackTo: 0 }))
    assert.deepEqual([revision, rollbackTo], [3, 1])
    const isSettled = (): boolean => store.view().get('stack', 'shop')?.revisions.at(-1)?.outcome === 'completed'
    await eventually(
      'the revision completes on all',
      () => isSettled() && follower.store.view().index === store.view().index,
    )
    assert.deepEqual(await follower.control.getStack('shop'), await control.getStack('shop'))
    assert.deepEqual(await follower.control.getRevision('shop', 2), await control.getRevision('shop', 2))
    assert.deepEqual(await follower.control.listStacks(), await control.listStacks())
    for (const table of ['stack', 'stackEntry'] as const)
      assert.deepEqual(follower.store.view().list(table), store.view().list(table))
  })
})
