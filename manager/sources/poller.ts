import { must } from '#base/assert.js'
import { messageOf } from '#base/errors.js'
import { groupBy } from '#base/group.js'
import type { Rng } from '#base/rng.js'
import { deepEqual } from '#model/schema/equality.js'
import type { StackSource } from '#model/stacks/stack-source.js'
import type { GitHost } from './git-host.js'
import type { Jobs } from '../store/loop-jobs.js'
import type { Loop } from '../store/loop-scope.js'

export const lookPeriodMs = 60_000

/** A repository's answer about the head of one stack's branch. */
export interface Answer {
  /** The source as it was when the request was sent. */
  source: StackSource
  /** Either `commit` or `error` is empty. */
  commit: string
  error: string
  /** Whether the question before this one has failed too. */
  failedBefore: boolean
}

/** Asks each repository for its branches once a minute, and at once when a user wants it. It writes nothing. */
export class Poller {
  private readonly answers = new Map<string, Answer>()
  private readonly due = new Set<string>()
  private readonly looks: Jobs<readonly StackSource[]>

  constructor(
    private readonly deps: { git: GitHost; rng: Rng },
    private readonly loop: Loop,
  ) {
    this.looks = loop.jobs({
      run: async (sources, signal) => {
        await Promise.all(this.groupByQuestion(sources).map((group) => this.ask(group, signal)))
      },
      // Each question records its own failure.
      onFailure: () => undefined,
    })
  }

  /** Undefined until the repository has answered the source's last request. */
  answerFor(source: StackSource): Answer | undefined {
    const answer = this.answers.get(source.id)
    const isCurrent = answer?.source.request === source.request && deepEqual(answer.source.settings, source.settings)
    return isCurrent ? answer : undefined
  }

  /** Starts the looks that are due. Stacks share one if they read the same URL, and trust the same server. */
  poll(all: readonly StackSource[]): void {
    const groups = groupBy(all, ({ settings: { repository } }) =>
      [repository.url, repository.caCertificate, ...repository.hostKeys].join('\0'),
    )
    this.looks.cancelWhere((_look, key) => !groups.has(key))
    for (const key of this.due) if (!groups.has(key)) this.due.delete(key)
    const stacks = new Set(all.map(({ id }) => id))
    for (const stack of this.answers.keys()) if (!stacks.has(stack)) this.answers.delete(stack)

    for (const [key, sources] of groups) {
      const isDue = this.due.has(key) || sources.some((source) => isUrgent(source) && !this.answerFor(source))
      if (isDue && !this.looks.has(key)) {
        this.due.delete(key)
        this.loop.wakeAfter(key, lookPeriodMs, () => this.due.add(key))
        this.looks.start(key, sources)
      } else if (!isDue && !this.loop.hasTimer(key))
        // A new leader spreads its looks over the first minute.
        this.loop.wakeAfter(key, this.deps.rng.below(lookPeriodMs), () => this.due.add(key))
    }
  }

  /**
   * Stacks whose own credentials have worked share one question. The others ask with theirs, so that a stack learns nothing
   * through another's, and hears of a key that was revoked.
   */
  private groupByQuestion(sources: readonly StackSource[]): StackSource[][] {
    const hasAccess = (source: StackSource): boolean =>
      source.head !== undefined && source.error === '' && !isUrgent(source) && !this.answers.get(source.id)?.error
    const credentialsOf = ({ settings: { repository } }: StackSource): string =>
      [repository.username, repository.password, repository.publicKey].join('\0')
    const doubtful = new Set(sources.filter((source) => !hasAccess(source)).map(credentialsOf))
    return [
      ...groupBy(sources, (source) => (doubtful.has(credentialsOf(source)) ? credentialsOf(source) : '')).values(),
    ]
  }

  /** Uses the credentials of any one of the stacks, so that all of them are tried in time. */
  private async ask(sources: readonly StackSource[], signal: AbortSignal): Promise<void> {
    const { git, rng } = this.deps
    const { repository } = must(sources[rng.below(sources.length)], 'a group has a source').settings
    try {
      const commits = await git.readBranchCommits(repository, [...new Set(sources.map(branchOf))], signal)
      for (const source of sources) {
        const commit = commits.get(branchOf(source)) ?? ''
        this.record(source, commit, commit === '' ? describeMissingBranch(branchOf(source)) : '')
      }
    } catch (thrown) {
      signal.throwIfAborted()
      for (const source of sources) this.record(source, '', messageOf(thrown))
    }
  }

  private record(source: StackSource, commit: string, error: string): void {
    this.answers.set(source.id, { source, commit, error, failedBefore: Boolean(this.answers.get(source.id)?.error) })
  }
}

const branchOf = ({ settings }: StackSource): string => settings.branch

/** A user waits for it, or an earlier leader has left it half done. */
function isUrgent({ request, answered, head }: StackSource): boolean {
  return request > answered || head?.state === 'deploying'
}

function describeMissingBranch(branch: string): string {
  return branch === ''
    ? 'the repository has no default branch, or no commit yet'
    : `the repository has no branch ${JSON.stringify(branch)}`
}
