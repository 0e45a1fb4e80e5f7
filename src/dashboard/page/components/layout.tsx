import './layout.css'
import type { ComponentChildren, VNode } from 'preact'
import { useEffect } from 'preact/hooks'
import { joinWords } from '#base/words.js'
import { useCall } from '../live/hooks.js'
import { isAdmin } from '../live/rights.js'

interface PageHeaderProps {
  title: string
  /** Beside the title. */
  badge?: ComponentChildren
  /** Below the title. */
  summary?: ComponentChildren
  /** Buttons, at the right. */
  children?: ComponentChildren
}

/** The top of each page. It also names the browser's tab. */
export function PageHeader({ title, badge, summary, children }: PageHeaderProps): VNode {
  useEffect(() => void (document.title = `${title} · skep`), [title])
  return (
    <div class="page-header">
      <div>
        <div class="row">
          <h1>{title}</h1>
          {badge}
        </div>
        {summary && <p class="muted">{summary}</p>}
      </div>
      {children && <div class="row">{children}</div>}
    </div>
  )
}

export function Section(props: { title: string; aside?: ComponentChildren; children: ComponentChildren }): VNode {
  return (
    <section class="section" aria-label={props.title}>
      <div class="section-header">
        <h2>{props.title}</h2>
        {props.aside && <div class="row muted">{props.aside}</div>}
      </div>
      {props.children}
    </section>
  )
}

/** Says that there is nothing, and what an admin can do first. */
export function Empty(props: { title: string; command?: string; children?: ComponentChildren }): VNode {
  return (
    <div class="empty">
      <strong>{props.title}</strong>
      {props.children && <p class="muted">{props.children}</p>}
      {props.command && isAdmin.value && <CommandLine command={props.command} />}
    </div>
  )
}

/** Stands in for data that has not arrived, which must not look like none. */
export function Loading({ what }: { what: string }): VNode {
  return (
    <p class="muted" aria-busy="true">
      Loading {what}…
    </p>
  )
}

/** Names with values. Those without a value are left out. */
export function Facts({ facts }: { facts: Readonly<Record<string, ComponentChildren>> }): VNode {
  const given = Object.entries(facts).filter(([, value]) => value != null && value !== '' && value !== false)
  return (
    <dl class="facts card padded">
      {given.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  )
}

/** The command gets the flags that choose the dashboard's daemon, unless it names one. Pasted without them, it would reach another. */
export function CommandLine(props: { command: string }): VNode {
  const { value: program = ['skep'] } = useCall('action.program', undefined)
  const command = props.command.replace(/^skep(?! -H )/, () => joinWords(program))
  return (
    <div class="command-line">
      <code>{command}</code>
      <button type="button" class="quiet" onClick={() => navigator.clipboard.writeText(command)}>
        Copy
      </button>
    </div>
  )
}

/** Draws nothing without an error. */
export function ErrorNote({ error }: { error: string | undefined }): VNode | null {
  return error === undefined ? null : (
    <p class="error-note" data-tone="bad" role="alert">
      {error}
    </p>
  )
}

/** Stands in for actions that need a grant. `text` is the daemon's refusal. */
export function RefusalNote({ title, text }: { title: string; text: string }): VNode {
  return (
    <div class="card padded">
      <strong>{title}</strong>
      {text.split('\n').map((line) => (
        <p key={line} class="muted">
          {line}
        </p>
      ))}
    </div>
  )
}
