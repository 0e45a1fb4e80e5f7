import { bridgeWarnings, publishesPorts } from '#model/networks/bridge-warnings.js'
import type { Network } from '#model/engine-api/network.js'
import { flag } from '#base/flags.js'
import { noun, verb } from '../../command.js'
import type { Context } from '../../context.js'
import { forEachArgument, inspectEach } from '../../each.js'
import {
  filterValues,
  inspectFormatHelp,
  listFlags,
  printInspect,
  printListing,
  type Listing,
} from '../../formatter.js'
import { pairsOf } from '../../options/key-value.js'
import { naturalOrder } from '../../table.js'
import { confirmWarning, printPruned, pruneFilters, pruneFlags } from '../../prune.js'
import { goTimeOf } from '../../units.js'
import { shortId } from '#base/short-id.js'
import { labelsText } from '../container/ls.js'
import { create } from './create.js'
import { trace } from './trace.js'
import { withConfiguredFormat } from '../../options/configured.js'

function listingOf(noTrunc: boolean): Listing<Network> {
  return {
    columns: {
      ID: { header: 'NETWORK ID', value: ({ Id: id = '' }) => (noTrunc ? id : shortId(id)) },
      Name: { header: 'NAME', value: ({ Name: name = '' }) => name },
      Driver: { header: 'DRIVER', value: ({ Driver: driver = '' }) => driver },
      Scope: { header: 'SCOPE', value: ({ Scope: scope = '' }) => scope },
      IPv4: { header: 'IPV4', value: ({ EnableIPv4: enabled = true }) => String(enabled) },
      IPv6: { header: 'IPV6', value: ({ EnableIPv6: enabled = false }) => String(enabled) },
      Internal: { header: 'INTERNAL', value: ({ Internal: internal = false }) => String(internal) },
      Labels: { header: 'LABELS', value: ({ Labels: labels }) => labelsText(labels ?? {}) },
      CreatedAt: { header: 'CREATED AT', value: ({ Created: created = '' }) => goTimeOf(created) },
    },
    table: ['ID', 'Name', 'Driver', 'Scope'],
    quiet: 'ID',
    methods: {
      Label:
        ({ Labels: labels }) =>
        (name) =>
          labels?.[String(name)] ?? '',
    },
  }
}

const ls = verb({
  name: 'ls',
  aliases: ['list'],
  summary: 'Show networks with their drivers and scopes',
  flags: {
    ...listFlags,
    filter: flag.list('Show only what matches, such as "driver=overlay"', { short: 'f', valueName: 'filter' }),
    'no-trunc': flag.bool('Print long values in full'),
    quiet: flag.bool('Print IDs and nothing else', { short: 'q' }),
  },
  async run({ context, flags }) {
    const networks = await context.api.networks.list(filterValues(flags.filter))
    networks.sort((a, b) => naturalOrder(a.Name ?? '', b.Name ?? ''))
    printListing(
      context,
      networks,
      listingOf(flags['no-trunc']),
      withConfiguredFormat(context, 'networksFormat', flags),
    )
  },
})

const inspect = verb({
  name: 'inspect',
  summary: 'Print the full details of networks',
  usage: 'NETWORK [NETWORK...]',
  minArgs: 1,
  maxArgs: Infinity,
  flags: {
    format: flag.string(inspectFormatHelp, { short: 'f' }),
    verbose: flag.bool('Add the services and tasks on the network', { short: 'v' }),
  },
  run: ({ context, args, flags }) =>
    inspectEach(
      context,
      args,
      (ref) => context.api.networks.inspect(ref, flags.verbose ? { verbose: true } : {}),
      (found) => printInspect(context, found, flags.format),
    ),
})

