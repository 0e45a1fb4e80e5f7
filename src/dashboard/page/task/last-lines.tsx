import type { VNode } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { Section } from '../components/layout.js'
import { LogNote, LogRows } from '../logs/log-rows.js'
import { resolveSelection, type Selection } from '../logs/selection.js'
import { useLiveLog } from '../logs/use-live-log.js'
import { paths } from '../paths.js'

const shownLines = 12

export function LastLines({ selection }: { selection: Selection }): VNode {
  const { window: log, error } = useLiveLog(resolveSelection(selection), '', shownLines)
  const { entries = [], dropped = 0 } = log ?? {}
  const start = Math.max(0, entries.length - shownLines)
  const scroller = useRef<HTMLDivElement>(null)
  useLayoutEffect(() => scroller.current?.scrollTo(0, scroller.current.scrollHeight), [log])
  const link = (
    <a class="button" href={paths.logs({ [selection.kind]: selection.reference })}>
      Full log
    </a>
  )
  return (
    <Section title="Last lines" aside={link}>
      <div class="log-frame card task-lines">
        <div ref={scroller} class="log-rows" role="group" aria-label="Log lines" tabIndex={0}>
          <LogRows
            entries={entries.slice(start)}
            first={dropped + start}
            selection={selection}
            search=""
            isRaw={false}
          />
          {entries.length === 0 && !error && <LogNote>{log ? 'No lines.' : 'Reading…'}</LogNote>}
          {error && <LogNote tone="warning">{error}</LogNote>}
        </div>
      </div>
    </Section>
  )
}
