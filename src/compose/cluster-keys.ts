import type { Project } from './project.js'
import type { FileReference } from './mounts.js'
import { settingKeysOf } from './setting-keys.js'
import type { Service } from './specification.js'

const deployKeys = {
  mode: 'deploy.mode is only honored in Swarm mode',
  labels: 'deploy.labels are only applied to Swarm services',
  update_config: 'deploy.update_config only applies to rolling updates in Swarm mode',
  rollback_config: 'deploy.rollback_config only applies to rolling updates in Swarm mode',
  endpoint_mode: "deploy.endpoint_mode only applies to Swarm's routing mesh",
  placement: 'deploy.placement is only honored by the Swarm scheduler',
} as const

/** A sentence for each key that only means something on a cluster, in docker compose's words. */
export function clusterOnlyKeys({ services, configs, secrets }: Project): string[] {
  const files = { configs, secrets }
  return [
    ...Object.entries(configs).flatMap(([name, { labels }]) =>
      labels ? [`configs.${name}.labels: configs[].labels are only applied to Swarm config objects`] : [],
    ),
    ...Object.entries(secrets).flatMap(([name, { driver_opts: options, labels }]) => [
      ...(options
        ? [`secrets.${name}.driver_opts: secrets[].driver_opts is only honored by Swarm secret drivers`]
        : []),
      ...(labels ? [`secrets.${name}.labels: secrets[].labels are only applied to Swarm secret objects`] : []),
    ]),
    ...Object.entries(services).flatMap(([name, service]) =>
      [...keysOf(service, files)].sort().map((sentence) => `service ${JSON.stringify(name)}: ${sentence}`),
    ),
  ]
}

function* keysOf(service: Service, files: Pick<Project, 'configs' | 'secrets'>): Generator<string> {
  const { deploy = {}, credential_spec: credentials, ports = [], volumes = [] } = service
  if (credentials)
    yield 'credential_spec: credential_spec is only supported when running Windows containers under Swarm'
  for (const [key, reason] of Object.entries(deployKeys))
    if (deploy[key as keyof typeof deployKeys] !== undefined) yield `deploy.${key}: ${reason}`
  for (const { key } of settingKeysOf(service)) yield `${key}: ${key} is only honored by "skep stack deploy"`
  for (const { mode, target = 0, protocol = 'tcp' } of ports)
    if (mode === 'host')
      yield `ports[${target}/${protocol}].mode: ports[].mode: host is only honored by the Swarm routing mesh`
  for (const { type, source = '' } of volumes)
    if (type === 'cluster')
      yield `volumes[${source}].type: volumes[].type: cluster (CSI) volumes are only supported in Swarm mode`
  for (const kind of ['configs', 'secrets'] as const)
    for (const reference of service[kind] ?? []) yield* ownership(kind, reference, files)
}

/** A file of this host is mounted as it is. Only content that is copied into the container gets an owner and a mode. */
function* ownership(
  kind: 'configs' | 'secrets',
  { source = '(anonymous)', ...reference }: FileReference,
  files: Pick<Project, 'configs' | 'secrets'>,
): Generator<string> {
  if (files[kind][source]?.file === undefined) return
  for (const key of ['uid', 'gid', 'mode'] as const)
    if (reference[key] !== undefined)
      yield `${kind}.${source}.${key}: ${key} is not supported outside Swarm mode and will be ignored`
}
