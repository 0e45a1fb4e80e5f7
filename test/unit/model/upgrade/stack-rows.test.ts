import { strict as assert } from 'node:assert'
import { describeProof } from '#model/stacks/proof.js'
import { hasCompleted, mayReturnTo, type Stack, type StoredRevision } from '#model/stacks/stack-record.js'
import type { Repository, StackSource } from '#model/stacks/stack-source.js'
import { upgradeRow } from '#model/upgrade/upgrade-row.js'

const meta = { version: 1, createdAtMs: 0, updatedAtMs: 0 }

/** As 0.4.0 has stored it, without a failure or a proof. */
function revisionOf(fields: Partial<StoredRevision>): StoredRevision {
  return {
    number: 1,
    timeMs: 0,
    actor: { kind: 'socket' },
    cause: 'deploy',
    outcome: 'completed',
    message: '',
    ...fields,
  }
}

function upgradeRevision(fields: Partial<StoredRevision>): StoredRevision {
  const stack = upgradeRow<Stack>('stack', { id: 'shop', meta, openUntilMs: 0, revisions: [revisionOf(fields)] })
  assert.equal(upgradeRow('stack', stack), stack)
  return stack.revisions[0]!
}

function upgradeSource(fields: Partial<Repository>, rest: Partial<StackSource> = {}): StackSource {
  const keys = { caCertificate: '', hostKeys: [], privateKey: '', publicKey: '' }
  const repository = { url: 'https://git.test/shop', username: '', password: 'token', ...keys, ...fields }
  const settings = { repository, branch: '', directory: '', files: [], variables: {} }
  const old = { id: 'shop', meta, settings, request: 0, answered: 0, error: '', failedDigests: [], ...rest }
  const source = upgradeRow<StackSource>('stackSource', old)
  assert.equal(upgradeRow('stackSource', source), source)
  return source
}

describe('a revision of an earlier release', () => {
  it('has worked by a proof that says that its sites were not asked', () => {
    for (const fields of [{}, { outcome: 'failed', hasWorked: true }] as const) {
      const { proof } = upgradeRevision(fields)
      assert.equal(proof && describeProof(proof), 'started; its sites were not asked')
    }
    for (const outcome of ['running', 'failed', 'rolled_back', 'superseded'] as const)
      assert.equal(upgradeRevision({ outcome }).proof, undefined)
  })

  it('stays a target for rollbacks if its tasks ran when it was superseded, but has not completed', () => {
    const revision = upgradeRevision({ outcome: 'superseded', hasWorked: true })
    assert.deepEqual([mayReturnTo(revision), hasCompleted(revision), revision.proof], [true, false, undefined])
  })

  it("has its message as its failure, with a container's output apart", () => {
    const message = 'web: update paused: unhealthy container: hunter2'
    const failure = { kind: 'error', detail: 'web: update paused: unhealthy container', output: message } as const
    assert.deepEqual(
      upgradeRevision({ outcome: 'failed', message }),
      revisionOf({ outcome: 'failed', message, failure }),
    )
  })

  it('is also converted after it has left the history', () => {
    const { dropped } = upgradeSource({}, { dropped: { revisions: [revisionOf({})] } })
    assert.deepEqual(dropped?.revisions, [upgradeRevision({})])
  })
})

describe('the credentials of a followed stack', () => {
  it('reach no submodule if 0.4.0 has stored them, and no leader may add one by itself', () => {
    const { submodules, hasNamedSubmodules } = upgradeSource({ submodules: [] }).settings.repository
    assert.deepEqual([submodules, hasNamedSubmodules], [[], true])
  })

  it('keep the submodules that were named', () => {
    const submodules = ['https://git.test/lib']
    assert.deepEqual(upgradeSource({ submodules, hasNamedSubmodules: true }).settings.repository.submodules, submodules)
  })
})
