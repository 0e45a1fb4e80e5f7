import { conflict, kindOf } from '#base/errors.js'
import { ask, nothing, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { Session, Sessions } from './sessions.js'

/** The daemon that has a node's session shows that it still runs by any answer to this. */
const signOfLife = { ...questions.clock, answer: nothing, timeoutMs: 5_000 }
/** For this long, a daemon that has just started gives way to one that was in the swarm before it. */
const yieldAfterStartMs = 60_000

interface CopyCheckDeps extends AskDeps {
  sessions: Sessions
  /** Keeps the node from counting as down while its new session waits. */
  onWait(nodeId: string): void
}

/**
 * Keeps a second host with a node's certificate, such as a clone of its disk, from taking the node's session. Addresses
 * and times prove nothing, because a node may restart or move at any moment. But a daemon leaves its old session before
 * it asks for a new one, so an answer through the old session can only come from another daemon.
 */
export class CopyCheck {
  /** When daemons that had no session before opened theirs. */
  private readonly newcomers = new WeakMap<Session, number>()

  constructor(private readonly deps: CopyCheckDeps) {}

  /** Whether `refuseCopy` has to come before a new session. `lastId` is empty if the caller has just started. */
  hasRival(nodeId: string, lastId: string): boolean {
    return this.rivalOf(nodeId, lastId) !== undefined
  }

  /** Throws `conflict` if another daemon has the node's session and answers. */
  async refuseCopy(nodeId: string, lastId: string, signal: AbortSignal): Promise<void> {
    let asked: Session | undefined
    // A third daemon may take the session during the wait.
    for (let rival = this.rivalOf(nodeId, lastId); rival && rival !== asked; rival = this.rivalOf(nodeId, lastId)) {
      asked = rival
      if (await this.answers(nodeId, signal))
        throw conflict(`another host with the same certificate is in the swarm as node ${nodeId}`)
      signal.throwIfAborted()
    }
  }

  /** Call it for each session that is opened or continued. */
  onSessionOpened(session: Session, lastId: string): void {
    if (lastId === '') this.newcomers.set(session, this.deps.clock.monotonicMs())
  }

  /** The session that has to prove dead before the caller gets one. */
  private rivalOf(nodeId: string, lastId: string): Session | undefined {
    const { sessions, clock } = this.deps
    const current = sessions.of(nodeId)
    if (!current || current.id === lastId || !sessions.streamOf(nodeId, 'session')) return undefined
    // A copy may have got in while the original looked for a new leader, or answered too late.
    const ageMs = clock.monotonicMs() - (this.newcomers.get(current) ?? -Infinity)
    return lastId !== '' && ageMs < yieldAfterStartMs ? undefined : current
  }

  private async answers(nodeId: string, signal: AbortSignal): Promise<boolean> {
    this.deps.onWait(nodeId)
    try {
      await ask(this.deps, nodeId, signOfLife, undefined, signal)
      return true
    } catch (thrown) {
      // A daemon that is still starting refuses the question, which shows as much.
      return kindOf(thrown) === 'unsupported'
    }
  }
}
