import { strict as assert } from 'node:assert'
import { timelineEntryOf } from '#dashboard/server/timeline-entry.js'
import type { EventMessage } from '#model/engine-api/system.js'

function lineOf(
  Type: NonNullable<EventMessage['Type']>,
  Action: string,
  more: Record<string, string>,
): string | undefined {
  const entry = timelineEntryOf({ Type, Action, Actor: { ID: 'id', Attributes: { name: 'x', ...more } } })
  return entry && [entry.category, entry.subject.kind, entry.tone, entry.label, entry.text, entry.by].join('|')
}

describe("the dashboard's timeline", () => {
  it('puts each category of events into words', () => {
    const problem = { subject: 'node', level: 'problem', message: 'x is down' }
    assert.deepEqual(
      [
        lineOf('service', 'update', { 'image.old': 'a:1', 'image.new': 'a:2', changed: 'env', actor: 'tls:ci' }),
        lineOf('service', 'update', { 'updatestate.old': 'updating', 'updatestate.new': 'paused' }),
        lineOf('service', 'update', { decision: 'scale', reason: 'busy', actor: 'loop:autoscaling' }),
        lineOf('daemon', 'deploy', {
          revision: '2',
          outcome: 'rolled_back',
          message: 'web: its update was rolled back: task: non-zero exit (3)',
          reason: 'web exited with code 3.',
        }),
        lineOf('daemon', 'problem', { ...problem, state: 'started' }),
        lineOf('daemon', 'problem', { ...problem, state: 'ended' }),
        lineOf('node', 'update', { 'state.old': 'unknown', 'state.new': 'down' }),
        lineOf('volume', 'backup', { result: 'failed', error: 'no room' }),
      ],
      [
        'deployment|service|idle|updated|image a:1 → a:2, changed env|ci',
        'deployment|service|bad|update paused||',
        'decision|service|idle|scale|busy|the leader (autoscaling)',
        'deployment|stack|warning|rolled back|revision 2: web exited with code 3.|',
        'problem|node|bad|problem|x is down|',
        'problem|node|good|resolved|Was: x is down|',
        'node|node|bad|down|state unknown → down|',
        'volume|volume|bad|backup failed|error: no room|',
      ],
    )
  })

  it('shows a restore as one of data, by the name that the history has, and not also as a rollback', () => {
    const moment = '2027-01-04T10:00:00Z'
    const restore = { source: 'backup', moment, actor: 'socket', client: 'root@vm' }
    assert.deepEqual(
      [
        lineOf('daemon', 'restore', { ...restore, outcome: 'done', revision: '21' }),
        lineOf('daemon', 'restore', { ...restore, outcome: 'no-room', reason: 'h1 has no room.' }),
        lineOf('daemon', 'deploy', { revision: '21', outcome: 'completed', rollbackTo: '11', moment }),
        lineOf('daemon', 'backup', { result: 'done', backup: 'a'.repeat(64), moment }),
      ],
      [
        'deployment|stack|good|restored|a restore of data from a backup, as revision 21|root@vm',
        'deployment|stack|bad|restore failed|a restore of data from a backup: h1 has no room.|root@vm',
        undefined,
        'volume|stack|good|backup done|backup: aaaaaaaaaaaa|',
      ],
    )
  })

  it('leaves out routine steps, such as a node that connects to a new leader', () => {
    assert.equal(lineOf('service', 'update', {}), undefined)
    assert.equal(lineOf('node', 'update', { 'state.old': 'unknown', 'state.new': 'ready' }), undefined)
  })
})
