import { must } from '#base/assert.js'
import type { ReadTx } from '#manager/store/store.js'
import { hasRestoreEnded } from '#model/backups/stack-restore.js'
import { mountSpec } from '#model/containers/container-spec.js'
import type { Control } from '#model/control.js'
import { defaultUpdateConfig } from '#model/defaults.js'
import { currentRelease } from '#model/release.js'
import type { ServiceSpec } from '#model/service.js'
import { emptyChangeRequest } from '#model/stacks/change-plan.js'
import { containerSpec, networkSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { SimCluster } from './cluster.js'
import { ask } from './operator.js'
import { StackRows, type Row } from './stack-rows.js'

/** Each service has a volume of the same name, and the two are on different hosts. */
const names = ['db', 'files']

export const operations = ['snapshot', 'rollback', 'fork'] as const

/**
 * Repeats an operation under writers, and kills the leader one step later each time, until the operation ends before its
 * turn. A step is a commit, or a job that a node has done. Throws unless each volume then has exactly the rows that were
 * acknowledged before the stated moment.
 */
export async function keepsOneMomentAtEveryStep(
  operation: (typeof operations)[number],
  seed: number,
  managers: number,
): Promise<void> {
  const cluster = new SimCluster(seed)
  try {
    cluster.release = currentRelease
    await cluster.found(managers, 1)
    const shop = new Shop(cluster)
    await shop.deploy()
    await shop.deploy()
    await shop.rollBack({ isUndo: false })
    for (let step = 0; step === shop.killCount; step++) {
      if (operation === 'rollback') await shop.rollBack({ isUndo: true }, step)
      else if (operation === 'fork') await shop.fork(step)
      else {
        await shop.deploy(step)
        await shop.rollBack({ isUndo: false })
      }
    }
    await shop.waitUntilTidy()
    // A violation is thrown after the next event.
    await cluster.run(1_000)
  } finally {
    cluster.end()
  }
}

function specOf(name: string, image: string, constraint: string): ServiceSpec {
  const mounts = [mountSpec.fromJson({ Type: 'volume', Source: `shop_${name}`, Target: '/data' }, '')]
  return serviceSpec(`shop_${name}`, {
    task: taskSpec({
      container: containerSpec({ image, mounts, stopGracePeriodNs: 5e8 }),
      networks: [{ target: 'shop_default', aliases: [], addresses: [], driverOptions: {} }],
      placement: { constraints: [constraint], preferences: [], maxReplicas: 0, platforms: [] },
    }),
    update: { ...defaultUpdateConfig, monitorNs: 5e8 },
  })
}

class Shop {
  killCount = 0
  private readonly rows: StackRows
  /** The rows that the last rollback has replaced, by their volumes. */
  private readonly replaced = new Map<string, Row[]>()
  private replacedRevision = 0
  private versionCount = 0
  /** No leader was killed during the last deployment. */
  private isUndisturbed = true
  /** The image that runs, and the one that a rollback has to bring back. */
  private images = { present: '', former: '' }

  constructor(private readonly cluster: SimCluster) {
    this.rows = new StackRows(cluster)
  }

  async deploy(killAtStep = Infinity): Promise<void> {
    this.images = { present: `app:${++this.versionCount}`, former: this.images.present }
    // Without constraints, all data would be on one host.
    const first = this.cluster.hosts[0]?.name
    const services = names.map((name, at) =>
      specOf(name, this.images.present, `node.id${at === 0 ? '==' : '!='}${first}`),
    )
    const request = {
      ...emptyChangeRequest(),
      stack: 'shop',
      defaults: true,
      services,
      networks: [networkSpec('shop_default')],
    }
    const { errors } = await this.call('the deployment', (control) => control.apply(request))
    for (const error of errors) this.cluster.violate(error)
    const readOutcome = (view: ReadTx) => view.get('stack', 'shop')?.revisions.at(-1)?.outcome
    const { killCount } = this
    const view = await this.runUntil('the verdict', killAtStep, (present) => readOutcome(present) !== 'running')
    this.isUndisturbed = killCount === this.killCount
    if (readOutcome(view) !== 'completed') this.cluster.violate(`the deployment is ${readOutcome(view)}`)
  }

  /** The rollback of a rollback must bring back all rows that the earlier one has replaced. */
  async rollBack({ isUndo }: { isUndo: boolean }, killAtStep = Infinity): Promise<void> {
    const requestOf = (planId: string) => ({
      stack: 'shop',
      original: 'shop',
      at: '',
      rollback: { revision: isUndo ? this.replacedRevision : 0, planId },
    })
    const plan = await this.call('the plan', (control) => control.planRestore(requestOf('')))
    if (new Set(plan.parts.map(({ nodeId }) => nodeId)).size < 2) this.cluster.violate('the data is on one host')
    await this.call('the rollback', (control) => control.restoreStack(requestOf(plan.id)))
    const view = await this.finishRestore('shop', killAtStep)
    this.replacedRevision = (view.get('stackRestore', 'shop')?.revision ?? 1) - 1
    this.images = { present: this.images.former, former: this.images.present }
    for (const volume of names.map((name) => `shop_${name}`)) {
      const serviceId = view.byName('service', volume)?.id
      const added = this.rows.list(volume).filter((row) => row.serviceId === serviceId)
      const replaced = this.rows.list(volume).filter((row) => row.serviceId !== serviceId)
      const candidates = isUndo ? (this.replaced.get(volume) ?? []) : replaced
      const restored = candidates.filter(({ timeMs }) => timeMs <= plan.timeMs)
      if (isUndo && restored.length < candidates.length) this.cluster.violate(`${volume} has rows after its moment`)
      if (!isUndo && this.isUndisturbed && candidates[restored.length]?.image === this.images.present)
        this.cluster.violate(`${volume} has lost rows from before the deployment`)
      if ([restored.at(-1), added[0]].some((row) => row?.image !== this.images.present))
        this.cluster.violate(`the code or the data of ${volume} is not that of ${this.images.present}`)
      this.rows.expect(volume, [...restored, ...added], 'after a rollback')
      this.replaced.set(volume, replaced)
    }
  }

  async fork(killAtStep: number): Promise<void> {
    const stack = `fork${killAtStep}`
    await this.call('the fork', (control) =>
      control.forkStack({ stack, original: 'shop', http: [], egress: [], env: [] }),
    )
    const view = await this.finishRestore(stack, killAtStep)
    const momentMs = view.get('stackRestore', stack)?.backupTimeMs ?? 0
    for (const name of names) {
      const [original, copy] = [`shop_${name}`, `${stack}_${name}`]
      const inherited = this.rows.list(original).filter(({ timeMs }) => timeMs <= momentMs)
      this.rows.expect(copy, [...inherited, ...this.rows.list(copy)], 'after a fork')
      this.rows.expect(original, this.rows.list(original), 'after a fork')
    }
    for (const name of names) await this.call('the removal', (control) => control.removeService(`${stack}_${name}`))
  }

  /** No attempt, staged data, or set without a snapshot may stay on a node. */
  async waitUntilTidy(): Promise<void> {
    await this.runUntil('nothing is left behind', Infinity, (view) => {
      const wanted = view
        .list('stackSnapshot')
        .flatMap(({ state, cause, keptId }) => (state === 'kept' && cause !== 'fork' ? keptId : []))
      return this.cluster.hosts.every(
        ({ kept }) =>
          kept.attempts.size + kept.restores.size === 0 && [...kept.sets.keys()].every((id) => wanted.includes(id)),
      )
    })
  }

  private async finishRestore(stack: string, killAtStep: number): Promise<ReadTx> {
    const read = (view: ReadTx) => must(view.get('stackRestore', stack), 'the restore was acknowledged')
    const hasEnded = (view: ReadTx): boolean => hasRestoreEnded(read(view).phase) && read(view).leftovers.length === 0
    const view = await this.runUntil('the end of the restore', killAtStep, hasEnded)
    if (read(view).phase !== 'done') this.cluster.violate(`the restore is ${read(view).phase}: ${read(view).error}`)
    return view
  }

  /** Returns the leader's state at the end. */
  private async runUntil(what: string, killAtStep: number, hasEnded: (view: ReadTx) => boolean): Promise<ReadTx> {
    const { cluster } = this
    const readView = (): ReadTx | undefined => cluster.leader?.store.view()
    const startIndex = readView()?.index ?? 0
    const isOver = (view = readView()): boolean => view !== undefined && view.index >= startIndex && hasEnded(view)
    const countSteps = (): number =>
      cluster.hosts.reduce((sum, { kept }) => sum + kept.answerCount, readView()?.index ?? 0)
    const lastStep = countSteps() + killAtStep
    await cluster.until(what, 120_000, () => isOver() || countSteps() >= lastStep)
    if (!isOver()) {
      this.killCount++
      cluster.hosts.find(({ manager }) => manager === cluster.leader)?.kill()
    }
    const isWhole = (): boolean =>
      cluster.hosts.every(({ name, process }) => process && readView()?.get('node', name)?.status.state === 'ready')
    await cluster.until(what, 120_000, () => isOver() && isWhole())
    return must(readView(), 'there is a leader')
  }

  private async call<T>(what: string, work: (control: Control) => Promise<T>): Promise<T> {
    const results: T[] = []
    await ask(this.cluster, what, async (control) => void results.push(await work(control)))
    return results[0] as T
  }
}
