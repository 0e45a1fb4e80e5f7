import type { VNode } from 'preact'
import { describeBackups } from '#model/backups/backup-summary.js'
import { describeUndo } from '#model/backups/undo-summary.js'
import { losesEverything } from '#model/data/protection.js'
import type { Tone } from '#model/monitoring/health.js'
import {
  describeCommit,
  describeNewestCopy,
  describeVersion,
  nameData,
  type StackStatus,
} from '#model/monitoring/status-report.js'
import { withoutStack } from '#model/stacks/revision-text.js'
import { formatName } from '../../format-name.js'
import { readNowMs, Since } from '../components/time.js'

const shownMax = 5

export interface Line {
  tone: Tone
  name: VNode | string
  note: string
  /** When it was checked. */
  age?: VNode
  title?: string
}

/** If there are too many, those that need attention are shown. */
export function Lines({ lines }: { lines: readonly Line[] }): VNode {
  if (lines.length === 0) return <span class="muted">–</span>
  const rankOf = ({ tone }: Line): number => (tone === 'bad' ? 0 : tone === 'warning' ? 1 : 2)
  const shown = lines.toSorted((a, b) => rankOf(a) - rankOf(b)).slice(0, shownMax)
  return (
    <ul class="status-lines">
      {shown.map(({ tone, name, note, age, title }, at) => (
        <li key={at} data-tone={tone} title={title}>
          <span class="dot" />
          <span>
            {name} <span class="status-note">{note}</span>
            {age && <div class="status-age">{age}</div>}
          </span>
        </li>
      ))}
      {lines.length > shownMax && <li class="muted">and {lines.length - shownMax} more</li>}
    </ul>
  )
}

export function DataCell({ Name, Data, Backup, Undo }: StackStatus): VNode {
  const ofUndo = (Undo ? describeUndo(Undo, readNowMs()) : []).map(
    ({ tone, text }, at): Line => ({ tone, name: '', note: at === 0 ? `undo: ${text}` : text }),
  )
  const ofBackups = (Backup ? describeBackups(Backup, readNowMs()) : []).map(
    ({ tone, kind, text }): Line => ({ tone, name: '', note: kind === 'last' ? `last ${text}` : text }),
  )
  const isExpendable = Backup?.State === 'off'
  const lines = Data.map(
    (data): Line => ({
      tone: !losesEverything(data) ? 'good' : isExpendable ? 'idle' : 'warning',
      name: formatName(nameData({ ...data, Service: withoutStack(Name, data.Service) })),
      note: describeNewestCopy(data),
      title: `On ${data.NodeName}: ${data.Details.join('; ')}`,
    }),
  )
  return (
    <>
      {(lines.length > 0 || ofBackups.length === 0) && <Lines lines={lines} />}
      {ofUndo.length > 0 && <Lines lines={ofUndo} />}
      {ofBackups.length > 0 && <Lines lines={ofBackups} />}
    </>
  )
}

export function VersionCell({ Name, Kind, Versions }: StackStatus): VNode {
  const isMixed = Versions.length > 1
  if (Versions.length === 0) return <span class="muted">–</span>
  return (
    <>
      {isMixed && (
        <div class="cell-note" data-tone="warning">
          Mixed versions
        </div>
      )}
      {Versions.map((version) => (
        <div key={`${version.Revision} ${version.Image}`}>
          {formatName(describeVersion(version)) || (Kind === 'stack' && 'an earlier revision')}
          {isMixed && Kind === 'stack' && ` in ${version.Services.map((one) => withoutStack(Name, one)).join(', ')}`}
          {version.Commit && (
            <div>
              <code title={version.Commit}>{describeCommit(version)}</code> {version.Subject}
            </div>
          )}
          <div class="cell-note">
            <Since at={version.Since} />
          </div>
        </div>
      ))}
    </>
  )
}
