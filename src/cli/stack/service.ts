import { invalid } from '#base/errors.js'
import type { FileReference } from '#compose/mounts.js'
import { publishedPorts, type PortMapping } from '#compose/ports.js'
import { withSettingKeys } from '#compose/setting-keys.js'
import type { Service } from '#compose/specification.js'
import type { ContainerSpec, PublishedPortJson, ServiceSpec, TaskSpec } from '#model/engine-api/swarm.js'
import { proxyProtocolLabelPrefix } from '#model/networks/network-table.js'
import { accessToJson, portAccessOf } from '#model/networks/port-access.js'
import { containerNameLabel } from '#model/stacks/container-name.js'
import { healthcheckOf, ulimitsOf } from '../compose/common-fields.js'
import { defined, nonEmpty } from '../compose/defined.js'
import { splitPorts } from '../options/private-ports.js'
import { deploySettings } from './deploy-section.js'
import { containerExtension, startSettings } from './extension.js'
import type { ImpliedNames } from './implied-names.js'
import type { StackFile } from './load.js'
import { externalName, imageLabel, nodeNetworks, scopedName, stackLabels } from './names.js'
import { routeLabel } from './routes.js'
import { mountsOf } from './volumes.js'

type Named = ReadonlyMap<string, { name: string; id: string }>

/** The objects that services refer to, by the file's keys. */
export interface ServiceScope {
  stack: string
  file: StackFile
  /** Names that the file gives to services for others. */
  implied: Pick<ImpliedNames, 'of'>
  networks: ReadonlyMap<string, string>
  secrets: Named
  configs: Named
}

/** The spec for one service of a Compose file. Throws `invalid` with the place. */
export function serviceSpec(key: string, service: Service, scope: ServiceScope): ServiceSpec {
  const { image, logging: { driver = '', options = {} } = {} } = service
  if (image === undefined) throw invalid(`invalid image reference for service ${key}: no image specified`)
  const runsToEnd = Object.values(scope.file.services).some(
    ({ depends_on: others }) => others?.[key]?.condition === 'service_completed_successfully',
  )
  const deploy = deploySettings(key, service, runsToEnd)
  const { ports, labels } = splitPorts((service.ports ?? []).flatMap(endpointPorts), {
    ...withSettingKeys('service', deploy.labels, service),
    ...portLabels(service),
  })
  const task: TaskSpec = {
    ...deploy.task,
    ContainerSpec: containerSpec(key, service, image, scope),
    Networks: networksOf(key, service, scope),
    ...((driver !== '' || Object.keys(options).length > 0) && { LogDriver: { Name: driver, Options: options } }),
  }
  const before = startSettings(service, scope.stack, scope.file.inactive)
  return {
    Name: scopedName(scope.stack, key),
    Labels: stackLabels(scope.stack, {
      ...labels,
      ...containerNameLabels(key, service, scope),
      ...routeLabel(service, scope.secrets),
      [imageLabel]: image,
    }),
    TaskTemplate: task,
    Mode: deploy.mode,
    ...defined({ UpdateConfig: deploy.update, RollbackConfig: deploy.rollback, Skep: before }),
    EndpointSpec: {
      ...defined({ Mode: deploy.endpointMode }),
      ...(ports.length > 0 && { Ports: ports.sort((a, b) => (a.PublishedPort ?? 0) - (b.PublishedPort ?? 0)) }),
    },
  }
}

function networksOf(key: string, service: Service, scope: ServiceScope): NonNullable<TaskSpec['Networks']> {
  const { network_mode: mode = '', networks = {}, mac_address: macAddress } = service
  if (nodeNetworks.includes(mode)) return [{ Target: mode }]
  const main = Object.keys(networks).sort((a, b) => priorityOf(networks[b]) - priorityOf(networks[a]))[0]
  return (
    Object.entries(networks)
      .map(([network, attachment]) => {
        const target = scope.networks.get(network)
        if (target === undefined) throw invalid(`undefined network "${network}"`)
        const { driver_opts: options, interface_name: device } = attachment ?? {}
        const extension = defined({
          Addresses: nonEmpty([attachment?.ipv4_address, attachment?.ipv6_address].filter((one) => one !== undefined)),
          MacAddress: attachment?.mac_address ?? (network === main ? macAddress : undefined),
          GwPriority: attachment?.gw_priority,
        })
        // The networks of a node, such as an external `host`, have no names for services.
        const names = nodeNetworks.includes(target) ? [] : [...scope.implied.of(network, key), key]
        return {
          Target: target,
          Aliases: [...new Set([...(attachment?.aliases ?? []), ...names])],
          ...((options ?? device) !== undefined && {
            DriverOpts: { ...(device !== undefined && { 'com.docker.network.endpoint.ifname': device }), ...options },
          }),
          ...(Object.keys(extension).length > 0 && { Skep: extension }),
        }
      })
      // Keep docker's order, so that a stack deployed with either client is the same, and no task is replaced.
      .sort((a, b) => (a.Target < b.Target ? -1 : 1))
  )
}

/** A name that another service of the file has taken is left out, unless it is the service's on an external network. */
function containerNameLabels(key: string, service: Service, { file, implied }: ServiceScope): Record<string, string> {
  const { container_name: name, networks = {} } = service
  if (name === undefined) return {}
  const all = Object.keys(networks)
  const named = all.filter((network) => [key, ...implied.of(network, key)].includes(name))
  const isShared = named.some((network) => externalName(file.networks?.[network] ?? null, network) !== undefined)
  return isShared || named.length === all.length ? { [containerNameLabel]: name } : {}
}

