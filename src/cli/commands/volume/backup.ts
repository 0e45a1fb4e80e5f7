import { humanSize } from '#base/byte-size.js'
import { invalid, messageOf } from '#base/errors.js'
import { decodeTextLossily } from '#base/text-file.js'
import { flag } from '#base/flags.js'
import type { BackupOptions } from '#client/volume-backups.js'
import { directoryNameOf } from '#model/backups/directory-name.js'
import { layerNameOf } from '#model/backups/layer-source.js'
import { cleanPath } from '#model/data/task-data.js'
import type { BackupMessage, BackupProgress, RestoreResult, VolumeBackup } from '#model/data/volume-backup.js'
import { secretBytesMax, withinDataLimit } from '#model/secret.js'
import { readFileUpTo } from '#sys/read-text.js'
import { chooseCopy, describeKept, isVolumeId, restoreEmpty, restoreFromNode } from './choose-copy.js'
import { followFailover } from './follow-failover.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { listFormatHelp, printListing, type Listing } from '../../formatter.js'
import { timeQuery } from '../../options/formats.js'
import { WorkLines } from '../../work-lines.js'
import { escapeInLines } from '../../terminal-text.js'

const repositoryHelp = 'The restic repository: /DIRECTORY, s3:https://HOST/BUCKET or sftp:USER@HOST:PATH'

const accessFlags = {
  'credentials-file': flag.string('A file on this machine with RESTIC_PASSWORD=... and other credentials'),
  secret: flag.string('The secret with RESTIC_PASSWORD=... and other credentials (on a manager)'),
}
const quiet = flag.bool('Show no progress', { short: 'q' })

const phaseTexts: Record<BackupProgress['phase'], string> = {
  opening: 'opening the repository',
  capturing: 'capturing the volumes',
  saving: 'saving',
  restoring: 'restoring and verifying',
  replacing: 'replacing the volumes',
}

/** As restic shows it. */
const shortBackupId = ({ ID }: VolumeBackup): string => ID.slice(0, 8)
/** Backups have a bound path, and as `CONTAINER:/` the files outside a container's volumes, under names of their own. */
function savedNameOf(source: string): string {
  if (source.startsWith('/')) return directoryNameOf(cleanPath(source))
  return source.endsWith(':/') ? layerNameOf(source.slice(0, -':/'.length)) : source
}
const volumeNames = ({ Volumes }: VolumeBackup): string[] => Volumes.map(({ Name }) => Name)

export const backup = verb({
  name: 'backup',
  summary: 'Back up a local volume with restic',
  details: [
    'Saves the volume and the other volumes of its containers as they are at one moment.',
    'Creates the repository if there is none. Ctrl-C cancels the backup.',
  ].join('\n'),
  usage: 'VOLUME',
  minArgs: 1,
  maxArgs: 1,
  flags: {
    ...accessFlags,
    init: flag.bool('Create the repository even if an earlier one has disappeared, or its disk seems unmounted'),
    node: flag.string('The node with the volume, if several have one of that name'),
    quiet,
    to: flag.string(repositoryHelp),
  },
  async run({ context, args: [volume = ''], flags }) {
    const options = { ...(await readAccess(flags.to, flags)), init: flags.init }
    const made = await context.api.volumes.backups.create(volume, options, progressOf(context, volume, flags.quiet))
    for (const warning of made.Warnings ?? []) context.stderr.write(escapeInLines(`WARNING: ${warning}\n`))
    const what = `${volumeNames(made).join(', ')} on ${made.Hostname} (${humanSize(made.Bytes, 3)})`
    context.stdout.write(escapeInLines(`Backed up ${what} as ${shortBackupId(made)}, as of ${made.Time}.\n`))
  },
})

const backupListing: Listing<VolumeBackup> = {
  columns: {
    ID: { header: 'ID', value: ({ ID }) => ID, cell: shortBackupId },
    Time: { header: 'TIME', value: ({ Time }) => Time },
    Volumes: { header: 'VOLUMES', value: (one) => volumeNames(one).join(',') },
    Size: { header: 'SIZE', value: ({ Bytes }) => humanSize(Bytes, 3) },
    Host: { header: 'HOST', value: ({ Hostname }) => Hostname },
    Kind: { header: 'KIND', value: ({ Scheduled }) => (Scheduled ? 'scheduled' : 'manual') },
    Origin: { header: 'ORIGIN', value: ({ Foreign, Origin }) => (Foreign ? Origin : 'own') },
  },
  table: ['ID', 'Time', 'Volumes', 'Size', 'Host', 'Kind', 'Origin'],
  quiet: 'ID',
}

export const backups = verb({
  name: 'backups',
  summary: 'List the completed backups of a volume, oldest first',
  usage: 'VOLUME',
  minArgs: 1,
  maxArgs: 1,
  flags: {
    ...accessFlags,
    format: flag.string(listFormatHelp),
    from: flag.string(repositoryHelp),
    node: flag.string("The node that reads the repository (default: the volume's node)"),
    quiet: flag.bool('Print IDs and nothing else', { short: 'q' }),
  },
  async run({ context, args: [volume = ''], flags }) {
    const found = await context.api.volumes.backups.list(savedNameOf(volume), await readAccess(flags.from, flags))
    printListing(context, found, backupListing, flags)
  },
})

