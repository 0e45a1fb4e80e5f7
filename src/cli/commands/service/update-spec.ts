import { invalid } from '#base/errors.js'
import { forceUpdate } from '#client/service-updates.js'
import type { PublishedPortJson, ServiceSpec } from '#model/engine-api/swarm.js'
import { proxyProtocolLabelPrefix } from '#model/networks/network-table.js'
import { portAccessOf } from '#model/networks/port-access.js'
import { privatePortsLabel } from '#model/networks/private-port-label.js'
import { withEditedRoutes } from '../../options/http-routes.js'
import { environmentOf, labelsOf, pairsOf } from '../../options/key-value.js'
import { parsePublish } from '#model/networks/publication.js'
import { parseServicePort, proxyProtocolLabels } from '../../options/port.js'
import { confirmPublicPorts, portsOfSpec, splitPorts } from '../../options/private-ports.js'
import { splitWords } from '#base/words.js'
import { applyCommonFlags } from './apply-common.js'
import { applySettingFlags } from './apply-settings.js'
import { hostLine, networkAttachment, placementPreference } from './create.js'
import { applyExtension, updateEdits } from './extension-flags.js'
import { genericResource } from '../../options/formats.js'
import { containerLists, type UpdateFlagValues } from './flags.js'

/**
 * A copy of the current spec with the changes of `service update`. The caller sets the image, and removes secrets,
 * configs and networks by name, because it can look them up.
 */
export function updatedSpec(
  current: ServiceSpec,
  flags: UpdateFlagValues,
  given: ReadonlySet<string>,
  environment: NodeJS.ProcessEnv,
): ServiceSpec {
  const spec = structuredClone(current)
  const task = (spec.TaskTemplate ??= {})
  const container = (task.ContainerSpec ??= {})
  applyCommonFlags(spec, flags, given)

  if (flags.args !== undefined) container.Args = splitWords(flags.args)
  if (flags.force) forceUpdate(spec)
  if (flags.replicas !== undefined) {
    if (spec.Mode?.Replicated) spec.Mode.Replicated.Replicas = flags.replicas
    else if (spec.Mode?.ReplicatedJob) spec.Mode.ReplicatedJob.TotalCompletions = flags.replicas
    else throw invalid('replicas can only be used with replicated or replicated-job mode')
  }
  if (flags['max-concurrent'] !== undefined) {
    if (!spec.Mode?.ReplicatedJob) throw invalid('max-concurrent can only be used with replicated-job mode')
    spec.Mode.ReplicatedJob.MaxConcurrent = flags['max-concurrent']
  }

  const addedLabels = { ...labelsOf(flags['label-add']), ...proxyProtocolLabels(flags['publish-add']) }
  spec.Labels = editRecord(spec.Labels, addedLabels, flags['label-rm'])
  spec.Labels = withEditedRoutes(spec.Labels, {
    replacing: flags.http,
    added: flags['http-add'],
    removed: flags['http-rm'],
  })
  container.Labels = editRecord(container.Labels, labelsOf(flags['container-label-add']), flags['container-label-rm'])
  applySettingFlags(spec, flags, given)
  container.Sysctls = editRecord(container.Sysctls, pairsOf(flags['sysctl-add'], 'sysctl'), flags['sysctl-rm'])
  container.Env = editList(
    container.Env,
    environmentOf([], flags['env-add'], environment),
    flags['env-rm'],
    (item) => item.split('=', 1)[0] as string,
  )
  container.Hosts = editHosts(container.Hosts, flags['host-add'].map(hostLine), flags['host-rm'])
  for (const { name, field, parse, key } of containerLists) {
    const added = flags[`${name}-add`].map((text) => parse(text))
    const edited = editList(container[field] as unknown[] | undefined, added, flags[`${name}-rm`], key)
    Object.assign(container, { [field]: edited })
  }
  if (['dns', 'dns-search', 'dns-option'].some((name) => given.has(`${name}-add`) || given.has(`${name}-rm`))) {
    const dns = container.DNSConfig ?? {}
    const self = (item: string): string => item
    container.DNSConfig = {
      Nameservers: editList(dns.Nameservers, flags['dns-add'], flags['dns-rm'], self) ?? [],
      Search: editList(dns.Search, flags['dns-search-add'], flags['dns-search-rm'], self) ?? [],
      Options: editList(dns.Options, flags['dns-option-add'], flags['dns-option-rm'], self) ?? [],
    }
  }
  const placement = { ...task.Placement }
  placement.Constraints = editList(
    placement.Constraints,
    flags['constraint-add'],
    flags['constraint-rm'],
    (item) => item,
  )
  placement.Preferences = editList(
    placement.Preferences,
    flags['placement-pref-add'].map(placementPreference),
    flags['placement-pref-rm'].map((item) => placementPreference(item).Spread.SpreadDescriptor),
    (preference) => preference.Spread?.SpreadDescriptor ?? '',
  )
  task.Placement = placement
  task.Networks = editList(
    task.Networks,
    flags['network-add'].map(networkAttachment),
    flags['network-rm'],
    (network) => network.Target ?? '',
  )
  applyExtension(spec, flags, given, updateEdits(flags))
  if (given.has('generic-resource-add') || given.has('generic-resource-rm')) {
    const reservations = { ...task.Resources?.Reservations }
    reservations.GenericResources = editList(
      reservations.GenericResources,
      flags['generic-resource-add'].map(genericResource),
      flags['generic-resource-rm'],
      (resource) => resource.DiscreteResourceSpec?.Kind ?? resource.NamedResourceSpec?.Kind ?? '',
    )
    task.Resources = { ...task.Resources, Reservations: reservations }
  }
  if (given.has('publish-add') || given.has('publish-rm')) {
    const ports = editPorts(portsOfSpec(current), flags)
    const outdated = privatePortsLabel in addedLabels ? [] : [privatePortsLabel]
    const present = spec.Labels ?? {}
    // The labels that belong to a port are removed with it.
    const stale = Object.keys(present).filter(
      (label) =>
        label.startsWith(proxyProtocolLabelPrefix) &&
        !(label in addedLabels) &&
        !ports.some(({ PublishedPort }) => label === `${proxyProtocolLabelPrefix}${PublishedPort ?? 0}`),
    )
    const split = splitPorts(ports, editRecord(present, {}, [...outdated, ...stale]))
    spec.EndpointSpec = { ...spec.EndpointSpec, Ports: split.ports }
    spec.Labels = split.labels
    confirmPublicPorts(spec, current)
  }
  return spec
}