function priorityOf(attachment: NonNullable<Service['networks']>[string] | undefined): number {
  return attachment?.priority ?? 0
}

function containerSpec(key: string, service: Service, image: string, scope: ServiceScope): ContainerSpec {
  const { dns = [], dns_search: search = [], dns_opt: options = [] } = service
  const extension = containerExtension(service, scope.file.folder)
  return {
    Image: image,
    Labels: stackLabels(scope.stack, withSettingKeys('container', service.labels, service)),
    ...defined({
      Command: service.entrypoint ?? undefined,
      Args: service.command ?? undefined,
      Hostname: service.hostname,
      // A name without a value is an entry too, as docker sends it.
      Env: nonEmpty(
        Object.entries(service.environment ?? {})
          .map(([name, value]) => (value === null ? name : `${name}=${value}`))
          .sort(),
      ),
      Dir: service.working_dir,
      User: service.user,
      Groups: nonEmpty(service.group_add),
      Init: service.init,
      StopSignal: service.stop_signal,
      StopGracePeriod: service.stop_grace_period,
      TTY: service.tty,
      OpenStdin: service.stdin_open,
      ReadOnly: service.read_only,
      OomScoreAdj: service.oom_score_adj,
      Mounts: nonEmpty(
        mountsOf(key, service, {
          stack: scope.stack,
          volumes: new Map(Object.entries(scope.file.volumes ?? {})),
          services: scope.file.services,
        }),
      ),
      Healthcheck: healthcheck(key, service.healthcheck),
      Hosts: nonEmpty(
        Object.entries(service.extra_hosts ?? {})
          .flatMap(([host, addresses]) => addresses.map((address) => `${address} ${host}`))
          .sort((a, b) => ((a.split(' ')[1] as string) < (b.split(' ')[1] as string) ? -1 : 1)),
      ),
      DNSConfig:
        dns.length + search.length + options.length > 0
          ? { Nameservers: dns, Search: search, Options: options }
          : undefined,
      Secrets: nonEmpty(
        references(service.secrets, scope.secrets, 'secret').map(({ id, name, file }) => ({
          File: file,
          SecretID: id,
          SecretName: name,
        })),
      ),
      Configs: nonEmpty(
        references(service.configs, scope.configs, 'config').map(({ id, name, file }) => ({
          File: file,
          ConfigID: id,
          ConfigName: name,
        })),
      ),
      Isolation: service.isolation as ContainerSpec['Isolation'],
      Sysctls: service.sysctls,
      CapabilityAdd: capabilities(service.cap_add),
      CapabilityDrop: capabilities(service.cap_drop),
      Ulimits: ulimitsOf(service),
    }),
    ...(extension && { Skep: extension }),
  }
}

function healthcheck(key: string, check: Service['healthcheck']): ContainerSpec['Healthcheck'] {
  if (check?.disable === true && check.test)
    throw invalid(`services.${key}.healthcheck: test and disable can't be set at the same time`)
  return healthcheckOf(check)
}

function capabilities(names: readonly string[] | undefined): string[] | undefined {
  return nonEmpty(names?.map((name) => name.toUpperCase().replace(/^(?!CAP_|ALL$)/, 'CAP_')))
}

function references(
  given: readonly FileReference[] = [],
  known: Named,
  what: 'secret' | 'config',
): { name: string; id: string; file: { Name: string; UID: string; GID: string; Mode: number } }[] {
  return given.map(({ source = '', target, uid = '0', gid = '0', mode = 0o444 }) => {
    const found = known.get(source)
    if (!found) throw invalid(`undefined ${what} "${source}"`)
    return {
      ...found,
      file: { Name: target ?? source, UID: uid, GID: gid, Mode: mode },
    }
  })
}

function endpointPorts(port: PortMapping): PublishedPortJson[] {
  const { target = 0, protocol = 'tcp', mode = 'ingress' } = port
  const published = publishedPorts(port)
  if (protocol !== 'tcp' && protocol !== 'udp' && protocol !== 'sctp')
    throw invalid(`invalid protocol value '${protocol}'`)
  if (mode !== 'ingress' && mode !== 'host') throw invalid(`invalid publish mode value '${mode}'`)
  const { proxy_protocol: proxy } = port
  if (proxy !== undefined && proxy !== 'v2') throw invalid(`invalid proxy-protocol value '${proxy}': use v2`)
  if (proxy !== undefined && (!published?.[0] || protocol !== 'tcp' || mode !== 'ingress'))
    throw invalid(`proxy-protocol is for TCP ports in ingress mode with a published port of their own: port ${target}`)
  const access = accessToJson(portAccessOf(port.host_ip ?? '', port.allow))
  return (published ?? [0]).map((number) => ({
    ...defined({ Name: port.name }),
    Protocol: protocol,
    TargetPort: target,
    PublishedPort: number,
    PublishMode: mode,
    ...access,
  }))
}

function portLabels({ ports = [] }: Service): Record<string, string> {
  return Object.fromEntries(
    ports.flatMap(({ proxy_protocol: proxy, ...port }) =>
      proxy === undefined
        ? []
        : (publishedPorts(port) ?? []).map((one) => [`${proxyProtocolLabelPrefix}${one}`, proxy]),
    ),
  )
}
