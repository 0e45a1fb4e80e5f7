import { must } from '#base/assert.js'
import { errorCodeOf, messageOf } from '#base/errors.js'
import { listActivities } from '#manager/stacks/rules/operations/activities.js'
import type { ReadTx } from '#manager/store/store.js'
import type { Actor } from '#model/access/actor.js'
import { hasRestoreEnded } from '#model/backups/stack-restore.js'
import { containerSpec as containerSchema, mountSpec } from '#model/containers/container-spec.js'
import type { Control } from '#model/control.js'
import { CopyLabel } from '#model/data/copy-labels.js'
import { defaultUpdateConfig } from '#model/defaults.js'
import { followLabel } from '#model/images/followed-image.js'
import type { ServiceSpec } from '#model/service.js'
import { emptyChangeRequest, refusedChanges, type ApplyResult, type ChangeRequest } from '#model/stacks/change-plan.js'
import { lifetimeMinMs } from '#model/stacks/stack-lifetime.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { StoredRevision } from '#model/stacks/stack-record.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { TaskState } from '#model/task-state.js'
import type { SimCluster } from '../cluster.js'
import type { SimContainer } from '../engine.js'
import type { SimHost } from '../host.js'
import { digestOf, type Outside } from './outside.js'

/** What the stack needs from the start, so that an operation or an activity is possible. */
export type Need = 'backup' | 'git' | 'images' | 'standby' | 'lifetime'
export type Name = 'db' | 'app' | 'web'
export type Changes = Partial<Record<Name, (spec: ServiceSpec) => ServiceSpec>>

export const stack = 'shop'
export const volume = 'shop_db'
const { healthCheck } = containerSchema.fromJson({ Image: 'app', Healthcheck: { Test: ['CMD', 'true'] } }, '')
const url = 'https://git.invalid/shop.git'
const waitMaxMs = 240_000

/** The stack of the pairs: `db` has the data, activities change `web`, and operations change `app`. */
export class Shop {
  insistsOnSnapshot = false
  /** Called after each event. */
  onEvent: (view: ReadTx) => void = () => undefined
  private lastView: ReadTx | undefined

  constructor(
    readonly cluster: SimCluster,
    readonly outside: Outside,
    readonly needs: readonly Need[],
  ) {}

  /** The last state that a leader has had. */
  get view(): ReadTx {
    const view = this.cluster.leader?.store.view()
    if (view && view.index >= (this.lastView?.index ?? 0)) this.lastView = view
    return must(this.lastView, 'the swarm has had a leader')
  }

  get revisions(): readonly StoredRevision[] {
    return this.view.get('stack', stack)?.revisions ?? []
  }

  get backupId(): string {
    return must(this.view.get('stackBackup', stack)?.last, 'the stack has a backup').id
  }

  /** The host that has the volume, and the other worker. */
  get workers(): [SimHost, SimHost] {
    const nodeId = this.view.list('volumeLocation').find((one) => one.volume === volume)?.nodeId
    const workers = this.cluster.hosts.filter(({ role }) => role === 'worker')
    return workers.toSorted((a, b) => Number(b.name === nodeId) - Number(a.name === nodeId)) as [SimHost, SimHost]
  }

  /** Two revisions have worked afterwards, with a snapshot between them. */
  async setUp(): Promise<void> {
    const { needs } = this
    const earlier = (spec: ServiceSpec) => this.withVersion(spec, 'earlier')
    for (const changes of [{ db: earlier, app: earlier }, {}]) {
      await this.call((control) => this.deploy(control, changes))
      await this.until('a first deployment', () => this.revisions.at(-1)?.outcome === 'completed')
    }
    if (needs.includes('git')) {
      this.outside.git.push(url, 'base', () => this.listSpecs({}))
      // A commit may not ask for a standby copy by itself.
      await this.call((control) =>
        control.changeGrants({ stack, added: [{ kind: 'volume', value: volume }], removed: [] }),
      )
      const blank = { files: [], hostKeys: [], variables: {}, removedVariables: [] }
      await this.call((control) => control.changeSource({ stack, url, ...blank }))
      await this.until('the first commit', () => this.view.get('stackSource', stack)?.head?.state === 'applied')
    }
    if (needs.includes('standby'))
      await this.until('the standby copy', () => this.view.list('volumeStandby').some(({ last }) => last))
    if (needs.includes('backup')) {
      const place = { clusterId: 'cluster', repository: '/backups', credentials: 'RESTIC_PASSWORD=x', key: 'key' }
      await this.call((control) => control.setBackupPlace({ ...place, repositoryId: 'repository' }))
      await this.until('the record of backups', () => this.view.get('stackBackup', stack) !== undefined)
      await this.call((control) => control.requestBackups([stack]))
    }
    await this.until('the end of the set-up', () => this.isAtRest())
  }

