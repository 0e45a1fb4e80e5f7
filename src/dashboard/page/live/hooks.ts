import { useEffect, useState } from 'preact/hooks'
import { messageOf } from '#base/errors.js'
import { readNowMs } from '../components/time.js'
import { call, reachesDaemon, type CallName, type InputOf, type ResultOf } from './connection.js'
import { changeMark, keepsLastState, withNodeNames } from './state.js'

const retryMs = 3_000

export interface CallState<Result> {
  /** The latest result for this input. It stays while later attempts fail. */
  value?: Result
  /** When that result was asked for. */
  atMs?: number
  /** Why the latest attempt failed. */
  error?: string
}

interface CallOptions {
  /** The pause between an answer and the next call. Hidden tabs make none. */
  everyMs?: number
  /** The pause is only this long if a node, service, task or problem has changed since the call began. */
  afterChangeMs?: number
  /** The call is repeated when this changes, such as the version of an object. */
  version?: unknown
  /** No call is made while this is true. */
  skip?: boolean
}

/** The result of a call that only reads. It is repeated after a failure, and for another input. */
export function useCall<Name extends CallName>(
  name: Name,
  input: InputOf<Name>,
  { everyMs, afterChangeMs, version, skip = false }: CallOptions = {},
): CallState<ResultOf<Name>> {
  const key = JSON.stringify([name, input])
  const [state, setState] = useState<CallState<ResultOf<Name>> & { key: string }>({ key })
  const isKept = keepsLastState.value && state.key === key && state.value !== undefined
  const isPaused = skip || isKept || !reachesDaemon.value
  useEffect(() => {
    if (isPaused) return undefined
    const controller = new AbortController()
    const { signal } = controller
    let timer: number | undefined
    let askedMark: unknown
    /** Set while the call waits for a change. */
    let answeredAtMs: number | undefined
    const repeatAfter = (delayMs: number): void => {
      clearTimeout(timer)
      timer = window.setTimeout(() => {
        answeredAtMs = undefined
        if (document.hidden) document.addEventListener('visibilitychange', run, { once: true, signal })
        else void run()
      }, delayMs)
    }
    const repeatIfChanged = (): void => {
      if (afterChangeMs !== undefined && answeredAtMs !== undefined && changeMark.peek() !== askedMark)
        repeatAfter(answeredAtMs + afterChangeMs - performance.now())
    }
    const run = async (): Promise<void> => {
      const atMs = readNowMs()
      askedMark = changeMark.peek()
      try {
        setState({ key, atMs, value: await call(name, input, signal) })
        if (signal.aborted) return
        answeredAtMs = performance.now()
        if (everyMs !== undefined) repeatAfter(everyMs)
        repeatIfChanged()
      } catch (thrown) {
        if (signal.aborted) return
        setState((old) => ({ ...(old.key === key && old), key, error: withNodeNames(messageOf(thrown)) }))
        repeatAfter(retryMs)
      }
    }
    const unsubscribe = afterChangeMs === undefined ? undefined : changeMark.subscribe(repeatIfChanged)
    void run()
    return () => {
      controller.abort()
      unsubscribe?.()
      clearTimeout(timer)
    }
  }, [key, everyMs, version, isPaused])
  return state.key === key ? state : {}
}
