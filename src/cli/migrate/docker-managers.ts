import type { Duplex } from 'node:stream'
import { delay } from '#base/clock.js'
import { messageOf } from '#base/errors.js'
import { Client, isBrokenConnection } from '#client/client.js'
import type { CallOptions } from '#client/http.js'
import type { Context } from '../context.js'

type Dial = () => Promise<Duplex>

/** Docker's managers begin an election after 10 to 20 s without their leader. */
const electionTimeoutMs = 60_000
const retryMs = 1_000
/** Docker's API has no status of its own for an election, so only these texts tell. */
const duringElection = /deadline exceeded|does not have a leader|lost leader|code = (Unavailable|DeadlineExceeded)/

/**
 * A client of Docker's swarm that outlasts an election and the loss of a manager, so that neither leaves a stack down.
 * No repeated write takes effect twice: an update names the version that it replaces, and names are unique.
 */
export class DockerManagers extends Client {
  constructor(
    private readonly context: Pick<Context, 'clock' | 'signal'>,
    socket: string,
    managers: readonly Dial[],
  ) {
    super({ host: `unix://${socket}`, dial: dialAny(managers) })
  }

  override async json<T>(method: string, path: string, options?: CallOptions): Promise<T> {
    const { clock, signal } = this.context
    const endMs = clock.monotonicMs() + electionTimeoutMs
    for (;;) {
      try {
        return await super.json<T>(method, path, options)
      } catch (thrown) {
        const mayPass = duringElection.test(messageOf(thrown)) || isBrokenConnection(thrown)
        if (!mayPass || clock.monotonicMs() >= endMs) throw thrown
      }
      await delay(clock, retryMs, signal)
    }
  }
}

/** Begins with the manager that has answered last. */
function dialAny(managers: readonly Dial[]): Dial {
  let order = managers
  return async () => {
    const errors: unknown[] = []
    for (const dial of order) {
      try {
        const connection = await dial()
        order = [dial, ...managers.filter((other) => other !== dial)]
        return connection
      } catch (thrown) {
        errors.push(thrown)
      }
    }
    throw errors[0]
  }
}
