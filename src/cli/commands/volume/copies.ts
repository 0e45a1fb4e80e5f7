import { humanSize } from '#base/byte-size.js'
import { notFound } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { describeLoss, type DataProtection } from '#model/data/protection.js'
import { describeUnasked, shortCopyId, type VolumeCopy } from '#model/data/volume-copy.js'
import { verb } from '../../command.js'
import { listFormatHelp, printListing, type Listing } from '../../formatter.js'
import { escapeInLines } from '../../terminal-text.js'

const placeOf = ({ Repository, NodeName }: VolumeCopy): string => Repository ?? NodeName

const copyListing: Listing<VolumeCopy> = {
  columns: {
    Kind: {
      header: 'KIND',
      value: ({ Kind }) => Kind,
      cell: ({ Kind, Foreign }) => (Foreign ? `foreign ${Kind}` : Kind),
    },
    ID: { header: 'ID', value: ({ ID }) => ID, cell: shortCopyId },
    Place: {
      header: 'PLACE',
      value: placeOf,
      cell: (copy) => `${placeOf(copy)}${copy.InReach ? '' : ' (unreachable)'}`,
    },
    Node: { header: 'NODE', value: ({ NodeName }) => NodeName },
    Path: { header: 'PATH', value: ({ Path = '' }) => Path },
    Time: {
      header: 'AS OF',
      value: ({ Time = '' }) => Time,
      cell: ({ Time, Bytes }) => Time ?? (Bytes === 0 ? 'empty' : 'unknown'),
    },
    Size: { header: 'SIZE', value: ({ Bytes }) => (Bytes === undefined ? 'unknown' : humanSize(Bytes, 3)) },
    Bytes: { header: 'BYTES', value: ({ Bytes }) => String(Bytes ?? '') },
    InReach: { header: 'IN REACH', value: ({ InReach }) => InReach },
  },
  table: ['Kind', 'ID', 'Place', 'Time', 'Size'],
}

const protectionListing: Listing<DataProtection> = {
  columns: {
    Service: { header: 'SERVICE', value: ({ Service }) => Service },
    Data: { header: 'DATA', value: ({ Data }) => Data },
    Kind: { header: 'KIND', value: ({ Kind }) => Kind },
    Node: { header: 'NODE', value: ({ NodeName }) => NodeName },
    Loss: { header: 'LOST WITH NODE', value: describeLoss },
    LossSeconds: { header: 'SECONDS', value: ({ LossSeconds }) => String(LossSeconds ?? '') },
    Protection: { header: 'PROTECTION', value: ({ Details }) => Details.join('; ') },
  },
  table: ['Service', 'Data', 'Node', 'Loss', 'Protection'],
}

export const copies = verb({
  name: 'copies',
  summary: 'List the copies of a volume, or the data at risk if a host fails',
  details: [
    'Lists the live volume, its standby copy, its old and removed copies, and its backups.',
    'Warns about each unreachable node and repository.',
    'Without VOLUME, shows how much data each service would lose if its node failed now.',
  ].join('\n'),
  usage: '[VOLUME]',
  maxArgs: 1,
  flags: { format: flag.string(listFormatHelp) },
  async run({ context, args: [volume], flags }) {
    if (volume === undefined)
      return printListing(context, await context.api.volumes.copies.listProtection(), protectionListing, flags)
    const { Copies: found, Unasked: unasked } = await context.api.volumes.copies.list(volume)
    for (const place of unasked) context.stderr.write(escapeInLines(`WARNING: ${describeUnasked(place)}\n`))
    if (found.length === 0)
      throw notFound(`no copy of volume ${volume} was found: check its name with "skep volume ls"`)
    printListing(context, found, copyListing, flags)
  },
})
