import { invalid } from '#base/errors.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { verb } from '../../command.js'
import { warnAndFollow } from '../../progress/converge.js'
import { routeLines } from '../../route-urls.js'
import { withEditedRoutes } from '../../options/http-routes.js'
import { csvFields } from '../../options/csv.js'
import { environmentOf, labelsOf, pairsOf } from '../../options/key-value.js'
import { parseServicePort, proxyProtocolLabels } from '../../options/port.js'
import { checkKeepsPortsPrivate, splitPorts } from '../../options/private-ports.js'
import { extraHost, genericResource } from '../../options/formats.js'
import { containerLists, createFlags, type CommonFlagValues, type CreateFlagValues } from './flags.js'
import { applyExtension, createEdits } from './extension-flags.js'
import { configReferences, secretReferences } from './references.js'
import { pinImage, sentAuth, unlessPinned } from '#client/service-images.js'
import { applyCommonFlags } from './apply-common.js'
import { applySettingFlags } from './apply-settings.js'

export const create = verb({
  name: 'create',
  summary: 'Run an image as a service in the swarm',
  usage: 'IMAGE [COMMAND] [ARG...]',
  minArgs: 1,
  maxArgs: Infinity,
  interspersed: false,
  flags: createFlags,
  async run({ context, args: [image = '', ...command], flags, given }) {
    const { api } = context
    const spec = createSpec(flags, given, image, command, context.environment)
    const [secrets, configs] = await Promise.all([
      secretReferences(api, flags.secret),
      configReferences(api, flags.config),
    ])
    const container = spec.TaskTemplate?.ContainerSpec
    if (container && secrets.length > 0) container.Secrets = secrets
    if (container && configs.length > 0) container.Configs = configs
    await checkKeepsPortsPrivate(context, spec)
    const unpinned = flags['no-resolve-image'] ? [] : await pinImage(context, spec)
    const {
      ID: id = '',
      Warnings: warnings,
      Skep: own,
    } = await api.services.create(spec, await sentAuth(context, spec, flags['with-registry-auth']))
    context.stdout.write(`${id}\n`)
    await warnAndFollow(
      context,
      { ref: id, rollout: own?.Rollout },
      [...(warnings ?? []), ...(await unlessPinned(context, id, unpinned))],
      flags,
    )
    // Scripts read the id from the output of a detached command.
    const closing = flags.detach ? context.stderr : context.stdout
    if (!flags.quiet) closing.write(await routeLines(api, [spec], flags))
  },
})

/** The spec for the flags of `service create`. The caller adds secrets and configs, because it knows their ids. */
function createSpec(
  flags: CreateFlagValues,
  given: ReadonlySet<string>,
  image: string,
  args: readonly string[],
  environment: NodeJS.ProcessEnv,
): ServiceSpec {
  const env = environmentOf(flags['env-file'], flags.env, environment)
  const spec: ServiceSpec = {
    ...(flags.name !== undefined && { Name: flags.name }),
    Labels: {
      ...withEditedRoutes(labelsOf(flags.label), { replacing: [], added: flags.http, removed: [] }),
      ...proxyProtocolLabels(flags.publish),
    },
    TaskTemplate: {
      ContainerSpec: {
        Image: image,
        Labels: labelsOf(flags['container-label']),
        ...(args.length > 0 && { Args: [...args] }),
        ...(env.length > 0 && { Env: env }),
        ...(flags.host.length > 0 && { Hosts: flags.host.map(hostLine) }),
        ...(flags.sysctl.length > 0 && { Sysctls: pairsOf(flags.sysctl, 'sysctl') }),
        ...Object.fromEntries(
          containerLists
            .filter(({ name }) => flags[name].length > 0)
            .map(({ name, field, parse }) => [field, flags[name].map((text) => parse(text))]),
        ),
        ...((flags.dns.length > 0 || flags['dns-search'].length > 0 || flags['dns-option'].length > 0) && {
          DNSConfig: { Nameservers: flags.dns, Search: flags['dns-search'], Options: flags['dns-option'] },
        }),
      },
      // Docker's client sends both, so templates read them.
      Resources: { Limits: {}, Reservations: {} },
      Placement: {
        ...(flags.constraint.length > 0 && { Constraints: flags.constraint }),
        ...(flags['placement-pref'].length > 0 && { Preferences: flags['placement-pref'].map(placementPreference) }),
      },
      ...(flags.network.length > 0 && { Networks: flags.network.map(networkAttachment) }),
      ForceUpdate: 0,
    },
    Mode: serviceMode(flags.mode, flags),
  }
  if (flags['generic-resource'].length > 0) {
    spec.TaskTemplate = {
      ...spec.TaskTemplate,
      Resources: { Limits: {}, Reservations: { GenericResources: flags['generic-resource'].map(genericResource) } },
    }
  }
  applyCommonFlags(spec, flags, given)
  applySettingFlags(spec, flags, given)
  applyExtension(spec, flags, given, createEdits(flags))
  const { ports, labels } = splitPorts(flags.publish.flatMap(parseServicePort), spec.Labels)
  spec.Labels = labels
  if (ports.length > 0) spec.EndpointSpec = { ...spec.EndpointSpec, Ports: ports }
  return spec
}

