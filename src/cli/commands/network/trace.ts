import { invalid, kindOf } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { listSome } from '#base/list-some.js'
import type { ServiceTrace, TracedCheck, TracedNetwork } from '#model/networks/service-trace.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { renderTable } from '../../table.js'
import { escapeInLines } from '../../terminal-text.js'
import { findingsText } from '../system/doctor.js'
import { addressPrefix } from '#model/networks/port-access.js'

export const trace = verb({
  name: 'trace',
  summary: 'Show how a service or a URL is reached, and whether it answers',
  usage: 'SERVICE|URL',
  details:
    'For a URL or the name of an HTTP route, a manager checks DNS, the way through a CDN or proxy, the certificate, the route and the tasks, and sends a HEAD request unless the service sleeps.',
  minArgs: 1,
  flags: {
    format: flag.string('Print as "table" or "json"', { default: 'table' }),
    from: flag.string('Trace from this container on the node', { valueName: 'container' }),
    network: flag.string('Trace only this network'),
    node: flag.string('Trace from another node (needs a manager)'),
  },
  async run({ context, args: [service = ''], flags }) {
    if (flags.format !== 'table' && flags.format !== 'json')
      throw invalid(`invalid format "${flags.format}": use table or json`)
    const origin = {
      ...(flags.from !== undefined && { container: flags.from }),
      ...(flags.network !== undefined && { network: flags.network }),
      ...(flags.node !== undefined && { node: flags.node }),
    }
    const hasOrigin = Object.keys(origin).length > 0
    if (/[/:]/.test(service)) {
      if (hasOrigin) throw invalid('a URL is always traced from the manager. Leave out --from, --network and --node')
      return traceUrl(context, service, flags.format)
    }
    try {
      const found = await context.api.networks.trace({ service, ...origin })
      if (flags.format === 'json') context.stdout.write(jsonText(found))
      else context.stdout.write(traceText(found) + (await routesText(context, found.Service.ID)))
      return found.Problems.length === 0 ? 0 : 1
    } catch (thrown) {
      // The name of a service has no dot, but an alias may have one.
      if (kindOf(thrown) !== 'notFound' || hasOrigin || !service.includes('.')) throw thrown
      return traceUrl(context, service, flags.format)
    }
  },
})

async function traceUrl(context: Context, url: string, format: string): Promise<number> {
  const found = await context.api.http.trace(url)
  const text = escapeInLines(findingsText(`${found.URL}, seen from node ${found.From}`, found.Steps))
  context.stdout.write(format === 'json' ? jsonText(found) : text)
  return found.Steps.some(({ Level: level }) => level === 'problem') ? 1 : 0
}

/** Empty on a worker, which lists no routes. */
async function routesText({ api }: Context, serviceId: string): Promise<string> {
  const routes = await api.http.list().catch(() => [])
  const urls = routes.filter(({ ServiceID }) => ServiceID === serviceId).map(({ URL }) => URL)
  return urls.length === 0
    ? ''
    : `Its HTTP routes were not checked. Run "skep network trace URL" for ${listSome(urls)}.\n`
}

const jsonText = (value: unknown): string => `${JSON.stringify(value, undefined, 4)}\n`

/** A trace as text for users. */
function traceText({
  Service: service,
  From: from,
  Networks: networks,
  Ports: ports,
  Problems: problems,
}: ServiceTrace): string {
  const eyes = from.ContainerName === undefined ? '' : ` by container ${from.ContainerName}`
  const lines = [
    `Service ${service.Name} (${service.ID}), seen from node ${from.Hostname}${from.DataPathAddress === '' ? '' : ` (${from.DataPathAddress})`}${eyes}`,
    '',
  ]
  for (const network of networks) lines.push(...networkLines(network))
  if (networks.length === 0) lines.push('It is on no network of the swarm.', '')
  if (ports.length > 0) {
    const rows = ports.map(({ Address, Protocol, PublishedPort, TargetPort, PublishMode, Check }) => [
      `${addressPrefix(Address)}${PublishedPort}/${Protocol}`,
      String(TargetPort),
      PublishMode,
      resultOf(Check),
    ])
    lines.push(renderTable([['PUBLISHED PORT', 'TARGET', 'MODE', 'ANSWERS'], ...rows]).trimEnd(), '')
  }
  if (problems.length > 0) lines.push('Problems:', ...problems.map((problem) => `  - ${problem}`))
  else lines.push(nothingAsked(networks, ports) ?? 'Everything that was checked answers.')
  return `${lines.join('\n')}\n`
}

