import { lstatSync, realpathSync, statSync } from 'node:fs'
import type { Readable } from 'node:stream'
import { conflict, errnoOf, invalid, kindOf, messageOf } from '#base/errors.js'
import { flag } from '#base/flags.js'
import {
  parsePassphrase,
  type SwarmBackupSummary,
  type SwarmRestoreRequest,
  type SwarmRestoreResult,
} from '#model/data/swarm-backup.js'
import { readPassphraseFile } from '#sys/passphrase-file.js'
import { readFileWith, writeVerifiedFile } from '#sys/verified-file.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { prompt, secretFrom } from '../../prompt.js'
import { refuseIrregular } from '../../streams/archive-file.js'

export const passphraseFlags = {
  'passphrase-file': flag.string(
    'Read the passphrase of the backup from a file, instead of the terminal or standard input',
    {
      valueName: 'path',
    },
  ),
} as const

export const backup = verb({
  name: 'backup',
  summary: "Back up the swarm's state to an encrypted file",
  details:
    'The backup contains services, networks, secrets, configs, tokens and the certificate authority, but no images or volume data. Restore it with "skep swarm init --from FILE".',
  usage: 'FILE',
  minArgs: 1,
  flags: passphraseFlags,
  async run({ context, args: [path = ''], flags }) {
    if (path === '-' || path === '') throw invalid('name a file: the backup is read back after it was written')
    refuseIrregular(path, 'cannot write the backup')
    const target = followLink(path)
    const passphrase = await readPassphrase(context, flags['passphrase-file'], 'twice')
    await writeBackup(context, path, passphrase, target)
  },
})

/** Writes and verifies a backup, and says what it has. `target` is where a link at `path` leads. */
export async function writeBackup(context: Context, path: string, passphrase: string, target = path): Promise<void> {
  const { api, stdout, stderr, signal } = context
  const summary = await writeVerifiedFile(
    target,
    () => api.swarmBackups.backUp(passphrase),
    async (written) => {
      const made = await api.swarmBackups.verify(written, passphrase)
      await checkReplaceable(context, path, passphrase, made)
      return made
    },
    signal,
  ).catch((thrown: unknown) => {
    const isOfDisk = errnoOf(thrown) !== undefined && errnoOf(thrown) !== 'ECONNRESET'
    throw isOfDisk ? invalid(`cannot write the backup to ${path}: ${messageOf(thrown)}`, thrown) : thrown
  })
  stdout.write(`Backed up swarm ${summary.ClusterID} to ${path}: ${listContents(summary)}.\n`)
  if (!summary.Confirmed) stderr.write(`WARNING: ${unconfirmed}\n`)
}

const unconfirmed =
  'the manager that wrote the backup had no quorum, so the backup may lack the latest changes. Make another once the swarm has a leader.'

/** A file in place of the link would stay on this host's disk, and the link's target would grow old unnoticed. */
function followLink(path: string): string {
  if (!lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink()) return path
  if (statSync(path, { throwIfNoEntry: false })) return realpathSync(path)
  throw invalid(`${path} is a link to a file that does not exist: mount its disk, or name that file`)
}

/** After a loss, the nightly backup of a new and empty swarm must not replace the only one of the old. */
async function checkReplaceable(
  { api }: Context,
  path: string,
  passphrase: string,
  made: SwarmBackupSummary,
): Promise<void> {
  if (!statSync(path, { throwIfNoEntry: false })?.size) return
  const refuse = (reason: string): Error =>
    conflict(`${path} ${reason}, so it was not overwritten. Choose another file, or remove it`)
  const old = await readFileWith(path, (file) => api.swarmBackups.verify(file, passphrase)).catch((thrown: unknown) => {
    if (kindOf(thrown) === 'forbidden') throw refuse('has another passphrase')
    if (kindOf(thrown) === 'unsupported') throw refuse('is a backup of a newer release')
    throw kindOf(thrown) === 'invalid' ? refuse('is not a swarm backup, or is damaged') : thrown
  })
  if (old.ClusterID !== made.ClusterID) throw refuse(`is a backup of another swarm (${old.ClusterID})`)
  if (old.Confirmed && !made.Confirmed) throw refuse('may be newer than the state of this manager, which has no quorum')
}

/** `swarm init --from`: restores the swarm, and says what came back. */
export async function restoreSwarm(
  context: Context,
  file: Readable,
  passphraseFile: string | undefined,
  request: SwarmRestoreRequest,
): Promise<void> {
  const passphrase = await readPassphrase(context, passphraseFile, 'once')
  context.stdout.write(describeRestoredState(await context.api.swarmBackups.restore(file, passphrase, request)))
}

export function describeRestoredState({ NodeID, Backup, Notes }: SwarmRestoreResult): string {
  const paragraphs = [
    `Swarm restored: current node (${NodeID}) is now a manager.`,
    `The backup of swarm ${Backup.ClusterID} was made at ${Backup.Time}, and has ${listContents(Backup)}.`,
    ...(Backup.Confirmed ? [] : [`WARNING: ${unconfirmed}`]),
    ...Notes,
  ]
  return `${paragraphs.join('\n\n')}\n\n`
}

function listContents({ Services, Networks, Secrets, Configs, Nodes }: SwarmBackupSummary): string {
  return Object.entries({ service: Services, network: Networks, secret: Secrets, config: Configs, node: Nodes })
    .map(([kind, count]) => `${count} ${kind}${count === 1 ? '' : 's'}`)
    .join(', ')
}

export async function readPassphrase(
  context: Context,
  path: string | undefined,
  asks: 'once' | 'twice',
): Promise<string> {
  if (path !== undefined && path !== '-') return readPassphraseFile(path)
  if (!context.stdin.isTTY) {
    const text = await secretFrom(context, 'passphrase')
    if (text === '') throw invalid('a passphrase is needed: pass it on STDIN, or use --passphrase-file')
    return parsePassphrase(text)
  }
  const ask = async (question: string): Promise<string> => {
    const answer = await prompt(context, question, false)
    context.stdout.write('\n')
    return answer
  }
  const passphrase = parsePassphrase(await ask('Enter passphrase: '))
  if (asks === 'twice' && (await ask('Repeat passphrase: ')) !== passphrase)
    throw invalid('the passphrases differ: nothing was written')
  return passphrase
}