  /** Whether nothing goes on in the stack or in a copy of it. */
  isAtRest(): boolean {
    const { view } = this
    const isRestoring = view.list('stackRestore').some(({ phase }) => !hasRestoreEnded(phase))
    return !isRestoring && listActivities(view, { stack }).length === 0
  }

  async deploy(control: Control, changes: Changes, actor?: Actor): Promise<void> {
    const lifetime = this.needs.includes('lifetime') && {
      lifetime: { durationMs: lifetimeMinMs, removesVolumes: false },
    }
    await this.apply(control, { defaults: true, services: this.listSpecs(changes), ...lifetime }, actor)
  }

  async apply(control: Control, request: Partial<ChangeRequest>, actor?: Actor): Promise<void> {
    const whole = { ...emptyChangeRequest(), stack, ...request }
    const { errors } = await control.apply(whole, undefined, actor).catch(this.agreeTo(control, whole, actor))
    if (errors.length > 0) throw refusedChanges(errors)
  }

  /** No snapshot is possible before a recovery has ended, so a person agrees to the plan then. */
  agreeTo(control: Control, request: Partial<ChangeRequest>, actor?: Actor): (thrown: unknown) => Promise<ApplyResult> {
    return async (thrown) => {
      const isRecovering = listActivities(this.view, { stack }, ['recovery']).length > 0
      if (errorCodeOf(thrown) !== 'needs-consent' || !isRecovering || this.insistsOnSnapshot) throw thrown
      const whole = { ...emptyChangeRequest(), ...request }
      return control.apply(whole, (await control.plan(whole, actor)).id, actor)
    }
  }

  switch(control: Control, action: 'stop' | 'start', actor?: Actor, name: Name = 'app'): Promise<void> {
    return control.switchServices({ stack, services: [`shop_${name}`], action }, actor)
  }

  hasLiveTask(name: Name): boolean {
    const { view } = this
    const tasks = view.tasksByService(view.byName('service', `shop_${name}`)?.id ?? '')
    return tasks.some(({ status }) => status.state >= TaskState.assigned && status.state <= TaskState.running)
  }

  async update(control: Control, name: Name, change: (spec: ServiceSpec) => ServiceSpec, actor?: Actor): Promise<void> {
    const { id, meta, spec } = await control.getService(`shop_${name}`)
    await control
      .updateService(id, meta.version, change(spec), false, actor)
      .catch(this.agreeTo(control, { services: [change(spec)] }, actor))
  }

  async push(control: Control, commit: string, changes: Changes): Promise<void> {
    this.outside.git.push(url, commit, () => this.listSpecs(changes))
    await control.syncSource({ stack, force: false })
  }

  async rollBackData(control: Control): Promise<string> {
    const requestOf = (planId: string) => ({ stack, original: stack, at: '', rollback: { revision: 1, planId } })
    const { id } = await control.planRestore(requestOf(''))
    return (await control.restoreStack(requestOf(id))).restoreId
  }

  /** It plans first, as the command does, but also orders a backup that is being restored already. */
  async restore(control: Control, name = stack): Promise<string> {
    const request = { stack: name, original: stack, at: this.backupId }
    await control.planRestore(request)
    return (await control.restoreStack(request)).restoreId
  }

  async fork(control: Control, name: string): Promise<string> {
    return (await control.forkStack({ stack: name, original: stack, http: [], egress: [], env: [] })).restoreId
  }

  async move(control: Control): Promise<string> {
    return (await control.moveVolume({ volume, target: this.workers[1].name })).id
  }

  findRestore(id: string) {
    return this.view.list('stackRestore').find(({ restoreId }) => restoreId === id)
  }

  /** The image has the version as its digest, so that a registry can give it too. */
  withVersion(spec: ServiceSpec, version: string): ServiceSpec {
    const container = must(spec.task.container, 'each service has a container')
    const image = `app:${spec.name}@sha256:${digestOf(version)}`
    return { ...spec, task: { ...spec.task, container: { ...container, image } } }
  }

