import type { ContainerSpec } from '#model/containers/container-spec.js'
import { isScheduleLabel } from '#model/jobs/job-schedule.js'
import { taskSpecsEqual } from '#model/schema/equality.js'
import { isSameImageName } from '#model/images/pinned-image.js'
import type { PreStartHook, Service, ServiceSpec, TaskSpec } from '#model/service.js'
import { PreStartLabel, preStartJobName, preStartOwnerOf } from '#model/settings/own-labels.js'
import { isInherited } from '#model/settings/settings.js'
import type { Task } from '#model/task.js'
import { TaskState, isFailure } from '#model/task-state.js'
import { loginFor } from '#model/images/registry-login.js'
import { groupBySlot } from '../slots.js'

const { owner: ownerLabel, version: versionLabel, hook: hookLabel } = PreStartLabel

/** The number of the hook that a job runs. Undefined if it is for another version of the service. */
export function hookOf(job: Service, service: Service): number | undefined {
  const { [versionLabel]: version, [hookLabel]: hook } = job.spec.labels
  return preStartOwnerOf(job) === service.id && version === String(service.specVersion) ? Number(hook) : undefined
}

/**
 * The job with the label of the service's version, if it is from an earlier one that has asked for the same run, as before
 * a scaling. A job that has failed is not taken over, so that another deployment tries again.
 */
export function takeOverJob(job: Service, service: Service, tasks: readonly Task[]): ServiceSpec | undefined {
  const hook = service.spec.before?.preStart[Number(job.spec.labels[hookLabel])]
  if (!hook || preStartOwnerOf(job) !== service.id || hookOf(job, service) !== undefined) return undefined
  const wanted = commandTask(service.spec.task, hook)
  if (tasks.length === 0 || outcomeOf(job, tasks).failed) return undefined
  if (!tasks.every(({ spec }) => taskSpecsEqual(spec, wanted))) return undefined
  return { ...job.spec, labels: { ...job.spec.labels, [versionLabel]: String(service.specVersion) } }
}

/** The service's pinned image does not hold for a hook with another image. */
function withImage(container: ContainerSpec, { image, fixedImage }: PreStartHook): ContainerSpec {
  if (image === '') return container
  if (isSameImageName(image, container.image)) return { ...container, image }
  const { fixedImage: _pin, registryAuth: _login, ...others } = container
  const registryAuth = loginFor(container, image)
  return {
    ...others,
    image,
    ...(fixedImage && { fixedImage, pullPolicy: '' }),
    ...(registryAuth !== undefined && { registryAuth }),
  }
}

/** A job with the settings of the service's tasks, and the command of one hook. */
export function jobSpec(service: Service, hook: PreStartHook, index: number): ServiceSpec {
  const { spec } = service
  const runs = hook.perReplica && spec.mode.kind === 'replicated' ? Math.max(1, spec.mode.replicas) : 1
  return {
    name: preStartJobName(service),
    labels: {
      ...Object.fromEntries(Object.entries(spec.labels).filter(([key]) => isInherited(key) && !isScheduleLabel(key))),
      [ownerLabel]: service.id,
      [versionLabel]: String(service.specVersion),
      [hookLabel]: String(index),
    },
    task: commandTask(spec.task, hook),
    mode: { kind: 'replicatedJob', maxConcurrent: 1, totalCompletions: runs },
    networks: [],
  }
}

/** A task with the settings of a service's tasks, which runs the hook's command once. */
export function commandTask(spec: TaskSpec, hook: PreStartHook): TaskSpec {
  const { container, placement, restart: _, ...task } = spec
  return {
    ...task,
    ...jobResources(spec),
    ...(container && {
      container: {
        ...withImage(container, hook),
        args: hook.command.length > 0 ? hook.command : container.args,
        env: [...container.env, ...hook.env],
        user: hook.user || container.user,
        dir: hook.dir || container.dir,
        ...(hook.privileged && { privileged: true }),
        healthCheck: { ...noHealthCheck },
        postStart: [],
        preStop: [],
      },
    }),
    ...(placement && { placement: { ...placement, maxReplicas: 0 } }),
    restart: { condition: 'none', maxAttempts: 0, windowNs: 0 },
    // The service's own tasks have its names and addresses.
    networks: task.networks.map(({ target, driverOptions }) => ({
      target,
      driverOptions,
      aliases: [],
      addresses: [],
    })),
  }
}

/**
 * Leaves out reservations of the devices that the job names. The old tasks keep theirs until the job has ended, so the
 * job would wait for ever.
 */
function jobResources({ container, resources }: TaskSpec): Pick<TaskSpec, 'resources'> {
  if (!resources?.reservations) return {}
  const names = new Set(container?.deviceRequests.flatMap(({ deviceIds }) => deviceIds))
  const generic = resources.reservations.generic.filter(({ value }) => value === undefined || !names.has(value))
  return { resources: { ...resources, reservations: { ...resources.reservations, generic } } }
}

const noHealthCheck = {
  test: ['NONE'],
  intervalNs: 0,
  timeoutNs: 0,
  startPeriodNs: 0,
  startIntervalNs: 0,
  retries: 0,
}

/** Whether a job has ended, and the task that failed if one did. */
export function outcomeOf(job: Service, tasks: readonly Task[]): { done: boolean; failed?: Task } {
  const failed = tasks.find(({ status }) => isFailure(status.state))
  // A task may complete on a node that is down, and its replacement too.
  const completed = groupBySlot(
    job,
    tasks.filter(({ status }) => status.state === TaskState.complete),
  ).size
  const wanted = job.spec.mode.kind === 'replicatedJob' ? job.spec.mode.totalCompletions : 1
  return { done: completed >= wanted, ...(failed && { failed }) }
}
