import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { alertLoop } from '#manager/monitoring/alerts/alert-loop.js'
import { defaultUpdateConfig } from '#model/defaults.js'
import { errorFields } from '#model/monitoring/failure-message.js'
import type { Service } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { upgradeRow } from '#model/upgrade/upgrade-row.js'
import { taskSpec } from '#test/support/cluster/objects.js'
import { WatchedSwarm } from '../problems/fixture.js'

const output = 'refused (hunter2); it cannot be rolled back: hunter2'

describe('the alert about an update whose health check fails, and whose rollback is refused', () => {
  const writers: Record<string, [(service: Service) => Service, RegExp]> = {
    'this release': [
      (service) => service,
      /^The update of web is paused\. A new task failed its health check\. It cannot be rolled back\. Its previous spec needs network gone, which was removed\.$/,
    ],
    '0.4.0': [
      (service) => {
        const { failure: _, ...updateStatus } = must(service.updateStatus, 'the update has a status')
        return upgradeRow('service', { ...service, updateStatus })
      },
      /^The update of web failed\. Update paused due to .* of task \w+: unhealthy container\.$/,
    ],
  }
  for (const [release, [asWritten, expected]] of Object.entries(writers))
    it(`has the cause and no output, if ${release} has stored them`, async function () {
      this.timeout(60_000)
      await using swarm = await WatchedSwarm.start(1)
      const { manager } = swarm
      const heard: unknown[] = []
      await using loop = alertLoop({
        ...manager.deps,
        alertSender: { send: async (_, { alerts }) => void heard.push(...alerts) },
        confirmLead: () => Promise.resolve(),
        areProblemsCurrent: () => true,
      })
      loop.start()
      await manager.store.update((tx) =>
        tx.create('alertChannel', { id: 'ops', name: 'ops', url: 'https://example.test', isHeartbeat: false }),
      )
      await manager.create('web', {
        update: { ...defaultUpdateConfig, order: 'start-first', failureAction: 'rollback' },
      })
      const [old] = manager.store.view().tasksByService('web')
      manager.agent.behave = (task) => (task.id === old?.id ? 'run' : 'hang')
      await manager.updateSpec('web', (spec) => ({ ...spec, task: { ...spec.task, forceUpdate: 1 } }))
      await manager.store.update((tx) => {
        const service = must(tx.get('service', 'web'), 'it is there')
        const task = taskSpec({ networks: [{ target: 'gone', aliases: [], addresses: [], driverOptions: {} }] })
        tx.update('service', { ...service, previousSpec: { ...service.spec, task } })
        const next = must(
          tx.tasksByService('web').find(({ id }) => id !== old?.id),
          'the update has made a task',
        )
        const error = errorFields({ kind: 'unhealthy', output })
        tx.update('task', { ...next, status: { ...next.status, state: TaskState.failed, ...error } })
      })
      await manager.quiet()
      await manager.store.update((tx) => tx.update('service', asWritten(must(tx.get('service', 'web'), 'it is there'))))
      await swarm.pass(120)

      const { message } = swarm.row('update-failed/web')
      assert.match(message, expected)
      assert.ok(JSON.stringify(heard).includes(message))
      assert.doesNotMatch(JSON.stringify([heard, swarm.rows()]), /hunter2/)
      assert.match(
        manager.store.view().get('service', 'web')?.updateStatus?.message ?? '',
        /unhealthy container: refused/,
      )
    })
})