  runs(name: Name, version: string): boolean {
    return this.cluster.containers.all.some(({ container }) => isOf(container, name, version))
  }

  /** The containers do not become healthy, or do not exit, until `isHeld` says so. */
  holdContainers(isHeld: (container: SimContainer) => boolean): void {
    for (const { engine } of this.cluster.hosts) engine.isHeld = isHeld
  }

  async until(what: string, isDone: () => boolean): Promise<void> {
    await this.cluster.until(
      what,
      waitMaxMs,
      () => this.observe() && isDone(),
      () => this.describeState(),
    )
  }

  pass(timeMs: number): Promise<void> {
    return this.cluster.run(timeMs, () => this.observe() && false)
  }

  /** Makes one attempt. */
  async call<T>(work: (control: Control) => Promise<T>): Promise<T> {
    let isSettled = false
    const result = work(must(this.cluster.leader, 'requests come while there is a leader').control)
    const settle = (): void => void (isSettled = true)
    result.then(settle, settle)
    await this.until('the answer to a request', () => isSettled)
    return result.catch((thrown: unknown) => {
      this.cluster.log.add(`the request is refused: ${messageOf(thrown)}`)
      throw thrown
    })
  }

  async changeLeader(): Promise<void> {
    const { cluster } = this
    cluster.hosts.find(({ manager }) => manager === cluster.leader)?.kill()
    const { index } = this.view
    await this.until('a new leader that has heard of all nodes', () => {
      const view = cluster.leader?.store.view()
      const isBack = ({ name, process }: SimHost): boolean => {
        const node = view?.get('node', name)
        return process !== undefined && node?.status.state === 'ready' && node.meta.version > index
      }
      return cluster.hosts.every(isBack)
    })
  }

  private describeState(): string {
    const { view } = this
    const source = view.get('stackSource', stack)
    const lines = [
      ...listActivities(view, { stack }).map(({ kind }) => `activity ${kind}`),
      ...this.revisions.map(({ number, outcome, message }) => `revision ${number}: ${outcome} ${message}`),
      ...view.list('stackRestore').map(({ kind, id, phase, error }) => `${kind} of ${id}: ${phase} ${error}`),
      ...view.list('backupDrill').map(({ last }) => `test: ${last?.outcome} ${last?.message}`),
      ...(source ? [`commit: ${source.head?.state} ${source.head?.message} ${source.error}`] : []),
    ]
    return lines.map((line) => `\n${line}`).join('')
  }

  private observe(): boolean {
    this.onEvent(this.view)
    return true
  }

  private listSpecs(changes: Changes): ServiceSpec[] {
    return (['db', 'app', 'web'] as const).map((name) => {
      const spec = this.withVersion(this.describeService(name), 'base')
      return changes[name]?.(spec) ?? spec
    })
  }

  private describeService(name: Name): ServiceSpec {
    const copies = this.needs.includes('standby') ? { [CopyLabel.copies]: '2', [CopyLabel.every]: '1m' } : {}
    const mount = {
      Type: 'volume',
      Source: volume,
      Target: '/data',
      VolumeOptions: { Labels: { [stackLabel]: stack, ...copies } },
    }
    const container = containerSpec({
      mounts: name === 'db' ? [mountSpec.fromJson(mount, '')] : [],
      stopGracePeriodNs: 5e8,
      ...(name === 'web' && healthCheck && { healthCheck }),
    })
    const placement = { constraints: ['node.role==worker'], preferences: [], maxReplicas: 0, platforms: [] }
    const isFollowed = name !== 'db' && this.needs.includes('images')
    return serviceSpec(`shop_${name}`, {
      labels: {
        ...(isFollowed && { [followLabel]: 'deploy @every 1m' }),
        // A stack that expires has no backups by default.
        ...(this.needs.includes('lifetime') && { 'skep.backup': '0 3 * * *' }),
      },
      task: taskSpec({ container, placement }),
      update: { ...defaultUpdateConfig, monitorNs: 5e8 },
    })
  }
}

export const isOf = ({ name, body }: SimContainer, service: Name, version: string): boolean =>
  name.startsWith(`shop_${service}.`) && body.Image?.endsWith(digestOf(version)) === true

export const withReplicas =
  (replicas: number) =>
  (spec: ServiceSpec): ServiceSpec => ({
    ...spec,
    mode: { kind: 'replicated', replicas },
  })
