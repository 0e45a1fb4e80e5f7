/**
 * `docker stack deploy` accepts some keys and leaves them out of the spec, while skep applies them. In a file that was
 * written for Docker nobody has tried them: a `tmpfs` can hide a part of a volume, and `network_mode: host` opens a
 * database to the internet. So they stay without effect for a service that `skep migrate` has moved.
 */
import { ignoredKey, type IgnoredKey } from '#compose/ignored-key.js'
import type { Service } from '#compose/specification.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { deepEqual } from '#model/schema/equality.js'
import { ignoreKeysLabel } from '#model/hosts/migration.js'
import type { StackFile } from './load.js'
import { nodeNetworks, scopedName } from './names.js'

/** These are in docker/cli's schema 3.13, and its cli/compose/convert/service.go does not read them. */
const unreadKeys = [
  'cgroup_parent',
  'cgroupns_mode',
  'container_name',
  'devices',
  'domainname',
  'ipc',
  'links',
  'mac_address',
  'network_mode',
  'pid',
  'privileged',
  'security_opt',
  'shm_size',
  'tmpfs',
  'userns_mode',
] as const

/** Those of them that keep data off a disk, or narrow a service's access. */
const protectiveKeys: readonly string[] = ['network_mode', 'security_opt', 'tmpfs']

/** Returns the file as Docker reads it for the moved services, a warning for each of them that loses a key, and the protective ones of those keys. */
export function dropIgnoredByDocker(
  file: StackFile,
  stack: string,
  present: readonly SwarmService[],
): { file: StackFile; warnings: string[]; ignored: IgnoredKey[] } {
  const moved = present.filter(({ Spec }) => Spec?.Labels?.[ignoreKeysLabel] !== undefined)
  const services = { ...file.services }
  const warnings: string[] = []
  const ignored: IgnoredKey[] = []
  for (const [key, written] of Object.entries(file.services)) {
    const name = scopedName(stack, key)
    const spec = moved.find(({ Spec }) => Spec?.Name === name)?.Spec
    if (!spec) continue
    const { service, dropped } = readAsDocker(written, spec)
    if (dropped.length === 0) continue
    services[key] = service
    const remedy = `run "skep service update --label-rm ${ignoreKeysLabel} ${name}" and deploy again`
    warnings.push(`Ignoring ${dropped.join(', ')} of ${name}, as Docker did. To apply them, ${remedy}\n`)
    for (const one of protectiveKeys.filter((protective) => dropped.includes(protective)))
      ignored.push(ignoredKey(`services.${key}.${one}`, `, as under Docker. To apply such keys, ${remedy}`))
  }
  return { file: { ...file, services }, warnings, ignored }
}

function readAsDocker(written: Service, present: ServiceSpec): { service: Service; dropped: string[] } {
  const { depends_on: dependencies = {}, network_mode: mode, networks = {}, restart, deploy } = written
  const keys: (keyof Service)[] = unreadKeys.filter((key) => written[key] !== undefined)
  // Docker refuses a file with conditions, so those were written for skep.
  const conditions = new Set(Object.values(dependencies).map(({ condition }) => condition))
  if (conditions.size === 1 && conditions.has('service_started')) keys.push('depends_on')
  if ((restart === 'no' || restart === 'none') && !deploy?.restart_policy) keys.push('restart')
  // Only some releases of Docker apply this key.
  if (written.oom_score_adj && !present.TaskTemplate?.ContainerSpec?.OomScoreAdj) keys.push('oom_score_adj')
  const service = structuredClone(written)
  for (const key of keys) delete service[key]
  for (const attachment of Object.values(service.networks ?? {})) {
    delete attachment?.ipv4_address
    delete attachment?.ipv6_address
  }
  const addresses = deepEqual(service.networks, written.networks) ? [] : ['the fixed addresses']
  if (mode !== undefined && (!nodeNetworks.includes(mode) || Object.keys(networks).length === 0))
    service.networks = { default: null }
  return { service, dropped: [...keys.sort(), ...addresses] }
}
