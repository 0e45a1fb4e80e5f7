import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { shortDuration } from '#base/human-duration.js'
import { parseDuration } from '#base/values.js'
import { wholeSwarm } from '#model/monitoring/alert.js'
import type { AlertChannelJson } from '#model/monitoring/alert-json.js'
import { respellDuration } from '#model/settings/spelling.js'
import { readTextStream } from '#sys/read-text.js'
import { noun, verb } from '../../command.js'
import { forEachArgument } from '../../each.js'
import { listFormatHelp, printListing, type Listing } from '../../formatter.js'
import { naturalOrder } from '../../table.js'
import { escapeInLines } from '../../terminal-text.js'
import { explainUnknownTarget } from './unknown-target.js'
import { escapeControls } from '../../terminal-text.js'

const add = verb({
  name: 'add',
  aliases: ['create'],
  summary: 'Send alerts to a webhook, Alertmanager or an email address',
  details:
    'An http(s) URL is a JSON webhook, or Alertmanager if it ends in /api/v2/alerts. For email, use smtp(s)://USER:PASSWORD@HOST?from=ADDRESS&to=ADDRESS. With "-", the URL is read from standard input.',
  usage: 'NAME URL|-',
  minArgs: 2,
  flags: {
    deployments: flag.list('Also send the result of each deployment of this stack, or of a pattern such as "pr-*"', {
      valueName: 'stack',
    }),
    every: flag.string('Time between two heartbeats, from 10s to 24h (default 1m)', { valueName: 'duration' }),
    heartbeat: flag.bool('Call the URL regularly while the swarm is up, instead of sending alerts'),
  },
  async run({ context, args: [name = '', given = ''], flags }) {
    const period = flags.every !== undefined && { PeriodSeconds: parsePeriodSeconds(flags.every) }
    const deployments = flags.deployments.length > 0 && { Deployments: flags.deployments }
    const url = given === '-' ? await readTextStream(context.stdin, 'standard input') : given
    await context.api.alerts.add({ Name: name, URL: url.trim(), Heartbeat: flags.heartbeat, ...period, ...deployments })
    context.stdout.write(`${name}\n`)
  },
})

function parsePeriodSeconds(text: string): number {
  const periodNs = parseDuration(respellDuration(text)) ?? -1
  if (periodNs < 0) throw invalid(`invalid --every ${JSON.stringify(text)}: use a duration such as 10m`)
  return Math.round(periodNs / 1e9)
}

function describeKind({ Kind, PeriodSeconds, Deployments }: AlertChannelJson): string {
  if (Deployments) return `${Kind} (deployments of ${Deployments.join(', ')})`
  return PeriodSeconds === undefined ? Kind : `${Kind} (${shortDuration(PeriodSeconds * 1e9)})`
}

const listing: Listing<AlertChannelJson> = {
  columns: {
    Name: { header: 'NAME', value: (channel) => channel.Name },
    Kind: { header: 'KIND', value: (channel) => channel.Kind, cell: describeKind },
    Origin: { header: 'RECEIVER', value: (channel) => channel.Origin },
    State: { header: 'STATE', value: (channel) => channel.State },
    Pending: { header: 'PENDING', value: (channel) => String(channel.Pending) },
    Error: { header: 'ERROR', value: (channel) => channel.Error },
  },
  table: ['Name', 'Kind', 'Origin', 'State', 'Pending', 'Error'],
  quiet: 'Name',
}

const ls = verb({
  name: 'ls',
  aliases: ['list'],
  summary: 'List alert channels and silences',
  flags: { format: flag.string(listFormatHelp), quiet: flag.bool('Print names and nothing else', { short: 'q' }) },
  async run({ context, flags }) {
    const { Channels: channels, Silences: silences } = await context.api.alerts.list()
    channels.sort((a, b) => naturalOrder(a.Name, b.Name))
    printListing(context, channels, listing, flags)
    for (const { Target, Until } of silences)
      context.stderr.write(`${escapeControls(`${Target} is silenced until ${Until.replace(/\.\d+/, '')}`)}\n`)
  },
})

const rm = verb({
  name: 'rm',
  aliases: ['remove'],
  summary: 'Remove one or more alert channels',
  usage: 'NAME [NAME...]',
  minArgs: 1,
  maxArgs: Infinity,
  flags: {},
  run: ({ context, args }) =>
    forEachArgument(context, args, async (name) => {
      await context.api.alerts.remove(name)
      return name
    }),
})

const test = verb({
  name: 'test',
  summary: 'Send a test alert from the leader to the given channels, or to all',
  usage: '[NAME...]',
  maxArgs: Infinity,
  flags: {},
  async run({ context, args }) {
    const { alerts } = context.api
    const names = args.length > 0 ? args : (await alerts.list()).Channels.map(({ Name }) => Name).sort(naturalOrder)
    if (names.length === 0) throw invalid('the swarm has no alert channel: add one with "skep alert add NAME URL"')
    return forEachArgument(context, names, async (name) => {
      await alerts.test(name)
      return `${name}: delivered`
    })
  },
})

const silence = verb({
  name: 'silence',
  summary: 'Silence alerts for a given time',
  details:
    'A target is node/NAME, service/NAME, stack/NAME, volume/NAME, route/NAME, alert/NAME, or the code of a problem. Without a target, all alerts are silenced. Silencing a node also silences the service problems that it causes.',
  usage: '[TARGET...]',
  maxArgs: Infinity,
  flags: {
    for: flag.string('How long the silence lasts (s|m|h|d); 0 ends it', { default: '1h', valueName: 'duration' }),
  },
  async run({ context, args, flags }) {
    const durationNs = parseDuration(respellDuration(flags.for))
    if (durationNs === undefined)
      throw invalid(`invalid --for ${JSON.stringify(flags.for)}: use a duration such as 30m or 2d`)
    if (durationNs < 0) throw invalid('--for must not be negative: 0 ends a silence')
    return forEachArgument(context, args.length > 0 ? args : [wholeSwarm], async (target) => {
      await context.api.alerts.silence({ Target: target, Seconds: Math.ceil(durationNs / 1e9) })
      // The silence is set, whether or not its target can be looked up.
      const doubt = durationNs > 0 && (await explainUnknownTarget(context.api, target).catch(() => undefined))
      if (doubt) context.stderr.write(escapeInLines(`WARNING: ${doubt}\n`))
      return durationNs === 0
        ? `${target} is no longer silenced`
        : `${target} is silenced for ${shortDuration(durationNs)}`
    })
  },
})

export const alert = noun('alert', 'Manage alert channels and silences', [add, ls, rm, silence, test])