function serviceMode(mode: string, flags: CommonFlagValues): NonNullable<ServiceSpec['Mode']> {
  const replicas = flags.replicas
  if (replicas !== undefined && replicas < 0)
    throw invalid(`invalid argument "${replicas}" for "--replicas" flag: a whole number from 0 expected`)
  switch (mode) {
    case 'replicated':
      if (flags['max-concurrent'] !== undefined)
        throw invalid('max-concurrent can only be used with replicated-job mode')
      return { Replicated: { Replicas: replicas ?? 1 } }
    case 'replicated-job':
      return {
        ReplicatedJob: { MaxConcurrent: flags['max-concurrent'] ?? replicas ?? 1, TotalCompletions: replicas ?? 1 },
      }
    case 'global':
    case 'global-job':
      if (replicas !== undefined) throw invalid(`replicas can only be used with replicated or replicated-job mode`)
      if (flags['replicas-max-per-node'] !== undefined)
        throw invalid('replicas-max-per-node can only be used with replicated or replicated-job mode')
      if (flags['max-concurrent'] !== undefined)
        throw invalid('max-concurrent can only be used with replicated-job mode')
      return mode === 'global' ? { Global: {} } : { GlobalJob: {} }
    default:
      throw invalid(`Unknown mode: ${mode}, use replicated, global, replicated-job or global-job`)
  }
}

/** Converts `host:ip` into a line of /etc/hosts: `ip host`. */
export function hostLine(text: string): string {
  const entry = extraHost(text)
  const at = entry.indexOf(':')
  return `${entry.slice(at + 1)} ${entry.slice(0, at)}`
}

/** `spread=node.labels.zone`. */
export function placementPreference(text: string): { Spread: { SpreadDescriptor: string } } {
  const match = /^spread=(.+)$/.exec(text)
  if (!match) throw invalid(`placement preference must be of the format "<strategy>=<arg>": ${text}`)
  return { Spread: { SpreadDescriptor: match[1] as string } }
}

/** `name` or `name=net,alias=web,driver-opt=k=v`. */
export function networkAttachment(text: string): {
  Target: string
  Aliases?: string[]
  DriverOpts?: Record<string, string>
} {
  if (!text.includes('=')) return { Target: text }
  let target = ''
  const aliases: string[] = []
  const options: string[] = []
  for (const { key, value = '' } of csvFields(text)) {
    if (key === 'name') target = value
    else if (key === 'alias') aliases.push(value)
    else if (key === 'driver-opt') options.push(value)
    else throw invalid(`invalid field key ${key}`)
  }
  if (target === '') throw invalid('network name/id is not specified')
  return {
    Target: target,
    ...(aliases.length > 0 && { Aliases: aliases }),
    ...(options.length > 0 && { DriverOpts: pairsOf(options, 'driver option') }),
  }
}
