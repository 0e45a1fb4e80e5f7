import { invalid, StatusError } from '#base/errors.js'
import { parseConstraints } from '#model/services/constraint.js'
import {
  EndpointMode,
  FailureAction,
  isJobMode,
  Protocol,
  PublishMode,
  type PortConfig,
  RestartCondition,
  UpdateOrder,
  type EndpointSpec,
  type RestartPolicy,
  type ServiceMode,
  type ServiceSpec,
  type TaskSpec,
  type UpdateConfig,
} from '#model/service.js'
import { validateAnnotations, validateChoice, validateWhole } from './annotations-validate.js'
import { forEach, once, type Check, type FormCheck } from './check.js'
import { containerChecks } from './container-validate.js'
import { validateResources } from './resources-validate.js'
import { checkSharedNamespaces } from './shared-namespaces.js'
import { portName, portsClash } from '#model/networks/port-access.js'

/** The most tasks that one service may have. */
const replicasMax = 100_000
const portMax = 65_535

/** No update can correct a service's name, so only a new one is checked. */
export const checkName: Check = once((spec, { present }) => {
  if (spec.name !== present?.spec.name) validateAnnotations(spec)
})

/** The checks of a service's spec by itself, as in SwarmKit's control API. */
export const serviceChecks: readonly FormCheck[] = [
  once(({ task }) => validateRuntime(task)),
  once(({ task }) => task.resources && validateResources(task.resources)),
  once(({ task }) => task.restart && validateRestart(task.restart)),
  forEach(
    ({ task }) => task.placement?.constraints,
    (constraint) => parseConstraints([constraint]),
  ),
  once(({ task }) => task.placement && validateWhole('max replicas per node', task.placement.maxReplicas, 0)),
  ...containerChecks,
  checkSharedNamespaces,
  once(({ mode }) => validateMode(mode)),
  once(validateForMode),
  once(({ update }) => update && validateUpdate('update', update)),
  once(({ rollback }) => rollback && validateUpdate('rollback', rollback)),
  once(({ endpoint }) => endpoint && validateEndpoint(endpoint)),
]

function validateRuntime(task: TaskSpec): void {
  if (task.runtime !== '' && task.runtime !== 'container') {
    throw new StatusError('unsupported', `the runtime "${task.runtime}" is not supported for services: use containers`)
  }
  if (!task.container) throw invalid('TaskSpec: missing runtime')
}

function validateForMode({ mode, task, update, rollback }: ServiceSpec): void {
  if (isJobMode(mode) && (update || rollback))
    throw invalid('update and rollback configuration is not supported for jobs: leave it out')
  if ((mode.kind === 'global' || mode.kind === 'globalJob') && task.placement && task.placement.maxReplicas > 0) {
    throw invalid(
      'replicas-max-per-node can only be used with replicated or replicated-job mode: a global service has one task a node',
    )
  }
}

function validateRestart(policy: RestartPolicy): void {
  validateChoice('restart condition', policy.condition, RestartCondition)
  if (policy.delayNs !== undefined && !(policy.delayNs >= 0))
    throw invalid('TaskSpec: restart-delay cannot be negative')
  if (!(policy.windowNs >= 0)) throw invalid('TaskSpec: restart-window cannot be negative')
  validateWhole('restart-max-attempts', policy.maxAttempts, 0)
}

function validateMode(mode: ServiceMode): void {
  switch (mode.kind) {
    case 'replicated':
      return validateWhole('number of replicas', mode.replicas, 0, replicasMax)
    case 'replicatedJob':
      validateWhole('maximum of concurrent tasks', mode.maxConcurrent, 0, replicasMax)
      return validateWhole('number of completions', mode.totalCompletions, 0, replicasMax)
    case 'global':
    case 'globalJob':
  }
}

function validateUpdate(which: 'update' | 'rollback', config: UpdateConfig): void {
  validateWhole(`${which}-parallelism`, config.parallelism, 0)
  if (!(config.delayNs >= 0)) throw invalid(`TaskSpec: ${which}-delay cannot be negative`)
  if (config.monitorNs !== undefined && !(config.monitorNs >= 0))
    throw invalid(`TaskSpec: ${which}-monitor cannot be negative`)
  if (!(config.maxFailureRatio >= 0 && config.maxFailureRatio <= 1)) {
    throw invalid(`TaskSpec: ${which}-maxfailureratio cannot be less than 0 or bigger than 1`)
  }
  validateChoice(`${which} failure action`, config.failureAction, FailureAction)
  if (which === 'rollback' && config.failureAction === 'rollback') {
    throw invalid('unrecognized rollback failure action rollback: a rollback that fails can only pause or continue')
  }
  validateChoice(`${which} order`, config.order, UpdateOrder)
}

const addressesPerPortMax = 64

function validateEndpoint({ mode, ports }: EndpointSpec): void {
  validateChoice('endpoint mode', mode, EndpointMode)
  const published = new Map<string, PortConfig[]>()
  for (const port of ports) {
    validateChoice('protocol of a port', port.protocol, Protocol)
    validateChoice('publish mode of a port', port.publishMode, PublishMode)
    validateWhole('target port', port.targetPort, 1, portMax)
    validateWhole('published port', port.publishedPort, 0, portMax)
    if (mode === EndpointMode.dnsrr && port.publishMode === PublishMode.ingress) {
      throw invalid("EndpointSpec: port published with ingress mode can't be used with dnsrr mode")
    }
    if (port.publishedPort === 0) continue
    const key = `${port.publishedPort}/${port.protocol}`
    const alike = published.get(key) ?? []
    const other = alike.find((one) => portsClash(one, port))
    if (other && (other.access ?? port.access))
      throw invalid(
        `the ports ${portName(other)} and ${portName(port)} overlap: give each its own address, or remove one`,
      )
    if (other) throw invalid(`EndpointSpec: duplicate published ports provided: ${key}`)
    if (alike.length >= addressesPerPortMax)
      throw invalid(`port ${key} can have at most ${addressesPerPortMax} addresses`)
    published.set(key, [...alike, port])
  }
}
