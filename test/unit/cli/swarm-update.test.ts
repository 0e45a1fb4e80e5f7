import { strict as assert } from 'node:assert'
import { startManagerDaemon } from '#test/support/api/manager-daemon.js'
import { runLine } from './support/run-line.js'

describe('skep swarm update', () => {
  it('makes both of two changes that come at the same time', async () => {
    await using daemon = await startManagerDaemon(1)
    const lines = ['swarm update --task-history-limit 7', 'swarm update --stack-history-limit 9']
    const results = await Promise.all(lines.map((line) => runLine(line, { host: daemon.host })))
    assert.deepEqual(
      results.map(({ stderr }) => stderr),
      ['', ''],
    )
    const spec = daemon.manager.store.view().list('cluster')[0]?.spec
    assert.deepEqual([spec?.orchestration.taskHistoryRetentionLimit, spec?.stackHistoryLimit], [7, 9])
  })
})
