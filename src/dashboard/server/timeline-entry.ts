import type { ClusterEvent } from '#model/control.js'
import type { EventMessage } from '#model/engine-api/system.js'
import { categoryOf, type EventCategory } from '#model/monitoring/history.js'
import { isStackName } from '#model/stacks/stack.js'

/** An event of the swarm in words. */
export interface TimelineEntry {
  timeMs: number
  category: Exclude<EventCategory, 'routine'>
  subject: { kind: string; id: string; name: string }
  /** A word or two, such as `deployed`. */
  label: string
  tone: 'good' | 'warning' | 'bad' | 'idle'
  text: string
  /** Who has asked for it. Empty if that is not known. */
  by: string
  /** The revision of a stack's deployment. */
  revision?: number
}

type Attributes = ClusterEvent['attributes']
type Wording = [label: string, text: string]

const tones: readonly [TimelineEntry['tone'], RegExp][] = [
  ['bad', /^(problem|down|unreachable)$|failed$|paused$/],
  ['warning', /^(warning|roll)|overdue$|expiring$/],
  ['good', /^(resolved|ready|reachable)$|completed$|done$|issued$/],
]

/** Undefined for the swarm's routine steps. */
export function timelineEntryOf({ Type, Action, Actor, timeNano = 0 }: EventMessage): TimelineEntry | undefined {
  const { ID: id = '', Attributes: attributes = {} } = Actor ?? {}
  const { name = '', actor = '', subject, revision } = attributes
  const event = { table: Type, action: Action, id, name, timeMs: timeNano / 1e6, attributes } as ClusterEvent
  const category = categoryOf(event)
  if (category === 'routine') return undefined
  const [label, text] = describe(event)
  const isOfStack =
    Action === 'deploy' || Action === 'maintenance' || (Type === 'daemon' && Action === 'backup' && isStackName(id))
  const kind = isOfStack ? 'stack' : Action === 'certificate' ? 'route' : (subject ?? event.table)
  return {
    timeMs: event.timeMs,
    category,
    subject: { kind, id, name },
    label: label.replace(/[_-]/g, ' '),
    tone: tones.find(([, pattern]) => pattern.test(label))?.[0] ?? 'idle',
    text,
    by: actor.startsWith('loop:') ? 'the leader' : actor.replace(/^(user|tls):/, ''),
    ...(revision !== undefined && { revision: Number(revision) }),
  }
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
    case 'maintenance':
      return describeMaintenance(attributes)
    case 'problem':
      return state === 'ended' ? ['resolved', `Was: ${message}`] : [level, message]
    default: {
      const { name: _, move: _id, result, phase, ...details } = attributes
      const facts = Object.entries(details).map(([key, value]) => `${key}: ${value}`)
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
