import { flag } from '#base/flags.js'
import { stackLabel } from '#model/stacks/stack.js'
import { AttachedSession } from '../../compose/attached.js'
import { LogLines } from '../../compose/log-lines.js'
import { labelOf, shortName } from '../../compose/names.js'
import type { ProjectContainer } from '../../compose/observed.js'
import { refuseOnStack } from '../../compose/on-stack/deployed.js'
import { Report } from '../../compose/report.js'
import { hasColor } from '../../compose/root-flags.js'
import { targets } from '../../compose/target.js'
import { composeVerb } from '../../compose/verb.js'
import type { Context } from '../../context.js'
import { timeQuery } from '../../options/formats.js'

function logLinesOf(context: Context, flags: Record<'no-color' | 'no-log-prefix', boolean>): LogLines {
  return new LogLines(context, {
    color: !flags['no-color'] && hasColor(context, context.stdout),
    prefix: !flags['no-log-prefix'],
  })
}

export const logs = composeVerb({
  name: 'logs',
  summary: "Print what the project's containers have logged",
  usage: '[SERVICE...]',
  maxArgs: Infinity,
  flags: {
    follow: flag.bool('Keep printing new lines as they arrive', { short: 'f' }),
    index: flag.int("Which of the service's containers, by its number"),
    'no-color': flag.bool('Use no colors'),
    'no-log-prefix': flag.bool("Leave the container's name out of each line"),
    since: flag.string('Begin at this time ("2026-05-01T08:00:00Z"), or this long ago ("30m")'),
    tail: flag.string("Begin with this many of each container's newest lines", {
      short: 'n',
      default: 'all',
    }),
    timestamps: flag.bool('Put the time before each line', { short: 't' }),
    until: flag.string('End at this time ("2026-05-01T09:00:00Z"), or this long ago ("10m")'),
  },
  async onStack({ context, args, flags, stack }) {
    const { printStackLogs } = await import('../../compose/on-stack/logs.js')
    await printStackLogs(context, stack, args, logLinesOf(context, flags), flags)
  },
  async run({ context, args, flags }) {
    const { name, project, containers } = await targets(context, args)
    const isShown = ({ service, number }: Pick<ProjectContainer, 'service' | 'number'>): boolean =>
      (args.length > 0 || project?.services[service]?.attach !== false) &&
      (flags.index === undefined || number === flags.index)
    const lines = logLinesOf(context, flags)
    const nowMs = context.clock.nowMs()
    const query = {
      tail: flags.tail,
      timestamps: flags.timestamps,
      ...(flags.since !== undefined && { since: timeQuery(flags.since, nowMs) }),
      ...(flags.until !== undefined && { until: timeQuery(flags.until, nowMs) }),
    }
    const shown = containers.filter(isShown)
    for (const container of shown) lines.add(shortName(name, container.name))
    // Containers that start later are followed too.
    if (flags.follow && flags.index === undefined) {
      const session = new AttachedSession(context, project ?? { name, services: {} }, new Report(context, 'logs'), {
        services: [],
        isShown: (service) => (args.length > 0 ? args.includes(service) : project?.services[service]?.attach !== false),
        lines,
        timestamps: flags.timestamps,
        endsWith: () => false,
        exitCodeFrom: undefined,
        timeout: undefined,
        earlier: query,
      })
      await session.run(
        shown.map((one) => ({ ...one, isNew: false })),
        () => Promise.resolve(),
      )
      return
    }
    await Promise.all(
      shown.map(({ id, name: own }) =>
        lines.follow({ id, name: shortName(name, own) }, { ...query, follow: flags.follow }, context.signal),
      ),
    )
  },
})

export const events = composeVerb({
  name: 'events',
  summary: "Watch what happens to the project's containers",
  usage: '[SERVICE...]',
  maxArgs: Infinity,
  flags: {
    json: flag.bool('Print each event as a line of JSON'),
    since: flag.string('Begin at this time ("2026-05-01T08:00:00Z"), or this long ago ("30m")'),
    until: flag.string('End at this time ("2026-05-01T09:00:00Z"), or this long ago ("10m")'),
  },
  onStack: ({ stack }) =>
    refuseOnStack(
      stack,
      `To watch its containers, run "skep events --all-nodes --filter label=${stackLabel}=${stack.name}".`,
    ),
  async run({ context, args, flags }) {
    const { name } = await targets(context, args)
    const filters = { type: ['container'], label: [`${labelOf.project}=${name}`] }
    const nowMs = context.clock.nowMs()
    const query = {
      filters,
      ...(flags.since !== undefined && { since: timeQuery(flags.since, nowMs) }),
      ...(flags.until !== undefined && { until: timeQuery(flags.until, nowMs) }),
    }
    for await (const { Action: action = '', Actor: actor = {}, timeNano = 0 } of await context.api.system.events(
      query,
      context.signal,
    )) {
      const { ID: id = '', Attributes: attributes = {} } = actor
      const service = attributes[labelOf.service] ?? ''
      if (attributes[labelOf.oneOff] === 'True' || (args.length > 0 && !args.includes(service))) continue
      const time = new Date(timeNano / 1e6).toISOString()
      const own = Object.entries(attributes).filter(([key]) => !key.startsWith('com.docker.compose.'))
      context.stdout.write(
        flags.json
          ? `${JSON.stringify({ action, attributes: Object.fromEntries(own), id, service, time, type: 'container' })}\n`
          : `${time} container ${action} ${id} (${own.map(([key, value]) => `${key}=${value}`).join(', ')})\n`,
      )
    }
  },
})
