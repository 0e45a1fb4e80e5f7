import { must } from '#base/assert.js'
import { delay } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import { describeNodeMembers } from '#manager/data/moves/member-warnings.js'
import type { MountSpec } from '#model/containers/container-spec.js'
import type { Control } from '#model/control.js'
import type { PathState } from '#model/data/path-gap.js'
import { byCreation, type VolumeMove } from '#model/data/volume-move.js'
import type { MoveStep } from '#model/data/volume-move-steps.js'
import type { NodeSpec, NodeState } from '#model/node.js'
import { questions } from '#model/questions/questions.js'
import type { Service, ServiceSpec } from '#model/service.js'
import type { Task } from '#model/task.js'
import { inJson } from '#test/support/cluster/asked-nodes.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { controlFixture } from '../control/fixture.js'

export type Settings = Partial<Pick<ServiceSpec, 'labels' | 'mode' | 'update'>> & { on?: string; image?: string }

const options = { propagation: '', nonRecursive: false, readOnlyNonRecursive: false, readOnlyForceRecursive: false }
export const volumeMount = (source: string): MountSpec => ({
  type: 'volume',
  source,
  target: `/${source}`,
  readOnly: false,
  consistency: '',
})
export function bindMount(source: string, { readOnly = false, isCreated = false, target = '' } = {}): MountSpec {
  const bind = { ...options, createMountpoint: isCreated } as NonNullable<MountSpec['bind']>
  return { type: 'bind', source, target: target || `/mnt${source}`, readOnly, consistency: '', bind }
}
export const replicas = (count: number): Settings => ({ mode: { kind: 'replicated', replicas: count } })

export function specOf(
  name: string,
  mounts: MountSpec[],
  { on, image = 'app:1', ...over }: Settings = {},
): ServiceSpec {
  const placement = { constraints: on ? [`node.id==${on}`] : [], preferences: [], maxReplicas: 0, platforms: [] }
  return serviceSpec(name, { ...over, task: taskSpec({ container: containerSpec({ image, mounts }), placement }) })
}

/** A leader with the nodes `n1` to `n3`, which answer about their paths and do the steps of moves at once. */
export class PathsFixture implements AsyncDisposable {
  readonly control: Control
  /** The keys are `NODE:PATH`. Other paths are missing. */
  readonly paths = new Map<string, PathState>()
  /** Nodes that do not answer about their paths. */
  readonly silent = new Set<string>()
  readonly askedPaths: string[] = []
  /** `n1:/srv/db` for each directory whose tasks wait for its disk. */
  readonly unmounted = new Set<string>()
  /** `n1 copyDirectory last` for each step. */
  readonly steps: string[] = []
  /** A step may throw here, or return false to go on. */
  onStep: (name: string, step: MoveStep) => boolean | void = () => undefined

  private constructor(readonly manager: TestManager) {
    manager.leaveOut('volume location checker')
    manager.agent.container.containerId = 'c1'
    manager.askNode = inJson((nodeId, kind, body) => this.answer(nodeId, kind, body))
    this.control = controlFixture(Object.assign({}, manager, { cluster: manager.raft }), {
      askNode: manager.askNode,
    }).control
  }

  static async start(): Promise<PathsFixture> {
    return new PathsFixture(await TestManager.lead(3))
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.manager[Symbol.asyncDispose]()
  }

  get moves(): VolumeMove[] {
    return this.manager.store.view().list('volumeMove').sort(byCreation)
  }

  give(path: string, states: Record<string, PathState>): void {
    for (const [nodeId, state] of Object.entries(states)) this.paths.set(`${nodeId}:${path}`, state)
  }

  /** Nodes report the first mount of each task as a directory on their own disk. */
  reportDirectories(): void {
    this.manager.agent.container.data = { imageVolumes: [], directoryMounts: [0] }
  }

  service(name: string): Service {
    return must(this.manager.store.view().byName('service', name), `${name} exists`)
  }

  running(name: string): Task[] {
    return this.manager.running(this.service(name).id)
  }

  nodesOf(name: string): string[] {
    return this.running(name)
      .map(({ nodeId }) => nodeId)
      .sort()
  }

  held(nodeId = 'n1'): string {
    return (describeNodeMembers(this.manager.store.view(), nodeId).Held ?? []).join('\n')
  }

  settle(ms = 24_000): Promise<void> {
    return this.manager.pass(ms, 2_000)
  }

  async put(name: string, mounts: MountSpec[], settings?: Settings): Promise<string> {
    const [old, spec] = [this.manager.store.view().byName('service', name), specOf(name, mounts, settings)]
    const { warnings = [] } = await (old
      ? this.control.updateService(old.id, old.meta.version, spec, false)
      : this.control.createService(spec))
    await this.settle()
    return warnings.join('\n')
  }

  /** Creates the service on `n1`, and leaves it without a constraint. */
  async startOnFirst(name: string, mounts: MountSpec[], settings?: Settings): Promise<void> {
    await this.put(name, mounts, { ...settings, on: 'n1' })
    await this.put(name, mounts, settings)
  }

  async setAvailability(id: string, availability: NodeSpec['availability']): Promise<void> {
    const { meta, spec } = await this.control.getNode(id)
    await this.control.updateNode(id, meta.version, { ...spec, availability })
    await this.settle()
  }

  async setState(id: string, state: NodeState): Promise<void> {
    await this.manager.setNode(id, (node) => ({ ...node, status: { ...node.status, state } }))
  }

  async replaceLeader(): Promise<void> {
    await this.manager.stop()
    this.manager.start()
    await this.settle()
  }

  private async answer(nodeId: string, kind: string, body: unknown): Promise<unknown> {
    if (kind === questions.pathStates.kind && !this.silent.has(nodeId)) {
      this.askedPaths.push(...(body as string[]))
      return (body as string[]).map((path) => this.paths.get(`${nodeId}:${path}`) ?? 'missing')
    }
    if (kind === questions.confirmDirectory.kind) return this.unmounted.delete(`${nodeId}:${body as string}`)
    if (kind === questions.moveImage.kind) return {}
    if (kind === questions.volumeStandby.kind) return delay(this.manager.clock, 1_000).then(() => ({ isDone: false }))
    if (kind !== questions.volumeMove.kind) throw unavailable('it does not answer')
    const step = body as MoveStep
    const name = `${nodeId} ${step.step}${'pass' in step ? ` ${step.pass}` : ''}`
    if (this.onStep(name, step) === false) return delay(this.manager.clock, 1_000).then(() => ({ isDone: false }))
    this.steps.push(name)
    return { isDone: true, totalBytes: 1_000 }
  }
}
