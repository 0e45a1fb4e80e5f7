import type { VNode } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { hashLine } from '../../log-text.js'
import { useCall } from '../live/hooks.js'
import { withNodeNames } from '../live/state.js'
import { paths } from '../paths.js'
import { LogNote, LogRows, momentPath, type RowOptions } from './log-rows.js'
import { resolveSelection } from './selection.js'

/** The lines around a time, with a mark on the one whose hash is `line`, or else on the first from that time on. */
export function MomentLog({ at, line, ...options }: RowOptions & { at: string; line: string | null }): VNode {
  const { selection, search } = options
  const { source = { services: [], tasks: [], removedService: selection.reference } } = resolveSelection(selection)
  const { value: moment, error } = useCall('logs.moment', { source, search, at })
  const scroller = useRef<HTMLDivElement>(null)
  useLayoutEffect(() => {
    const element = scroller.current
    const row = element?.querySelector<HTMLElement>('[aria-current]')
    if (element) element.scrollTop = row ? row.offsetTop - element.clientHeight / 3 : element.scrollHeight
  }, [moment, line])
  const lines = moment ? [...moment.before, ...moment.after] : []
  const marked = moment?.after.find((one) => one.time === at && hashLine(one) === line) ?? moment?.after[0]
  const renderLink = (time: string | undefined, label: string): VNode => (
    <LogNote>
      <a href={momentPath(selection, time ?? at, search)}>{label}</a>
    </LogNote>
  )
  const problem = error ?? withNodeNames(moment?.warnings.join('; ') ?? '')
  return (
    <div class="log-frame card">
      <div class="log-status">
        <span class="log-state" data-tone={problem ? 'bad' : 'idle'} role="status">
          <span class="dot" />
          {problem || `Around ${new Date(at).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'medium' })}`}
        </span>
        <button type="button" class="quiet" onClick={() => navigator.clipboard.writeText(location.href)}>
          Copy link
        </button>
        <a class="button" href={paths.logs({ [selection.kind]: selection.reference, ...(search && { search }) })}>
          Follow ↓
        </a>
      </div>
      <div ref={scroller} class="log-rows" role="group" aria-label="Log lines" tabIndex={0}>
        {moment?.hasEarlier && renderLink(lines[0]?.time, 'Show earlier lines')}
        <LogRows entries={lines} first={0} marked={marked} {...options} />
        {moment?.laterAt && renderLink(moment.laterAt, 'Show later lines')}
        {lines.length === 0 && !error && (
          <p class="log-empty muted">{!moment ? 'Reading…' : search ? 'No line matches.' : 'The log has no lines.'}</p>
        )}
      </div>
    </div>
  )
}
