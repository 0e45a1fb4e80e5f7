import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import type { Port } from '#model/engine-api/container.js'
import { describeOutcome, shortCommit } from '#model/stacks/revision-text.js'
import type { ProjectContainer } from '../../compose/observed.js'
import type { DeployedStack } from '../../compose/on-stack/deployed.js'
import { findStackInView } from '../../compose/on-stack/stack-in-view.js'
import { listStackContainers } from '../../compose/on-stack/tasks.js'
import { targets } from '../../compose/target.js'
import { composeVerb } from '../../compose/verb.js'
import type { Context } from '../../context.js'
import { filterValues, listFormatHelp, printListing, type Listing } from '../../formatter.js'
import { ago, ellipsis } from '../../units.js'
import { shortId } from '#base/short-id.js'
import { portsText } from '../container/ports-text.js'
import { withConfiguredFormat } from '../../options/configured.js'
import { escapeInLines, goQuote } from '../../terminal-text.js'

/** Ports as docker compose has them in JSON. */
function publishers(ports: readonly Port[] = []) {
  return [...ports]
    .sort((a, b) => (a.PrivatePort ?? 0) - (b.PrivatePort ?? 0))
    .map(({ IP: url = '', PrivatePort: target = 0, PublicPort: published = 0, Type: protocol = 'tcp' }) => ({
      URL: url,
      TargetPort: target,
      PublishedPort: published,
      Protocol: protocol,
    }))
}

/** The exit code in a status such as `Exited (1) 2 minutes ago`. */
function exitCodeIn(status = ''): number {
  return Number(/^Exited \((\d+)\)/.exec(status)?.[1] ?? 0)
}

function psListing(project: string, nowMs: number, noTrunc: boolean): Listing<ProjectContainer> {
  const labelsText = ({ summary: { Labels: labels = {} } }: ProjectContainer): string =>
    Object.entries(labels)
      .map(([key, value]) => `${key}=${value}`)
      .join(',')
  return {
    columns: {
      ID: { header: 'CONTAINER ID', value: ({ id }) => (noTrunc ? id : shortId(id)) },
      Name: { header: 'NAME', value: ({ name }) => name },
      Names: { header: 'NAMES', value: ({ name }) => name },
      Project: { header: 'PROJECT', value: () => project },
      Image: { header: 'IMAGE', value: ({ summary }) => summary.Image ?? '' },
      Command: {
        header: 'COMMAND',
        value: ({ summary: { Command: command = '' } }) => goQuote(noTrunc ? command : ellipsis(command, 20)),
      },
      Service: { header: 'SERVICE', value: ({ service }) => service },
      CreatedAt: {
        header: 'CREATED AT',
        value: ({ summary }) => new Date((summary.Created ?? 0) * 1000).toISOString(),
      },
      RunningFor: { header: 'CREATED', value: ({ summary }) => ago((summary.Created ?? 0) * 1000, nowMs) },
      Status: { header: 'STATUS', value: ({ summary }) => summary.Status ?? '' },
      State: { header: 'STATE', value: ({ summary }) => summary.State ?? '' },
      Health: { header: 'HEALTH', value: healthOf },
      ExitCode: { header: 'EXIT CODE', value: ({ summary }) => String(exitCodeIn(summary.Status)) },
      Ports: { header: 'PORTS', value: ({ summary }) => portsText(summary.Ports ?? []) },
      Labels: { header: 'LABELS', value: labelsText },
      Networks: {
        header: 'NETWORKS',
        value: ({ summary }) => Object.keys(summary.NetworkSettings?.Networks ?? {}).join(','),
      },
      Mounts: {
        header: 'MOUNTS',
        value: ({ summary }) => (summary.Mounts ?? []).map(({ Name, Source = '' }) => Name || Source).join(','),
      },
    },
    table: ['Name', 'Image', 'Command', 'Service', 'RunningFor', 'Status', 'Ports'],
    quiet: 'ID',
    methods: {
      Label:
        ({ summary }) =>
        (name) =>
          summary.Labels?.[String(name)] ?? '',
    },
  }
}

function withNodes(listing: Listing<ProjectContainer>): Listing<ProjectContainer> {
  const Node = { header: 'NODE', value: ({ node }: ProjectContainer) => node?.name ?? '' }
  return { ...listing, columns: { ...listing.columns, Node }, table: [...listing.table, 'Node'] }
}

