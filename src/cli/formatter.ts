import { invalid } from '#base/errors.js'
import type { Context } from './context.js'
import { flag, UsageError } from '#base/flags.js'
import { jsonNameOfGoField } from './go-field-names.js'
import { alignColumns, renderTable } from './table.js'
import { escapeControls, escapeInLines } from './terminal-text.js'
import { compileTemplate } from '#base/template/template.js'

/**
 * The columns of a listing: the value of `{{.Name}}` in templates, the heading, and the text in the plain table if that
 * differs.
 */
export type Columns<Row> = Readonly<
  Record<string, { header: string; value: (row: Row) => string | boolean; cell?: (row: Row) => string }>
>

export interface Listing<Row> {
  columns: Columns<Row>
  /** The columns without `--format`. */
  table: readonly string[]
  /** The column that `-q` prints. Without it, the listing has no `-q`. */
  quiet?: string
  /** Methods for templates besides the columns: `{{.Label "tier"}}`. */
  methods?: Readonly<Record<string, (row: Row) => (argument: unknown) => string>>
}

/** The help for `--format` of lists and of `inspect`. */
export const listFormatHelp =
  'Print as "table" (default) or "json", or with a Go template for each row. Put "table " before the template for aligned columns with headings'
export const inspectFormatHelp = 'Print as "json", or with a Go template'

/** The flags of every list. */
export const listFlags = {
  filter: flag.list('Show only what matches KEY=VALUE', { short: 'f', valueName: 'filter' }),
  format: flag.string(listFormatHelp),
  quiet: flag.bool('Print IDs and nothing else', { short: 'q' }),
} as const

/** Prints rows according to `--format` and `-q`. Throws `invalid` for a bad template. */
export function printListing<Row>(
  context: Context,
  rows: readonly Row[],
  listing: Listing<Row>,
  { format, quiet = false }: { format?: string | undefined; quiet?: boolean },
): void {
  const { columns } = listing
  const record = (row: Row): Record<string, string | boolean> =>
    Object.fromEntries(Object.entries(columns).map(([name, { value }]) => [name, value(row)]))
  if (quiet && listing.quiet !== undefined && (format === undefined || format === '' || format === 'table')) {
    const column = columns[listing.quiet]
    for (const row of rows) context.stdout.write(`${String(column?.value(row) ?? '')}\n`)
    return
  }
  if (format === undefined || format === '' || format === 'table') {
    const shown = listing.table.map((name) => columns[name]).filter((column) => column !== undefined)
    context.stdout.write(
      renderTable([
        shown.map(({ header }) => header),
        ...rows.map((row) => shown.map(({ value, cell }) => (cell ? cell(row) : String(value(row))))),
      ]),
    )
    return
  }
  if (format === 'json') {
    for (const row of rows) context.stdout.write(`${escapeHtml(JSON.stringify(sortKeys(record(row))))}\n`)
    return
  }
  const asTable = /^table\s+/.test(format)
  const template = compile(unescape(asTable ? format.replace(/^table\s+/, '') : format))
  const methods = Object.entries(listing.methods ?? {})
  // A table is for people, and may have colours of its own. Other templates give programs the values as they are.
  const shown = <T>(value: T): T | string => (asTable && typeof value === 'string' ? escapeControls(value) : value)
  const callable = (row: Row): Record<string, unknown> => ({
    ...Object.fromEntries(Object.entries(columns).map(([name, { value }]) => [name, shown(value(row))])),
    ...Object.fromEntries(methods.map(([name, of]) => [name, (argument: unknown) => shown(of(row)(argument))])),
  })
  if (!asTable) {
    for (const row of rows) context.stdout.write(`${template(callable(row))}\n`)
    return
  }
  const headers = {
    ...Object.fromEntries(Object.entries(columns).map(([name, { header }]) => [name, header])),
    // The heading of `{{.Label "com.example.tier"}}` is the last part of the label.
    ...Object.fromEntries(
      methods.map(([name]) => [name, (argument: unknown) => String(argument).split('.').at(-1) ?? '']),
    ),
  }
  const lines = [template(headers), ...rows.map((row) => template(callable(row)))]
  context.stdout.write(alignColumns(lines.map((line) => line.split('\t'))))
}

/** Go prints the keys of a map in order. */
function sortKeys(record: Record<string, string | boolean>): Record<string, string | boolean> {
  return Object.fromEntries(Object.entries(record).sort(([a], [b]) => (a < b ? -1 : 1)))
}

/** Go escapes HTML in the JSON of rows. */
function escapeHtml(json: string): string {
  return json.replaceAll('<', '\\u003c').replaceAll('>', '\\u003e').replaceAll('&', '\\u0026')
}

/**
 * Shells pass `\t` and `
 * ` as two characters, which Docker reads as one.
 */
function unescape(format: string): string {
  return format.replaceAll('\\t', '\t').replaceAll('\\n', '\n')
}

function compile(source: string, strictFields = true): (value: unknown) => string {
  return compileTemplate(source, { strictFields, fieldAliases: jsonNameOfGoField })
}

/** Prints objects as JSON or with a template, as every `inspect` does. */
export function printInspect(context: Context, objects: readonly unknown[], format: string | undefined): void {
  if (format === undefined || format === '') {
    context.stdout.write(`${JSON.stringify(objects, undefined, 4)}\n`)
    return
  }
  if (format === 'json') {
    for (const object of objects) context.stdout.write(`${JSON.stringify(object)}\n`)
    return
  }
  const template = compile(unescape(format), false)
  for (const object of objects) context.stdout.write(`${template(object)}\n`)
}

/** Prints one object with a template, or with `fallback`. */
export function printOne(context: Context, object: unknown, format: string | undefined, fallback: () => string): void {
  if (format === undefined || format === '') context.stdout.write(escapeInLines(fallback()))
  else if (format === 'json') context.stdout.write(`${JSON.stringify(object)}\n`)
  else context.stdout.write(`${compile(unescape(format), false)(object)}\n`)
}

/** Parses `-f key=value` options. Throws `invalid` for anything else. */
export function filterValues(options: readonly string[]): Record<string, string[]> {
  const filters: Record<string, string[]> = {}
  for (const option of options) {
    const pair = pairOf(option)
    if (!pair) throw new UsageError(`invalid argument "${option}" for "-f, --filter" flag: ${wrongFilter}`)
    const [key, value] = pair
    if (key !== '') filters[key] = [...(filters[key] ?? []), value]
  }
  return filters
}

const wrongFilter = 'bad format of filter (expected name=value)'

/** Throws `invalid` for a malformed filter. */
export function filterPair(option: string): void {
  if (!pairOf(option)) throw invalid(wrongFilter)
}

/** An empty text means no filter. */
function pairOf(option: string): [key: string, value: string] | undefined {
  const at = option.indexOf('=')
  if (at <= 0) return option === '' ? ['', ''] : undefined
  return [option.slice(0, at).trim().toLowerCase(), option.slice(at + 1).trim()]
}
