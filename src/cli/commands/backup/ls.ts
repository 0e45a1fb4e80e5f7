import { humanSize } from '#base/byte-size.js'
import { notFound } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { groupBy } from '#base/group.js'
import { listSome } from '#base/list-some.js'
import { asSentence } from '#base/sentence.js'
import { shortId } from '#base/short-id.js'
import type { BackupChoice, BackupContentsClient } from '#client/backup-contents.js'
import type { BackupContents, BackupList, ListedBackup, SavedFile } from '#model/backups/backup-contents.js'
import { foldIncrementals, withFolded } from '#model/backups/fold-incrementals.js'
import { wholeSwarm } from '#model/backups/stack-backup-record.js'
import { leftOutReasons } from '#model/backups/left-out.js'
import { unsavedReasons, type UnsavedJson } from '#model/backups/loose-data.js'
import { isShippedImage } from '#model/images/shipped-image.js'
import { currentNameOf } from '#model/services/file-version.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { listFormatHelp, printListing, type Listing } from '../../formatter.js'
import { naturalOrder, renderTable } from '../../table.js'
import { escapeInLines } from '../../terminal-text.js'
import { ago } from '../../units.js'
import { readGivenPlace } from './recovery-file.js'
import { stackAndDetailOf } from '../../stack/own-stack/argument.js'
import { choiceFlags, choiceHelp, parseServicePath, readChoice, servicePathHelp } from './saved-path.js'

export const ls = verb({
  name: 'ls',
  aliases: ['list'],
  summary: 'List the backups of all stacks or of one, or the files in a backup or snapshot',
  details: `Without a stack, also lists all data that no backup has.\nWith a stack, also shows what its newest backup contains, and what that leaves out.\nThe name ${wholeSwarm} lists the backups of the swarm's own state.\n${servicePathHelp}\n${choiceHelp}`,
  usage: '[STACK] [SERVICE:/PATH]',
  maxArgs: 2,
  flags: { ...choiceFlags, format: flag.string(listFormatHelp) },
  async run({ context, args, flags }) {
    const client = context.api.backupContents
    if (args.length === 0 && flags.at === undefined)
      return printStacks(context, await listBackups(context, readGivenPlace(flags), !flags.format), flags.format)
    if (args[0] === wholeSwarm && args.length === 1 && flags.at === undefined) {
      const states = (await listBackups(context, readGivenPlace(flags))).Backups.filter(({ Stack }) => Stack === '')
      return printListing(context, states, { ...backupListing, table: ['ID', 'Time', 'Kind'] }, flags)
    }
    const [stack, source] = await stackAndDetailOf(context, args, /:/)
    const choice = readChoice(context, stack, flags)
    if (source === undefined) return printBackups(context, client, choice, flags.format)
    printListing(context, await client.listFiles(choice, parseServicePath(source)), fileListing, flags)
  },
})

async function listBackups(
  { api, stderr }: Context,
  place: BackupChoice['place'],
  unsaved = false,
): Promise<BackupList> {
  const list = await api.backupContents.list(place, { unsaved })
  for (const warning of list.Warnings ?? []) stderr.write(escapeInLines(`WARNING: ${warning}\n`))
  return list
}

const inSeconds = (time: string): string => time.replace(/\.\d+Z$/, 'Z')
const markPartial = (backup: ListedBackup, text: string): string => (backup.Partial ? `${text} (partial)` : text)
const describeLacks = ({ Lacks = [] }: ListedBackup): string => listSome(Lacks)
/** The column is shown only if a row needs it. */
const withLacks = <Row>(listing: Listing<Row>, shown: readonly (ListedBackup | undefined)[]): Listing<Row> =>
  shown.some((backup) => backup?.Lacks) ? { ...listing, table: [...listing.table, 'Lacks'] } : listing

function describeKind(backup: ListedBackup & Pick<BackupContents, 'Kind'> & { folded?: number }): string {
  const own = backup.Incremental ? 'incremental' : backup.Scheduled ? 'scheduled' : 'manual'
  return backup.Kind ?? withFolded(markPartial(backup, backup.Twin ? 'other swarm' : own), backup.folded)
}

function printStacks(
  context: Context,
  { Backups, StacksWithout, Unsaved = [] }: BackupList,
  format: string | undefined,
): void {
  const byStack = groupBy(Backups, ({ Stack }) => Stack)
  const newestOf = (stack: string): ListedBackup | undefined => byStack.get(stack)?.findLast(({ Twin }) => !Twin)
  const ofNewest =
    (show: (backup: ListedBackup) => string, without = '') =>
    (stack: string): string => {
      const newest = newestOf(stack)
      return newest ? show(newest) : without
    }
  const listing: Listing<string> = {
    columns: {
      Stack: { header: 'STACK', value: (stack) => stack, cell: (stack) => stack || '(swarm)' },
      Time: {
        header: 'NEWEST BACKUP',
        value: ofNewest(({ Time }) => Time),
        cell: ofNewest((backup) => markPartial(backup, ago(backup.Time, context.clock.nowMs())), 'none'),
      },
      ID: { header: 'ID', value: ofNewest(({ ID }) => ID), cell: ofNewest(({ ID }) => shortId(ID)) },
      Size: { header: 'SIZE', value: ofNewest(({ Stack, Bytes }) => (Stack === '' ? '' : humanSize(Bytes, 3))) },
      Kind: { header: 'KIND', value: ofNewest(describeKind) },
      Lacks: { header: 'LACKS', value: ofNewest(describeLacks) },
      Backups: { header: 'BACKUPS', value: (stack) => String(byStack.get(stack)?.length ?? 0) },
    },
    table: ['Stack', 'Time', 'ID', 'Size', 'Backups'],
  }
  const stacks = [...byStack.keys(), ...StacksWithout].sort(naturalOrder)
  printListing(context, stacks, withLacks(listing, stacks.map(newestOf)), { format })
  if (Unsaved.length > 0) context.stdout.write(`\n${formatUnsaved(Unsaved)}`)
}

