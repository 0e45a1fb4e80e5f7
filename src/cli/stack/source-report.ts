import { kindOf } from '#base/errors.js'
import { asSentence } from '#base/sentence.js'
import type { SourceJson } from '#model/stacks/source-requests.js'
import { shortCommit } from '#model/stacks/stack-source.js'
import type { Context } from '../context.js'
import { ExitError } from '../errors.js'
import { followChanges } from '../progress/converge.js'
import type { WaitFlags } from '../progress/wait-flags.js'
import { escapeControls, escapeInLines } from '../terminal-text.js'
import { waitUntil } from '../wait-until.js'
import { BuildWatcher } from './build-watcher.js'
import { ofStack } from './names.js'

/** As for `--plan`: there are changes, and they are not made. */
const waitsCode = 2
const timeoutCode = 124

/** Waits for the leader's answer to the request that `asked` has come from, and for the services. Returns the exit code. */
export async function reportSync(
  context: Context,
  stack: string,
  asked: SourceJson,
  flags: WaitFlags,
): Promise<number> {
  if (flags.detach) return 0
  const { api, clock, stdout, stderr } = context
  const endMs = flags.timeout ? clock.monotonicMs() + flags.timeout / 1e6 : Infinity
  const source = await waitForAnswer(context, stack, asked, { endMs, quiet: flags.quiet === true })
  const { State: state, Revision: number, Message: message } = source
  const commit = `${shortCommit(source.NewestCommit)} (${escapeControls(source.Subject)})`
  if (state === 'unreadable')
    throw new ExitError(1, escapeInLines(`Cannot follow ${source.URL}. ${asSentence(message)}`))
  if (state === 'failed' || state === 'rolled back') {
    const what = number === undefined ? 'cannot be deployed' : state === 'failed' ? 'has failed' : 'was rolled back'
    const hint = number === undefined ? '' : `\nPush a fix, or try it again with "skep stack sync --force ${stack}".`
    throw new ExitError(1, escapeInLines(`Commit ${commit} ${what}.${message && `\n${message}`}${hint}`))
  }
  if (state === 'held') {
    stdout.write(`Commit ${commit} waits, because stack ${stack} is held. Run "skep stack resume ${stack}".\n`)
    return waitsCode
  }
  if (state === 'waiting for approval') {
    stdout.write(`${describeWaitingPlan(source)}Deploy it with "skep stack approve ${stack}".\n`)
    return waitsCode
  }
  if (number !== asked.Revision && message !== '') stderr.write(`${escapeInLines(message)}\n`)
  if (state === 'deploying' && number !== undefined) {
    stdout.write(`Deploying commit ${commit} as revision ${number}\n`)
    const services = await api.services.list({ filters: ofStack(stack) })
    const changes = services.map(({ Spec, Skep }) => ({ ref: Spec?.Name ?? '', rollout: Skep?.Rollouts?.at(-1)?.ID }))
    const timeout = flags.timeout && Math.max(1, endMs - clock.monotonicMs()) * 1e6
    await followChanges(context, changes, { ...flags, timeout, revision: { stack, number }, isSummary: true })
  }
  stdout.write(`Stack ${stack} is up to date with commit ${commit}\n`)
  return 0
}

export function describeWaitingPlan({ NewestCommit, Subject, Message }: SourceJson): string {
  return `Commit ${shortCommit(NewestCommit)} (${escapeControls(Subject)}) waits for approval:\n${escapeInLines(Message)}\n`
}

async function waitForAnswer(
  context: Context,
  stack: string,
  asked: SourceJson,
  { endMs, quiet }: { endMs: number; quiet: boolean },
): Promise<SourceJson> {
  let source = asked
  let refusal: Error | undefined
  const builds = new BuildWatcher(context, stack, asked, quiet)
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
