import { delay } from '#base/clock.js'
import { conflict, kindOf, messageOf, unavailable } from '#base/errors.js'
import { asSentence } from '#base/sentence.js'
import { shortId } from '#base/short-id.js'
import { isFailedDrill, type DrillPhase } from '#model/backups/backup-drill.js'
import type { DrillJson, DrillResultJson } from '#model/backups/backup-drill-json.js'
import { measureStaging } from '#model/backups/restore-progress.js'
import { describeTime } from '#model/monitoring/problem-text.js'
import { isSkippedByDrills } from '#model/settings/backup-settings.js'
import { shortName } from '#model/stacks/stack.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { SlowStarts } from '../../progress/slow-starts.js'
import { escapeInLines } from '../../terminal-text.js'
import { ofStack } from '../../stack/names.js'
import { stackNameOf } from '../../stack/own-stack/argument.js'
import { WorkLines } from '../../work-lines.js'

const pollMs = 500
/** The election of a leader, or the restart of the daemon, takes less than this. */
const outageMaxMs = 120_000

const steps: Record<DrillPhase, (copy: string) => string> = {
  waiting: () => 'waiting for its turn, because one test runs at a time',
  restoring: (copy) => `restoring as ${copy}`,
  starting: () => 'waiting until the copy is healthy and stays up',
  checking: () => 'checking the data',
  removing: () => 'removing the copy',
}

export const test = verb({
  name: 'test',
  summary: "Prove that a stack's newest backup restores",
  details: [
    'Restores the backup as a sealed copy that can reach nobody, waits until it is healthy, asks it for its pages, runs each x-backup-check, and removes the copy.',
    'Exits with 1 unless the test passes. The test goes on after Ctrl-C.',
  ].join('\n'),
  usage: '[STACK]',
  maxArgs: 1,
  flags: {},
  async run({ context, args: [named] }) {
    const stack = await stackNameOf(context, named)
    const result = await followDrill(context, stack)
    const hasPassed = result.Outcome === 'passed'
    for (const note of result.Notes) context.stdout.write(escapeInLines(`  ${note}\n`))
    const lines = describeResult(stack, result)
    const out = hasPassed ? context.stdout : context.stderr
    out.write(escapeInLines(`${lines.join('\n')}\n`))
    return hasPassed ? 0 : 1
  },
})

async function followDrill(context: Context, stack: string): Promise<DrillResultJson> {
  const work = new WorkLines(context.stdout, context.clock)
  let drill = await context.api.backupDrills.request(stack)
  const copy = drill.Run?.Copy ?? ''
  const hints = (service: string): string[] => [
    `The copy can reach nothing outside itself. If ${shortName(copy, service)} needs that to start, give it "x-backup-check: off", deploy, and make a new backup.`,
    `To end this test now, run "skep stack rm ${copy}".`,
  ]
  const slowStarts = new SlowStarts(context, work.lines, { quiet: false, mayGoBack: false, hints })
  using _logs = { [Symbol.dispose]: () => slowStarts.end() }
  while (drill.Run?.Copy === copy) {
    const { Phase: phase, DoneBytes: doneBytes = 0, TotalBytes: totalBytes = 0, Images } = drill.Run
    work.show(stack, ...measureStaging(steps[phase](copy), { doneBytes, totalBytes }, Images))
    // The test goes on if its user may not see the copy, or if the swarm has no leader for a moment.
    if (phase === 'starting') await showSlowStarts(context, copy, slowStarts).catch(() => undefined)
    drill = await awaitNews(context, stack)
  }
  work.end()
  const result = drill.Results.find(({ Copy }) => Copy === copy)
  if (!result) throw conflict(`a later test of ${stack} has replaced the result of this one. See "skep status"`)
  return result
}

async function showSlowStarts({ api }: Context, copy: string, slowStarts: SlowStarts): Promise<void> {
  const [services, tasks] = await Promise.all([
    api.services.list({ filters: ofStack(copy) }),
    api.tasks.list(ofStack(copy)),
  ])
  for (const service of services) {
    if (isSkippedByDrills({ labels: service.Spec?.Labels ?? {} })) continue
    const own = tasks.filter(({ ServiceID }) => ServiceID === service.ID)
    await slowStarts.update(service, own)
  }
}

async function awaitNews({ api, clock }: Context, stack: string): Promise<DrillJson> {
  for (const startMs = clock.monotonicMs(); ;) {
    await delay(clock, pollMs)
    try {
      return await api.backupDrills.inspect(stack)
    } catch (thrown) {
      if (kindOf(thrown) === 'forbidden' || kindOf(thrown) === 'notFound') throw thrown
      if (clock.monotonicMs() - startMs > outageMaxMs)
        throw unavailable(
          `${asSentence(messageOf(thrown))} The test goes on when the swarm can: see "skep status"`,
          thrown,
        )
    }
  }
}

function describeResult(
  stack: string,
  { Outcome, Backup, Seconds, Message, Output, Proof }: DrillResultJson,
): string[] {
  const backup = Backup
    ? `Backup ${shortId(Backup.ID)} of ${stack}, from ${describeTime(Backup.Time)},`
    : `The backup of ${stack}`
  const proved = Proof ? [`The copy ${Proof.Text}.`] : []
  if (Outcome === 'passed') return [...proved, `${backup} was restored and works. The test took ${Seconds} s.`]
  if (Outcome === 'read-through') return [`${backup} was not fully tested. ${Message}`]
  if (!isFailedDrill(Outcome)) return [`${backup} was not tested. ${Message}`]
  const output = Output === '' ? [] : ['Its last output:', ...Output.split('\n').map((line) => `  ${line}`)]
  return [`${backup} has failed its test. ${Message}`, ...output]
}
