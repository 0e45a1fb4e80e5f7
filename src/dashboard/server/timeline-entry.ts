import { shortId } from '#base/short-id.js'
import { nameAuthor, type Actor } from '#model/access/actor.js'
import type { ClusterEvent } from '#model/control.js'
import type { EventMessage } from '#model/engine-api/system.js'
import { categoryOf, isEventOfStack, type EventCategory } from '#model/monitoring/history.js'

/** An event of the swarm in words. */
export interface TimelineEntry {
  timeMs: number
  category: Exclude<EventCategory, 'routine'>
  subject: { kind: string; id: string; name: string }
  /** A word or two, such as `deployed`. */
  label: string
  tone: 'good' | 'warning' | 'bad' | 'idle'
  text: string
  /** The time of the data that it has saved or restored. Only the page knows the reader's time zone. */
  momentMs?: number
  /** The name of its author, the same as in a stack's history. Empty if unknown. */
  by: string
  /** The revision of a stack's deployment. */
  revision?: number
}

type Attributes = ClusterEvent['attributes']
type Wording = [label: string, text: string]

const tones: readonly [TimelineEntry['tone'], RegExp][] = [
  ['bad', /^(problem|down|unreachable)$|failed$|paused$/],
  ['warning', /^(warning|roll)|overdue$|expiring$/],
  ['good', /^(resolved|ready|reachable|restored|copy opened)$|completed$|done$|issued$/],
]

/** Undefined for the swarm's routine steps, and for the revision of a restore, which has its own events. */
export function timelineEntryOf({ Type, Action, Actor, timeNano = 0 }: EventMessage): TimelineEntry | undefined {
  const { ID: id = '', Attributes: attributes = {} } = Actor ?? {}
  const { name = '', subject, revision, moment } = attributes
  const event = { table: Type, action: Action, id, name, timeMs: timeNano / 1e6, attributes } as ClusterEvent
  const category = categoryOf(event)
  if (category === 'routine' || (Action === 'deploy' && moment !== undefined)) return undefined
  const [label, text] = describe(event)
  const isOfStack = Type === 'daemon' && isEventOfStack(Action, id)
  const kind = isOfStack ? 'stack' : Action === 'certificate' ? 'route' : (subject ?? event.table)
  return {
    timeMs: event.timeMs,
    category,
    subject: { kind, id, name },
    label: label.replace(/[_-]/g, ' '),
    tone: tones.find(([, pattern]) => pattern.test(label))?.[0] ?? 'idle',
    text,
    ...(moment !== undefined && { momentMs: Date.parse(moment) }),
    by: describeAuthor(attributes),
    ...(revision !== undefined && { revision: Number(revision) }),
  }
}

function describeAuthor({ actor, client }: Attributes): string {
  if (actor === undefined) return ''
  const [, kind, name = client] = /^([^:]*)(?::(.*))?$/s.exec(actor) ?? []
  return nameAuthor({ kind, name } as Actor)
}

function describe({ table, action, attributes }: ClusterEvent): Wording {
  const { state, level = '', message = '', decision, reason = '' } = attributes
  if (decision !== undefined) return [decision, reason]
  switch (action) {
    case 'create':
      return [table === 'node' ? 'joined' : 'created', '']
    case 'remove':
      return ['removed', '']
    case 'update':
      return describeUpdate(attributes)
    case 'deploy':
      return describeDeployment(attributes)
    case 'restore':
      return describeRestore(attributes)
    case 'maintenance':
      return describeMaintenance(attributes)
    case 'problem':
      return state === 'ended' ? ['resolved', `Was: ${message}`] : [level, message]
    default: {
      const { name: _, move: _id, moment: _time, result, phase, ...details } = attributes
      // The lists of backups and moments show the short form of an id.
      const facts = Object.entries(details).map(
        ([key, value]) => `${key}: ${key === 'backup' ? shortId(value) : value}`,
      )
      return [`${action} ${result ?? phase ?? ''}`.trim(), facts.join(', ')]
    }
  }
}

function describeDeployment({ revision, outcome = '', rollbackTo, commit, message = '', reason }: Attributes): Wording {
  const facts = [
    `revision ${revision}`,
    rollbackTo && `a rollback to revision ${rollbackTo}`,
    commit && `commit ${commit.replace(/^([0-9a-f]{7})[0-9a-f]{33,}/, '$1')}`,
  ]
  const text = facts.filter(Boolean).join(', ')
  const why = reason ?? message
  return [outcome === 'running' ? 'deploying' : outcome, why ? `${text}: ${why}` : text]
}

function describeRestore({ outcome = '', source, copy, revision, reason }: Attributes): Wording {
  const labels: Attributes = copy
    ? { running: 'opening a copy', done: 'copy opened', cancelled: 'copy cancelled' }
    : { running: 'restoring', done: 'restored', cancelled: 'restore cancelled' }
  const text = `a restore of data from a ${source}${revision === undefined ? '' : `, as revision ${revision}`}`
  return [labels[outcome] ?? `${copy ? 'copy' : 'restore'} failed`, reason ? `${text}: ${reason}` : text]
}

function describeMaintenance({ state, allow, page }: Attributes): Wording {
  const facts = [allow && `${allow.replaceAll(',', ', ')} may pass`, page && `the page was ${page}`]
  return [`maintenance ${state}`, facts.filter(Boolean).join('; ')]
}

function describeUpdate(attributes: Attributes): Wording {
  const shown = (key: string): string => attributes[key]?.replace(/(sha256:\w{12})\w+/, '$1') || 'none'
  const facts = ['image', 'replicas', 'state', 'availability', 'role', 'reachability', 'version', 'certificate']
    .filter((key) => `${key}.new` in attributes)
    .map((key) => `${key} ${shown(`${key}.old`)} → ${shown(`${key}.new`)}`)
  const { changed, 'leader.new': leads, 'updatestate.new': progress } = attributes
  if (leads) facts.push(leads === 'true' ? 'became the leader' : 'no longer leads')
  if (changed) facts.push(`changed ${changed.replaceAll(',', ', ')}`)
  const label =
    progress?.replace(/^(completed|paused)$/, 'update $1') || attributes['state.new'] || attributes['reachability.new']
  return [label || 'updated', facts.join(', ')]
}
