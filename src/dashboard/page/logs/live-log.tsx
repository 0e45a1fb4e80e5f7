import type { VNode } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { formatCount } from '../format.js'
import { AccessLogHint } from './access-log-links.js'
import type { LogWindow } from './log-buffer.js'
import { LogNote, LogRows, momentPath, type RowOptions } from './log-rows.js'
import { resolveSelection } from './selection.js'
import { useLiveLog } from './use-live-log.js'

/** The rows that are drawn at first, and that are added whenever the reader nears the top. */
const rowsPerStep = 150
/** The old lines of each task that a search covers. */
const searchedTail = 100_000
const nearEndPx = 24
const nearTopPx = 400

/** The newest lines. It holds still while the reader has scrolled up. */
export function LiveLog(options: RowOptions): VNode {
  const { selection, search } = options
  const resolved = resolveSelection(selection)
  const [tail] = useState(search ? searchedTail : Math.max(10, Math.min(500, Math.floor(2_000 / resolved.origins))))
  const { window: live, error } = useLiveLog(resolved, search, tail)
  const [paused, setPaused] = useState<{ window: LogWindow; rows: number }>()
  const scroller = useRef<HTMLDivElement>(null)
  const lastScroll = useRef({ top: 0, fromEnd: 0 })
  const { entries = [], dropped = 0 } = paused?.window ?? live ?? {}
  const start = Math.max(0, entries.length - (paused?.rows ?? rowsPerStep))
  useLayoutEffect(() => {
    const element = scroller.current
    if (!element) return
    element.scrollTop = element.scrollHeight - (paused ? lastScroll.current.fromEnd : 0)
    lastScroll.current.top = element.scrollTop
  }, [entries, start, options.isRaw, paused ? undefined : error])
  const pause = (): void => {
    const { scrollHeight = 0, scrollTop = 0 } = scroller.current ?? {}
    lastScroll.current.fromEnd = scrollHeight - scrollTop
    if (live) setPaused({ window: live, rows: rowsPerStep })
  }
  const onScroll = ({ currentTarget }: { currentTarget: HTMLElement }): void => {
    const { scrollTop, scrollHeight, clientHeight } = currentTarget
    const moved = scrollTop - lastScroll.current.top
    lastScroll.current = { top: scrollTop, fromEnd: scrollHeight - scrollTop }
    if (scrollHeight - scrollTop - clientHeight < nearEndPx) {
      if (moved > 0) setPaused(undefined)
    } else if (!paused) {
      if (moved < 0) pause()
    } else if (scrollTop < nearTopPx && start > 0) setPaused({ ...paused, rows: paused.rows + rowsPerStep })
  }
  const newCount = live ? live.dropped + live.entries.length - dropped - entries.length : 0
  const leftOut = entries.reduce((sum, one) => sum + ('leftOut' in one ? Number(one.leftOut) || 0 : 0), 0)
  const oldest = entries.find((entry) => 'time' in entry)
  const scope = `the last ${formatCount(tail, 'line')}${resolved.origins > 1 ? ' of each task' : ''}`
  const mayHaveRemovedTasks = selection.kind === 'service' || selection.kind === 'stack'
  return (
    <div class="log-frame card">
      <div class="log-status">
        <span class="log-state" data-tone={error ? 'bad' : paused || resolved.hasEnded ? 'idle' : 'good'} role="status">
          <span class="dot" />
          {error ? `Interrupted: ${error}` : paused ? 'Paused' : resolved.hasEnded ? 'Not running' : 'Following'}
        </span>
        {leftOut > 0 && <span class="log-cut">{formatCount(leftOut, 'line')} omitted above</span>}
        <button
          type="button"
          class={paused ? 'primary' : 'quiet'}
          onClick={paused ? () => setPaused(undefined) : pause}
        >
          {!paused ? 'Pause' : newCount > 0 ? 'Follow new lines ↓' : 'Follow ↓'}
        </button>
      </div>
      <div ref={scroller} class="log-rows" role="group" aria-label="Log lines" tabIndex={0} onScroll={onScroll}>
        {start === 0 && live && (search || mayHaveRemovedTasks || dropped > 0 || entries.length >= tail) && (
          <LogNote>
            {dropped > 0 ? 'Earlier lines are omitted.' : `${search ? 'Searched' : 'Showing'} ${scope}.`}{' '}
            {mayHaveRemovedTasks &&
              (search ? 'That includes removed tasks. ' : 'Earlier lines include removed tasks. ')}
            <a href={momentPath(selection, oldest?.time ?? new Date().toISOString(), search)}>
              {search ? 'Search earlier lines' : 'Show earlier lines'}
            </a>
          </LogNote>
        )}
        <LogRows entries={entries.slice(start)} first={dropped + start} {...options} />
        {entries.length === 0 && !error && (
          <p class="log-empty muted">
            {!live ? 'Reading…' : search ? 'No line matches.' : 'No lines yet. New ones appear here.'}
            {live && search && <AccessLogHint selection={selection} search={search} />}
          </p>
        )}
      </div>
    </div>
  )
}
