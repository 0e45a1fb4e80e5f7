import { kindOf } from '#base/errors.js'
import { asSentence } from '#base/sentence.js'
import type { SourceJson } from '#model/stacks/source-requests.js'
import { describeCommit, hasDrifted, restoreRemedy, retryRemedy, rollbackRemedy } from '#model/stacks/source-text.js'
import { shortCommit } from '#model/stacks/stack-source.js'
import { describeLeftBehind } from '#model/stacks/aftermath.js'
import { describeChoices } from '#model/stacks/failed-deployment.js'
import type { Context } from '../context.js'
import { ExitError } from '../errors.js'
import { followChanges } from '../progress/converge.js'
import { readOutput } from '../progress/failure-report.js'
import type { WaitFlags } from '../progress/wait-flags.js'
import { escapeControls, escapeInLines } from '../terminal-text.js'
import { waitUntil } from '../wait-until.js'
import { BuildWatcher } from './build-watcher.js'
import { listWhatRuns } from './follow-undo.js'
import { listStackServices } from './names.js'
import { describeMessage, describeOutages, describeWhatRuns } from './source-view.js'

/** As for `--plan`: there are changes, and they are not made. */
const waitsCode = 2
const timeoutCode = 124

/**
 * Waits for the leader's answer to the request that `asked` has come from, for the verdict on the commit, and for a
 * rollback after it. Returns the exit code.
 */
export async function reportSync(
  context: Context,
  stack: string,
  asked: SourceJson,
  flags: WaitFlags,
): Promise<number> {
  if (flags.detach) return 0
  const { clock, stdout, stderr } = context
  const endMs = flags.timeout ? clock.monotonicMs() + flags.timeout / 1e6 : Infinity
  const quiet = flags.quiet === true
  const builds = new BuildWatcher(context, stack, asked, quiet)
  let judged: number | undefined
  let warned = asked.Revision
  for (;;) {
    const source = await waitForAnswer(context, stack, asked, { endMs, quiet, builds, judged })
    const { State: state, Revision: number, Message: message } = source
    if ((state === 'deploying' || state === 'up to date') && number !== warned) {
      warned = number
      if (message !== '') stderr.write(`${escapeInLines(message)}\n`)
    }
    if (state !== 'deploying' || number === undefined) return reportOutcome(context, stack, source)
    stdout.write(`Deploying commit ${nameNewest(source)} as revision ${number}\n`)
    const timeout = flags.timeout && Math.max(1, endMs - clock.monotonicMs()) * 1e6
    if (!(await followRevision(context, stack, number, { ...flags, timeout }))) {
      stdout.write(`Commit ${nameNewest(source)} waits at a canary.\n`)
      return 0
    }
    judged = number
  }
}

/** Shows the progress of the services. Returns false if the revision waits at a canary for a user's decision. */
async function followRevision(context: Context, stack: string, number: number, flags: WaitFlags): Promise<boolean> {
  const { api } = context
  const services = await listStackServices(api, stack)
  const changes = services.map(({ Spec, Skep }) => ({ ref: Spec?.Name ?? '', rollout: Skep?.Rollouts?.at(-1)?.ID }))
  try {
    await followChanges(context, changes, { ...flags, revision: { stack, number }, isSummary: true })
  } catch (thrown) {
    // That report advises a rollback by hand, which would hold the stack. The swarm rolls a commit back by itself.
    if (thrown instanceof ExitError && thrown.code === 1) return true
    throw thrown
  }
  const after = await listStackServices(api, stack)
  return !after.some(({ Skep }) => Skep?.Canary?.State === 'waiting')
}