/** A tag such as `latest` does not tell which version runs. */
function describeStack({ name, json }: DeployedStack): string {
  const revision = json.Revisions.at(-1)
  if (!revision) return ''
  const commit = json.Commit === undefined ? '' : `, commit ${shortCommit({ Commit: json.Commit })}`
  return escapeInLines(`Stack ${name} is at revision ${revision.Number} (${describeOutcome(revision)})${commit}.\n`)
}

/** Ends `skep ps` with what its containers, whose ids are `listed`, do not tell of the directory's stack. */
export async function printStackInView(context: Context, listed: readonly string[]): Promise<void> {
  const stack = await findStackInView(context)
  if (!stack) return
  const tasks = await listStackContainers(context, stack, []).catch(() => [])
  const others = tasks.filter(({ id, running }) => running && !listed.includes(id))
  if (others.length > 0) {
    context.stdout.write(`\nOther tasks of stack ${escapeInLines(stack.name)}:\n`)
    printListing(context, others, withNodes(psListing(stack.name, context.clock.nowMs(), false)), {})
  }
  context.stderr.write(describeStack(stack))
}

/** `healthy` and the like, from the summary or, before API version 1.52, from the status. */
function healthOf({ summary: { Health: health, Status: status = '', State: state } }: ProjectContainer): string {
  if (state !== 'running') return ''
  const found = health?.Status ?? /\((?:health: )?(healthy|unhealthy|starting)\)/.exec(status)?.[1] ?? ''
  return found === 'none' ? '' : found
}

export const ps = composeVerb({
  name: 'ps',
  summary: 'Show containers with their state and ports',
  usage: '[SERVICE...]',
  maxArgs: Infinity,
  flags: {
    all: flag.bool('Include stopped containers, and those of "compose run"', { short: 'a' }),
    filter: flag.string('Show only what matches status=STATE'),
    format: flag.string(listFormatHelp),
    'no-trunc': flag.bool('Print long values in full'),
    orphans: flag.bool('Also show containers of services that have left the file', { default: true }),
    quiet: flag.bool('Print IDs and nothing else', { short: 'q' }),
    services: flag.bool("Print the services' names and nothing else"),
    status: flag.list(
      'Show only containers in this state (created, running, paused, restarting, removing, exited, dead)',
    ),
  },
  onStack: 'tasks',
  async run({ context, args, flags, stack }) {
    const { status: filtered = [], ...others } = filterValues(flags.filter === undefined ? [] : [flags.filter])
    for (const name of Object.keys(others)) throw invalid(`unknown filter ${name}`)
    const states = [...flags.status, ...filtered]
    const { name, containers } = await targets(context, args, { oneOff: flags.all, undeclared: flags.orphans, stack })
    const shown = containers
      .filter(({ running, summary }) =>
        states.length > 0 ? states.includes(summary.State ?? '') : flags.all || running,
      )
      .sort((a, b) => (a.name < b.name ? -1 : 1))
    if (flags.quiet) {
      context.stdout.write(shown.map(({ id }) => `${id}\n`).join(''))
      return
    }
    if (flags.services) {
      context.stdout.write([...new Set(shown.map(({ service }) => `${service}\n`))].join(''))
      return
    }
    const ofProject = psListing(name, context.clock.nowMs(), flags['no-trunc'])
    const listing = stack ? withNodes(ofProject) : ofProject
    const { format } = withConfiguredFormat(context, 'psFormat', flags)
    if (format !== 'json') {
      printListing(context, shown, listing, { format })
      if (stack && format === undefined) context.stderr.write(describeStack(stack))
      return
    }
    for (const one of shown) {
      const texts = Object.entries(listing.columns).map(([key, { value }]) => [key, value(one)])
      const row = { ...Object.fromEntries(texts), Publishers: publishers(one.summary.Ports) }
      const fields = Object.entries({ ...row, ExitCode: exitCodeIn(one.summary.Status) })
      fields.sort(([a], [b]) => (a < b ? -1 : 1))
      context.stdout.write(`${JSON.stringify(Object.fromEntries(fields))}\n`)
    }
  },
})
