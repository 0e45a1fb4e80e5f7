import { effect, untracked } from '@preact/signals'
import { unavailable } from '#base/errors.js'
import {
  connectionState,
  openStream,
  reachesDaemon,
  type InputOf,
  type ItemOf,
  type StreamHandlers,
  type StreamName,
} from './connection.js'

const restartMs = 1_000
const silenceCheckMs = 1_000
/** The error of a stream that has sent nothing for too long. */
export const daemonSilence = 'the daemon does not answer'

interface FollowOptions<Name extends StreamName> extends StreamHandlers<ItemOf<Name>> {
  /** Called before each run, so that a run can go on where the last one ended. */
  getInput(): InputOf<Name>
  /** A run that sends nothing for this long counts as failed. Other streams pause while the daemon is out of reach. */
  silenceMaxMs?: number
}

/** Runs a stream, and runs it again after each end and each lost connection. Returns the function that stops it. */
export function followStream<Name extends StreamName>(name: Name, options: FollowOptions<Name>): () => void {
  const { silenceMaxMs } = options
  return effect(() => {
    if (silenceMaxMs === undefined ? !reachesDaemon.value : connectionState.value !== 'open') return undefined
    let stream: { close(): void } | undefined
    let timer: number | undefined
    let heardAtMs = 0
    const setTimer = (delayMs: number, action: () => void): void => {
      clearTimeout(timer)
      timer = window.setTimeout(action, delayMs)
    }
    const onEnd: FollowOptions<Name>['onEnd'] = (error) => {
      stream?.close()
      setTimer(restartMs, run)
      options.onEnd(error)
    }
    /** Reads the time of day, because timers stand still while a computer sleeps. A clock that is set ends the run too. */
    const endIfSilent = (): boolean => {
      if (silenceMaxMs === undefined) return false
      const isSilent = Math.abs(Date.now() - heardAtMs) > silenceMaxMs
      if (isSilent) onEnd(unavailable(daemonSilence))
      else setTimer(silenceCheckMs, endIfSilent)
      return isSilent
    }
    const run = (): void => {
      heardAtMs = Date.now()
      endIfSilent()
      stream = openStream(name, options.getInput(), {
        onEnd,
        onItem(item) {
          if (endIfSilent()) return
          heardAtMs = Date.now()
          options.onItem(item)
        },
      })
    }
    untracked(run)
    return () => {
      stream?.close()
      clearTimeout(timer)
    }
  })
}
