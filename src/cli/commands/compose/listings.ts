import { flag } from '#base/flags.js'
import { groupBy } from '#base/group.js'
import { labelOf } from '../../compose/names.js'
import { containersOf, hasProcesses, type ProjectContainer } from '../../compose/observed.js'
import { listStackVolumes } from '../../compose/on-stack/volumes.js'
import { projectName, projectOrName, targets } from '../../compose/target.js'
import { composeVerb } from '../../compose/verb.js'
import type { Context } from '../../context.js'
import { filterValues, listFormatHelp, printListing, type Listing } from '../../formatter.js'
import { withLatestTag, splitReference } from '#model/images/image-reference.js'
import { renderTable } from '../../table.js'
import { ago } from '../../units.js'
import { shortId } from '#base/short-id.js'
import { humanSize } from '#base/byte-size.js'

const stats = composeVerb({
  name: 'stats',
  summary: 'Watch the CPU, memory, traffic and disk I/O of containers',
  usage: '[SERVICE]',
  maxArgs: Infinity,
  flags: {
    all: flag.bool('Include containers that are not running', { short: 'a' }),
    format: flag.string(listFormatHelp),
    'no-stream': flag.bool('Print one reading and exit'),
    'no-trunc': flag.bool('Print long values in full'),
  },
  onStack: 'tasks',
  async run({ context, args, flags, stack }) {
    const { containers } = await targets(context, args, { stack })
    const ids = containers.filter((one) => hasProcesses(one) || (flags.all && !stack)).map(({ id }) => id)
    if (ids.length === 0) return 0
    const words = [
      ...(flags.format === undefined ? [] : ['--format', flags.format]),
      ...(flags['no-stream'] ? ['--no-stream'] : []),
      ...(flags['no-trunc'] ? ['--no-trunc'] : []),
      ...ids,
    ]
    const { stats: containerStats } = await import('../container/stats.js')
    return containerStats.invoke(context, words, 'skep compose stats')
  },
})

const top = composeVerb({
  name: 'top',
  summary: "Show what runs inside the project's containers",
  usage: '[SERVICES...]',
  maxArgs: Infinity,
  flags: {},
  onStack: 'tasks',
  async run({ context, args, stack }) {
    const { containers } = await targets(context, args, { stack })
    const tables = await Promise.all(
      containers
        .filter(hasProcesses)
        .sort((a, b) => (a.name < b.name ? -1 : 1))
        .map(async ({ id, service, number }) => {
          const { Titles: titles = [], Processes: processes = [] } = await context.api.containers.top(id)
          return processes.map(
            (values) => new Map([['SERVICE', service], ['#', String(number)], ...titles.map(pairWith(values))]),
          )
        }),
    )
    const rows = tables.flat()
    if (rows.length === 0) return
    const found = new Set(rows.flatMap((row) => [...row.keys()]))
    // The command is the longest, so it comes last.
    const titles = [...[...found].filter((title) => title !== 'CMD'), ...(found.has('CMD') ? ['CMD'] : [])]
    context.stdout.write(renderTable([titles, ...rows.map((row) => titles.map((title) => row.get(title) ?? '-'))]))
  },
})

const pairWith =
  (values: readonly string[]) =>
  (title: string, index: number): [string, string] => [title, values[index] ?? '-']

interface UsedImage {
  container: string
  repository: string
  tag: string
  platform: string
  id: string
  size: number
  created: string | undefined
}

/** The image of a container. If it was removed, what the container knows of it. */
async function imageOf({ api }: Context, { name, summary }: ProjectContainer): Promise<UsedImage> {
  const { Image: reference = '', ImageID: id = '' } = summary
  const { name: repository, tag } = /^sha256:/.test(reference)
    ? { name: '', tag: '' }
    : splitReference(withLatestTag(reference))
  const image = await api.images.inspect(id || reference).catch(() => undefined)
  return {
    container: name,
    repository: repository || '<none>',
    tag: tag || (repository ? 'latest' : '<none>'),
    platform: image ? [image.Os, image.Architecture, image.Variant].filter(Boolean).join('/') : '',
    id: image?.Id ?? id,
    size: image?.Size ?? 0,
    created: image?.Created ?? undefined,
  }
}