function formatUnsaved(unsaved: readonly UnsavedJson[]): string {
  const rows = unsaved.map(({ Source, Node, Owner, Bytes, IsLarger, Reason }) => [
    Source,
    Node,
    Owner,
    Bytes === undefined ? '' : `${IsLarger ? 'over ' : ''}${humanSize(Bytes, 3)}`,
    unsavedReasons[Reason] ?? Reason,
  ])
  return renderTable([['IN NO BACKUP', 'NODE', 'OF', 'SIZE', 'BECAUSE'], ...rows])
}

const backupListing: Listing<ListedBackup> = {
  columns: {
    ID: { header: 'ID', value: ({ ID }) => ID, cell: ({ ID }) => shortId(ID) },
    Time: { header: 'TIME', value: ({ Time }) => Time, cell: ({ Time }) => inSeconds(Time) },
    Revision: { header: 'REVISION', value: ({ Revision }) => (Revision > 0 ? String(Revision) : '') },
    Size: { header: 'SIZE', value: ({ Bytes }) => humanSize(Bytes, 3) },
    Kind: { header: 'KIND', value: describeKind },
    Lacks: { header: 'LACKS', value: describeLacks },
  },
  table: ['ID', 'Time', 'Revision', 'Size', 'Kind'],
}

/** A format prints only rows: all backups, or the one that `--at` has chosen. */
async function printBackups(
  context: Context,
  client: BackupContentsClient,
  choice: BackupChoice,
  format: string | undefined,
): Promise<void> {
  const chosen = choice.at ? await client.inspect(choice) : undefined
  if (chosen && format) return printListing(context, [chosen], backupListing, { format })
  // A moment on the nodes needs no repository.
  if (chosen?.Kind) return void context.stdout.write(formatContents(chosen))
  const backups = (await listBackups(context, choice.place)).Backups.filter(({ Stack }) => Stack === choice.stack)
  const newest = backups.findLast(({ Twin }) => !Twin) ?? backups.at(-1)
  if (!newest) throw notFound(`found no backup of stack ${choice.stack}. See "skep backup ls"`)
  const rows = format ? backups : foldIncrementals(backups.toReversed()).reverse()
  printListing<ListedBackup>(context, rows, withLacks(backupListing, rows), { format })
  if (!format)
    context.stdout.write(`\n${formatContents(chosen ?? (await client.inspect({ ...choice, at: newest.ID })))}`)
}

function formatContents(contents: BackupContents): string {
  const { ID, Stack, Services, Secrets, Configs, Images, Data, LeftOut, Failures = [], SeveralMoments } = contents
  const shorten = (name: string): string => (name.startsWith(`${Stack}_`) ? name.slice(Stack.length + 1) : name)
  const shippedCount = Images.filter(({ Name }) => isShippedImage(Name)).length
  const objects = Object.entries({
    Services: Services.map(shorten),
    Secrets: Secrets.map((name) => shorten(currentNameOf(name))),
    Configs: Configs.map((name) => shorten(currentNameOf(name))),
    Images: Images.flatMap(({ Name }) => (isShippedImage(Name) ? [] : Name)),
    'Shipped paths': shippedCount > 0 ? [String(shippedCount)] : [],
  }).flatMap(([kind, names]) => (names.length > 0 ? [[`${kind}:`, [...new Set(names)].join(', ')]] : []))
  const data = Data.map((one) => [
    one.Paths.join(', '),
    one.Source,
    one.Node,
    humanSize(one.Bytes, 3),
    inSeconds(one.Time),
  ])
  const leftOut = LeftOut.map((one) => [
    one.Reason === 'unpinned' || one.Service === '' ? shorten(one.Service) : `${shorten(one.Service)}:${one.Target}`,
    one.Source,
    leftOutReasons[one.Reason] ?? one.Reason,
  ])
  const tables = [
    [['DATA', 'SOURCE', 'NODE', 'SIZE', 'AS OF'], ...data],
    [['LEFT OUT', 'SOURCE', 'BECAUSE'], ...leftOut],
  ].filter((rows) => rows.length > 1)
  const reasons = Failures.map((failure) => escapeInLines(`  ${asSentence(failure)}\n`)).join('')
  const note = reasons && `\nIt is partial. Of these parts, it has older data or none:\n${reasons}`
  const ofMoments = SeveralMoments ? escapeInLines(`\n${SeveralMoments}\n`) : ''
  return `${contents.Kind ? `Moment ${ID}` : `Backup ${shortId(ID)}`} contains:\n${[objects, ...tables].map((rows) => renderTable(rows)).join('\n')}${note}${ofMoments}`
}

const fileListing: Listing<SavedFile> = {
  columns: {
    Name: { header: 'NAME', value: ({ Name }) => Name },
    Type: { header: 'TYPE', value: ({ Type }) => Type },
    Size: { header: 'SIZE', value: ({ Type, Bytes }) => (Type === 'file' ? humanSize(Bytes, 3) : '') },
    Mode: { header: 'MODE', value: ({ Mode }) => Mode.toString(8).padStart(4, '0') },
    Owner: { header: 'OWNER', value: ({ UID, GID }) => `${UID}:${GID}` },
    Modified: { header: 'MODIFIED', value: ({ Time }) => Time, cell: ({ Time }) => inSeconds(Time) },
  },
  table: ['Name', 'Type', 'Size', 'Mode', 'Owner', 'Modified'],
}
