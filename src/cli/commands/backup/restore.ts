import { flag } from '#base/flags.js'
import { normalizeBackupChoice } from '#model/backups/backup-choice.js'
import { verb } from '../../command.js'
import { stackNameOf } from '../../stack/own-stack/argument.js'
import { returnToMoment } from '../../stack/return-to-moment.js'
import { readGivenPlace, recoveryFileFlags } from './recovery-file.js'

export const restore = verb({
  name: 'restore',
  summary: 'Restore a stack with its data from a backup',
  details:
    'It works like "skep restore", but chooses only among backups, and takes the newest without --at. It shows its plan, and asks before it replaces anything. The stack keeps serving while the data is downloaded, and until then Ctrl-C cancels the restore. The replaced data is kept. It exits with 0 only if the restored stack runs, and its sites answer.',
  usage: '[STACK]',
  maxArgs: 1,
  flags: {
    at: flag.string('Use the last backup up to this time or age, or the one with this id'),
    as: flag.string('Restore a copy under this name, and leave the original as it is'),
    yes: flag.bool('Do not ask before data is replaced', { short: 'y' }),
    ...recoveryFileFlags,
  },
  async run({ context, args: [named], flags }) {
    const original = await stackNameOf(context, named)
    const At = flags.at === undefined ? '' : normalizeBackupChoice(flags.at, context.clock.nowMs())
    return returnToMoment(context, { original, copy: flags.as, choice: { At }, place: readGivenPlace(flags) }, flags)
  },
})