export const restore = verb({
  name: 'restore',
  summary: 'Bring a removed volume back, or restore a local volume from a backup',
  details: [
    "A stack's removed volume comes back, unless a backup is newer, or you name a repository, an id or a time.",
    'Restores all volumes of the backup, or none. No running container may be using them.',
    'A member of a cluster, or a replica with its own volume, is stopped and started again while the others run.',
    'Their current data is kept as an old copy. With --node, the tasks that use them move to that node.',
    'If their former node is down, waits for the verdict on their stack, and exits with 1 unless it works.',
    'Without --id or --at, warns if another copy is newer, and prompts on a terminal.',
    'With --as, restores only this volume under a new name, while the original stays in use.',
    'With --as, VOLUME may also be a path that a container has bound, or CONTAINER:/ for its other files.',
  ].join('\n'),
  usage: 'VOLUME',
  minArgs: 1,
  maxArgs: 1,
  flags: {
    ...accessFlags,
    'allow-foreign': flag.bool('Allow a backup of another swarm or host'),
    alone: flag.bool("Leave the backup's other volumes as they are"),
    as: flag.string('Restore as a new volume of this name, beside the original'),
    at: flag.string('Restore the last backup up to this time, such as 2026-03-01T14:00:00Z, or 2h for two hours ago'),
    empty: flag.bool('Give up the data, and go on with empty volumes'),
    from: flag.string(repositoryHelp),
    id: flag.string('Restore this backup, old copy, or removed or unused volume from "skep volume copies"'),
    node: flag.string("The node to restore on (default: the volume's node)"),
    quiet,
  },
  async run({ context, args: [volume = ''], flags }) {
    if (flags.id === '') throw invalid('--id is empty: name a backup, or leave it out for the last one')
    const at = flags.at === undefined ? undefined : timeQuery(flags.at, context.clock.nowMs())
    const choice = { at, as: flags.as, id: flags.id, alone: flags.alone, allowForeign: flags['allow-foreign'] }
    const given = { ...(await readAccess(flags.from, flags)), ...choice }
    if (flags.empty) return restoreEmpty(context, volume, given)
    const options = await chooseCopy(context, savedNameOf(volume), given)
    if (isVolumeId(volume, options.id)) return restoreFromNode(context, volume, options.id, options)
    const onProgress = progressOf(context, volume, flags.quiet)
    const result = await context.api.volumes.backups.restore(savedNameOf(volume), options, onProgress)
    if (flags.as !== undefined)
      return void context.stdout.write(escapeInLines(describeNewVolume(volume, flags.as, result)))
    const { Backup: used, Volumes: restored } = result
    const names = restored.map(({ Name }) => Name)
    const left = volumeNames(used).filter((name) => !names.includes(name))
    const lines = [
      `Restored ${names.join(', ')} from backup ${shortBackupId(used)}, made on ${used.Hostname}, as of ${used.Time}.`,
      ...left.map((name) => `${name} is in that backup too, and was left as it is.`),
      ...restored.flatMap(({ Name, FormerDriver }) =>
        FormerDriver === undefined ? [] : `${Name} was a mount (${FormerDriver}), and is now a plain local volume.`,
      ),
      ...describeKept(restored),
    ]
    context.stdout.write(escapeInLines(`${lines.join('\n')}\n`))
    if (flags.node !== undefined) await followFailover(context, volume)
  },
})

function describeNewVolume(volume: string, name: string, { Backup: used, Hostname: host }: RestoreResult): string {
  const id = shortBackupId(used)
  const others = volumeNames(used).filter((other) => other !== volume)
  return [
    `Restored ${volume} as the new volume ${name} on ${host}, from backup ${id}, as of ${used.Time}.\n`,
    ...others.map(
      (other) => `${other} is in that backup too: restore it with --id ${id} and --as for the same moment.\n`,
    ),
  ].join('')
}

async function readAccess(
  repository: string | undefined,
  flags: Record<'secret' | 'credentials-file' | 'node', string | undefined>,
): Promise<BackupOptions> {
  const { secret, node, 'credentials-file': path } = flags
  try {
    const data = path === undefined ? undefined : withinDataLimit('secret', readFileUpTo(path, secretBytesMax))
    return { repository, secret, node, credentials: data && decodeTextLossily(data) }
  } catch (thrown) {
    throw invalid(`cannot read the file of --credentials-file: ${messageOf(thrown)}`, thrown)
  }
}

function progressOf(
  { stdout, clock }: Context,
  id: string,
  isQuiet: boolean,
): (message: BackupMessage<unknown>) => void {
  // The daemon reports a step only once, so its line cannot wait until the step has proved slow.
  const lines = new WorkLines(isQuiet ? undefined : stdout, clock, 0)
  return ({ status, waitsFor, progressDetail: { current: doneBytes = 0, total: totalBytes = 0 } = {} }) => {
    if (waitsFor !== undefined) lines.show(id, `waiting for ${waitsFor}`)
    else if (status) lines.show(id, phaseTexts[status], { doneBytes, totalBytes })
  }
}
