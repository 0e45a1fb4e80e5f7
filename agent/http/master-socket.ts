import { connect } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { delay, withTimeout, type Clock } from '#base/clock.js'
import { errnoOf, unavailable } from '#base/errors.js'

/** The socket of HAProxy's master process, relative to the proxy's directory (management.txt, "Master CLI"). */
export const masterSocket = 'run/master.sock'
const answerTimeoutMs = 5_000
/** Reading 1,000 certificates takes seconds of CPU time. */
const loadTimeoutMs = 60_000
const pollMs = 10

export interface Master {
  directory: string
  clock: Clock
  /** Throws with the reason if the process has ended. */
  requireRunning: () => void
}

/** The master's answer to `show proc`. */
interface MasterState {
  /** Counts failed reloads too. */
  reloads: number
  hasLastReloadFailed: boolean
}

/** Sends one command. Rejects if the master does not listen or does not answer. */
export async function askMaster(
  directory: string,
  command: string,
  clock: Clock,
  timeoutMs = answerTimeoutMs,
): Promise<string> {
  const socket = connect(join(directory, masterSocket)).end(`${command}\n`)
  try {
    return await withTimeout(clock, timeoutMs, text(socket), () => unavailable('HAProxy does not answer'))
  } finally {
    socket.destroy()
  }
}

/** Undefined if the master does not answer. From HAProxy 3.1 on, it answers before its new worker serves. */
export async function readMasterState(directory: string, clock: Clock): Promise<MasterState | undefined> {
  const answer = await askMaster(directory, 'show proc', clock).catch(() => '')
  const [, reloads, failed] = /^\d+\s+master\s+(\d+) \[failed: (\d+)\]/m.exec(answer) ?? []
  return reloads === undefined ? undefined : { reloads: Number(reloads), hasLastReloadFailed: failed !== '0' }
}

/** Resolves when the first worker serves. No command tells that, but the master announces it on its standard error. */
export async function waitForStart(master: Master, readOutput: () => string): Promise<void> {
  await waitForMaster(master, () => readOutput().includes('Loading success.'))
}

/** Resolves to true when a new worker serves, and to false if HAProxy has rejected its files and kept the old worker. */
export async function reloadMaster(master: Master): Promise<boolean> {
  let reloadsBefore = 0
  let answer = ''
  // The last daemon may have ended in a reload, during which the master takes no other.
  await waitForMaster(master, async ({ reloads }) => {
    reloadsBefore = reloads
    answer = await askMaster(master.directory, 'reload', master.clock, loadTimeoutMs).catch((thrown: unknown) => {
      if (errnoOf(thrown) === undefined) throw thrown
      return ''
    })
    return !answer.includes('Another reload is still in progress')
  })
  if (answer.startsWith('Success=')) return answer.startsWith('Success=1')
  // HAProxy 2.6 closes the connection instead. Its master reads the files itself, and answers nobody meanwhile.
  return !(await waitForMaster(master, ({ reloads }) => reloads > reloadsBefore)).hasLastReloadFailed
}

async function waitForMaster(
  { directory, clock, requireRunning }: Master,
  isDone: (state: MasterState) => boolean | Promise<boolean>,
): Promise<MasterState> {
  const untilMs = clock.monotonicMs() + loadTimeoutMs
  while (clock.monotonicMs() < untilMs) {
    requireRunning()
    const state = await readMasterState(directory, clock)
    if (state && (await isDone(state))) return state
    await delay(clock, pollMs)
  }
  throw unavailable(`HAProxy has not read its configuration within ${loadTimeoutMs / 1000} s`)
}
