import type { ImageHistoryResponseItem } from '#model/engine-api/image.js'
import { rfc3339 } from '#base/clock.js'
import { flag } from '#base/flags.js'
import { verb } from '../../command.js'
import { listFormatHelp, printListing, type Listing } from '../../formatter.js'
import { ago, ellipsis } from '../../units.js'
import { shortId } from '#base/short-id.js'
import { humanSize } from '#base/byte-size.js'

const createdByLengthMax = 45

function listingOf(human: boolean, noTrunc: boolean, nowMs: number): Listing<ImageHistoryResponseItem> {
  // The API returns whole seconds.
  const at = (seconds: number): string => rfc3339(seconds * 1000).replace(/\.\d+Z$/, 'Z')
  return {
    columns: {
      ID: { header: 'IMAGE', value: ({ Id: id = '' }) => (noTrunc ? id : shortId(id)) },
      CreatedSince: {
        header: 'CREATED',
        value: ({ Created: created = 0 }) => (human ? ago(created * 1000, nowMs) : at(created)),
      },
      CreatedAt: { header: 'CREATED AT', value: ({ Created: created = 0 }) => at(created) },
      CreatedBy: {
        header: 'CREATED BY',
        value: ({ CreatedBy: by = '' }) => {
          const line = by.replaceAll('\t', ' ')
          return noTrunc ? line : ellipsis(line, createdByLengthMax)
        },
      },
      Size: { header: 'SIZE', value: ({ Size: size = 0 }) => (human ? humanSize(size, 3) : String(size)) },
      Comment: { header: 'COMMENT', value: ({ Comment: comment = '' }) => comment },
    },
    table: ['ID', 'CreatedSince', 'CreatedBy', 'Size', 'Comment'],
    quiet: 'ID',
  }
}

export const history = verb({
  name: 'history',
  topLevel: 'history',
  summary: 'List the steps that made an image, with their sizes',
  usage: 'IMAGE',
  minArgs: 1,
  flags: {
    format: flag.string(listFormatHelp),
    human: flag.bool('Show ages and rounded sizes, rather than timestamps and bytes', { short: 'H', default: true }),
    'no-trunc': flag.bool('Print long values in full'),
    platform: flag.string('Which platform of the image, such as "linux/arm64"'),
    quiet: flag.bool('Print IDs and nothing else', { short: 'q' }),
  },
  async run({ context, args: [ref = ''], flags }) {
    const items = await context.api.images.history(ref, {
      ...(flags.platform !== undefined && { platform: flags.platform }),
    })
    printListing(context, items, listingOf(flags.human, flags['no-trunc'], context.clock.nowMs()), flags)
  },
})
