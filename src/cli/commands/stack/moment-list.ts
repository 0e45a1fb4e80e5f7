import { humanSize } from '#base/byte-size.js'
import { notFound } from '#base/errors.js'
import { listSome } from '#base/list-some.js'
import { formatLocalTime } from '#base/local-time.js'
import { shortId } from '#base/short-id.js'
import type { BackupPlace } from '#model/backups/backup-place.js'
import { withFolded } from '#model/backups/fold-incrementals.js'
import { describeBackupReason, type MomentListJson, type StackMomentJson } from '#model/backups/stack-moment.js'
import type { Context } from '../../context.js'
import { renderTable } from '../../table.js'
import { escapeInLines } from '../../terminal-text.js'
import { describeGroup, groupMoments } from './moment-groups.js'

export function printMoments({ stdout }: Context, stack: string, { Moments, IsRemoved }: MomentListJson): void {
  if (Moments.length === 0) {
    stdout.write(`Stack ${stack} has no moment to return to yet. Take one with "skep stack snapshot ${stack}".\n`)
    return
  }
  const { single, groups } = groupMoments(Moments)
  const rows = single.map((one) => [
    one.ID,
    timeOf(one),
    withFolded(one.Reason, one.folded),
    listSome(one.Places),
    one.Bytes > 0 ? humanSize(one.Bytes, 3) : '',
    listSome(one.Lacks),
  ])
  const withLacks = single.some(({ Lacks }) => Lacks.length > 0)
  const table = [['ID', 'TIME', 'REASON', 'KEPT ON', 'SIZE', 'LACKS'], ...rows].map((row) =>
    row.slice(0, withLacks ? 6 : 5),
  )
  stdout.write(renderTable(table))
  const removed = IsRemoved ? `Stack ${stack} is removed. ` : ''
  if (groups.length > 0) {
    const ofGroups = groups.map((group) => [timeOf(group.at(-1) ?? group[0]), timeOf(group[0]), describeGroup(group)])
    stdout.write(`\n${renderTable([['FROM', 'TO', 'OTHER MOMENTS'], ...ofGroups])}`)
    stdout.write(`\n${removed}Go back with --at ID or --at "TIME". --format json lists all ${Moments.length}.\n`)
  } else if (stdout.isTTY)
    stdout.write(`\n${removed}Go back with --at ID. Add --as NAME to open that moment beside ${stack}.\n`)
}

/** As `--at` takes it. It has seconds, so that it chooses its own row. */
const timeOf = ({ Time }: StackMomentJson): string => formatLocalTime(Date.parse(Time))

/** With a `place`, the moments are the backups in that repository. Warns of the places that could not be asked. */
export async function fetchMoments(context: Context, stack: string, place?: BackupPlace): Promise<MomentListJson> {
  const list = place ? await listForeignBackups(context, stack, place) : await context.api.restores.listMoments(stack)
  for (const { Place, Reason } of list.Unasked)
    context.stderr.write(escapeInLines(`warning: ${Place} could not be asked, and may have other moments: ${Reason}\n`))
  return list
}

async function listForeignBackups({ api }: Context, stack: string, place: BackupPlace): Promise<MomentListJson> {
  const { Backups, Warnings = [] } = await api.backupContents.list(place)
  const own = Backups.filter(({ Stack, Twin }) => Stack === stack && !Twin)
  if (own.length === 0) throw notFound(`the recovery file's repository has no backup of stack ${stack}`)
  const Moments = own.toReversed().map(
    ({ ID, Time, Revision, Bytes, Scheduled, Incremental, Lacks = [] }): StackMomentJson => ({
      ID: shortId(ID),
      Kind: 'backup',
      State: 'kept',
      Error: '',
      Reason: describeBackupReason({ isScheduled: Scheduled, isIncremental: Incremental }),
      ...(Incremental && { Incremental }),
      Time,
      Revision,
      Places: ['repository'],
      Bytes,
      Data: [],
      Lacks,
    }),
  )
  const Unasked = Warnings.map((Reason) => ({ Place: 'a part of the repository', Reason }))
  return { Moments, Unasked, IsRemoved: false }
}
