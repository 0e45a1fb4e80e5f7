import type { SwarmService, SwarmTask } from '#model/engine-api/extensions.js'
import type { LabHost } from '../../lab/lab-host.js'
import { eventually } from '../../support/eventually.js'

/** The flags of a daemon that `swarmAnswers` asks. */
export const daemonFlags = ['--node-generic-resource', 'ssd=2']

/** The newest version that Docker 20.10 serves. */
const version = '/v1.41'

export async function call<T>(host: LabHost, method: string, path: string, body?: unknown): Promise<T> {
  const answer = await host.api(method, path.startsWith('/skep/') ? path : version + path, body)
  if (answer.status >= 400) throw new Error(`${method} ${path}: ${answer.body}`)
  return JSON.parse(answer.body) as T
}

export async function tasksOf(host: LabHost, service: string): Promise<SwarmTask[]> {
  const filters = encodeURIComponent(JSON.stringify({ service: { [service]: true } }))
  const tasks = await call<SwarmTask[]>(host, 'GET', `/tasks?filters=${filters}`)
  return tasks.sort((a, b) => Date.parse(a.CreatedAt ?? '') - Date.parse(b.CreatedAt ?? ''))
}

const container = (more: object = {}): object => ({ Image: 'busybox:latest', Args: ['sleep', '1000'], ...more })
const once = { Condition: 'none' }
const ssd = [{ DiscreteResourceSpec: { Kind: 'ssd', Value: 1 } }]
const file = { Name: 'file', UID: '0', GID: '0', Mode: 0o400 }

/** A service with every field set, for which there is no node. */
const fullSpec = (secretId: string, configId: string): object => ({
  Labels: { a: 'b' },
  TaskTemplate: {
    ContainerSpec: container({
      Labels: { c: 'd' },
      Command: ['env'],
      Hostname: 'h',
      Env: ['A=1'],
      Dir: '/tmp',
      User: '0',
      Groups: ['0'],
      Init: false,
      StopSignal: 'SIGINT',
      TTY: true,
      OpenStdin: true,
      ReadOnly: true,
      StopGracePeriod: 1e9,
      Privileges: { CredentialSpec: { File: 'f' }, SELinuxContext: { User: 'u' } },
      Mounts: [
        {
          Type: 'volume',
          Source: 'data',
          Target: '/v',
          ReadOnly: true,
          VolumeOptions: { NoCopy: true, Labels: { e: 'f' }, DriverConfig: { Name: 'local', Options: { o: 'x' } } },
        },
        { Type: 'bind', Source: '/tmp', Target: '/b', BindOptions: { Propagation: 'rslave', NonRecursive: true } },
        { Type: 'tmpfs', Target: '/t', TmpfsOptions: { SizeBytes: 1e6, Mode: 0o700 } },
      ],
      Healthcheck: { Test: ['CMD', 'true'], Interval: 1e9, Timeout: 1e9, Retries: 2, StartPeriod: 1e9 },
      Hosts: ['10.0.0.1 db'],
      DNSConfig: { Nameservers: ['10.0.0.2'], Search: ['x'], Options: ['ndots:1'] },
      Secrets: [{ File: file, SecretID: secretId, SecretName: 'key' }],
      Configs: [{ File: file, ConfigID: configId, ConfigName: 'conf' }],
      Isolation: 'default',
      Sysctls: { 'net.core.somaxconn': '100' },
      CapabilityAdd: ['CAP_NET_ADMIN'],
      CapabilityDrop: ['CAP_CHOWN'],
      Ulimits: [{ Name: 'nofile', Soft: 100, Hard: 200 }],
    }),
    Resources: {
      Limits: { NanoCPUs: 1e9, MemoryBytes: 1e8, Pids: 50 },
      Reservations: { NanoCPUs: 1e8, MemoryBytes: 1e7, GenericResources: ssd },
    },
    RestartPolicy: { Condition: 'any', Delay: 1e9, MaxAttempts: 2, Window: 1e9 },
    Placement: {
      Constraints: ['node.labels.zone==none'],
      Preferences: [{ Spread: { SpreadDescriptor: 'node.labels.zone' } }],
      MaxReplicas: 2,
      Platforms: [{ Architecture: 'amd64', OS: 'linux' }, { OS: 'linux' }],
    },
    Networks: [{ Target: 'back', Aliases: ['alias'], DriverOpts: { k: 'v' } }],
    LogDriver: { Name: 'json-file', Options: { 'max-size': '1m' } },
    ForceUpdate: 1,
  },
  UpdateConfig: {
    Parallelism: 2,
    Delay: 1e9,
    FailureAction: 'rollback',
    Monitor: 1e9,
    MaxFailureRatio: 0.5,
    Order: 'start-first',
  },
  RollbackConfig: { Parallelism: 1 },
  EndpointSpec: {
    Ports: [
      { Name: 'web', TargetPort: 80, PublishedPort: 8080 },
      { Protocol: 'udp', TargetPort: 53 },
    ],
  },
})

