import { strict as assert } from 'node:assert'
import { isImpossibleMove } from '#model/data/volume-move-json.js'
import { hasRepositoryFault } from '#model/data/repository-faults.js'
import { stopCauseOf, type JobRun } from '#model/jobs/job-runs.js'
import { isAboutSession, sessionKey, type Finding } from '#model/monitoring/doctor-report.js'
import { parseDataPathMessage, parseMissedRuns, receivedErrorCode } from '#model/monitoring/stored-text.js'
import { diskFaultOf, proxyFaultOf, statusCauseOf, type Node, type NodeDescription } from '#model/node.js'
import { markOf, type TaskStatus } from '#model/task.js'

// The sentences here are those of 0.4.0, and stay as they are.
describe('a sentence without its field', () => {
  it('gives the code of an error, unless the peer has sent one', () => {
    const sentences = {
      'changes-refused': 'service shop_web: secret not found: shop_key\nNothing was changed.',
      'secret-kept': 'secret s is kept, because it opens the backups of volume data: "skep secret rm s" removes it',
      'late-answer': 'node f3xb2n did not answer within 60 s',
      'unknown-move': 'the step "setAside" does not fit move m1: it is unknown on this node; move the volume again',
      'pause-limit': 'h1: the copy of volume data was given up after a pause of 30s: allow more',
      'volume-in-use':
        'stop it with "skep stop", or its service with "skep service scale SERVICE=0", and restore again',
    }
    for (const [code, text] of Object.entries(sentences))
      assert.deepEqual(
        [undefined, 'no-session', 'of-a-later-release'].map((sent) => receivedErrorCode(sent, text)),
        [code, 'no-session', undefined],
      )
    assert.equal(
      receivedErrorCode(undefined, 'does not fit move m1: it is in the state "sent" on this node;'),
      undefined,
    )
  })

  it('gives the faults of a repository, and only of that one', () => {
    const error = 'wrong password for the repository /b: correct it (earlier: the repository is damaged (/b))'
    const faultsOf = (state: Parameters<typeof hasRepositoryFault>[0], repository: string): string[] =>
      (['repository-gone', 'repository-password', 'repository-damaged'] as const).filter((fault) =>
        hasRepositoryFault(state, fault, repository),
      )
    assert.deepEqual(faultsOf({ error }, '/b'), ['repository-password', 'repository-damaged'])
    assert.deepEqual(faultsOf({ error }, '/c'), [])
    assert.ok(hasRepositoryFault({ error }, 'repository-damaged'))
    const unusable = { repository: '/b', faults: ['repository-gone'] }
    assert.deepEqual(
      [faultsOf({ error, unusable }, '/b'), faultsOf({ error, unusable }, '/c')],
      [['repository-gone'], []],
    )
  })

  it("gives the cause of a node's status, and the faults of its disk, proxy and data path", () => {
    const status = (message: string): Node['status'] => ({ state: 'unknown', message, address: '' })
    assert.deepEqual(
      [
        status('its host is unreachable: it missed a heartbeat, and answers no probes of the leader or of h2'),
        status('the node runs skep 0.2.0, but this swarm needs 0.3.0 or later: install skep 0.3.0 there'),
        status('Node moved to "unknown" state due to leadership change in cluster'),
        { ...status('any words'), cause: 'unreachable' as const },
      ].map(statusCauseOf),
      ['unreachable', 'outdated', undefined, 'unreachable'],
    )
    const faultOf = (diskProblem: string) => diskFaultOf({ description: { diskProblem } as NodeDescription })
    assert.deepEqual(faultOf('disk hangs: /data does not answer'), {
      kind: 'disk-hangs',
      detail: '/data does not answer',
    })
    assert.equal(faultOf('disk failed: /data is read-only or broken (EIO)')?.kind, 'disk-failed')
    const description = { proxyProblem: 'port 80 is in use: stop the program' } as NodeDescription
    assert.deepEqual(proxyFaultOf({ description }), {
      cause: 'port 80 is in use',
      remedy: 'stop the program',
      takenPort: 80,
    })
    assert.equal(
      parseDataPathMessage('data path address 192.0.2.1 is not reachable from h2: open its UDP ports'),
      'its data path address 192.0.2.1 is not reachable from h2',
    )
  })

  it('gives the mark of a task', () => {
    const messages = [
      'waiting for another address, because the task that it replaces may still run',
      'completed in another swarm',
      'stopping, because the node has no manager',
      'started',
    ]
    assert.deepEqual(
      messages.map((message) => markOf({ message } as TaskStatus)),
      ['needs-own-address', 'imported', 'cut-off', undefined],
    )
  })

  it('gives the reason why a run was stopped or missed', () => {
    const run = (error: string): JobRun => ({ number: 1, startedAtMs: 0, state: 'stopped', error })
    assert.deepEqual(
      [
        run('run 2 replaced it'),
        run('it reached its time limit of 1m0s'),
        { ...run('any words'), stopCause: 'time-limit' as const },
        { ...run('run 2 replaced it'), state: 'failed' as const },
      ].map(stopCauseOf),
      ['replaced', 'time-limit', 'time-limit', undefined],
    )
    assert.deepEqual(parseMissedRuns('missed the runs from 03:00:00 on: only one run is queued'), {
      summary: 'missed the runs from 03:00:00 on',
      cause: 'only one run is queued',
    })
  })

  it('tells the finding of a node without a session, and a member that stays by choice', () => {
    const finding: Finding = { Check: 'swarm', Level: 'problem', Code: 'membership-broken', Message: 'any words' }
    assert.deepEqual(
      [
        finding,
        { ...finding, Key: sessionKey },
        { ...finding, Message: 'This node cannot reach the leader. No route.' },
      ].map(isAboutSession),
      [false, true, true],
    )
    const move = { Volumes: [], Services: [], TargetID: '', TargetName: '', Problem: 'any words' }
    const Problem = 'every node that could take it has another member of its cluster'
    assert.deepEqual([move, { ...move, KeepsMembersApart: true }, { ...move, Problem }].map(isImpossibleMove), [
      true,
      false,
      false,
    ])
  })
})
