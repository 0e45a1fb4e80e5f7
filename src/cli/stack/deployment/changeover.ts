import { delay } from '#base/clock.js'
import { listSome } from '#base/list-some.js'
import { changeoverOf } from '#model/networks/encrypted-option.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { Context } from '../../context.js'
import { escapeInLines } from '../../terminal-text.js'

const pauseMs = 200
/** Nodes need about a second if their tunnels work. */
const waitMaxMs = 15_000

/** Waits for the stack's and the shared networks that change over to encryption, so that nothing travels as plain text after the deployment. */
export async function waitForChangeovers({ api, clock, signal, stderr }: Context, stack: string): Promise<void> {
  const endMs = clock.monotonicMs() + waitMaxMs
  for (;;) {
    const networks = (await api.networks.list()).filter(({ Labels }) => (Labels?.[stackLabel] ?? stack) === stack)
    const names = networks.flatMap(({ Name = '', Options }) => (changeoverOf(Options ?? {}) ? Name : []))
    if (names.length === 0) return
    if (clock.monotonicMs() >= endMs) {
      const text = `Traffic on ${listSome(names)} is not encrypted yet, because a node is down or its tunnels do not work. See "skep doctor".`
      return void stderr.write(escapeInLines(`WARNING: ${text}\n`))
    }
    await delay(clock, pauseMs, signal)
  }
}
