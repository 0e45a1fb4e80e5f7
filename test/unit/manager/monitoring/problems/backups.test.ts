import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { stackBackupMetrics } from '#daemon/metrics/backup-metrics.js'
import { setScheduleHold } from '#manager/activities/rules/schedule-hold.js'
import { summarizeBackups } from '#manager/stack-copies/rules/backup-summary.js'
import { noteMissingBackups } from '#manager/stack-copies/rules/missing-backups.js'
import { listSavedServices } from '#manager/stack-copies/rules/policy.js'
import { startRestore } from '#manager/stack-copies/rules/restores.js'
import { listProtection } from '#manager/volume-copies/inventory/list-protection.js'
import { addRecordedBackup } from '#manager/data/rules/recorded-backups.js'
import { holdFaults } from '#manager/monitoring/problems/hold-faults.js'
import { missingBackupFaults } from '#manager/monitoring/problems/missing-backup-faults.js'
import { backupTestFaults, stuckRestoreFaults } from '#manager/monitoring/problems/restore-faults.js'
import { repositoryHostFaults, stackBackupFaults } from '#manager/monitoring/problems/stack-backup-faults.js'
import { sealStack } from '#manager/stacks/rules/seal.js'
import { runSteps } from '#manager/store/steps.js'
import { unknownActor } from '#model/access/actor.js'
import { placeSecretName } from '#model/backups/backup-place.js'
import { directoryNameOf } from '#model/backups/directory-name.js'
import { wholeSwarm, type LastStackBackup } from '#model/backups/stack-backup-record.js'
import type { StackRestore } from '#model/backups/stack-restore.js'
import type { ScheduleState } from '#model/data/backup-record.js'
import { applySettings } from '#model/data/backup-schedule.js'
import { problemId, type Fault } from '#model/monitoring/problem.js'
import { questions } from '#model/questions/questions.js'
import { stackLabel } from '#model/stacks/stack.js'
import { nodesAnswering } from '#test/support/cluster/asked-nodes.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'
import { containerSpec, secret, taskSpec } from '#test/support/cluster/objects.js'

const hourMs = 3_600_000
const directory = { name: directoryNameOf('/srv/db'), path: '/srv/db', series: '', bytes: 1 }

