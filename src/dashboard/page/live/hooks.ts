import { useEffect, useState } from 'preact/hooks'
import { messageOf } from '#base/errors.js'
import { call, reachesDaemon, type CallName, type InputOf, type ResultOf } from './connection.js'
import { withNodeNames } from './state.js'

const retryMs = 3_000

export interface CallState<Result> {
  /** The latest result for this input. It stays while later attempts fail. */
  value?: Result
  /** Why the latest attempt failed. */
  error?: string
}

interface CallOptions {
  /** The pause between an answer and the next call. Hidden tabs make none. */
  everyMs?: number
  /** The call is repeated when this changes, such as the version of an object. */
  version?: unknown
  /** No call is made while this is true. */
  skip?: boolean
}

/** The result of a call that only reads. It is repeated after a failure, and for another input. */
export function useCall<Name extends CallName>(
  name: Name,
  input: InputOf<Name>,
  { everyMs, version, skip = false }: CallOptions = {},
): CallState<ResultOf<Name>> {
  const key = JSON.stringify([name, input])
  const [state, setState] = useState<CallState<ResultOf<Name>> & { key: string }>({ key })
  const isReachable = reachesDaemon.value
  useEffect(() => {
    if (skip || !isReachable) return undefined
    const controller = new AbortController()
    const { signal } = controller
    let timer: number | undefined
    const repeatAfter = (delayMs: number): void => {
      timer = window.setTimeout(() => {
        if (document.hidden) document.addEventListener('visibilitychange', run, { once: true, signal })
        else void run()
      }, delayMs)
    }
    const run = async (): Promise<void> => {
      try {
        setState({ key, value: await call(name, input, signal) })
        if (everyMs !== undefined && !signal.aborted) repeatAfter(everyMs)
      } catch (thrown) {
        if (signal.aborted) return
        setState((old) => ({
          key,
          value: old.key === key ? old.value : undefined,
          error: withNodeNames(messageOf(thrown)),
        }))
        repeatAfter(retryMs)
      }
    }
    void run()
    return () => {
      controller.abort()
      clearTimeout(timer)
    }
  }, [key, everyMs, version, skip, isReachable])
  return state.key === key ? state : {}
}
