import { strict as assert } from 'node:assert'
import { Readable } from 'node:stream'
import { seesContainer } from '#api/access/filters/containers.js'
import { filterFindings, filterProblems } from '#api/access/filters/problems.js'
import { filterVolumeStatuses } from '#api/access/filters/resources.js'
import { filterRevision, filterService, filterTask } from '#api/access/filters/services.js'
import { filterStatus } from '#api/access/filters/status.js'
import { filterChanges } from '#api/access/filters/streams.js'
import { Scope } from '#api/access/scope.js'
import { RecentMap } from '#base/recent-map.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { problemCodes } from '#model/monitoring/problem-codes.js'
import type { ProblemJson, SubjectJson } from '#model/monitoring/problem-json.js'
import type { StackStatus } from '#model/monitoring/status-report.js'
import type { RevisionJson } from '#model/stacks/stack-history.js'
import { fakeDeps } from '../../support/api/fake-backends.js'

/** A viewer of the stack `shop`, which owns these ids and names. */
function viewerOf(owned: string[], stacks = ['shop']): Scope {
  const access = {
    ...fakeDeps().access,
    hideNames: (_: unknown, text: string) => text.replaceAll('blog_db', '[hidden]'),
    listOwners: (_: string, ref: string) => [owned.includes(ref) ? 'shop' : 'bank'],
  }
  return new Scope('ann', { role: 'viewer', stacks }, access, new RecentMap(1))
}

function problemOf(Code: string, Kind: SubjectJson['Kind'], ID: string, more?: Partial<ProblemJson>): ProblemJson {
  const empty = { Remedy: '', Since: '', NodeID: '', CauseID: '' }
  return {
    ID: `${Code}/${ID}`,
    Code,
    Subject: { Kind, ID, Name: ID },
    Level: 'problem',
    Message: ID,
    ...empty,
    ...more,
  }
}