describe('the state of backups', () => {
  let manager: TestManager
  beforeEach(async () => {
    manager = await TestManager.lead(1)
    manager.leaveOut('stack restores')
    manager.agent.container.data = { imageVolumes: [], directoryMounts: [0] }
    await deploy('shop_db', ['/srv/db', 'rows', '/mnt/share', '/var/run/skep.sock'])
  })
  afterEach(() => manager[Symbol.asyncDispose]())

  const view = () => manager.store.view()
  const summarize = () => summarizeBackups(view(), 'shop', listSavedServices(view(), 'shop'), manager.clock.nowMs())

  async function deploy(name: string, sources: string[], more: Record<string, string> = {}): Promise<void> {
    const mounts = sources.map((source, at) => {
      const type = source.startsWith('/') ? ('bind' as const) : ('volume' as const)
      return { type, source, target: `/data${at}`, readOnly: false, consistency: '' }
    })
    const labels = { ...(name.includes('_') && { [stackLabel]: name.replace(/_.*/, '') }), ...more }
    await manager.create(name, { labels, task: taskSpec({ container: containerSpec({ mounts }) }) })
    await manager.pass(3_000, 500)
  }

  async function judge(laterMs = 0): Promise<Fault[]> {
    const [tx, nowMs] = [view(), manager.clock.nowMs() + laterMs]
    const checks = [holdFaults, stackBackupFaults, repositoryHostFaults, backupTestFaults, stuckRestoreFaults]
    const missing = await runSteps(missingBackupFaults(tx, nowMs), manager.clock, () => Promise.resolve())
    return [...missing, ...checks.flatMap((check) => check(tx, nowMs))]
  }
  const listIds = async (laterMs = 0): Promise<string[]> => (await judge(laterMs)).map(problemId)
  const readMessages = async (laterMs = 0): Promise<string> =>
    (await judge(laterMs)).map(({ message }) => message).join('\n')

  describe('before the setup', () => {
    it("is one warning for a stack's volumes and directories, which is stored after an hour", async () => {
      await deploy('shop_web', ['uploads'])
      assert.equal(await readMessages(), 'shop has no backup of /srv/db, rows, uploads.')
      const [[early], [late]] = [await judge(), await judge(hourMs)]
      assert.deepEqual([early?.isPassing, late?.isPassing, late?.level], [true, false, 'warning'])
    })

    it('names a written file, unless it has settings', async () => {
      await deploy('shop_web', ['/srv/db', '/srv/db.sqlite3', '/srv/nginx.conf'])
      assert.deepEqual(summarize().Missing, ['/srv/db', '/srv/db.sqlite3', 'rows'])
    })

    it('counts a backup by hand for a week', async () => {
      const timeMs = manager.clock.nowMs()
      const last = { repository: '/backups', secret: '', series: 'a', id: 'b', timeMs }
      await manager.store.update((tx) => addRecordedBackup(tx, { nodeId: 'n1', volume: 'rows', last }, timeMs))
      assert.equal(await readMessages(6 * 24 * hourMs), 'shop has no backup of /srv/db.')
      assert.equal(await readMessages(8 * 24 * hourMs), 'shop has no recent backup of /srv/db, rows.')
    })

    it('names a service outside stacks, but no data that has opted out, and no sealed copy', async () => {
      await deploy('alone', ['own'])
      await deploy('blog_db', ['posts'], { 'skep.backup': 'off' })
      await deploy('wiki_db', ['pages'], { 'skep.backup.paths': '{"/data0":"off"}' })
      await manager.store.update((tx) => sealStack(tx, 'shop', { original: 'store', isDrill: false }))
      assert.deepEqual([await listIds(), summarize().Copy?.Original], [['backup-missing/alone'], 'store'])
    })

    it('is a note of only the deployment that brings the data', async () => {
      const before = view()
      assert.deepEqual(noteMissingBackups(before, before, 'shop', false, 0), [])
      await deploy('shop_web', ['uploads'])
      assert.match(noteMissingBackups(before, view(), 'shop', false, 0).join(), /^no backup protects uploads: /)
      assert.match(noteMissingBackups(before, view(), 'shop', true, 0).join(), /protects \/srv\/db, rows, uploads: /)
    })

    it('is a note without the template of a volume for each replica', async () => {
      const before = view()
      await deploy('shop_queue', ['queue-{{.Task.Slot}}'])
      assert.match(noteMissingBackups(before, view(), 'shop', false, 0).join(), /protects the data of shop_queue: /)
    })
  })

  describe('after the setup', () => {
    const repository = 's3:https://nas.test/b'

    /** Stores a run of the stack, whose last backup has the shop's data. */
    async function record(id: string, state: Partial<ScheduleState> = {}, more: Partial<LastStackBackup> = {}) {
      const timeMs = manager.clock.nowMs()
      const settings = { schedule: '0 3 * * *', repository, keep: 0, credentialsFrom: placeSecretName }
      const schedule = { ...applySettings(undefined, { settings, secretId: 's' }, timeMs), ...state }
      const sources = [directory, { name: 'rows', series: 'a', bytes: 1 }]
      const data = [{ snapshotId: 'd', timeMs, nodeId: 'n1', nodeName: 'n1', sources, users: [] }]
      const rest = { revision: 1, bytes: 2, pauseMs: 0, fingerprint: '', skipped: [], leftOut: [], heldIds: [] }
      await manager.store.update((tx) => {
        const last = { id: 'b', timeMs, data, readOnlyData: [], images: [], ...rest, ...more }
        const row = { id, schedule, last, requested: 0, served: 0 }
        const old = tx.get('stackBackup', id)
        if (old) tx.update('stackBackup', { ...old, ...row })
        else tx.create('stackBackup', row)
      })
    }

    async function describeDirectory(): Promise<string> {
      const askNode = nodesAnswering(questions.repositoryPlace, () => 'share' as const)
      const row = (await listProtection({ ...manager.deps, askNode })).find(({ Data }) => Data === directory.path)
      return `${row?.LossSeconds === undefined ? 'lost' : 'kept'}: ${row?.Details.join()}`
    }

    beforeEach(async () => {
      await manager.stop()
      await manager.store.update((tx) => {
        const cluster = must(tx.list('cluster')[0], 'there is a cluster')
        tx.update('cluster', { ...cluster, backups: { repository, key: '', createdMs: 0 } })
        tx.create('secret', secret(placeSecretName))
      })
      await record('shop')
    })

    it('is quiet once the data has a backup, which protects a directory too', async () => {
      assert.deepEqual([await judge(), summarize().State], [[], 'ok'])
      assert.equal(await describeDirectory(), `kept: backup in ${repository}`)
    })

    it('warns of data that waits for its first backup, or was too large', async () => {
      await record('shop', {}, { data: [] })
      assert.equal(await readMessages(), 'shop has no backup of /srv/db, rows yet.')
      await record('shop', {}, { skipped: [{ nodeId: 'n1', name: directory.name, reason: 'too-large' }] })
      assert.match(await readMessages(), /^The backups of shop leave out \/srv\/db, because it is too large/)
      assert.deepEqual(noteMissingBackups(view(), view(), 'shop', false, 0), [], 'no deployment repeats the problem')
      assert.deepEqual(summarize().Missing, ['/srv/db'])
    })

    it('is a problem of the stack whose backup has failed or is overdue', async () => {
      assert.match(await readMessages(26 * hourMs), /^The backup of stack shop is overdue/)
      await record('shop', { error: 'n1 has no restic' })
      assert.deepEqual(await listIds(), ['backup-late/shop'])
      assert.match(await describeDirectory(), /^kept.*last run has failed/)
      assert.match(stackBackupMetrics(view(), manager.clock.nowMs()), /^skep_stack_backup_failed\{stack="shop"\} 1$/m)
    })

    it('is a problem once a forgotten hold has cost a backup, also if the schedule changes', async () => {
      await record('shop', { goodMs: manager.clock.nowMs() - 500 * hourMs })
      await manager.store.update((tx) => setScheduleHold(tx, true, manager.clock.nowMs()))
      assert.deepEqual([await listIds(), summarize().State], [['schedules-held'], 'held'])
      const [, late] = await judge(26 * hourMs)
      assert.deepEqual([late?.code, late?.level], ['backup-late', 'problem'])
      assert.match(`${late?.message} ${late?.remedy}`, /^The backup of stack shop is overdue.*"skep swarm resume"/)
      const laterMs = manager.clock.nowMs() + 26 * hourMs
      assert.match(stackBackupMetrics(view(), laterMs), /^skep_stack_backup_overdue\{stack="shop"\} 1$/m)
      const { schedule } = must(view().get('stackBackup', 'shop'), 'it was recorded')
      const changed = { settings: { ...schedule.settings, schedule: '0 2 * * *' }, secretId: 's' }
      await record('shop', applySettings({ ...schedule, isOverdue: true }, changed, laterMs))
      assert.deepEqual(await listIds(26 * hourMs), ['schedules-held', 'backup-late'])
    })

    it('is one problem for fifty stacks whose repository is unreachable', async () => {
      for (let n = 0; n < 50; n++) await record(`app${n}`, { error: `cannot save app${n}: connection refused` })
      assert.deepEqual(await listIds(), ['backup-late'])
      assert.match(await readMessages(), /connection refused.* and 46 more are late too\.$/)
    })

    it("counts no backup in a repository that has failed the swarm's check", async () => {
      await record(wholeSwarm, { error: 'a pack is missing', unusable: { repository, faults: ['repository-damaged'] } })
      assert.equal(await readMessages(), 'The backups may not be restorable. A pack is missing.')
      assert.match(await describeDirectory(), /^lost.*damaged/)
      assert.equal(summarize().State, 'failed')
    })

    it("warns of a repository at a worker's address", async () => {
      await manager.setNode('n1', ({ managerStatus: _, ...node }) => ({
        ...node,
        status: { ...node.status, address: 'nas.test' },
      }))
      assert.deepEqual(await listIds(), ['backup-on-same-host/n1/swarm'])
    })

    it('is a problem after a failed test, also if the next one has no room', async () => {
      const run = {
        timeMs: manager.clock.nowMs(),
        durationMs: 93_400,
        backupTimeMs: 0,
        copy: 'c',
        notes: [],
        checked: [],
        read: [],
        neighbours: [],
      }
      const last = {
        ...run,
        outcome: 'failed' as const,
        backupId: 'b',
        message: 'the check failed',
        output: 'private',
      }
      const postponed = { ...last, outcome: 'no-room' as const, message: 'n1 lacks memory' }
      await manager.store.update((tx) => tx.create('backupDrill', { id: 'shop', last, postponed, leftovers: [] }))
      const levels = (await judge()).map(({ code, level }) => `${level} ${code}`)
      assert.deepEqual(levels, ['problem backup-test-failed', 'warning backup-untested'])
      assert.deepEqual([summarize().Test?.Passed, summarize().Test?.Seconds], [false, 94])
      assert.doesNotMatch(JSON.stringify([await judge(), summarize()]), /private/)
    })

    it('is a problem if a restore has a lasting obstacle or keeps its stack stopped, but not if it downloads', async () => {
      const order = { kind: 'restore', stack: 'shop', original: 'shop', backupId: 'b', actor: unknownActor } as const
      await manager.store.update((tx) => startRestore(tx, order, 'r', manager.clock.nowMs()))
      const isStuck = async (minutes: number, change: Partial<StackRestore>): Promise<boolean> => {
        await manager.store.update((tx) =>
          tx.update('stackRestore', {
            ...must(tx.get('stackRestore', 'shop'), 'it has started'),
            error: '',
            ...change,
          }),
        )
        return (await listIds(minutes * 60_000)).includes('restore-stuck/shop')
      }
      assert.equal(await isStuck(50, { phase: 'staging' }), false)
      assert.equal(await isStuck(2, { phase: 'swapping' }), false)
      assert.equal(await isStuck(2, { phase: 'swapping', error: 'n1 is down' }), true)
      assert.equal(await isStuck(11, { phase: 'swapping' }), true)
      assert.equal(await isStuck(11, { phase: 'done' }), false)
      assert.equal(await isStuck(0, { phase: 'failed', isMixed: true }), true)
    })
  })
})
