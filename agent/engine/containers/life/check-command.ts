import { errorCodeOf, messageOf } from '#base/errors.js'
import type { Timer } from '#base/clock.js'
import { goDuration } from '#base/human-duration.js'
import type { AttachSession } from '#model/engine-api/attach.js'
import { readCpuWaitMs, type ProcessIdentity } from '../../kernel/process.js'
import type { Container } from '../container.js'
import type { EngineContext } from '../context.js'
import { createExec, execProcess, killExec, startExec } from '../io/exec.js'
import type { ExecSession } from '../io/exec-session.js'
import { signalNumber } from '../signals.js'

const outputBytesMax = 4096
/** How often to check whether the program of a check has started, and how long that may take. */
const startRecheckMs = 20
const startTimeoutMs = 30_000
/** While the containers use all CPU time, a check gets this many times its timeout. It never gets more. */
const busyTimeoutFactor = 5

export const allowedTimeMs = ({ pressure }: EngineContext, timeoutMs: number): number =>
  timeoutMs * (pressure.has('cpu') ? busyTimeoutFactor : 1)

export interface CommandResult {
  /** -1 after a timeout, or if it could not start. */
  exitCode: number
  output: string
  hasStarted: boolean
  /** Set if the start took too long, or the OCI runtime itself does not work. */
  startFailure?: 'timeout' | 'runtime'
}

/** One run of the command of a check. */
export class CheckCommand {
  private readonly session: ExecSession
  private attached: AttachSession | undefined

  /** Throws `conflict` if the container does not run. */
  constructor(
    private readonly context: EngineContext,
    private readonly container: Container,
    command: string[],
  ) {
    this.session = createExec(context, container, { Cmd: command, AttachStdout: true, AttachStderr: true })
    this.session.isCheck = true
  }

  /** Does not kill the runtime before it has started the program, which would continue and keep the pipes open. */
  killIfStarted(): void {
    if (execProcess(this.context, this.session)) killExec(this.context, this.session, signalNumber('KILL'))
  }

  /** Kills the program and stops reading its output. */
  giveUp(): void {
    killExec(this.context, this.session, signalNumber('KILL'))
    this.attached?.close()
  }

  async run(timeoutMs: number): Promise<CommandResult> {
    const { context, container, session } = this
    let timeout = ''
    let isStartLate = false as boolean
    let timer: Timer | undefined
    const giveUpFor = (reason: string): void => {
      timeout = reason
      this.giveUp()
    }
    // The time in which other work has had the CPUs is not the program's.
    const awaitEnd = (process: ProcessIdentity, allowedMs: number, delayMs: number, addedMs: number): void => {
      timer = context.clock.setTimer(delayMs, () => {
        const waitMs = Math.min(readCpuWaitMs(process), timeoutMs * busyTimeoutFactor - allowedMs)
        if (waitMs - addedMs >= startRecheckMs) return awaitEnd(process, allowedMs, waitMs - addedMs, waitMs)
        giveUpFor(`Health check exceeded timeout (${goDuration(allowedMs * 1e6)})`)
      })
    }
    // The runtime's own start time, up to a second on a busy host, does not count as the program's.
    const spawnedMs = context.clock.monotonicMs()
    const awaitStart = (): void => {
      const process = execProcess(context, session)
      if (process) {
        const allowedMs = allowedTimeMs(context, timeoutMs)
        awaitEnd(process, allowedMs, allowedMs, 0)
      } else if (context.clock.monotonicMs() - spawnedMs > startTimeoutMs) {
        isStartLate = true
        timer = context.clock.setTimer(0, () =>
          giveUpFor(`timed out starting health check for container ${container.id}`),
        )
      } else {
        timer = context.clock.setTimer(startRecheckMs, awaitStart)
      }
    }
    awaitStart()
    const chunks: Uint8Array[] = []
    let bytes = 0
    try {
      this.attached = await startExec(context, container, session, { detached: false })
      for await (const { data } of this.attached.output) {
        if (bytes < outputBytesMax) chunks.push(data.subarray(0, outputBytesMax - bytes))
        bytes += data.length
      }
    } catch (thrown) {
      const output = messageOf(thrown).slice(0, outputBytesMax)
      return {
        exitCode: -1,
        output,
        hasStarted: false,
        ...(errorCodeOf(thrown) === 'broken-runtime' && { startFailure: 'runtime' }),
      }
    } finally {
      timer?.cancel()
      container.execs.delete(session.id)
    }
    const text = Buffer.concat(chunks).toString('utf8')
    const output = bytes > outputBytesMax ? `${text}...` : text
    const hasStarted = session.pid > 0
    if (timeout !== '')
      return {
        exitCode: -1,
        output: output === '' ? timeout : `${timeout}: ${output}`,
        hasStarted,
        ...(isStartLate && { startFailure: 'timeout' }),
      }
    return {
      exitCode: session.exitCode ?? -1,
      output,
      hasStarted,
      ...(session.isRuntimeSilent && { startFailure: 'runtime' }),
    }
  }
}
