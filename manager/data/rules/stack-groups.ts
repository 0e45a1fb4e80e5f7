import { getOrCreate } from '#base/get-or-create.js'
import type { VolumeUser } from '#model/data/local-volumes.js'
import { dataOf } from '#model/data/task-data.js'
import { volumeLocationId } from '#model/data/volume-location.js'
import { isHelperJob } from '#model/jobs/helper-job.js'
import { oneOffServiceId } from '#model/jobs/one-off.js'
import type { Service } from '#model/service.js'
import { preStartOwnerOf } from '#model/settings/own-labels.js'
import { stackLabel } from '#model/stacks/stack.js'
import {
  findGroups,
  isSingle,
  isSingleOfProject,
  listCopiedServices,
  type Storage,
  type TaskGroup,
} from '#model/stacks/task-groups.js'
import type { ReadTx } from '../../store/store.js'

/** So many records of a volume say whether it is a share. */
const recordsMax = 10

/** The task groups of the stacks in one view of the store. Each stack is read once, when it is first asked for. */
export class StackGroups {
  private readonly services = new Map<string, Service[]>()
  private readonly groups = new Map<string, Map<string, TaskGroup>>()
  private readonly copied = new Map<readonly Service[], Set<string>>()

  constructor(private readonly tx: ReadTx) {}

  /** The service whose rules of placement hold for the task. A helper job has those of its owner. */
  serviceOf({ serviceId }: Pick<VolumeUser, 'serviceId'>): Service | undefined {
    const own = this.tx.get('service', serviceId)
    return own && ownerOfHelper(this.tx, own)
  }

  of(task: Pick<VolumeUser, 'serviceId'>): TaskGroup | undefined {
    const service = this.serviceOf(task)
    if (!service || !(service.spec.defaults || service.spec.task.container?.mounts.length)) return undefined
    const find = (): Map<string, TaskGroup> => readGroups(this.tx, this.servicesBeside(service))
    return getOrCreate(this.groups, service.spec.labels[stackLabel] ?? `service ${service.id}`, find).get(service.id)
  }

  /**
   * The services of the stack that belong on one node: its single replicas and its groups. Without the defaults, those are only
   * this one's group, or all that its standby copy has, because a copy is of one moment only on one node.
   */
  listKeptTogether(service: Service): Service[] {
    const all = this.servicesBeside(service)
    if (service.spec.defaults) return all.filter((one) => isSingleOfProject(one.spec) || this.groupOf(one).length > 0)
    return this.isCopiedWithStack(service) ? all.filter((one) => this.isCopiedWithStack(one)) : this.groupOf(service)
  }

  /** Whether the service's tasks belong on the node of its stack or group. Other tasks are spread. */
  isKeptTogether(service: Service): boolean {
    return isSingleOfProject(service.spec) || this.groupOf(service).length > 0 || this.isCopiedWithStack(service)
  }

  private groupOf({ id }: Service): Service[] {
    return this.of({ serviceId: id })?.services ?? []
  }

  private isCopiedWithStack(service: Service): boolean {
    if (!service.spec.task.container?.mounts.length) return false
    const all = this.servicesBeside(service)
    const ids = getOrCreate(this.copied, all, () => new Set(listCopiedServices(all).map(({ id }) => id)))
    return (isSingle(service.spec) && ids.has(service.id)) || this.groupOf(service).some(({ id }) => ids.has(id))
  }

  /** All services in the stack of this one. One outside a stack is alone. */
  servicesBeside(service: Service): Service[] {
    const stack = service.spec.labels[stackLabel]
    return stack === undefined
      ? [service]
      : getOrCreate(this.services, stack, () => this.tx.servicesInStack(stack).filter(({ spec }) => !isHelperJob(spec)))
  }
}

interface KnownGroups {
  services: readonly Service[]
  /** The answers of `isShare` that the groups rest on. */
  answers: { service: Service; storage: Storage; wasShare: boolean }[]
  groups: Map<string, TaskGroup>
}

/** Loops ask for each task with a new view. The key is the stack's first service, and stored objects never change. */
const knownGroups = new WeakMap<Service, KnownGroups>()

function readGroups(tx: ReadTx, services: readonly Service[]): Map<string, TaskGroup> {
  const [first] = services
  const known = first && knownGroups.get(first)
  const isCurrent =
    known?.services.length === services.length &&
    known.services.every((service, at) => service === services[at]) &&
    known.answers.every(({ service, storage, wasShare }) => isShare(tx, service, storage) === wasShare)
  if (known && isCurrent) return known.groups
  const answers: KnownGroups['answers'] = []
  const groups = findGroups(services, (service, storage) => {
    const wasShare = isShare(tx, service, storage)
    answers.push({ service, storage, wasShare })
    return wasShare
  })
  if (first) knownGroups.set(first, { services, answers, groups })
  return groups
}

/** The service for which a job runs a hook or a user's command. Any other service stands for itself. */
export function ownerOfHelper<S extends Pick<Service, 'spec'>>(tx: ReadTx, service: S): S | Service {
  const ownerId = preStartOwnerOf(service) ?? oneOffServiceId(service.spec)
  return (ownerId === undefined ? undefined : tx.get('service', ownerId)) ?? service
}

/** A volume may have been created as a share. Whether a path leads to its own disk, a node says when it starts a task. */
function isShare(tx: ReadTx, { id }: Service, storage: Storage): boolean {
  if ('volume' in storage)
    return tx
      .byIdPrefix('volumeLocation', volumeLocationId(storage.volume), recordsMax)
      .some(({ kind }) => kind === 'mounted')
  const { target } = storage
  return tx
    .tasksByService(id)
    .some(
      (task) =>
        task.status.container?.data !== undefined &&
        dataOf(task).some((data) => data.target === target && !data.readOnly && ['path', 'remote'].includes(data.kind)),
    )
}
