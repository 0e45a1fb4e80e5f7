import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import type { BackupPlace } from '#model/backups/backup-place.js'
import { chooseMoment, isWholeMomentId, normalizeMomentChoice } from '#model/backups/moment-choice.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { planFlags } from '../../plan-flags.js'
import { stackNameOf } from '../../stack/own-stack/argument.js'
import { checkCopyName, returnToMoment, type Return } from '../../stack/return-to-moment.js'
import { readGivenPlace, recoveryFileFlags } from '../backup/recovery-file.js'
import { fetchMoments, printMoments } from './moment-list.js'

export const restore = verb({
  name: 'restore',
  topLevel: 'restore',
  summary: 'List the moments to which a stack can return, or return to one',
  details:
    'Without --at, it lists the moments: snapshots, backups, the removal of the stack, and data that a restore or failover has replaced. Many are grouped by day, and --format json has each.\n\nWith --at, it shows its plan, asks, and takes the code and the data back together. A time or age chooses the last snapshot or backup up to then. The replaced data becomes a moment too, so the same command undoes it. It exits with 0 only if the stack runs, and its sites answer.\n\nWith --as, the stack stays as it is, and a sealed copy of that moment starts beside it, from which you can take single rows or files.\n\nA script should use --plan and then --if-plan, whose ID works only once. With --recovery-file, the moments are the backups of another swarm.',
  usage: '[STACK]',
  maxArgs: 1,
  flags: {
    at: flag.string('The id of a moment, a time such as "2027-01-31 14:00", or an age such as 2h', {
      valueName: 'moment',
    }),
    as: flag.string('Open the moment as a copy under this name', { valueName: 'name' }),
    yes: flag.bool('Do not ask before data is replaced', { short: 'y' }),
    format: flag.string('Print the list as "text" or "json"', { default: 'text' }),
    ...planFlags,
    ...recoveryFileFlags,
  },
  async run({ context, args: [named], flags }) {
    const original = await stackNameOf(context, named)
    const { at, as: copy, format } = flags
    if (format !== 'text' && format !== 'json') throw invalid(`invalid format "${format}": use text or json`)
    if (format === 'json' && at !== undefined) throw invalid('--format is for the list of moments: leave out --at')
    checkCopyName(original, copy)
    const place = readGivenPlace(flags)
    if (at !== undefined)
      return returnToMoment(
        context,
        { original, copy, place, choice: await choose(context, original, at, place) },
        flags,
      )
    if (copy !== undefined || flags.yes || flags.plan || flags['if-plan'] !== undefined)
      throw invalid(`name a moment with --at. "skep restore ${original}" lists them`)
    const list = await fetchMoments(context, original, place)
    if (format === 'json') return void context.stdout.write(`${JSON.stringify(list, undefined, 4)}\n`)
    return printMoments(context, original, list)
  },
})

async function choose(context: Context, stack: string, at: string, place?: BackupPlace): Promise<Return['choice']> {
  const choice = normalizeMomentChoice(at, context.clock.nowMs())
  // The list would wait for a repository that is out of reach.
  if (isWholeMomentId(choice) && !place) return { Moment: choice }
  const { Moments } = await fetchMoments(context, stack, place)
  const listing = place && 'Leave out --at to see the backups of that recovery file'
  return { Moment: chooseMoment(Moments, stack, choice, context.clock.nowMs(), listing).ID }
}
