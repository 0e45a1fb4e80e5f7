import { internal, invalid, StatusError, unavailable } from '#base/errors.js'
import { flag } from '#base/flags.js'
import {
  packageFormats,
  severities,
  type ImageScan,
  type Severity,
  type Vulnerability,
} from '#model/engine-api/image-scan.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { listFormatHelp, printListing, type Listing } from '../../formatter.js'
import { ProgressLines } from '../../progress/lines.js'
import { ellipsis } from '../../units.js'

const summaryLengthMax = 50
const platform = flag.string('Platform of a multi-platform image ("os[/arch[/variant]]")')

/** The exit code for vulnerabilities that `--fail-on` names. */
const foundCode = 2

function listingOf(noTrunc: boolean): Listing<Vulnerability> {
  return {
    columns: {
      ID: { header: 'VULNERABILITY', value: ({ ID: id }) => id },
      Severity: { header: 'SEVERITY', value: ({ Severity: severity }) => severity },
      Score: { header: 'SCORE', value: ({ Score: score }) => (score === undefined ? '' : score.toFixed(1)) },
      Package: { header: 'PACKAGE', value: ({ Package: name }) => name },
      PackageType: { header: 'TYPE', value: ({ PackageType: type }) => type },
      Version: { header: 'VERSION', value: ({ Version: version }) => version },
      FixedVersion: { header: 'FIXED IN', value: ({ FixedVersion: version = '' }) => version },
      Aliases: { header: 'ALIASES', value: ({ Aliases: aliases }) => aliases.join(',') },
      Summary: {
        header: 'SUMMARY',
        value: ({ Summary: summary }) => summary,
        cell: ({ Summary: summary }) => (noTrunc ? summary : ellipsis(summary, summaryLengthMax)),
      },
    },
    table: ['ID', 'Severity', 'Package', 'Version', 'FixedVersion', 'Summary'],
  }
}

export const scan = verb({
  name: 'scan',
  summary: 'List the known vulnerabilities of the packages in an image',
  usage: 'IMAGE',
  minArgs: 1,
  flags: {
    'allow-unchecked': flag.bool('With --fail-on, do not exit with 1 if a part of the image could not be checked'),
    'fail-on': flag.string('Exit with 2 if a vulnerability has this severity or higher (low, medium, high, critical)', {
      valueName: 'severity',
    }),
    fixed: flag.bool('Show and count only vulnerabilities that have a fix'),
    format: flag.string(listFormatHelp),
    ignore: flag.list('Vulnerabilities to ignore, by ID or alias', { valueName: 'id' }),
    'no-trunc': flag.bool('Print long values in full'),
    platform,
  },
  async run({ context, args: [ref = ''], flags }) {
    const limit = flags['fail-on']
    if (limit !== undefined && (limit === 'unknown' || !isSeverity(limit)))
      throw invalid(`invalid value for --fail-on: ${JSON.stringify(limit)} (low, medium, high or critical)`)
    const found = await scanImage(context, ref, flags.platform)
    const ignored = new Set(flags.ignore.flatMap((text) => text.split(',')))
    const shown = found.Vulnerabilities.filter(
      ({ ID: id, Aliases: aliases, FixedVersion: fixed }) =>
        ![id, ...aliases].some((name) => ignored.has(name)) && (!flags.fixed || fixed !== undefined),
    )
    if (shown.length > 0 || flags.format) printListing(context, shown, listingOf(flags['no-trunc']), flags)
    // Other programs read the list.
    const counts: Partial<Record<Severity, number>> = {}
    for (const { Severity: severity } of shown) counts[severity] = (counts[severity] ?? 0) + 1
    context.stderr.write(`${summaryOf(found, countsText(counts, found.Unchecked))}\n`)
    if (limit === undefined) return 0
    const least = severities.indexOf(limit as Severity)
    if (shown.some(({ Severity: severity }) => severities.indexOf(severity) >= least)) return foundCode
    if (!found.Unchecked || flags['allow-unchecked']) return 0
    throw unavailable(`image ${ref} was not fully checked: use a database that covers it, or --allow-unchecked`)
  },
})

export const packages = verb({
  name: 'packages',
  summary: 'Print the SBOM of an image (SPDX or CycloneDX)',
  usage: 'IMAGE',
  minArgs: 1,
  flags: {
    format: flag.string('Format of the list ("spdx", "cyclonedx")', { default: 'spdx' }),
    platform,
  },
  async run({ context, args: [ref = ''], flags }) {
    const format = packageFormats.find((one) => one === flags.format)
    if (!format) throw invalid(`unknown format ${JSON.stringify(flags.format)}: ${packageFormats.join(' or ')}`)
    const list = await context.api.images.packages(ref, {
      format,
      ...(flags.platform !== undefined && { platform: flags.platform }),
    })
    context.stdout.write(`${JSON.stringify(list, undefined, 2)}\n`)
  },
})

/** Such as `2 critical, 5 high`. `unchecked` has the gaps of the scan. */
export function countsText(counts: Partial<Record<Severity, number>>, unchecked: readonly string[] = []): string {
  const words = severities.toReversed().flatMap((one) => (counts[one] ? `${counts[one]} ${one}` : []))
  if (unchecked.length > 0) words.push('not fully checked')
  return words.length === 0 ? 'none' : words.join(', ')
}

const isSeverity = (text: string): text is Severity => severities.some((one) => one === text)

async function scanImage(context: Context, ref: string, wanted: string | undefined): Promise<ImageScan> {
  const lines = new ProgressLines(context.stderr)
  const progress = await context.api.images.scan(ref, { ...(wanted !== undefined && { platform: wanted }) })
  for await (const { id, status = '', error, aux } of progress) {
    if (error !== undefined) throw new StatusError('internal', error)
    if (aux !== undefined) {
      lines.end()
      return aux as ImageScan
    }
    if (id !== undefined) lines.show({ id, text: status })
  }
  throw internal('the daemon ended the scan without a result')
}

function summaryOf(scan: ImageScan, found: string): string {
  const { Distribution: system, Scanner: scanner, Warnings: warnings = [] } = scan
  const where = system === '' ? '' : ` (${system})`
  const database = `${scanner === undefined ? '' : `${scanner} with its `}database of ${scan.Database.ModifiedAt.slice(0, 10)}`
  return [
    `${scan.Packages} packages${where}, vulnerabilities: ${found}; ${database}`,
    ...[...new Set([...warnings, ...(scan.Unchecked ?? [])])].map((text) => `WARNING: ${text}`),
  ].join('\n')
}
