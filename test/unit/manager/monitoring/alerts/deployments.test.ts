import { strict as assert } from 'node:assert'
import { invalid } from '#base/errors.js'
import { alertLoop } from '#manager/monitoring/alerts/alert-loop.js'
import type { AlertSender } from '#manager/monitoring/alerts/notification.js'
import { fullText } from '#manager/monitoring/alerts/text.js'
import { dueReportsMax } from '#manager/monitoring/alerts/report-queue.js'
import { specOf, volume } from '../../specs/access/team.js'
import { member, request } from '../../stacks/fixture.js'
import { admin, digest, following, startFollowing, update } from '../../stacks/following-fixture.js'

const { mounts = [] } = specOf(volume('shop_data', {}, 'shop'), 'shop').task.container ?? {}

/** The stack `shop` with the leader's loops, and a channel that asks for its deployments. */
async function startReporting() {
  const shop = await startFollowing()
  const received: string[] = []
  const receiver = { isDown: false }
  const alertSender: AlertSender = {
    async send({ name }, notification) {
      if (receiver.isDown) throw new Error('refused')
      const text = fullText(notification)
        .replace(/\nBy .*$/, '')
        .replaceAll('\n', ' | ')
      received.push(name === 'team' ? text : `${name}: ${text}`)
    },
  }
  const lead = () => {
    const loop = alertLoop({
      ...shop.manager.deps,
      alertSender,
      confirmLead: async () => undefined,
      areProblemsCurrent: () => true,
    })
    loop.start()
    return loop
  }
  let loop = lead()
  const add = (name: string, ...stacks: string[]): Promise<void> =>
    shop.control.addAlertChannel({ name, url: 'https://chat.test', isHeartbeat: false, deployments: { stacks } })
  await add('team', 'other', 'sh*')
  return {
    ...shop,
    receiver,
    add,
    /** The messages since the last call. */
    async hear(minutes = 2): Promise<string[]> {
      await shop.manager.pass(minutes * 60_000, 5_000)
      return received.splice(0)
    },
    async changeLeader() {
      await loop[Symbol.asyncDispose]()
      await shop.changeLeader()
      loop = lead()
    },
    async [Symbol.asyncDispose]() {
      await loop[Symbol.asyncDispose]()
      await shop[Symbol.asyncDispose]()
    },
  }
}