/** Services by name, with the state that their task reaches. */
const specsOf = (secretId: string, configId: string): Record<string, [state: string, spec: object]> => ({
  least: ['running', { TaskTemplate: { ContainerSpec: container() } }],
  full: ['pending', fullSpec(secretId, configId)],
  rejected: ['rejected', { TaskTemplate: { ContainerSpec: { Image: 'localhost:1/none:1' }, RestartPolicy: once } }],
  failed: ['failed', { TaskTemplate: { ContainerSpec: container({ Args: ['false'] }), RestartPolicy: once } }],
  global: [
    'running',
    {
      TaskTemplate: { ContainerSpec: container({ Privileges: { SELinuxContext: { Disable: true } } }) },
      Mode: { Global: {} },
      EndpointSpec: { Mode: 'dnsrr', Ports: [{ TargetPort: 80, PublishedPort: 8081, PublishMode: 'host' }] },
    },
  ],
  job: ['complete', { TaskTemplate: { ContainerSpec: container({ Args: ['true'] }) }, Mode: { ReplicatedJob: {} } }],
  everywhere: ['complete', { TaskTemplate: { ContainerSpec: container({ Args: ['true'] }) }, Mode: { GlobalJob: {} } }],
  reserving: [
    'running',
    { TaskTemplate: { ContainerSpec: container(), Resources: { Reservations: { GenericResources: ssd } } } },
  ],
  updated: [
    'running',
    { TaskTemplate: { ContainerSpec: container({ StopGracePeriod: 1e8 }) }, UpdateConfig: { Monitor: 1e8 } },
  ],
})

/** Creates services of every kind in a swarm of one host, and returns the answers about them, their tasks and the node. */
export async function swarmAnswers(host: LabHost): Promise<Record<string, unknown>> {
  const create = async (kind: string, body: object): Promise<string> =>
    (await call<{ ID: string }>(host, 'POST', `/${kind}/create`, body)).ID
  const inspect = (name: string): Promise<SwarmService> => call(host, 'GET', `/services/${name}`)
  await create('networks', { Name: 'back', Driver: 'overlay' })
  const specs = Object.entries(
    specsOf(
      await create('secrets', { Name: 'key', Data: 'eA==' }),
      await create('configs', { Name: 'conf', Data: 'eA==' }),
    ),
  )
  for (const [name, [, spec]] of specs) await create('services', { Name: name, ...spec })
  for (const [name, [state]] of specs) {
    await eventually(`the task of ${name} is ${state}, and the managers have seen it`, async () => {
      const [task] = await tasksOf(host, name)
      const isSeen =
        state === 'pending' ? task?.Status?.Err : !/failed|rejected/.test(state) || task?.DesiredState === 'shutdown'
      return task?.Status?.State === state && Boolean(isSeen)
    })
  }
  const { Spec: spec, Version: at } = await inspect('updated')
  const forced = { ...spec, TaskTemplate: { ...spec?.TaskTemplate, ForceUpdate: 1 } }
  await call(host, 'POST', `/services/updated/update?version=${at?.Index}`, forced)
  await eventually('the update is complete', async () => (await inspect('updated')).UpdateStatus?.State === 'completed')

  const list = await call<SwarmService[]>(host, 'GET', '/services?status=true')
  const answers: Record<string, unknown> = {
    nodes: await call(host, 'GET', '/nodes'),
    withDefaults: await call(host, 'GET', '/services/least?insertDefaults=true'),
  }
  for (const [name] of specs)
    answers[name] = { service: list.find((one) => one.Spec?.Name === name), tasks: await tasksOf(host, name) }
  return answers
}
