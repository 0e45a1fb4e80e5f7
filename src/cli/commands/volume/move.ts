import { humanSize } from '#base/byte-size.js'
import { invalid, notFound } from '#base/errors.js'
import { flag, UsageError } from '#base/flags.js'
import { capitalize } from '#base/sentence.js'
import { shortId } from '#base/short-id.js'
import type { FailoverVerdictJson } from '#model/data/failover-verdicts.js'
import { parseDirectoryPlace } from '#model/data/directory-location.js'
import {
  describeUnmovedData,
  moveActivity,
  moveCounts,
  moveHasEnded,
  moveName,
  type VolumeMoveJson,
} from '#model/data/volume-move-json.js'
import { moveDirectory } from './move-directory.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { ExitError } from '../../errors.js'
import { listFormatHelp, printListing, type Listing } from '../../formatter.js'
import { followMoves } from '../../progress/volume-moves.js'
import { escapeInLines } from '../../terminal-text.js'
import { ago } from '../../units.js'

export const move = verb({
  name: 'move',
  summary: 'Move a local volume, and the tasks that use it, to another node, or a directory into a volume',
  details: [
    'Copies the data while the tasks run, stops them, copies the last changes, and starts them on NODE.',
    'The other volumes of these tasks move too, and those of their stack that can. The old copy is kept.',
    'Exits with 0 once the tasks run there. Ctrl-C does not cancel the move.',
    'With NODE:/PATH VOLUME, it copies a bound directory into a new volume of that node in the same way.',
    'All services that bind it, or a path in it, switch together. The directory stays untouched, and Ctrl-C cancels.',
  ].join('\n'),
  usage: 'VOLUME [NODE] | NODE:/PATH VOLUME',
  minArgs: 1,
  maxArgs: 2,
  flags: {
    cancel: flag.bool('Cancel the move and leave the volume where it was'),
    detach: flag.bool("Print the move's ID and exit instead of waiting", { short: 'd' }),
    from: flag.string('The node to move it from, if several have a volume of that name'),
    quiet: flag.bool('Show no progress', { short: 'q' }),
  },
  async run({ context, args: [volume = '', node], flags }) {
    if (flags.cancel) {
      if (node !== undefined) throw new UsageError('--cancel takes only the volume')
      return cancelMove(context, volume, flags.from)
    }
    const place = parseDirectoryPlace(volume)
    if (place) {
      if (node === undefined) throw new UsageError(`name the new volume for ${place.source}`)
      if (flags.from !== undefined)
        throw new UsageError('--from is for volumes: a directory has its node before the colon')
      return moveDirectory(context, place, node, flags)
    }
    if (node === undefined) throw new UsageError(`name the node to move ${volume} to`)
    const { ID: id, Warnings: warnings = [] } = await context.api.volumes.moves.start(volume, node, flags.from)
    for (const warning of warnings) context.stderr.write(escapeInLines(`WARNING: ${warning}\n`))
    if (flags.detach) return void context.stdout.write(`${id}\n`)
    const [outcome] = await followMoves(context, ({ ID }) => ID === id, flags.quiet ? undefined : context.stdout)
    if (!outcome)
      throw notFound(`the managers no longer know the move of ${volume}: "skep service ps" shows where its tasks are`)
    if (!outcome.succeeded) throw new ExitError(1, escapeInLines(outcome.text))
    context.stdout.write(escapeInLines(`${outcome.text}\n`))
  },
})

async function cancelMove({ api, stdout }: Context, volume: string, from: string | undefined): Promise<void> {
  const sourceId = from === undefined ? undefined : (await api.nodes.inspect(from)).ID
  const isMeant = ({ Volumes, SourceName, Directory }: VolumeMoveJson): boolean =>
    Volumes.includes(volume) || volume === `${SourceName}:${Directory}`
  const running = (await api.volumes.moves.list()).filter(
    (one) => !moveHasEnded(one) && isMeant(one) && one.SourceID === (sourceId ?? one.SourceID),
  )
  const [only, second] = running
  if (!only) throw notFound(`no move of ${volume} is under way: "skep volume moves" lists them`)
  if (second)
    throw invalid(
      `${volume} is moving from ${running.map((one) => one.SourceName).join(' and ')}: choose one with --from`,
    )
  await api.volumes.moves.cancel(only.ID)
  stdout.write(escapeInLines(`Cancelled ${moveName(only)}. ${capitalize(describeUnmovedData(only))}.\n`))
}

const moveListing = (nowMs: number): Listing<VolumeMoveJson> => ({
  columns: {
    ID: { header: 'ID', value: ({ ID }) => ID, cell: ({ ID }) => shortId(ID) },
    Volumes: { header: 'VOLUMES', value: ({ Volumes }) => Volumes.join(',') },
    Services: { header: 'SERVICES', value: ({ Services }) => Services.join(',') },
    From: {
      header: 'FROM',
      value: ({ SourceName, Directory }) => (Directory === undefined ? SourceName : `${SourceName}:${Directory}`),
    },
    To: { header: 'TO', value: ({ TargetName }) => TargetName },
    Size: { header: 'SIZE', value: ({ TotalBytes }) => (TotalBytes > 0 ? humanSize(TotalBytes, 3) : '') },
    Started: { header: 'STARTED', value: ({ CreatedAt }) => ago(CreatedAt, nowMs) },
    Phase: { header: 'PHASE', value: ({ Phase }) => Phase },
    Status: {
      header: 'STATUS',
      value: (one) =>
        one.Phase === 'failed'
          ? `failed: ${one.Error}`
          : [`${moveActivity(one)} ${moveCounts(one)}`.trim(), ...(one.Verdicts ?? []).map(summarizeVerdict)].join(
              '; ',
            ),
    },
  },
  table: ['Volumes', 'Services', 'From', 'To', 'Size', 'Started', 'Status'],
})

function summarizeVerdict({ Name: name, Outcome: outcome, Proof: proof }: FailoverVerdictJson): string {
  if (proof) return `${name} works`
  return outcome === 'failed' ? `${name} does not work` : `${name} has no verdict yet`
}

export const moves = verb({
  name: 'moves',
  summary: 'List volume moves in progress and those of the last hour',
  flags: { format: flag.string(listFormatHelp) },
  async run({ context, flags }) {
    printListing(context, await context.api.volumes.moves.list(), moveListing(context.clock.nowMs()), flags)
  },
})
