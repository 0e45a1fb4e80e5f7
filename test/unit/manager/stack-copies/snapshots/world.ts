import { strict as assert } from 'node:assert'
import { unlessAborted } from '#base/abort.js'
import { listSnapshots } from '#manager/stack-copies/rules/snapshots.js'
import type { BackupJobKind } from '#model/backups/backup-jobs.js'
import type { InventoryItem } from '#model/data/inventory.js'
import type { AskNode } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { ServiceSpec } from '#model/service.js'
import type { ChangeRequest } from '#model/stacks/change-plan.js'
import { TaskState } from '#model/task-state.js'
import { noAnswers } from '#test/support/cluster/asked-nodes.js'
import { createKeepingNode } from '#test/support/data/snapshot-answers.js'
import { specOf, volume } from '../../specs/access/team.js'
import { member, request, startShop } from '../../stacks/fixture.js'

export function withData(name: string, image: string, over: Partial<ServiceSpec> = {}): ServiceSpec {
  const mounts = specOf(volume(`shop_${name}`, {}, 'shop'), 'shop').task.container?.mounts ?? []
  return member(name, image, over, { mounts })
}

function awaitMigration(image: string, over: Partial<ServiceSpec> = {}): ServiceSpec[] {
  const spec = member('migrate', image, over, { args: ['migrate'] })
  const awaited = {
    service: spec.name,
    condition: 'service_completed_successfully',
    restart: false,
    optional: false,
  } as const
  return [
    { ...spec, task: { ...spec.task, restart: { condition: 'none', maxAttempts: 0, windowNs: 0 } } },
    member('web', image, { before: { dependsOn: [awaited], preStart: [] } }),
    withData('db', 'db:1'),
  ]
}

const hook = { command: ['migrate'], env: [], user: '', dir: '', privileged: false, image: '', perReplica: false }

/** Each makes a stack in which a new image of `web` is a risk. */
export const risks = {
  'a new image': (image: string) => [withData('web', image), withData('db', 'db:1'), member('worker', image)],
  'a pre_start': (image: string) => [withData('web', image, { before: { dependsOn: [], preStart: [hook] } })],
  'an awaited service': (image: string) => awaitMigration(image),
  'an awaited job': (image: string) =>
    awaitMigration(image, { mode: { kind: 'replicatedJob', maxConcurrent: 1, totalCompletions: 1 } }),
}

/** The stack `shop` runs with the defaults, on two nodes that keep snapshots. The migration of the image `slow` never ends. */
export async function startWorld(services: ServiceSpec[]) {
  const shop = await startShop()
  const { manager, store, control } = shop
  /** What all volumes have. */
  const disk = { content: '' }
  const nodes = new Map(['n1', 'n2'].map((id) => [id, createKeepingNode(manager.clock, () => disk.content)]))
  const asked: BackupJobKind[] = []
  /** A hook runs before a node answers the job. If it returns a report, that is the answer. */
  const hooks: Partial<Record<BackupJobKind, (nodeId: string) => Promise<object | undefined>>> = {}
  const inventories = new Map<string, InventoryItem[]>()
  const askNode: AskNode = (nodeId, question, body, signal) =>
    noAnswers()
      .set(questions.inventory, () => ({ items: inventories.get(nodeId) ?? [], omitted: 0 }))
      .set(questions.backupJob, async ({ kind: name, order }) => {
        const kind = name as BackupJobKind
        asked.push(kind)
        const report = await unlessAborted(Promise.resolve(hooks[kind]?.(nodeId)), signal)
        return report ?? { result: nodes.get(nodeId)?.answer(kind, order as never) }
      })
      .answer(question, body)
  manager.askNode = askNode
  // Its nodes make no standby copies, and days pass in its tests.
  manager.leaveOut('standby copies')
  const [started, migrations] = [new Set<string>(), new Set<string>()]
  manager.agent.behave = ({ id, spec, status }) => {
    const { image = '', args = [] } = spec.container ?? {}
    if (status.state >= TaskState.assigned && status.state <= TaskState.running) started.add(image)
    if (args[0] === 'migrate' && status.state === TaskState.running) migrations.add(id)
    if (image.startsWith('bad')) return 'fail'
    return args[0] === 'migrate' && image !== 'slow' ? 'complete' : 'run'
  }
  await shop.deploy({ services, defaults: true })
  const snapshots = () => listSnapshots(store.view(), 'shop')
  return {
    ...shop,
    nodes,
    disk,
    inventories,
    asked,
    hooks,
    snapshots,
    /** The images of all tasks that a node has ever got. */
    started,
    /** The ids of the tasks that have run a migration. */
    migrations,
    states: () => snapshots().map(({ beforeRevision, state }) => `${beforeRevision} ${state}`),
    countOnNodes: () => [...nodes.values()].reduce((sum, node) => sum + node.sets.size + node.attempts.size, 0),
    /** Keeps the nodes from answering a job until the returned function is called. */
    stall(kind: BackupJobKind): () => Promise<void> {
      let resume = (_: undefined): void => undefined
      const resumed = new Promise<undefined>((resolve) => (resume = resolve))
      hooks[kind] = () => resumed
      return () => {
        resume(undefined)
        return shop.settle()
      }
    },
    /** Makes a plan, and agrees to it. */
    async deployPlan(changes: Partial<ChangeRequest>) {
      const plan = await control.plan(request(changes))
      assert.deepEqual((await control.apply(request(changes), plan.id)).errors, [])
      await shop.settle()
      return plan
    },
  }
}
