import { humanSize } from '#base/byte-size.js'
import { delay } from '#base/clock.js'
import { conflict, internal, invalid, notFound } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { listSome } from '#base/list-some.js'
import { shortId } from '#base/short-id.js'
import type { ListedBackup } from '#model/backups/backup-contents.js'
import { removedBackupsMax } from '#model/backups/backup-removal.js'
import { recordStackOf, titleOf, wholeSwarm } from '#model/backups/stack-backup-record.js'
import { nothingChanged } from '#model/stacks/change-plan.js'
import { checkStackName } from '#model/stacks/stack.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { confirm } from '../../stack/consent.js'
import { listRuns, pollMs } from './now.js'

const shownMax = 10

export const rm = verb({
  name: 'rm',
  aliases: ['remove'],
  summary: 'Remove backups of a stack for good',
  details: [
    'It lists them, and asks. Then it deletes the data that no other backup needs from the repository.',
    'The stack may have been removed. After Ctrl-C, the removal goes on.',
    `The name ${wholeSwarm} stands for the backups of the swarm's own state, of which the newest stays.`,
  ].join('\n'),
  usage: 'STACK [ID...]',
  minArgs: 1,
  maxArgs: Infinity,
  flags: {
    all: flag.bool('Remove all backups of the stack', { short: 'a' }),
    yes: flag.bool('Do not ask', { short: 'y' }),
  },
  async run({ context, args: [stack = '', ...ids], flags }) {
    const { api, stdout } = context
    if (stack !== wholeSwarm) checkStackName(stack)
    if (flags.all === ids.length > 0)
      throw invalid(`give either the ids that "skep backup ls ${stack}" lists, or --all`)
    await api.backupRuns.remove({ stack, backupIds: [], isAll: flags.all, isDryRun: true })
    const all = (await api.backupContents.list()).Backups.filter(({ Stack }) => Stack === recordStackOf(stack))
    if (all.length === 0) throw notFound(`found no backup of stack ${stack}. See "skep backup ls"`)
    const named = ids.map((id) => findBackup(all, stack, id))
    const staying = stack === wholeSwarm ? all.findLast(({ Twin }) => !Twin) : undefined
    const chosen = all.filter((one) => (flags.all && one !== staying) || named.includes(one))
    if (chosen.length === 0) throw notFound('the swarm has only its newest backup, which stays')
    const isScheduled = (await listRuns(context)).some(({ Stack }) => Stack === stack)
    const statement = describeRemoval(titleOf(stack), chosen, all, isScheduled)
    if (!(await confirm(context, flags, statement, chosen.length > 1 ? 'Remove them?' : 'Remove it?'))) {
      stdout.write(`${nothingChanged}\n`)
      return 1
    }
    stdout.write('Deleting the data, once no backup or check is running\n')
    for (let at = 0; at < chosen.length; at += removedBackupsMax) {
      const backupIds = chosen.slice(at, at + removedBackupsMax).map(({ ID }) => ID)
      await awaitRemoval(context, await api.backupRuns.remove({ stack, backupIds, isAll: flags.all, isDryRun: false }))
    }
    stdout.write(`Removed ${countBackups(chosen)} of ${titleOf(stack)}, and the data that no other backup needs.\n`)
    return 0
  },
})

const countBackups = ({ length }: readonly ListedBackup[]): string => `${length} backup${length === 1 ? '' : 's'}`

function findBackup(all: readonly ListedBackup[], stack: string, id: string): ListedBackup {
  const [found, other] = all.filter(({ ID }) => id.length >= 6 && ID.startsWith(id))
  if (!found) throw notFound(`stack ${stack} has no backup ${id}. See "skep backup ls ${stack}"`)
  if (other) throw conflict(`several backups of ${stack} begin with ${id}: give more of the id`)
  return found
}

function describeRemoval(stack: string, chosen: ListedBackup[], all: ListedBackup[], isScheduled: boolean): string {
  const inSeconds = ({ Time }: ListedBackup): string => Time.replace(/\.\d+Z$/, 'Z')
  const newest = all.findLast((one) => !chosen.includes(one))
  const beforeLoss = chosen.filter(({ BeforeLoss }) => BeforeLoss).map(({ ID }) => shortId(ID))
  const followers = all.filter(
    (one, at) => one.Incremental && !chosen.includes(one) && chosen.includes(all[at - 1] ?? one),
  )
  const lines = [
    `Removes ${countBackups(chosen)} of ${stack}. This cannot be undone.`,
    chosen.length > shownMax && `  ${chosen.length - shownMax} older ones, and:`,
    ...chosen.slice(-shownMax).map((one) => `  ${shortId(one.ID)}  ${inSeconds(one)}  ${humanSize(one.Bytes, 3)}`),
    beforeLoss.length > 0 &&
      `WARNING: A volume has lost data, and ${listSome(beforeLoss)} ${beforeLoss.length > 1 ? 'are the last backups' : 'is the last backup'} from before that. See "skep status".`,
    followers.length > 0 &&
      'The incremental backups that follow rest on that data, and keep it for two days unless you remove them too.',
    newest ? `The newest that stays is of ${inSeconds(newest)}.` : `No backup of ${stack} stays.`,
    !newest && isScheduled && 'Its backups are still on, so it gets a new one within minutes.',
  ]
  return lines.filter(Boolean).join('\n')
}

async function awaitRemoval(context: Context, id: string): Promise<void> {
  for (; ; await delay(context.clock, pollMs)) {
    const removal = (await listRuns(context)).flatMap(({ Removals = [] }) => Removals).find(({ ID }) => ID === id)
    if (!removal) return
    if (removal.Error !== '') throw internal(removal.Error)
  }
}