/** The list without removed and replaced items, followed by the new ones. */
export function editList<T>(
  current: T[] | undefined,
  added: readonly T[],
  removed: readonly string[],
  key: (item: T) => string,
): T[] | undefined {
  if (added.length === 0 && removed.length === 0) return current
  const gone = new Set([...removed, ...added.map(key)])
  return [...(current ?? []).filter((item) => !gone.has(key(item))), ...added]
}

function editRecord(
  current: Record<string, string> | undefined,
  added: Record<string, string>,
  removed: readonly string[],
): Record<string, string> | undefined {
  if (Object.keys(added).length === 0 && removed.length === 0) return current
  return { ...Object.fromEntries(Object.entries(current ?? {}).filter(([name]) => !removed.includes(name))), ...added }
}

function editHosts(
  current: string[] | undefined,
  added: readonly string[],
  removed: readonly string[],
): string[] | undefined {
  if (added.length === 0 && removed.length === 0) return current
  // `host` removes all its addresses, `host:ip` only that one.
  const isRemoved = (line: string): boolean => {
    const [ip = '', ...names] = line.split(/\s+/)
    return removed.some((item) => {
      const at = item.indexOf(':')
      return at < 0 ? names.includes(item) : names.includes(item.slice(0, at)) && ip === item.slice(at + 1)
    })
  }
  return [...(current ?? []).filter((line) => !isRemoved(line) && !added.includes(line)), ...added]
}

/**
 * A port replaces one with the same numbers and address, or a public one. A private port is never replaced by a public one:
 * the two together are refused.
 */
function editPorts(current: readonly PublishedPortJson[], flags: UpdateFlagValues): PublishedPortJson[] {
  const removed = flags['publish-rm'].flatMap(parsePublish)
  const added = flags['publish-add'].flatMap(parseServicePort)
  const key = (port: PublishedPortJson): string =>
    `${port.PublishedPort ?? 0}/${port.TargetPort ?? 0}/${port.Protocol ?? 'tcp'}/${port.PublishMode ?? 'ingress'}`
  const isRemoved = ({ TargetPort, Protocol = 'tcp', Skep }: PublishedPortJson): boolean =>
    removed.some(
      ({ containerPort, protocol, hostIp }) =>
        TargetPort === containerPort &&
        Protocol === protocol &&
        (hostIp === '' || !Skep || portAccessOf(hostIp)?.address === Skep.Address),
    )
  const isReplaced = (port: PublishedPortJson): boolean =>
    added.some(
      (other) => key(other) === key(port) && (!port.Skep || (other.Skep && other.Skep.Address === port.Skep.Address)),
    )
  return [...current.filter((port) => !isRemoved(port) && !isReplaced(port)), ...added]
}