describe("the filters of users' answers", () => {
  it("keep a stack's stopped services and its undo, without the names of other stacks", () => {
    const Stopped = { Services: ['shop_web'], IsWhole: true }
    const Undo = { Snapshots: 2, EveryHours: 1, Lacks: [], Error: 'blog_db has it', Obstacle: 'blog_db uses it' }
    const shop: StackStatus = { Name: 'shop', Kind: 'stack', Sites: [], Versions: [], Data: [], Stopped, Undo }
    assert.deepEqual(
      filterStatus(viewerOf([]), { Hostname: 'h1', Role: 'manager', Stacks: [shop], Findings: [] }).Stacks,
      [{ ...shop, Undo: { ...Undo, Error: '[hidden] has it', Obstacle: '[hidden] uses it' } }],
    )
  })

  it('keep the problems of nodes, without what those say of other stacks', () => {
    const Problems = [
      problemOf('node-down', 'node', 'h1'),
      problemOf('port-taken', 'node', 'h2', { ID: 'port-taken/bank', Message: 'bank', Remedy: 'bank' }),
      problemOf('service-down', 'service', 'web', { CauseID: 'service-down/bank' }),
      ...(['service', 'stack', 'volume', 'route', 'alert'] as const).map((kind) =>
        problemOf('service-down', kind, 'bank'),
      ),
    ]
    const seen = filterProblems(viewerOf(['web']), {
      Problems,
      Restarts: [{ ServiceID: 'bank', Total: 1, LastAt: '' }],
    })
    assert.deepEqual(
      seen.Problems.map(({ Message }) => Message),
      ['h1', `h2: ${problemCodes['port-taken'].meaning} An admin sees the details.`, 'web'],
    )
    assert.doesNotMatch(JSON.stringify(seen), /bank/)
  })

  it("tell of the writes that a failover has dropped of the user's own volumes", () => {
    const names = ['shop_rows.old-k3v9x0q2m7ab', 'bank_rows.old-k3v9x0q2m7ab']
    const Problems = names.map((name) => problemOf('volume-kept-aside', 'volume', name))
    assert.deepEqual(filterProblems(viewerOf(['shop_rows']), { Problems, Restarts: [] }).Problems, Problems.slice(0, 1))
  })

  it("name a host's own containers to no viewer", () => {
    const named = { Message: 'caddy is down', Remedy: 'skep start caddy' }
    const Problems = [
      problemOf('start-failing', 'node', 'h1', { ...named, ID: 'start-failing/caddy' }),
      problemOf('container-restarting', 'node', 'h1', { ...named, ID: 'container-restarting/caddy' }),
      problemOf('port-taken', 'node', 'h1', { Message: 'web has no port', Remedy: 'skep rm -f caddy' }),
    ]
    const viewer = viewerOf([], [])
    const findings = Problems.map(({ Code, Message, Remedy }) => ({
      Check: 'c',
      Level: 'problem',
      Code,
      Message,
      Remedy,
    }))
    for (const seen of [
      filterProblems(viewer, { Problems, Restarts: [] }).Problems,
      filterFindings(viewer, findings as Finding[]),
    ]) {
      assert.deepEqual([seen.length, seen[2]?.Message], [3, 'web has no port'])
      assert.doesNotMatch(JSON.stringify(seen), /caddy/)
    }
  })

  it("leave other stacks' sleeping services out of doctor's report", () => {
    const asleep: Finding = {
      Check: 'tasks',
      Level: 'ok',
      Message: 'every service runs as it should, or is asleep: bank',
    }
    assert.deepEqual(filterFindings(viewerOf([]), [asleep]), [])
  })

  it('keep the backup of a removed service while the user owns its secret', () => {
    const statuses = ['key', 'other'].map((LastBackupSecret) => ({ Name: 'data', NodeID: '', LastBackupSecret }))
    assert.deepEqual(filterVolumeStatuses(viewerOf(['key']), statuses), statuses.slice(0, 1))
  })

  it('do not take a container for a task by its labels alone', () => {
    const id = 't'.repeat(25)
    const labels = { 'com.docker.swarm.task.id': id }
    assert.equal(seesContainer(viewerOf([id]), `/web.1.${id}`, labels), true)
    assert.equal(seesContainer(viewerOf([id]), '/debug', labels), false)
  })

  it("cut the command of a hook from a task's error", () => {
    const { Status } = filterTask(viewerOf([]), { Status: { Err: 'post_start hook "login hunter2" ended with 1' } })
    assert.equal(Status?.Err, 'post_start hook failed')
  })

  it('take the output of a health check out of every text by its failure, whatever the words', () => {
    const [scope, text] = [viewerOf(['web']), 'other words: hunter2']
    const Cause = { Kind: 'unhealthy', TaskID: 't1', Output: 'hunter2' } as const
    const paused = { Kind: 'update-paused', Refusal: 'secret a is gone', Cause } as const
    const run = { Number: 1, State: 'failed', StartedAt: '', Error: text } as const
    const service = filterService(scope, {
      UpdateStatus: { State: 'paused', Message: text },
      Skep: {
        UpdateFailure: paused,
        Rollouts: [{ ID: 1, Outcome: 'failed', Message: text, Failure: paused }],
        Decisions: [{ Time: '', Kind: 'wake-failed', Reason: text, Failure: { Kind: 'wake-failed', Cause } }],
        Schedule: { Schedule: '', Runs: [{ ...run, Failure: { Kind: 'run-failed', Name: 'task 1', Cause } }] },
      },
    })
    const task = filterTask(scope, { Status: { Err: text }, Skep: { Failure: Cause } })
    const revision = filterRevision(scope, { Message: text, Failure: { ...paused, Service: 'web' } } as RevisionJson)
    const Subject = { Kind: 'service', ID: 'web', Name: 'web' } as const
    const findings = filterFindings(scope, [{ Check: 'tasks', Level: 'problem', Message: '', Subject, Failure: Cause }])
    assert.equal(findings.length, 1)
    assert.doesNotMatch(JSON.stringify([service, task, revision, findings]), /hunter2/)
    assert.equal(task.Status?.Err, 'unhealthy container')
    assert.equal(
      service.UpdateStatus?.Message,
      'update paused due to failure or early termination of task t1: unhealthy container; it cannot be rolled back: secret a is gone',
    )
  })

  it('cut a template from the failure of a problem', () => {
    const Failure = { Kind: 'update-paused', Refusal: 'invalid template in Env: hunter2' } as const
    const Problems = [problemOf('update-failed', 'service', 'web', { Failure })]
    assert.equal(
      filterProblems(viewerOf(['web']), { Problems, Restarts: [] }).Problems[0]?.Failure?.Refusal,
      'invalid template',
    )
  })

  it('hide other stacks in a failure', () => {
    const Cause = { Kind: 'waiting', Detail: 'waits for blog_db', Remedy: 'Remove blog_db' } as const
    const UpdateFailure = { Kind: 'dependency-failed', Name: 'blog_db', Refusal: 'blog_db has it', Cause } as const
    const seen = [
      filterService(viewerOf(['web']), { Skep: { UpdateFailure } }),
      filterTask(viewerOf(['web']), { Status: { Err: 'waits' }, Skep: { Failure: Cause } }),
    ]
    assert.equal(JSON.stringify(seen).match(/\[hidden\]/g)?.length, 6)
  })

  it("hide other stacks in the messages of the user's own tasks and problems", () => {
    const [scope, text] = [viewerOf(['web']), 'waits for service blog_db']
    const Problems = [problemOf('service-down', 'service', 'web', { Message: text })]
    assert.equal(filterTask(scope, { Status: { Err: text } }).Status?.Err, 'waits for service [hidden]')
    assert.equal(filterProblems(scope, { Problems, Restarts: [] }).Problems[0]?.Message, 'waits for service [hidden]')
  })

  it("report a watched service as removed when it leaves the user's stacks, and no removal of others", async () => {
    const owned = ['web']
    const lines = [{ Services: [{ ID: 'web' }, { ID: 'db' }] }, { Services: [{ ID: 'web' }], Removed: ['db'] }]
    const seen: unknown[] = []
    for await (const line of filterChanges(viewerOf(owned), Readable.from(lines))) {
      seen.push(line)
      owned.pop()
    }
    assert.deepEqual(seen, [{ Services: [{ ID: 'web' }] }, { Services: [], Removed: ['web'] }])
  })
})
