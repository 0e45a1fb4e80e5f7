import { StatusError, invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { verb } from '../../command.js'
import { renderTable } from '../../table.js'
import { inspectEach } from '../../each.js'
import { inspectFormatHelp, printInspect } from '../../formatter.js'
import { escapeControls } from '../../terminal-text.js'

export const top = verb({
  name: 'top',
  topLevel: 'top',
  summary: 'Show what runs inside a container',
  usage: 'CONTAINER [ps OPTIONS]',
  minArgs: 1,
  maxArgs: Infinity,
  interspersed: false,
  flags: {},
  async run({ context, args: [ref = '', ...words] }) {
    const { Titles: titles = [], Processes: processes = [] } = await context.api.containers.top(
      ref,
      words.length > 0 ? words.join(' ') : undefined,
    )
    context.stdout.write(renderTable([titles, ...processes], 20))
  },
})

const changeLetters = ['C', 'A', 'D']

export const diff = verb({
  name: 'diff',
  topLevel: 'diff',
  summary: 'List the files that a container has added, changed or deleted',
  usage: 'CONTAINER',
  minArgs: 1,
  flags: {},
  async run({ context, args: [ref = ''] }) {
    if (ref === '') throw invalid('Container name cannot be empty')
    for (const { Kind: kind = 0, Path: path = '' } of await context.api.containers.changes(ref)) {
      context.stdout.write(`${changeLetters[kind] ?? '?'} ${escapeControls(path)}\n`)
    }
  },
})

export const port = verb({
  name: 'port',
  topLevel: 'port',
  summary: "Show where on the host a container's ports are published",
  usage: 'CONTAINER [PRIVATE_PORT[/PROTO]]',
  minArgs: 1,
  maxArgs: 2,
  flags: {},
  async run({ context, args: [ref = '', wanted] }) {
    const { NetworkSettings: settings = {} } = await context.api.containers.inspect(ref, { task: true })
    const ports = settings.Ports ?? {}
    const formatBinding = ({ HostIp: ip = '', HostPort: number = '' }): string =>
      `${ip.includes(':') ? `[${ip}]` : ip}:${number}`
    if (wanted !== undefined) {
      const key = wanted.includes('/') ? wanted : `${wanted}/tcp`
      if (!/^\d{1,5}\/[a-z]+$/.test(key)) throw invalid(`invalid port: ${wanted}`)
      const bindings = ports[key]
      if (!bindings) throw new StatusError('notFound', `no public port '${key}' published for ${ref}`)
      context.stdout.write(bindings.map((binding) => `${formatBinding(binding)}\n`).join(''))
      return
    }
    const rows = Object.entries(ports).flatMap(([key, bindings]) =>
      (bindings ?? []).map((binding) => ({ key, text: `${key} -> ${formatBinding(binding)}` })),
    )
    rows.sort((a, b) => Number.parseInt(a.key, 10) - Number.parseInt(b.key, 10) || (a.text < b.text ? -1 : 1))
    context.stdout.write(rows.map(({ text }) => `${text}\n`).join(''))
  },
})

export const inspect = verb({
  name: 'inspect',
  summary: 'Print the full details of containers',
  usage: 'CONTAINER [CONTAINER...]',
  minArgs: 1,
  maxArgs: Infinity,
  flags: {
    format: flag.string(inspectFormatHelp, { short: 'f' }),
    size: flag.bool('Add the disk space that each container takes', { short: 's' }),
  },
  run: ({ context, args, flags }) =>
    inspectEach(
      context,
      args,
      (ref) => context.api.containers.inspect(ref, flags.size ? { size: true } : {}),
      (found) => printInspect(context, found, flags.format),
    ),
})
