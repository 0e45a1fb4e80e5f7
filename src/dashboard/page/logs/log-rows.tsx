import './log-rows.css'
import type { ComponentChildren, VNode } from 'preact'
import { useMemo } from 'preact/hooks'
import type { Tone } from '#model/monitoring/health.js'
import { hashLine, hashText } from '../../log-text.js'
import { parseJsonLine, type JsonLine } from '../../json-line.js'
import type { LogEntry } from '../../server/logs/backlog.js'
import type { LogLine } from '../../server/logs/line-joiner.js'
import { formatBytes, formatCount } from '../format.js'
import { withNodeNames } from '../live/state.js'
import { paths } from '../paths.js'
import { splitColors, splitMatches, type Span } from './line-parts.js'
import { describeOrigin, type Selection } from './selection.js'

/** The settings that all rows of a log share. */
export interface RowOptions {
  selection: Selection
  search: string
  /** Whether JSON lines are shown as they were written. */
  isRaw: boolean
}

interface LogRowsProps extends RowOptions {
  entries: readonly LogEntry[]
  /** The ordinal of the first entry in its log. */
  first: number
  marked?: LogEntry | undefined
}

const timeFormat = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' })
const dayFormat = new Intl.DateTimeFormat('en-GB', { dateStyle: 'full' })

/** The address of the lines around a time. */
export function momentPath({ kind, reference }: Selection, at: string, search = ''): string {
  return paths.logs({ [kind]: reference, ...(search && { search }), at })
}

export function LogRows({ entries, first, marked, ...options }: LogRowsProps): VNode {
  let lastDay = new Date().toDateString()
  return (
    <>
      {entries.map((entry, index) => {
        const day = 'text' in entry ? new Date(entry.time).toDateString() : lastDay
        const startsDay = day !== lastDay
        lastDay = day
        return <Row key={first + index} entry={entry} startsDay={startsDay} isMarked={entry === marked} {...options} />
      })}
    </>
  )
}

/** A row that is no line of the log. */
export function LogNote({ tone = 'idle', children }: { tone?: Tone; children: ComponentChildren }): VNode {
  return (
    <p class="log-note" data-tone={tone}>
      {children}
    </p>
  )
}

function Row(props: RowOptions & { entry: LogEntry; startsDay: boolean; isMarked: boolean }): VNode {
  const { entry, startsDay, isMarked, selection, search, isRaw } = props
  // Preact skips a row whose nodes are unchanged.
  return useMemo(() => {
    if ('warning' in entry) return <LogNote tone="warning">{withNodeNames(entry.warning)}</LogNote>
    if ('leftOut' in entry)
      return (
        <LogNote tone="warning">
          {entry.leftOut === 'unknown'
            ? 'Lines may be missing here, because the connection was lost.'
            : `${formatCount(entry.leftOut, 'line')} omitted, because too many arrived at once.`}{' '}
          <a href={momentPath(selection, entry.time, search)}>Show them</a>
        </LogNote>
      )
    return (
      <>
        {startsDay && <LogNote>{dayFormat.format(new Date(entry.time))}</LogNote>}
        {renderLine(entry, props)}
      </>
    )
  }, [entry, startsDay, isMarked, isRaw])
}

function renderLine(line: LogLine, { selection, search, isRaw, isMarked }: RowOptions & { isMarked: boolean }): VNode {
  const json = isRaw || line.cutBytes ? undefined : parseJsonLine(line.text)
  const isMerged = selection.kind === 'stack' || selection.kind === 'service'
  return (
    <div class={`log-line ${line.stream}`} aria-current={isMarked || undefined}>
      <a
        class="log-time"
        href={`${momentPath(selection, line.time)}&line=${hashLine(line)}`}
        title={`Link to ${line.time} (${line.stream})`}
      >
        {timeFormat.format(new Date(line.time))}
        <span>{line.time.slice(19, 23)}</span>
      </a>
      {isMerged && renderOrigin(line.origin, selection)}
      <span class="log-text">
        {json ? renderJson(json, search) : splitColors(line.text).map((span) => renderSpan(span, search))}
        {line.cutBytes && <span class="log-cut">{formatBytes(line.cutBytes)} more omitted</span>}
      </span>
    </div>
  )
}

function renderOrigin(id: string, selection: Selection): VNode {
  const { name, title } = describeOrigin(id, selection)
  // The golden angle keeps the hues of neighbouring slots apart.
  const style = { '--hue': String(Math.round(hashText(name) * 137.5) % 360) }
  return (
    <a class="log-origin truncate" href={paths.task(id)} title={title} tabIndex={-1} style={style}>
      {name}
    </a>
  )
}

function renderSpan({ text, color, background, decorations }: Span, search: string): ComponentChildren {
  if (!color && !background && decorations.length === 0) return markMatches(text, search)
  const classes = [...decorations, ...(color ? ['color'] : []), ...(background ? ['background'] : [])]
  const style = { '--color': color && `rgb(${color})`, '--background': background && `rgb(${background})` }
  return (
    <span class={classes.map((name) => `ansi-${name}`).join(' ')} style={style}>
      {markMatches(text, search)}
    </span>
  )
}

function renderJson({ level, message, fields }: JsonLine, search: string): VNode {
  return (
    <>
      {level && (
        <span class="log-level" data-tone={toneOfLevel(level)}>
          {markMatches(level, search)}{' '}
        </span>
      )}
      {message && <span class="log-message">{markMatches(message, search)} </span>}
      {fields.map(([name, value]) => (
        <span key={name} class="log-field">
          <span class="muted">{markMatches(name, search)}=</span>
          {markMatches(value, search)}{' '}
        </span>
      ))}
    </>
  )
}

function toneOfLevel(level: string): Tone {
  if (/^(err|fatal|crit|panic|emerg|alert)/i.test(level)) return 'bad'
  if (/^warn/i.test(level)) return 'warning'
  return /^(info|notice)/i.test(level) ? 'busy' : 'idle'
}

function markMatches(text: string, search: string): ComponentChildren {
  return splitMatches(text, search).map((part, index) => (index % 2 === 1 ? <mark key={index}>{part}</mark> : part))
}
