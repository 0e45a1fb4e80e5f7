import { invalid } from '#base/errors.js'
import type { Service } from '#compose/specification.js'
import type { ServiceSpec, TaskSpec } from '#model/engine-api/swarm.js'
import { platformConstraints } from '#model/images/platform.js'
import { devicesOf } from '../compose/common-fields.js'
import { reservedDevices } from '../options/device.js'
import { defined, nonEmpty } from '../compose/defined.js'

/** The settings in the `deploy` section of a service, and in the keys that older files have for them. */
export interface DeploySettings {
  labels: Record<string, string>
  mode: NonNullable<ServiceSpec['Mode']>
  endpointMode: 'vip' | 'dnsrr' | undefined
  update: ServiceSpec['UpdateConfig']
  rollback: ServiceSpec['RollbackConfig']
  /** Restart policy, resources and placement. */
  task: TaskSpec
}

type Deploy = NonNullable<Service['deploy']>

/** `runsToEnd`: others wait until the service has completed. Throws `invalid` with the place. */
export function deploySettings(key: string, service: Service, runsToEnd: boolean): DeploySettings {
  const { deploy = {} } = service
  const { placement = {} } = deploy
  const keyPath = `services.${key}.deploy`
  return {
    labels: deploy.labels ?? {},
    mode: modeOf(keyPath, deploy, service.scale),
    endpointMode: oneOf(`${keyPath}.endpoint_mode`, deploy.endpoint_mode, ['vip', 'dnsrr'] as const),
    update: rollout(`${keyPath}.update_config`, deploy.update_config),
    rollback: rollout(`${keyPath}.rollback_config`, deploy.rollback_config),
    task: {
      Placement: defined({
        Constraints: nonEmpty([
          ...(placement.constraints ?? []),
          ...(service.platform === undefined ? [] : platformConstraints(service.platform)),
        ]),
        Preferences: nonEmpty(
          placement.preferences?.map(({ spread = '' }) => ({ Spread: { SpreadDescriptor: spread } })),
        ),
        MaxReplicas: placement.max_replicas_per_node,
      }),
      Resources: resources(service),
      ...defined({ RestartPolicy: restartPolicy(key, service, runsToEnd) }),
    },
  }
}

function oneOf<T extends string>(keyPath: string, value: string | undefined, words: readonly T[]): T | undefined {
  const word = words.find((one) => one === value)
  if (value !== undefined && word === undefined)
    throw invalid(`${keyPath} must be one of the following: ${words.map((one) => JSON.stringify(one)).join(', ')}`)
  return word
}

function modeOf(keyPath: string, deploy: Deploy, scale: number | undefined): NonNullable<ServiceSpec['Mode']> {
  const replicas = deploy.replicas ?? scale
  const mode =
    oneOf(`${keyPath}.mode`, deploy.mode, ['replicated', 'global', 'replicated-job', 'global-job'] as const) ??
    'replicated'
  if (replicas !== undefined && replicas < 0) throw invalid(`${keyPath}.replicas must be an integer from 0`)
  if (replicas !== undefined && (mode === 'global' || mode === 'global-job'))
    throw invalid(
      `${keyPath}.replicas must be left out: replicas can only be used with replicated or replicated-job mode`,
    )
  switch (mode) {
    case 'replicated':
      return { Replicated: { Replicas: replicas ?? 1 } }
    case 'replicated-job':
      return { ReplicatedJob: { MaxConcurrent: replicas ?? 1, TotalCompletions: replicas ?? 1 } }
    case 'global':
      return { Global: {} }
    case 'global-job':
      return { GlobalJob: {} }
  }
}

function rollout(keyPath: string, config: Deploy['update_config']): ServiceSpec['UpdateConfig'] {
  if (!config) return undefined
  return {
    // One at a time by default. The API reads a missing number as all at once.
    Parallelism: config.parallelism ?? 1,
    ...defined({
      Delay: config.delay,
      FailureAction: oneOf(`${keyPath}.failure_action`, config.failure_action, [
        'continue',
        'pause',
        'rollback',
      ] as const),
      Monitor: config.monitor,
      MaxFailureRatio: config.max_failure_ratio,
      Order: config.order,
    }),
  }
}

/** The values of `restart` that Compose accepts. YAML may turn an unquoted `yes` or `no` into `true` or `false`. */
const restartForm = /^(?:|no|none|false|always|any|true|unless-stopped|on-failure)(?::\d+)?$/

/** `deploy.restart_policy`, or `restart`. Without either, a migration runs once, as in Compose. See also `setRestartRule`. */
function restartPolicy(key: string, { deploy, restart }: Service, runsToEnd: boolean): TaskSpec['RestartPolicy'] {
  const policy = deploy?.restart_policy
  if (policy)
    return defined({
      Condition: oneOf(`services.${key}.deploy.restart_policy.condition`, policy.condition, [
        'none',
        'on-failure',
        'any',
      ] as const),
      Delay: policy.delay,
      MaxAttempts: policy.max_attempts,
      Window: policy.window,
    })
  if (restart === undefined && runsToEnd) return { Condition: 'none' }
  if (!restartForm.test(restart ?? ''))
    throw invalid(`services.${key}.restart must be "no", always, unless-stopped, on-failure or on-failure:ATTEMPTS`)
  const [word, attempts] = restart?.split(':') ?? []
  if (word === 'no' || word === 'none' || word === 'false') return { Condition: 'none' }
  if (word !== 'on-failure') return undefined
  return { Condition: 'on-failure', ...(attempts !== undefined && { MaxAttempts: Number(attempts) }) }
}

function resources(service: Service): NonNullable<TaskSpec['Resources']> {
  const { limits, reservations } = service.deploy?.resources ?? {}
  const limited = defined({
    NanoCPUs: nanoCpus(limits?.cpus ?? service.cpus),
    MemoryBytes: limits?.memory ?? service.mem_limit,
    Pids: limits?.pids ?? service.pids_limit,
  })
  const reserved = defined({
    NanoCPUs: nanoCpus(reservations?.cpus),
    MemoryBytes: reservations?.memory ?? service.mem_reservation,
    GenericResources: nonEmpty([
      ...(reservations?.generic_resources ?? []).map(({ discrete_resource_spec: { kind = '', value = 0 } = {} }) => ({
        DiscreteResourceSpec: { Kind: kind, Value: value },
      })),
      // Tasks share the devices in `devices`, so nothing is reserved for them.
      ...reservedDevices(devicesOf({ ...service, devices: [] }).DeviceRequests),
    ]),
  })
  return {
    ...((limits || Object.keys(limited).length > 0) && { Limits: limited }),
    ...defined({ SwapBytes: swapBytes(service, limited.MemoryBytes), MemorySwappiness: service.mem_swappiness }),
    ...((reservations || Object.keys(reserved).length > 0) && { Reservations: reserved }),
  }
}

/** `memswap_limit` is for memory and swap together. */
function swapBytes({ memswap_limit: total }: Service, memory = 0): number | undefined {
  if (total === undefined || total === 0) return undefined
  if (total === -1) return -1
  if (memory === 0) throw invalid('memswap_limit needs a memory limit: set mem_limit too')
  if (total < memory)
    throw invalid(`memswap_limit ${total} is less than mem_limit ${memory}. It limits memory plus swap`)
  return total - memory
}

function nanoCpus(cpus: number | undefined): number | undefined {
  return cpus === undefined ? undefined : Math.round(cpus * 1e9)
}
