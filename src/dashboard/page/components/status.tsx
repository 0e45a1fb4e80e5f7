import './status.css'
import type { VNode } from 'preact'
import type { Health, Tone } from '#model/monitoring/health.js'

/** A state as a coloured word: `<Badge {...nodeState(node)} />`. */
export function Badge({ tone, label }: Health): VNode {
  return (
    <span class="badge" data-tone={tone}>
      {label}
    </span>
  )
}

/** A mark whose shape differs by tone too. Text beside it has to name the state. */
export function Dot({ tone }: { tone: Tone }): VNode {
  return <span class="dot" data-tone={tone} />
}

interface TileProps extends Health {
  name: string
  href: string
}

/** A task or container as a link. Its state is spelled out unless it is good. */
export function Tile({ name, href, tone, label }: TileProps): VNode {
  return (
    <a class="tile" data-tone={tone} href={href} title={`${name}: ${label}`}>
      <span class="dot" />
      <span class="truncate">{name}</span>
      <span class={tone === 'good' ? 'visually-hidden' : 'tile-state'}>{label}</span>
    </a>
  )
}

interface MeterProps {
  label: string
  /** From 0 to 1. Undefined if it is not known. */
  share: number | undefined
  /** A line at this share, such as the reservations. */
  mark?: number | undefined
  text: string
  /** The share from which it is amber. */
  warnsFrom?: number
}

export function Meter({ label, share = 0, mark, text, warnsFrom = 0.75 }: MeterProps): VNode {
  const toWidth = (part: number): string => `${Math.min(100, part * 100)}%`
  return (
    <div class="meter" data-tone={share >= 0.9 ? 'bad' : share >= warnsFrom ? 'warning' : 'idle'}>
      <span>{label}</span>
      <span>{text}</span>
      <div class="meter-track">
        <div class="meter-fill" style={{ width: toWidth(share) }} />
        {mark ? <div class="meter-mark" style={{ left: toWidth(mark) }} /> : null}
      </div>
    </div>
  )
}
