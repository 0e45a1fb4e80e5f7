import { humanSize } from '#base/byte-size.js'
import { delay } from '#base/clock.js'
import { internal, kindOf, messageOf, unavailable } from '#base/errors.js'
import { listSome } from '#base/list-some.js'
import { asSentence } from '#base/sentence.js'
import { shortId } from '#base/short-id.js'
import type { BackupRequestJson, BackupRunJson } from '#model/backups/backup-runs.js'
import { leftOutReasons } from '#model/backups/left-out.js'
import { titleOf } from '#model/backups/stack-backup-record.js'
import type { LeftOutReason } from '#model/backups/stack-backup.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { escapeInLines } from '../../terminal-text.js'
import { WorkLines } from '../../work-lines.js'

export const pollMs = 300
/** The election of a leader, or the restart of the daemon, takes less than this. */
const outageMaxMs = 120_000

export const now = verb({
  name: 'now',
  summary: 'Back up stacks now',
  details: [
    "Without a name, backs up all your stacks. The swarm's state is saved afterwards.",
    'Waits for a deployment, move or restore to end. The backups go on after Ctrl-C.',
  ].join('\n'),
  usage: '[STACK...]',
  minArgs: 0,
  maxArgs: Infinity,
  flags: {},
  run: ({ context, args }) => backUpNow(context, args),
})

/** Nobody has to act on these: the owner has chosen them, or they are no data. */
const harmlessReasons = new Set<LeftOutReason>(['opted-out', 'system', 'cache', 'unused'])

/**
 * Shows the progress, and then what each backup has and leaves out. The harmless gaps are named only once, for the first
 * backups of a setup. Throws if one has failed.
 */
export async function backUpNow(context: Context, stacks: readonly string[], { isFirst = false } = {}): Promise<void> {
  const requests = await context.api.backupRuns.request(stacks)
  const ended = await followRuns(
    context,
    requests.filter(({ Skipped }) => Skipped === undefined),
  )
  const failures: string[] = []
  const lines = requests.flatMap(({ Stack, Skipped }) => {
    if (Skipped !== undefined) return `${Stack} is left out, because ${Skipped}.`
    const { Error: error = 'it was removed, or its backups were turned off', Last } = ended.get(Stack) ?? {}
    if (error === '' && Last) {
      const LeftOut = Last.LeftOut.filter(({ Reason }) => isFirst || !harmlessReasons.has(Reason))
      return describeBackup(Stack, { ...Last, LeftOut })
    }
    failures.push(`The backup of ${titleOf(Stack)} has failed. ${asSentence(error)}`)
    return []
  })
  if (requests.length === 0) lines.push('You have no stacks to back up.')
  for (const line of new Set(lines)) context.stdout.write(escapeInLines(`${line}\n`))
  if (failures.length > 0) throw internal(failures.join('\n'))
}

async function followRuns(
  context: Context,
  requests: readonly BackupRequestJson[],
): Promise<Map<string, BackupRunJson | undefined>> {
  const ended = new Map<string, BackupRunJson | undefined>()
  const lines = new WorkLines(context.stdout, context.clock)
  while (ended.size < requests.length) {
    await delay(context.clock, pollMs)
    const runs = await listRuns(context)
    for (const { Stack, Number: number } of requests.filter((one) => !ended.has(one.Stack))) {
      const run = runs.find((one) => one.Stack === Stack)
      const id = titleOf(Stack)
      if (!run || run.Served >= number) {
        ended.set(Stack, run)
        lines.finish(id, run?.Error === '' ? 'done' : 'failed')
      } else if (run.Step !== '') lines.show(id, run.Step, { doneBytes: run.DoneBytes, totalBytes: run.TotalBytes })
    }
  }
  lines.end()
  return ended
}

/** Waits through an election or a restart. */
export async function listRuns({ api, clock }: Context): Promise<BackupRunJson[]> {
  for (const startMs = clock.monotonicMs(); ; await delay(clock, pollMs)) {
    try {
      return await api.backupRuns.list()
    } catch (thrown) {
      if (kindOf(thrown) === 'forbidden') throw thrown
      if (clock.monotonicMs() - startMs > outageMaxMs)
        throw unavailable(
          `${asSentence(messageOf(thrown))} The backups go on when the swarm can: see "skep status"`,
          thrown,
        )
    }
  }
}

function describeBackup(
  stack: string,
  { ID, Bytes, Data, LeftOut, Gaps = [] }: NonNullable<BackupRunJson['Last']>,
): string[] {
  const data = Data.length > 0 ? `, with ${listSome(Data, 8)} (${humanSize(Bytes, 3)})` : ''
  return [
    `Backed up ${titleOf(stack)} as ${shortId(ID)}${data}.`,
    ...LeftOut.map(
      ({ Service, Source, Target, Reason }) =>
        `  Left out ${Source || `the volume at ${Target}`}${Service && ` of ${Service}`}, because ${leftOutReasons[Reason]}.`,
    ),
    ...Gaps.map((gap) => `  Left out ${gap}.`),
  ]
}
