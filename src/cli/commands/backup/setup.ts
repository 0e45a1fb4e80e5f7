import { homedir } from 'node:os'
import { humanSize } from '#base/byte-size.js'
import { invalid, kindOf, messageOf, StatusError } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { listSome } from '#base/list-some.js'
import { asSentence } from '#base/sentence.js'
import type { BackupPlace } from '#model/backups/backup-place.js'
import type { BackupForecastJson, PlaceTestJson } from '#model/backups/backup-runs.js'
import { parseRetention } from '#model/backups/retention-setting.js'
import { findPassword, parseRepository } from '#model/data/backup-repository.js'
import { readTextFile } from '#sys/read-text.js'
import { warnOfGaps } from './gaps.js'
import { backUpNow } from './now.js'
import { requireOutsideProject } from './outside-project.js'
import { readRecoveryFile, writeRecoveryFile } from './recovery-file.js'
import { verb } from '../../command.js'
import { refuseIrregular } from '../../streams/archive-file.js'
import { escapeInLines } from '../../terminal-text.js'

export const setup = verb({
  name: 'setup',
  summary: 'Back up the swarm and all stacks each night',
  details: [
    'REPOSITORY is s3:https://HOST/BUCKET, sftp:USER@HOST:PATH, or a /DIRECTORY that all nodes share.',
    'Writes the recovery file, tests the repository from every node, and makes the first backup.',
    'Run it again to get the file once more, or to change the repository, its credentials or the retention.',
  ].join('\n'),
  usage: 'REPOSITORY',
  minArgs: 1,
  maxArgs: 1,
  flags: {
    'credentials-file': flag.string(
      "A file on this machine with the keys for S3 or SFTP: the provider's, or lines of NAME=value",
      {
        valueName: 'file',
      },
    ),
    keep: flag.string('How many backups stay: all, or a list such as daily=14,weekly=8,monthly=6,yearly=0,manual=all', {
      valueName: 'counts',
    }),
    'recovery-file': flag.string(
      'Where to write the one file that brings everything back, outside any project (required)',
      {
        valueName: 'file',
      },
    ),
  },
  async run({ context, args: [address = ''], flags }) {
    const { 'recovery-file': path } = flags
    if (!path) throw invalid('name the file to keep with --recovery-file: no backup can be opened without it')
    requireOutsideProject(path, context.environment['HOME'] ?? homedir())
    if (flags.keep !== undefined) parseRetention(flags.keep)
    const { backupRuns } = context.api
    const print = (line: string): void => void context.stdout.write(escapeInLines(`${line}\n`))
    const repository = parseRepository(address).text
    const former = findFormerPlace(path)
    const credentials = readCredentials(flags['credentials-file'])
    const place = await backupRuns.proposePlace({ repository, credentials, former })
    // A new password has to be on disk before a repository gets it. A file that works stays until the test has passed.
    const isReplaced = former?.key === place.key
    if (!isReplaced) await writeRecoveryFile(path, place)
    print(`Testing ${repository}`)
    const test = await backupRuns.testPlace(place, flags.keep).catch((thrown: unknown) => {
      const rest = isReplaced
        ? 'Nothing has changed'
        : `${path} opens no backup yet: keep it, and run the command again`
      throw new StatusError(kindOf(thrown), `${asSentence(messageOf(thrown))}\n${rest}.`)
    })
    print(`The repository works from ${listSome(test.Nodes)}.`)
    if (isReplaced && opensOtherBackups(former, place, test)) {
      const keptPath = `${path}.until-${new Date(context.clock.nowMs()).toISOString().replace(/[-:]|\.\d+/g, '')}`
      await writeRecoveryFile(keptPath, former)
      print(`Kept the recovery file of ${former.repository} as ${keptPath}.`)
    }
    if (isReplaced) await writeRecoveryFile(path, place)
    await backupRuns.setPlace(place, test).catch((thrown: unknown) => {
      const rest = `The swarm may not use what ${path} says yet: run the command again.`
      throw new StatusError(kindOf(thrown), `${asSentence(messageOf(thrown))}\n${rest}`)
    })
    print(`Wrote ${path}. It opens all backups and secrets: keep it private, and away from the swarm's hosts.`)
    const warn = (warning: string): void => void context.stderr.write(escapeInLines(`WARNING: ${warning}\n`))
    for (const warning of test.Warnings) warn(warning)
    if (flags.keep !== undefined) await backupRuns.setRetention(flags.keep)
    await backUpNow(context, [], { isFirst: true })
    await warnOfGaps(context)
    print('Backups are scheduled for each night at 03:00 UTC, unless "x-backup" says otherwise.')
    // The backups are set up, also without this estimate.
    const forecast = await backupRuns.forecast().catch(() => undefined)
    if (forecast) print(describeForecast(forecast))
  },
})

const ofIncrements =
  "A stack's changes are also saved every 5 minutes, and kept for 2 days. That takes their compressed size, and about 14,000 requests a day if one volume keeps changing."
const withoutIncrements = 'Because nothing is deleted, the changes between two backups are not saved.'

function describeForecast({ Keep, TestBytes, CheckBytes }: BackupForecastJson): string {
  const [all, tests, checks] = [TestBytes + CheckBytes, TestBytes, CheckBytes].map((bytes) => humanSize(bytes, 2))
  return `They are kept as by --keep ${Keep}.
At their present size, about ${all} a month are downloaded again: ${tests} for tests, and ${checks} for checks.
${Keep === 'all' ? withoutIncrements : ofIncrements}`
}

/** Whether the file that is replaced may be the only key to another repository. */
function opensOtherBackups(former: BackupPlace, place: BackupPlace, { FormerRepository }: PlaceTestJson): boolean {
  if (former.repository === place.repository) return false
  return former.repository === FormerRepository || findPassword(former.credentials) !== findPassword(place.credentials)
}

/** Undefined unless it is a recovery file. `writeRecoveryFile` refuses to replace any other. */
function findFormerPlace(path: string): BackupPlace | undefined {
  refuseIrregular(path, 'cannot write the recovery file')
  try {
    return readRecoveryFile(path)
  } catch {
    return undefined
  }
}

function readCredentials(path: string | undefined): string | undefined {
  if (path === undefined) return undefined
  try {
    const credentials = readTextFile(path)
    // A file that was named by mistake is refused before it is sent.
    findPassword(credentials)
    return credentials
  } catch (thrown) {
    throw invalid(`cannot use the file of --credentials-file: ${messageOf(thrown)}`, thrown)
  }
}