const images = composeVerb({
  name: 'images',
  summary: "Show which image each of the project's containers has",
  usage: '[SERVICE...]',
  maxArgs: Infinity,
  flags: {
    format: flag.string('Print as "table" or "json"', { default: 'table' }),
    quiet: flag.bool('Print IDs and nothing else', { short: 'q' }),
  },
  onStack: 'tasks',
  async run({ context, args, flags, stack }) {
    const { stdout, clock } = context
    const containers = stack
      ? (await targets(context, args, { stack })).containers
      : await containersOf(context.api, await projectName(context), { services: args, oneOff: true })
    const rows = await Promise.all(containers.map((container) => imageOf(context, container)))
    rows.sort((a, b) => (a.container < b.container ? -1 : 1))
    if (flags.quiet) {
      stdout.write([...new Set(rows.map(({ id }) => `${id.replace(/^.*:/, '')}\n`))].join(''))
      return
    }
    if (flags.format === 'json') {
      const all = rows.map(({ container, repository, tag, platform, id, size, created }) => ({
        ID: id,
        ContainerName: container,
        Repository: repository,
        Tag: tag,
        Platform: platform,
        Size: size,
        ...(created !== undefined && { Created: created }),
      }))
      stdout.write(`${JSON.stringify(all)}\n`)
      return
    }
    const nowMs = clock.nowMs()
    const listing: Listing<UsedImage> = {
      columns: {
        ContainerName: { header: 'CONTAINER', value: ({ container }) => container },
        Repository: { header: 'REPOSITORY', value: ({ repository }) => repository },
        Tag: { header: 'TAG', value: ({ tag }) => tag },
        Platform: { header: 'PLATFORM', value: ({ platform }) => platform },
        ID: { header: 'IMAGE ID', value: ({ id }) => shortId(id) },
        Size: { header: 'SIZE', value: ({ size }) => humanSize(size, 3) },
        Created: { header: 'CREATED', value: ({ created }) => (created === undefined ? 'N/A' : ago(created, nowMs)) },
      },
      table: ['ContainerName', 'Repository', 'Tag', 'Platform', 'ID', 'Size', 'Created'],
    }
    printListing(context, rows, listing, flags)
  },
})

interface ProjectRow {
  name: string
  states: ReadonlyMap<string, number>
  files: string
}

const projectListing: Listing<ProjectRow> = {
  columns: {
    Name: { header: 'NAME', value: ({ name }) => name },
    Status: {
      header: 'STATUS',
      value: ({ states }) => [...states].map(([state, count]) => `${state}(${count})`).join(', '),
    },
    ConfigFiles: { header: 'CONFIG FILES', value: ({ files }) => files },
  },
  table: ['Name', 'Status', 'ConfigFiles'],
  quiet: 'Name',
}

const ls = composeVerb({
  name: 'ls',
  summary: 'Show the projects that run on this host',
  flags: {
    all: flag.bool('Include projects that are not running', { short: 'a' }),
    filter: flag.list('Show only what matches KEY=VALUE'),
    format: flag.string(listFormatHelp),
    quiet: flag.bool('Print names and nothing else', { short: 'q' }),
  },
  onStack: 'same',
  async run({ context, flags }) {
    const { name: names = [] } = filterValues(flags.filter)
    const found = await context.api.containers.list({ all: flags.all, filters: { label: [labelOf.project] } })
    const byProject = groupBy(found, ({ Labels: labels = {} }) => labels[labelOf.project] ?? '')
    const rows = [...byProject]
      .filter(([name]) => names.length === 0 || names.includes(name))
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, containers]): ProjectRow => {
        const states = new Map<string, number>()
        for (const { State: state = '' } of containers) states.set(state, (states.get(state) ?? 0) + 1)
        return { name, states, files: containers[0]?.Labels?.[labelOf.files] ?? '' }
      })
    if (flags.format === 'json') {
      const all = rows.map((row) =>
        Object.fromEntries(Object.entries(projectListing.columns).map(([key, { value }]) => [key, value(row)])),
      )
      context.stdout.write(`${JSON.stringify(all)}\n`)
      return
    }
    printListing(context, rows, projectListing, flags)
  },
})

interface VolumeRow {
  name: string
  driver: string
}

const volumeListing: Listing<VolumeRow> = {
  columns: {
    Driver: { header: 'DRIVER', value: ({ driver }) => driver },
    Name: { header: 'VOLUME NAME', value: ({ name }) => name },
  },
  table: ['Driver', 'Name'],
  quiet: 'Name',
}

const volumes = composeVerb({
  name: 'volumes',
  summary: 'Show volumes with their drivers',
  flags: { format: flag.string(listFormatHelp), quiet: flag.bool('Print names and nothing else', { short: 'q' }) },
  onStack: async ({ context, flags, stack }) => printListing(context, listStackVolumes(stack), volumeListing, flags),
  async run({ context, flags }) {
    const { name } = await projectOrName(context)
    const found = await context.api.volumes.list({ label: [`${labelOf.project}=${name}`] })
    const rows = found.map(({ Name: volume = '', Driver: driver = '' }) => ({ name: volume, driver }))
    printListing(context, rows, volumeListing, flags)
  },
})

export const listingVerbs = [stats, top, images, ls, volumes]
