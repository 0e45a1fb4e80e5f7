import { posix } from 'node:path'
import type { Logger } from '#base/log.js'
import { isLocalVolumeMount } from '#model/data/local-volumes.js'
import type { ContainerInspectResponse, Mount } from '#model/engine-api/container.js'
import { fillIn, taskTemplateValues, type TemplateNode } from '#model/services/task-template-values.js'
import type { ContainerData, Task } from '#model/task.js'
import type { Failure } from '#model/monitoring/failure.js'
import type { ContainerDataFinder } from './container-data.js'
import { TaskError, TemporaryError } from './controller.js'
import type { HostBinds } from './host-binds.js'
import type { DefaultVolumes } from './default-volumes.js'

export interface LocalDataDeps {
  /** Without it, tasks get their binds as their specs have them. */
  hostBinds?: HostBinds
  /** Why the task would lack the data of a local volume on this node. Undefined if nothing says so. */
  volumeProblem?: (task: Task) => string | undefined
  /** Why the task has to wait for a local volume. Undefined if it may start. */
  volumeObstacle?: (task: Task, nodeName: string) => Promise<Failure | undefined>
  /** The path that this node gives the task for the source of a bind mount. */
  bindSource?: (task: Task, source: string) => string
  /** The volumes that the task gets in place of empty anonymous ones, because it comes from another engine. */
  carriedVolumes?: (task: Task) => { Path: string; Name: string }[]
  /** Without it, bind mounts are not examined. */
  data?: ContainerDataFinder
  /** Without it, anonymous volumes keep their names, and no volume follows its image. */
  defaultVolumes?: DefaultVolumes
}

/** The steps in the life of one task that concern its data on this node. */
export class LocalData {
  /** The mounts of a container do not change, so they are examined once. */
  private examined: Promise<ContainerData | undefined> | undefined
  /** See `ContainerStatus.hasUnwrittenVolumes`. */
  private isUnwritten = false

  constructor(private readonly deps: LocalDataDeps & { log: Logger; node: () => TemplateNode }) {}

  /** Also throws `TaskError` if the data is on another node. */
  async checkBeforeCreate(task: Task): Promise<void> {
    await this.checkBeforeStart(task)
    const problem = this.deps.volumeProblem?.(task)
    if (problem !== undefined) throw new TaskError(problem)
  }

  /** The managers may have named the volumes of a task that has started. */
  update(task: Task): void {
    if (task.status.container === undefined) return
    this.deps.defaultVolumes
      ?.adopt(task)
      .catch((err: unknown) => this.deps.log.warn('cannot name the volumes of a task', { task: task.id, err }))
  }

  /** Also readies the task's default volumes. Throws `TemporaryError` while the task has to wait for a volume. */
  async checkBeforeStart(task: Task): Promise<void> {
    await this.deps.defaultVolumes?.adopt(task)
    const node = this.deps.node()
    const obstacle = await this.deps.volumeObstacle?.(withNodeVolumeNames(task, node), node.hostname)
    if (obstacle !== undefined) throw new TemporaryError(obstacle)
    await this.deps.defaultVolumes?.prepareStart(task)
  }

  /** Changes the mounts of a new container to what this node has for them. */
  async resolveMounts(task: Task, mounts: Mount[]): Promise<void> {
    const { bindSource, carriedVolumes } = this.deps
    for (const mount of mounts)
      if (mount.Type === 'bind' && bindSource) mount.Source = bindSource(task, mount.Source ?? '')
    for (const { Path: path, Name: name } of carriedVolumes?.(task) ?? []) {
      if (await this.deps.defaultVolumes?.takeCarried(task, path, name)) continue
      const own = mounts.find(({ Target = '' }) => posix.resolve('/', Target) === path)
      if (!own) mounts.push({ Type: 'volume', Source: name, Target: path })
      else if (own.Type === 'volume' && !own.Source) own.Source = name
    }
    await this.deps.defaultVolumes?.hideOtherCode(task, mounts, this.deps.node())
  }

  /** Calls `changed` whenever `hasUnwrittenVolumes` has another answer, until the signal is aborted. */
  watchWrites(task: Task, containerId: string, changed: () => void, signal: AbortSignal): void {
    const onChange = (isUnwritten: boolean): void => {
      if (isUnwritten === this.isUnwritten) return
      this.isUnwritten = isUnwritten
      changed()
    }
    // What an earlier daemon has reported is not known any more.
    if (task.status.container?.hasUnwrittenVolumes && !this.isUnwritten) changed()
    this.deps.defaultVolumes?.watchWrites(task, containerId, onChange, signal).catch((err: unknown) => {
      if (signal.aborted) return
      onChange(false)
      this.deps.log.debug('cannot tell whether a task writes to its volumes', { task: task.id, err })
    })
  }

  /** A program may save its data only when it stops, so the volumes of one that has ended get a last look. */
  async hasUnwrittenVolumes(task: Task, { Id: id = '', State: state }: ContainerInspectResponse): Promise<boolean> {
    if (state?.Running || !this.isUnwritten) return this.isUnwritten
    return (await this.deps.defaultVolumes?.areUnwritten(task, id).catch(() => false)) === true
  }

  async examine(task: Task, container: ContainerInspectResponse): Promise<ContainerData | undefined> {
    const { data, node, log } = this.deps
    this.examined ??= data?.examine(task, node(), container).catch((err: unknown) => {
      log.warn('cannot examine the bind mounts of a task', { task: task.id, err })
      return undefined
    })
    return this.examined
  }
}

/** A volume such as `data-{{.Node.Hostname}}` ties no task to a node, but on its node it outlives the tasks. */
function withNodeVolumeNames(task: Task, node: TemplateNode): Task {
  const { container } = task.spec
  if (!container) return task
  const mounts = container.mounts.map((mount) =>
    isLocalVolumeMount(mount) && mount.source.includes('.Node.')
      ? { ...mount, source: fillIn(mount.source, taskTemplateValues(task, node)) }
      : mount,
  )
  return { ...task, spec: { ...task.spec, container: { ...container, mounts } } }
}
