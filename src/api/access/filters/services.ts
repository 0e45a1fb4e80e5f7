import type { SwarmService, SwarmTask } from '#model/engine-api/extensions.js'
import type { RevisionJson, StackJson } from '#model/stacks/stack-history.js'
import type { UsageJson } from '#model/monitoring/usage.js'
import type { OwnedObjects } from '../backend.js'
import type { Scope } from '../scope.js'
import { filterLabels, filterMessages, filterTexts, pick } from './values.js'
import { revisionWithoutOutput, serviceWithoutOutput, taskWithoutOutput } from './failures.js'

type ServiceSpec = NonNullable<SwarmService['Spec']>
type TaskSpec = NonNullable<SwarmTask['Spec']>

export function filterObjects<T extends OwnedObjects['service' | 'task']>(scope: Scope, objects: T[]): T[] {
  return objects.filter((object) => scope.seesObject(object))
}

export function filterStacks(scope: Scope, stacks: StackJson[]): StackJson[] {
  return stacks.filter(({ Name }) => scope.seesStack(Name)).map((stack) => filterStack(scope, stack))
}

export function filterStack(scope: Scope, whole: StackJson): StackJson {
  const stack = filterCopy(scope, whole)
  return filterHistory(
    scope,
    scope.seesValues ? stack : { ...stack, Revisions: stack.Revisions.map(revisionWithoutOutput) },
  )
}

/** Leaves out the names of the stacks that a copy descends from, unless the user sees them. */
export function filterCopy<T extends Pick<StackJson, 'Copy'>>(scope: Scope, json: T): T {
  if (!json.Copy) return json
  const { Original = '', Project = '', ...rest } = json.Copy
  const names = { ...(scope.seesStack(Original) && { Original }), ...(scope.seesStack(Project) && { Project }) }
  return { ...json, Copy: { ...rest, ...names } }
}

export function filterRevision<T extends Pick<RevisionJson, 'Message' | 'Failure'>>(scope: Scope, revision: T): T {
  return filterHistory(scope, scope.seesValues ? revision : revisionWithoutOutput(revision))
}

/** Takes a stack, one of its revisions, or its source. */
export function filterHistory<T>(scope: Scope, json: T): T {
  return filterTexts(scope, filterMessages(scope, json))
}

/** Takes the usage of services or of tasks. */
export function filterUsage(scope: Scope, usage: UsageJson): UsageJson {
  return { ...usage, Items: usage.Items.filter(({ ID, ServiceID = ID }) => scope.sees('service', ServiceID)) }
}

export function filterService(scope: Scope, whole: SwarmService): SwarmService {
  const service = { ...whole, ...filterMessages(scope, pick(whole, 'UpdateStatus', 'Skep')) }
  if (scope.seesValues) return service
  const { Spec, PreviousSpec, ...state } = serviceWithoutOutput(service)
  return {
    ...filterTexts(scope, state),
    ...(Spec && { Spec: serviceSpecForViewer(scope, Spec) }),
    ...(PreviousSpec && { PreviousSpec: serviceSpecForViewer(scope, PreviousSpec) }),
  }
}

export function filterTask(scope: Scope, whole: SwarmTask): SwarmTask {
  const task = whole.Status?.Err ? { ...whole, ...filterMessages(scope, pick(whole, 'Status', 'Skep')) } : whole
  if (scope.seesValues) return task
  const { Spec = {}, Labels, NetworksAttachments: networks = [], ...state } = taskWithoutOutput(task)
  return {
    ...filterTexts(scope, state),
    Labels: filterLabels(scope, Labels),
    Spec: taskSpecForViewer(scope, Spec),
    NetworksAttachments: networks.map(({ Network, ...attachment }) => ({
      ...attachment,
      Network: { ...pick(Network, 'ID'), Spec: pick(Network?.Spec, 'Name') },
    })),
  }
}

function serviceSpecForViewer(scope: Scope, spec: ServiceSpec): ServiceSpec {
  return {
    ...pick(spec, 'Name', 'Mode', 'UpdateConfig', 'RollbackConfig', 'EndpointSpec'),
    Labels: filterLabels(scope, spec.Labels),
    TaskTemplate: taskSpecForViewer(scope, spec.TaskTemplate ?? {}),
    ...(spec.Skep && { Skep: pick(spec.Skep, 'DependsOn') }),
  }
}

/** Compose files fill variables into commands, health checks, hooks and the options of drivers too. */
function taskSpecForViewer(scope: Scope, spec: TaskSpec): TaskSpec {
  const { ContainerSpec: container, Networks: networks } = spec
  const mounts = container?.Mounts?.map((mount) => pick(mount, 'Type', 'Source', 'Target', 'ReadOnly'))
  return {
    ...pick(spec, 'Resources', 'RestartPolicy', 'Placement', 'ForceUpdate', 'Runtime'),
    ...(networks && { Networks: networks.map((network) => pick(network, 'Target', 'Aliases')) }),
    ContainerSpec: {
      ...pick(container, 'Image', 'User', 'TTY', 'ReadOnly', 'Init', 'StopGracePeriod', 'Secrets', 'Configs'),
      Labels: filterLabels(scope, container?.Labels),
      ...(mounts && { Mounts: mounts }),
    },
  }
}
