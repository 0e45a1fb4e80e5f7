import { asSentence } from '#base/sentence.js'
import type { ChangePlanJson } from './change-plan.js'

type Change = ChangePlanJson['Changes'][number]

/**
 * The plan for a person, one line for each object: `web: image web:1 → web:2 (restarts 6 tasks, one at a time,
 * start-first)`. Names lose `prefix`.
 */
export function planText(plan: ChangePlanJson, prefix = ''): string {
  const { Errors: errors, Id: id, RollbackTo: revision } = plan
  const lines = planLines(plan, prefix)
  const remarks = [
    ...(lines.length === 0 ? ['Nothing to do.'] : []),
    ...(plan.Notes ?? []).map((note) => `note: ${note}`),
    ...concernLines(plan).map((line) => `needs consent: ${line}`),
  ]
  const verb = revision === undefined ? 'deploy' : 'apply'
  return [
    ...(revision === undefined ? [] : [`Rollback to revision ${revision}:`]),
    ...lines,
    ...remarks,
    ...(lines.length === 0 || errors.length > 0
      ? []
      : [`Plan ${id}: use --if-plan ${id} to ${verb} exactly this plan.`]),
    '',
  ].join('\n')
}

/** The changes, warnings and errors of `planText`, without the concerns. */
export function planLines(plan: ChangePlanJson, prefix: string): string[] {
  const { Changes: changes, Errors: errors, Snapshot: snapshot } = plan
  return [
    ...headlineLines(plan),
    ...changes.flatMap((change) => [
      changeLine(change, (text) => stripPrefix(text, prefix)),
      ...(change.Defaults ? [`  defaults: ${change.Defaults}`] : []),
    ]),
    ...listWarnings(plan).map((warning) => `warning: ${warning}`),
    ...(snapshot?.Extent === 'whole' ? [`note: ${snapshot.Text}`] : []),
    ...errors.map((error) => stripPrefix(`error: ${error}`, prefix)),
  ]
}

/** Only at the start of a name: the stack `shop` may have a service `shop_db`, or the image `me/shop_db`. */
export function stripPrefix(text: string, prefix: string): string {
  return text.replaceAll(prefix, (found, at: number) => (/[\w./-]/.test(text.charAt(at - 1)) ? found : ''))
}

/** The notes that a command prints without `--plan`. */
export function listNews({ Notes = [], RoutineNotes = [] }: Pick<ChangePlanJson, 'Notes' | 'RoutineNotes'>): string[] {
  return Notes.filter((note) => !RoutineNotes.includes(note))
}

/** The plan without the things that skep always does, such as its defaults and its snapshot. Only `--plan` shows those. */
export function withoutRoutine({ Snapshot: _, ...plan }: ChangePlanJson): ChangePlanJson {
  // Nobody is surprised by the network of a new stack.
  const changes = plan.Changes.filter(({ Kind, Action }) => Kind !== 'network' || Action !== 'create')
  return { ...plan, Changes: changes.map(({ Defaults: _defaults, ...change }) => change), Notes: listNews(plan) }
}

export function headlineLines({ Headlines: headlines = [] }: Pick<ChangePlanJson, 'Headlines'>): string[] {
  return headlines.map((text) => `ATTENTION: ${text}`)
}

export function concernLines({ Concerns: concerns }: Pick<ChangePlanJson, 'Concerns'>): string[] {
  return concerns.map(({ Text }) => asSentence(Text))
}

/** The warnings that no concern repeats. */
export function listWarnings({ Changes: changes, Concerns: concerns }: ChangePlanJson): string[] {
  return changes.flatMap(({ Warnings }) => Warnings ?? []).filter((text) => !concerns.some(({ Text }) => Text === text))
}

/** The problem keeps its full names, because it may contain a command to paste. */
export function changeLine(change: Change, short = (text: string): string => text): string {
  const { Kind: kind, Name: name, Action: action, Differences: differences, Problem: problem } = change
  if (kind === 'network' && action === 'update') return short(`network ${name}: ${differences.join(', ')}`)
  if (kind !== 'service')
    return short(`${kind} ${name}: ${{ create: 'new', update: 'new content', remove: 'removed' }[action]}`)
  const what =
    action === 'update' ? differencesText(change) : [action === 'create' ? 'new' : 'removed', ...differences].join(', ')
  const effects = effectsOf(change)
  const only = action === 'update' && effects.length === 0 && differences.length === 1 ? ' only' : ''
  // Anonymous volumes count as volumes too, and are removed with their task.
  const kept = change.HasVolumes ? '; named volumes are kept' : ''
  const effect = effects.length > 0 ? ` (${effects.join(', ')}${kept})` : `${only} (no restart)`
  return `${short(`${name}: ${what}${effect}`)}${problem === '' ? '' : `. New tasks cannot start yet: ${problem}`}`
}

function differencesText({ Differences: differences }: Change): string {
  return differences.length > 0 ? differences.join(', ') : 'same settings'
}

function effectsOf(change: Change): string[] {
  const { Replaced: replaced, Started: started, Stopped: stopped, Parallelism: parallelism } = change
  const pace =
    parallelism === 0 || parallelism >= replaced
      ? 'all at once'
      : parallelism === 1
        ? 'one at a time'
        : `${parallelism} at a time`
  return [
    ...(replaced > 0
      ? [`restarts ${tasks(replaced)}${replaced > 1 ? `, ${pace}` : ''}${change.StartFirst ? ', start-first' : ''}`]
      : []),
    ...(change.AfterCanary === undefined
      ? []
      : [`pauses at the canary with ${tasks(change.AfterCanary)} left to update`]),
    ...(started > 0 ? [`starts ${tasks(started)}`] : []),
    ...(stopped > 0 ? [`stops ${tasks(stopped)}`] : []),
    ...(change.WaitsFor ? [change.WaitsFor] : []),
  ]
}

const tasks = (count: number): string => (count === 1 ? '1 task' : `${count} tasks`)
