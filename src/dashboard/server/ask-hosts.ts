import { withTimeout } from '#base/clock.js'
import { messageOf, unavailable } from '#base/errors.js'
import { Semaphore } from '#base/semaphore.js'
import type { EngineApi } from '#client/engine.js'
import type { OperationContext } from './operation.js'

/** By default, sshd drops logins when more than 10 are under way. */
const askedAtOnce = 8
/** A manager without a leader waits 10 s for one before it lists its own volumes. */
const answerMaxMs = 15_000

/** The daemon's own host, and other nodes of its swarm. */
export interface Hosts {
  ownId: string
  otherIds: string[]
}

export type HostAnswer<Answer> = { nodeId: string } & (Answer | { error: string })

/** Calls `ask` with the API of each host. A host that fails or is late has an error in place of its answer. */
export function askHosts<Answer extends object>(
  { api, clock, signal }: OperationContext,
  { ownId, otherIds }: Hosts,
  ask: (api: EngineApi) => Promise<Answer>,
  timeoutMs = answerMaxMs,
): Promise<HostAnswer<Answer>[]> {
  const turns = new Semaphore(askedAtOnce)
  const askHost = async (nodeId: string): Promise<HostAnswer<Answer>> => {
    const answer = ask(nodeId === ownId ? api : api.onNode(nodeId))
    try {
      return { nodeId, ...(await withTimeout(clock, timeoutMs, answer, () => unavailable('timeout'))) }
    } catch (thrown) {
      return { nodeId, error: messageOf(thrown) }
    }
  }
  return Promise.all([ownId, ...otherIds].map((id) => turns.run(() => askHost(id), signal)))
}
