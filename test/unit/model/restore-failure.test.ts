import { strict as assert } from 'node:assert'
import type { StackRestore } from '#model/backups/stack-restore.js'
import type { Failure } from '#model/monitoring/failure.js'
import { restoreMessage } from '#model/monitoring/failure-message.js'
import { failureOfRestore } from '#model/monitoring/failure-of.js'

const remedy = 'Bring it back, or restore a backup to use the other nodes'

/** The texts are those of 0.5.0. */
const cases: [error: string, Partial<StackRestore>, Failure][] = [
  ['h2 has gone down', {}, { kind: 'node-lost', nodeName: 'h2' }],
  [`h2 is down. ${remedy}`, { phase: 'swapping' }, { kind: 'node-awaited', nodeName: 'h2', remedy }],
  ['the stack was removed', { revision: 3 }, { kind: 'stack-removed' }],
  ['the stack was changed before it was known to run', { revision: 3 }, { kind: 'stack-changed' }],
  ['db: task: non-zero exit (3)', { revision: 3 }, { kind: 'exited', exitCode: 3, service: 'db' }],
  ['no node can take db', { phase: 'no-room' }, { kind: 'no-room', detail: 'no node can take db' }],
  ['restic: wrong password', {}, { kind: 'error', detail: 'restic: wrong password' }],
  ['on h2, it is in use', { phase: 'swapping' }, { kind: 'obstacle', detail: 'on h2, it is in use' }],
]

describe('the failure of a restore', () => {
  for (const [error, fields, failure] of cases)
    it(`is ${failure.kind} for a record that has only its text, which stays the same`, () => {
      assert.deepEqual(failureOfRestore({ phase: 'failed', revision: 0, isMixed: false, error, ...fields }), failure)
      assert.equal(restoreMessage(failure), error)
    })
})
