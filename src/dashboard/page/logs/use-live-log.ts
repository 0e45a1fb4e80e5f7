import { useEffect, useMemo, useState } from 'preact/hooks'
import { reachesDaemon } from '../live/connection.js'
import { followStream } from '../live/follow-stream.js'
import { tasks } from '../live/state.js'
import { LogBuffer, type LogWindow } from './log-buffer.js'
import type { ResolvedSelection } from './selection.js'

export interface LiveLog {
  /** Undefined until the first answer. */
  window?: LogWindow
  error?: string
}

/** Follows a log, and continues after each interruption. Another subject or search needs a new component. */
export function useLiveLog({ source, hasEnded }: ResolvedSelection, search: string, tail: number): LiveLog {
  const buffer = useMemo(() => new LogBuffer(), [])
  const [log, setLog] = useState<LiveLog>({})
  useEffect(() => {
    if (!source) return undefined
    // After a daemon's restart, the log may continue before the page has the tasks again.
    const exists = (origin: string): boolean =>
      'container' in source || source.tasks.includes(origin) || tasks.peek().size === 0 || tasks.peek().has(origin)
    const stop = followStream('logs.follow', {
      getInput: () => ({
        source,
        search,
        tail,
        positions: buffer.listPositions(exists),
        removed: search !== '' && buffer.isNew,
      }),
      onItem(batch) {
        buffer.add(batch)
        setLog({ window: buffer.window })
      },
      onEnd(error) {
        if (error) setLog((old) => ({ ...old, error: error.message }))
        else if (hasEnded) stop()
      },
    })
    return stop
  }, [JSON.stringify(source), hasEnded])
  return reachesDaemon.value ? log : { ...log, error: 'the daemon is unreachable' }
}