describe('messages about deployments', () => {
  it('tell of a deployment and a rollback, but not of the past, of scaling or of other stacks', async () => {
    await using shop = await startReporting()
    await shop.deploy({ services: [member('web', 'web:1')], commit: `${'a'.repeat(40)}-dirty`, subject: 'Open' })
    await shop.add('late', 'shop')
    await shop.add('elsewhere', 'sho')
    assert.deepEqual(await shop.hear(), ['DEPLOYED stack shop, revision 1 | Commit aaaaaaa-dirty (Open)'])
    await shop.control.removeAlertChannel('late')
    await shop.update({ ...shop.service('web').spec, mode: { kind: 'replicated', replicas: 2 } })
    assert.deepEqual(await shop.hear(), [])
    await shop.deploy({ services: [member('web', 'bad', { update }), member('api', 'api:1')] })
    assert.match(
      (await shop.hear()).join('\n'),
      /^FAILED stack shop, revision 3 \| .*web.* The changes to shop_api are still in place\.$/,
    )
    await shop.rollBack(1)
    assert.deepEqual(await shop.hear(), [
      'DEPLOYED stack shop, revision 4 | Commit aaaaaaa-dirty (Open) | It is a rollback to revision 1. After the rollback, shop has started; it has no site.',
    ])
    assert.equal(shop.store.view().count('deploymentReport'), 0)
  })

  it('come once and in order after quick deployments, an outage of the receiver and a change of leader', async () => {
    await using shop = await startReporting()
    await shop.store.update((tx) => {
      const [cluster] = tx.list('cluster')
      if (cluster) tx.update('cluster', { ...cluster, spec: { ...cluster.spec, stackHistoryLimit: 1 } })
    })
    shop.receiver.isDown = true
    for (const tag of [1, 2, 3])
      await shop.control.apply(request({ services: [member('web', `web:${tag}`)] }), undefined, admin)
    await shop.changeLeader()
    await shop.hear()
    assert.equal((await shop.control.getAlerts()).channels[0]?.pending, 3)
    await shop.changeLeader()
    shop.receiver.isDown = false
    assert.deepEqual(await shop.hear(), [
      'SUPERSEDED stack shop, revision 1 | Revision 2 has followed.',
      'SUPERSEDED stack shop, revision 2 | Revision 3 has followed.',
      'DEPLOYED stack shop, revision 3',
    ])
    await shop.changeLeader()
    assert.deepEqual(await shop.hear(), [])
  })

  it('tell of a failed commit and its rollback at once, with what stayed', async () => {
    await using shop = await startReporting()
    await shop.commit('c1', [member('web', 'web:1'), member('db', 'db:1', {}, { mounts })])
    assert.deepEqual(await shop.hear(), ['DEPLOYED stack shop, revision 1 | Commit c1 (Subject of c1)'])
    await shop.commit('c2', [member('web', 'bad'), member('db', 'db:1', {}, { mounts })])
    assert.match(
      (await shop.hear(4)).join('\n'),
      /^ROLLED BACK stack shop, revision 2 \| Commit c2 \(Subject of c2\) \| web .*\. It was rolled back to revision 1\. After the rollback, shop has started; [^.]*\. If .* "skep restore shop --at before-2"\. That returns the code and shop_data to [\d-]+ [\d:]+ UTC, before revision 2, and drops all later writes there\.$/,
    )
    await shop.commit('c3', [member('web', 'bad:2'), member('db', 'db:2', {}, { mounts })])
    assert.match(
      (await shop.hear(4)).join('\n'),
      /^FAILED stack shop, revision 4 \| Commit c3 .* were rolled back\. After the rollback, shop has started; [^.]*\. The changes to shop_db are still in place\. .*volume.*$/,
    )
  })

  it("tell once of a person's failed deployment to a stack with the defaults, and what runs after it", async () => {
    await using shop = await startReporting()
    await shop.deploy({ services: [member('web', 'web:1'), member('db', 'db:1', {}, { mounts })], defaults: true })
    await shop.hear()
    await shop.deploy({ services: [member('web', 'bad')] })
    assert.match(
      (await shop.hear()).join('\n'),
      /^ROLLED BACK stack shop, revision 2 .* rolled back to revision 1\. After the rollback, shop has started; [^.]*\. If .* "skep restore shop --at before-2"\. That returns the code and shop_data to [\d-]+ [\d:]+ UTC, before revision 2, and drops all later writes there\.$/,
    )
    await shop.deploy({ services: [member('db', 'db:2', {}, { mounts }), member('new', 'bad')] })
    assert.match(
      (await shop.hear()).join('\n'),
      /^FAILED stack shop, revision 4 .* shop_new is down, with the new version\. .*"skep stack rollback --to 3 shop".*$/,
    )
  })

  it('tell of commits that become no revision, without the output of their builds', async () => {
    await using shop = await startReporting()
    const db = member('db', 'db:1', {}, { mounts })
    await shop.commit('c1', [member('web', 'web:1'), db])
    await shop.hear()
    await shop.commit('c2', [member('web', 'web:1'), db])
    assert.deepEqual(await shop.hear(), [])
    for (const step of ['fetch', 'build']) {
      shop.git.before = (at) => (at === step ? Promise.reject(invalid('PASSWORD=hunter2')) : undefined)
      await shop.commit(step, [member('web', `web:${step}`), db])
      const heard = (await shop.hear()).join('\n')
      assert.match(
        heard,
        new RegExp(`^FAILED stack shop \\| Commit ${step}.* \\| \\w.* See "skep stack build-log shop ${step}"\\.$`),
      )
      assert.doesNotMatch(heard, /hunter2/)
    }
    shop.git.before = (at) => (at === 'build' ? new Promise(() => undefined) : undefined)
    await shop.commit('hangs', [member('web', 'web:3'), db])
    await shop.hear()
    await shop.changeLeader()
    assert.deepEqual(await shop.hear(), [])
    shop.git.before = () => undefined
    await shop.commit('c4', [member('web', 'web:4')])
    const [superseded, waiting = '', ...more] = await shop.hear()
    assert.equal(superseded, 'SUPERSEDED stack shop | Commit hangs (Subject of hangs) | Commit c4 is newer.')
    assert.match(waiting, /^WAITING stack shop \| Commit c4 \(Subject of c4\) \| It needs approval\. It .*shop_db/)
    assert.deepEqual(more, [])
    const { planId } = shop.store.view().get('stackSource', 'shop')?.head ?? {}
    await shop.control.syncSource({ stack: 'shop', force: false, approvedPlan: planId ?? '' }, admin)
    assert.deepEqual(await shop.hear(), ['DEPLOYED stack shop, revision 2 | Commit c4 (Subject of c4)'])
  })

  it('tell of followed images, good and bad', async () => {
    await using shop = await startReporting()
    await shop.deploy({ services: [following('web')] })
    await shop.hear()
    await shop.push('2')
    assert.deepEqual(await shop.hear(), [
      `DEPLOYED stack shop, revision 2 | It brings the new image web:latest@${digest('2')}.`,
    ])
    await shop.push('a')
    assert.match(
      (await shop.hear()).join('\n'),
      /^ROLLED BACK stack shop, revision 3 \| It brings .* It was rolled back to revision 2\. After the rollback, shop has started; [^.]*\.$/,
    )
  })

  it('wait a limited time for a rollback, and in a limited number for a channel', async () => {
    await using shop = await startReporting()
    shop.manager.leaveOut('stack rollbacks')
    await shop.commit('c1', [member('web', 'bad')])
    assert.deepEqual(await shop.hear(4), [])
    assert.match((await shop.hear()).join('\n'), /^FAILED stack shop, revision 1 .* has not ended within 5 minutes/)
    shop.receiver.isDown = true
    await shop.store.update((tx) => {
      const channelIds = tx.list('alertChannel').map(({ id }) => id)
      const texts = { stack: 'shop', commit: '', subject: '', actor: '', reason: '' }
      for (let n = 0; n <= dueReportsMax; n++)
        tx.create('deploymentReport', {
          ...texts,
          id: String(n),
          channelIds,
          end: { outcome: 'completed', endedAtMs: n },
        })
    }, 1024 ** 2)
    await shop.hear(0.25)
    assert.deepEqual(
      [shop.store.view().count('deploymentReport'), shop.store.view().get('deploymentReport', '0')],
      [dueReportsMax, undefined],
    )
  })
})
