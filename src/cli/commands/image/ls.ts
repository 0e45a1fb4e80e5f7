import type { ImageSummary } from '#model/engine-api/image.js'
import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { allNodesFlag, nodeHeading, printNodeListing, showAnswers } from '../../all-nodes.js'
import { verb } from '../../command.js'
import { filterValues, listFlags, type Listing } from '../../formatter.js'
import { splitReference } from '#model/images/image-reference.js'
import { printImageTree } from './tree.js'
import { countsText } from './scan.js'
import { ago, goTime } from '../../units.js'
import { shortId } from '#base/short-id.js'
import { humanSize } from '#base/byte-size.js'
import { withConfiguredFormat } from '../../options/configured.js'

interface Row {
  image: ImageSummary
  repository: string
  tag: string
  digest: string
}

const none = '<none>'

function listingOf(noTrunc: boolean, nowMs: number): Listing<Row> {
  const size = ({ image }: Row): string => humanSize(image.Size ?? 0, 3)
  const optional = (bytes: number | undefined): string =>
    bytes === undefined || bytes < 0 ? 'N/A' : humanSize(bytes, 3)
  return {
    columns: {
      ID: { header: 'IMAGE ID', value: ({ image: { Id: id = '' } }) => (noTrunc ? id : shortId(id)) },
      Repository: { header: 'REPOSITORY', value: ({ repository }) => repository },
      Tag: { header: 'TAG', value: ({ tag }) => tag },
      Digest: { header: 'DIGEST', value: ({ digest }) => digest },
      CreatedSince: { header: 'CREATED', value: ({ image: { Created: created = 0 } }) => ago(created * 1000, nowMs) },
      CreatedAt: { header: 'CREATED AT', value: ({ image: { Created: created = 0 } }) => goTime(created * 1000) },
      Size: { header: 'SIZE', value: size },
      Containers: {
        header: 'CONTAINERS',
        value: ({ image: { Containers: count = -1 } }) => (count < 0 ? 'N/A' : String(count)),
      },
      SharedSize: { header: 'SHARED SIZE', value: ({ image }) => optional(image.SharedSize) },
      UniqueSize: {
        header: 'UNIQUE SIZE',
        value: ({ image }) =>
          optional((image.SharedSize ?? -1) < 0 ? undefined : (image.Size ?? 0) - (image.SharedSize ?? 0)),
      },
      Vulnerabilities: {
        header: 'VULNERABILITIES',
        value: ({ image }) => (image.Skep ? countsText(image.Skep.Vulnerabilities, image.Skep.Unchecked) : ''),
      },
      VirtualSize: { header: 'SIZE', value: ({ image }) => humanSize(image.Size ?? 0) },
    },
    table: ['Repository', 'Tag', 'ID', 'CreatedSince', 'Size'],
    quiet: 'ID',
  }
}

export const ls = verb({
  name: 'ls',
  aliases: ['list'],
  topLevel: 'images',
  summary: 'Show the images on this host',
  usage: '[REPOSITORY[:TAG]]',
  maxArgs: 1,
  flags: {
    ...listFlags,
    ...allNodesFlag,
    quiet: flag.bool('Print IDs and nothing else', { short: 'q' }),
    all: flag.bool('Include the untagged images of build steps', { short: 'a' }),
    digests: flag.bool("Add a column with each image's digest"),
    'no-trunc': flag.bool('Print long values in full'),
    tree: flag.bool('Show the platforms below each image'),
  },
  run({ context, args: [reference], flags, given }) {
    const filters = filterValues(flags.filter)
    if (reference !== undefined) filters['reference'] = [...(filters['reference'] ?? []), reference]
    const query = { filters, ...(flags.all && { all: true }) }
    if (flags.tree) {
      const other = ['quiet', 'no-trunc', 'digests', 'format'].find((name) => given.has(name))
      if (other !== undefined) throw invalid(`--${other} is not yet supported with --tree`)
      return showAnswers(
        context,
        flags,
        (api) => api.images.list({ ...query, manifests: true }),
        (answers) => {
          for (const { node, value } of answers) {
            if (node !== undefined) context.stdout.write(nodeHeading(node))
            printImageTree(context, value)
          }
        },
      )
    }
    const shown = flags['all-nodes'] ? flags : withConfiguredFormat(context, 'imagesFormat', flags)
    const digests = flags.digests || /\.Digest\b/.test(shown.format ?? '')
    const shownRows = (images: ImageSummary[]): Row[] =>
      images.flatMap((image) => rowsOf(image, digests).slice(0, flags.quiet ? 1 : undefined))
    return showAnswers(
      context,
      flags,
      (api) => api.images.list(query),
      (answers) => {
        const listing = listingOf(flags['no-trunc'], context.clock.nowMs())
        const usual = flags.digests ? ['Repository', 'Tag', 'Digest', 'ID', 'CreatedSince', 'Size'] : listing.table
        const isScanned = answers.some(({ value }) => value.some((image) => image.Skep))
        const table = isScanned ? [...usual, 'Vulnerabilities'] : usual
        printNodeListing(context, answers, shownRows, { ...listing, table }, shown)
      },
    )
  },
})

/** One row per tag, or with digests per digest. An image without either has one row. */
function rowsOf(image: ImageSummary, digests: boolean): Row[] {
  const tags = (image.RepoTags ?? []).map(splitReference).filter(({ name }) => name !== none)
  const known = (image.RepoDigests ?? []).map(splitReference).filter(({ name }) => name !== none)
  const rows = tags.flatMap(({ name, tag }) => {
    const own = known.filter((one) => one.name === name)
    const shown = digests && own.length > 0 ? own.map(({ digest }) => digest) : [none]
    return shown.map((digest) => ({ image, repository: name, tag, digest }))
  })
  if (rows.length > 0) return rows
  if (known.length > 0)
    return known
      .slice(0, digests ? known.length : 1)
      .map(({ name, digest }) => ({ image, repository: name, tag: none, digest }))
  return [{ image, repository: none, tag: none, digest: none }]
}