async function reportOutcome(context: Context, stack: string, source: SourceJson): Promise<number> {
  const { State: state, Revision: number, IsHeld: isHeld = false } = source
  const commit = nameNewest(source)
  const failure = (...lines: string[]): ExitError => new ExitError(1, escapeInLines(lines.filter(Boolean).join('\n')))
  const whatRuns = describeWhatRuns(stack, source)
  if (state === 'unreadable') throw failure(`Cannot follow ${source.URL}. ${asSentence(source.Message)}`)
  if (state === 'failed' || state === 'rolled back') {
    if (number === undefined && state === 'failed')
      throw failure(`Commit ${commit} cannot be deployed.`, source.Message, ...whatRuns)
    throw failure(
      `Commit ${commit} ${state === 'failed' ? 'has failed' : 'was rolled back'}.`,
      describeMessage(source),
      ...(number === undefined ? [] : await readFailedOutput(context, stack, number)),
      ...whatRuns,
      ...(await readLeftServices(context, stack)),
      retryRemedy(stack, isHeld),
      rollbackRemedy(stack, source, source.NewestCommit),
    )
  }
  if (state === 'held') {
    context.stdout.write(`Commit ${commit} waits, because stack ${stack} is held. Run "skep stack resume ${stack}".\n`)
    return waitsCode
  }
  if (state === 'waiting for approval') {
    context.stdout.write(`${describeWaitingPlan(source)}Deploy it with "skep stack approve ${stack}".\n`)
    return waitsCode
  }
  const outages = describeOutages(source)
  if (hasDrifted(source)) throw failure(...whatRuns, ...outages, restoreRemedy(stack, isHeld))
  if (outages.length > 0) throw failure(`Stack ${stack} has commit ${commit}, but not all services run.`, ...outages)
  context.stdout.write(`Stack ${stack} is up to date with commit ${commit}\n`)
  return 0
}

/** The revision may be gone by now, and the reason is known without it. */
async function readFailedOutput(context: Context, stack: string, number: number): Promise<string[]> {
  const revision = await context.api.stacks.revision(stack, number).catch(() => undefined)
  return readOutput(context, stack, revision)
}

/** Says which services are up, unless the whole stack has gone back and works, and how to return to a snapshot. */
async function readLeftServices({ api }: Context, stack: string): Promise<string[]> {
  const { FailedDeployment: failed, Aftermath: aftermath } =
    (await api.stacks.inspect(stack).catch(() => undefined)) ?? {}
  if (!failed) return []
  const running = failed.Reason !== '' || failed.Rollback === 'failed' ? listWhatRuns(failed) : []
  const advice = failed.DataTarget === undefined ? '' : describeChoices(stack, failed, aftermath)
  return [...running, describeLeftBehind(aftermath, { namesServices: false }), advice]
}

export function describeWaitingPlan(source: SourceJson): string {
  return `Commit ${nameNewest(source)} waits for approval:\n${escapeInLines(source.Message)}\n`
}

const nameNewest = ({ NewestCommit, Subject }: SourceJson): string =>
  escapeControls(describeCommit(NewestCommit, Subject))

interface Waiting {
  endMs: number
  quiet: boolean
  builds: BuildWatcher
  /** A revision whose services have their verdicts, so that only its own is left to wait for. */
  judged: number | undefined
}

async function waitForAnswer(
  context: Context,
  stack: string,
  asked: SourceJson,
  { endMs, quiet, builds, judged }: Waiting,
): Promise<SourceJson> {
  let source = asked
  let refusal: Error | undefined
  const listObstacles = async (): Promise<string[]> => {
    try {
      source = await context.api.stacks.inspectSource(stack)
    } catch (thrown) {
      if (!['notFound', 'forbidden', 'unauthorized'].includes(kindOf(thrown))) throw thrown
      refusal = thrown as Error
      return []
    }
    await builds.show(source)
    const isBuilding = source.State === 'deploying' && source.Revision === undefined
    if (isBuilding) return [`building commit ${shortCommit(source.NewestCommit)}`]
    if (source.IsRollingBack) return ['the swarm is rolling the stack back']
    if (source.State === 'deploying' && source.Revision === judged) return [`revision ${judged} has no verdict yet`]
    return source.Answered < asked.Request || source.State === 'checking' ? ['reading the repository'] : []
  }
  const onWait = (text: string): void => void context.stderr.write(`Waiting: ${escapeControls(text)}\n`)
  await waitUntil(context, endMs - context.clock.monotonicMs(), listObstacles, quiet ? {} : { onWait }).catch(
    (thrown: unknown) => {
      throw kindOf(thrown) === 'deadline' ? new ExitError(timeoutCode, 'Stopped waiting. The swarm goes on.') : thrown
    },
  )
  if (refusal) throw refusal
  return source
}
