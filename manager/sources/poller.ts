import { messageOf } from '#base/errors.js'
import type { Rng } from '#base/rng.js'
import { deepEqual } from '#model/schema/equality.js'
import type { Repository, StackSource } from '#model/stacks/stack-source.js'
import type { GitHost } from './git-host.js'
import type { Jobs } from '../store/loop-jobs.js'
import type { Loop } from '../store/loop-scope.js'

export const lookPeriodMs = 60_000

/** What a repository has said about the branch of one stack. */
export interface Answer {
  /** As it was when the question was sent. */
  source: StackSource
  /** One of these two is empty. */
  commit: string
  error: string
  /** Whether the question before this one has failed too. */
  failedBefore: boolean
}

/** Asks each repository for its branches once a minute, and at once when a user wants it. It writes nothing. */
export class Poller {
  private readonly answers = new Map<string, Answer>()
  private readonly due = new Set<string>()
  private readonly looks: Jobs<{ repository: Repository; sources: readonly StackSource[] }>

  constructor(
    private readonly deps: { git: GitHost; rng: Rng },
    private readonly loop: Loop,
  ) {
    this.looks = loop.jobs({
      run: async ({ repository, sources }, signal) => {
        const commits = await deps.git.look(repository, [...new Set(sources.map(branchOf))], signal)
        for (const source of sources) {
          const commit = commits.get(branchOf(source)) ?? ''
          this.record(source, commit, commit === '' ? describeMissingBranch(branchOf(source)) : '')
        }
      },
      onFailure: ({ sources }, thrown) => sources.forEach((source) => this.record(source, '', messageOf(thrown))),
    })
  }

  /** Undefined until the repository has answered the source's last request. */
  answerFor(source: StackSource): Answer | undefined {
    const answer = this.answers.get(source.id)
    const isCurrent = answer?.source.request === source.request && deepEqual(answer.source.settings, source.settings)
    return isCurrent ? answer : undefined
  }

  /** Starts the looks that are due. Stacks share one if they read the same URL with the same credentials. */
  poll(all: readonly StackSource[]): void {
    const groups = new Map<string, { repository: Repository; sources: StackSource[] }>()
    for (const source of all) {
      const { repository } = source.settings
      const { url, username, password, caCertificate, hostKeys, publicKey } = repository
      const key = [url, username, password, caCertificate, publicKey, ...hostKeys].join('\0')
      groups.set(key, { repository, sources: [...(groups.get(key)?.sources ?? []), source] })
    }
    this.looks.cancelWhere((_look, key) => !groups.has(key))
    for (const key of this.due) if (!groups.has(key)) this.due.delete(key)
    const stacks = new Set(all.map(({ id }) => id))
    for (const stack of this.answers.keys()) if (!stacks.has(stack)) this.answers.delete(stack)

    for (const [key, look] of groups) {
      const isDue = this.due.has(key) || look.sources.some((source) => isUrgent(source) && !this.answerFor(source))
      if (isDue && !this.looks.has(key)) {
        this.due.delete(key)
        this.loop.wakeAfter(key, lookPeriodMs, () => this.due.add(key))
        this.looks.start(key, look)
      } else if (!isDue && !this.loop.hasTimer(key))
        // A new leader spreads its looks over the first minute.
        this.loop.wakeAfter(key, this.deps.rng.below(lookPeriodMs), () => this.due.add(key))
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