const connect = verb({
  name: 'connect',
  summary: 'Put a container on a network',
  usage: 'NETWORK CONTAINER',
  minArgs: 2,
  flags: {
    alias: flag.list('Another name under which the network knows the container', { valueName: 'strings' }),
    'driver-opt': flag.list('Setting of the driver for this connection, as KEY=VALUE', { valueName: 'strings' }),
    'gw-priority': flag.int(
      'Rank of this network for the default route; the largest number wins, and it may be negative',
    ),
    ip: flag.string('Fixed IPv4 address for the container on the network'),
    ip6: flag.string('Fixed IPv6 address for the container on the network'),
    link: flag.list('Reach another container by name, as CONTAINER[:ALIAS]'),
    'link-local-ip': flag.list('Extra address that is not routed, from 169.254.0.0/16 or fe80::/10', {
      valueName: 'strings',
    }),
  },
  async run({ context, args: [network = '', container = ''], flags }) {
    const addresses = {
      ...(flags.ip !== undefined && { IPv4Address: flags.ip }),
      ...(flags.ip6 !== undefined && { IPv6Address: flags.ip6 }),
      ...(flags['link-local-ip'].length > 0 && { LinkLocalIPs: flags['link-local-ip'] }),
    }
    await context.api.networks.connect(network, container, {
      ...(Object.keys(addresses).length > 0 && { IPAMConfig: addresses }),
      ...(flags.alias.length > 0 && { Aliases: flags.alias.flatMap((alias) => alias.split(',')) }),
      ...(flags.link.length > 0 && { Links: flags.link }),
      ...(flags['driver-opt'].length > 0 && { DriverOpts: pairsOf(flags['driver-opt'], 'driver option') }),
      ...(flags['gw-priority'] !== undefined && { GwPriority: flags['gw-priority'] }),
    })
    // The container is connected, even if this host cannot inspect the network.
    const warnings = await connectWarnings(context, network, container).catch(() => [])
    for (const warning of warnings) context.stderr.write(`WARNING: ${warning}\n`)
  },
})

/** The daemon's answer to a connect has no body that could carry warnings. */
async function connectWarnings({ api }: Context, network: string, container: string): Promise<string[]> {
  const { Name = network, Driver = '', Internal = false, Options } = await api.networks.inspect(network)
  const warnings = bridgeWarnings({ name: Name, driver: Driver, internal: Internal, options: Options ?? {} })
  if (warnings.length === 0) return []
  return publishesPorts((await api.containers.inspect(container)).HostConfig ?? {}) ? warnings : []
}

const disconnect = verb({
  name: 'disconnect',
  summary: 'Take a container off a network',
  usage: 'NETWORK CONTAINER',
  minArgs: 2,
  flags: { force: flag.bool('Disconnect it even if the container is gone', { short: 'f' }) },
  async run({ context, args: [network = '', container = ''], flags }) {
    await context.api.networks.disconnect(network, container, flags.force)
  },
})

const ingressWarning =
  'WARNING! This removes the routing mesh: published ports of services stop working until you create another ingress network.'

const rm = verb({
  name: 'rm',
  aliases: ['remove'],
  summary: 'Delete networks that nothing is connected to',
  usage: 'NETWORK [NETWORK...]',
  minArgs: 1,
  maxArgs: Infinity,
  flags: { force: flag.bool('Succeed even if there is no such network', { short: 'f' }) },
  run: ({ context, args, flags }) =>
    forEachArgument(
      context,
      args,
      async (ref) => {
        // As in Docker, also with `--force`. The removal tells why a network cannot be found.
        const found = await context.api.networks.inspect(ref).catch(() => undefined)
        if (found?.Ingress && !(await confirmWarning(context, ingressWarning))) return undefined
        await context.api.networks.remove(ref)
        return ref
      },
      { missing: flags.force ? 'silent' : undefined },
    ),
})

const prune = verb({
  name: 'prune',
  summary: 'Delete every network that nothing uses',
  flags: pruneFlags('until=24h'),
  async run({ context, flags }) {
    if (
      !flags.force &&
      !(await confirmWarning(
        context,
        'WARNING! This will remove all custom networks not used by at least one container.',
      ))
    )
      return 0
    const { NetworksDeleted: names } = await context.api.networks.prune(pruneFilters(context, flags.filter))
    printPruned(context, 'Deleted Networks', names)
    return 0
  },
})

export const network = noun('network', 'Create, connect and trace networks', [
  connect,
  create,
  disconnect,
  inspect,
  ls,
  prune,
  rm,
  trace,
])