/** The remedy if nothing could be tested. Undefined otherwise. */
function nothingAsked(networks: readonly TracedNetwork[], ports: ServiceTrace['Ports']): string | undefined {
  const checks = [
    ...networks.flatMap(({ VirtualIPChecks: vips, Backends: tasks }) => [
      ...vips,
      ...tasks.flatMap(({ Checks }) => Checks),
    ]),
    ...ports.map(({ Check }) => Check),
  ]
  if (checks.some(({ Result: result }) => result !== 'skipped')) return undefined
  const node = networks.flatMap(({ Backends: tasks }) => tasks).find(({ Serving: serving }) => serving)?.Hostname
  return `Nothing was checked${node === undefined ? '' : `. Trace from a node with a container on the network, as with --node ${node}`}.`
}

function networkLines(network: TracedNetwork): string[] {
  const {
    Name: name,
    ID: id,
    Encrypted: encrypted,
    Names: names,
    VirtualIPs: vips,
    VirtualIPChecks: checks,
    Backends: backends,
  } = network
  const resolved = names.map(({ Name, Type, Addresses, Error: error }) => [
    Name,
    Type,
    error ?? (Addresses.join(', ') || '(none)'),
  ])
  const rows = backends.map((one) => [
    shortName(one.Name),
    one.Hostname,
    one.Addresses.join(', '),
    one.Serving ? 'serving' : 'not serving',
    `${Math.round(one.Share * 1000) / 10}%`,
    one.Path.Kind === 'local'
      ? 'local'
      : `${one.Path.Kind} ${one.Path.VNI} to ${one.Path.DataPathAddress}:${one.Path.Port}`,
    one.Checks.map(resultOf).join(', ') || '-',
  ])
  return [
    `Network ${name} (${id})${encrypted ? ', encrypted' : ''}`,
    renderTable([['NAME', 'TYPE', 'RESOLVES TO'], ...resolved]).trimEnd(),
    '',
    ...(vips.length === 0
      ? ['No virtual IP: its name resolves to the addresses of its tasks.']
      : vips.map(
          (vip) =>
            `Virtual IP ${vip}: ${
              checks
                .filter(({ Address }) => Address === vip)
                .map(resultOf)
                .join(', ') || 'not checked'
            }`,
        )),
    '',
    renderTable([['TASK', 'NODE', 'ADDRESS', 'STATE', 'SHARE', 'PATH', 'ANSWERS'], ...rows]).trimEnd(),
    '',
  ]
}

/** A task's name with shortened ids, as in listings, to save space in the line. */
function shortName(name: string): string {
  return name.replace(/(?<=\.)([0-9a-z]{12})[0-9a-z]{13}(?=\.|$)/g, '$1')
}

function resultOf({
  Result: result,
  Port: port,
  Protocol: protocol,
  Reason: reason,
  Milliseconds: ms,
}: TracedCheck): string {
  const where = port === 0 ? '' : `${port}${protocol === 'tcp' ? '' : `/${protocol}`}: `
  if (result === 'answers') return `${where}yes (${ms ?? 0} ms)`
  if (result === 'silent') return `${where}open or silent`
  return `${where}${result === 'fails' ? 'NO' : 'not checked'}${reason === undefined ? '' : ` (${reason})`}`
}
