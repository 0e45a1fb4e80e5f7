/** The output of `stack source`, and the parts of it that `stack sync` prints too. */
import type { SourceJson } from '#model/stacks/source-requests.js'
import {
  describeCommit,
  describeDifferences,
  describeRunning,
  describeSourceState,
  hasDrifted,
  restoreRemedy,
  rollbackRemedy,
} from '#model/stacks/source-text.js'
import { escapeControls, escapeInLines } from '../terminal-text.js'
import { ago } from '../units.js'

export function formatSource(stack: string, source: SourceJson, nowMs: number): string {
  const { Running: running, BuildingSince: since, IsHeld: isHeld = false } = source
  const outages = describeOutages(source)
  const notes = [
    since && `started ${ago(since, nowMs).toLowerCase()}`,
    outages.length > 0 && 'but not all services run',
  ]
  const rows = Object.entries({
    Repository: source.URL,
    Submodules: source.Submodules?.join(', ') ?? '',
    Branch: source.Branch,
    Directory: source.Directory,
    Files: (source.ReadFiles?.length ? source.ReadFiles : source.Files).join(', '),
    Variables: source.Variables.join(', '),
    'Deploy key': source.DeployKey,
    Running: running ? describeRunning(running) : '',
    Newest: describeCommit(source.NewestCommit, source.Subject),
    State: [describeSourceState(source), ...notes].filter(Boolean).join(', '),
    Plan: source.PlanID,
  })
  const lines = rows.flatMap(([name, text]) => (text === '' ? [] : `${`${name}:`.padEnd(12)}${escapeControls(text)}\n`))
  const paragraphs = [
    [describeMessage(source)],
    running?.Differences.length ? describeWhatRuns(stack, source) : [],
    [hasDrifted(source) ? restoreRemedy(stack, isHeld) : rollbackRemedy(stack, source, source.NewestCommit)],
    outages,
  ].map((paragraph) => paragraph.join('\n'))
  return lines.join('') + paragraphs.map((text) => text && `\n${escapeInLines(text)}\n`).join('')
}

/** For a commit whose revision has failed, the reason says more: it also names what was not rolled back. */
export function describeMessage({
  State: state,
  Revision: revision,
  Reason: reason,
  Message: message,
}: SourceJson): string {
  return (state !== 'unreadable' && revision !== undefined && reason) || message
}

/** The lines that name the running commit, and each service that differs from it. */
export function describeWhatRuns(stack: string, { Running: running }: SourceJson): string[] {
  if (!running) return []
  const what = `${running.Commit && 'commit '}${describeRunning(running)}`
  const differences = describeDifferences(running).map((text) => `  ${text}`)
  return [`Stack ${stack} ${differences.length > 0 ? `differs from ${what}:` : `runs ${what}.`}`, ...differences]
}

export function describeOutages({ Outages: outages = [] }: SourceJson): string[] {
  return outages.map(({ Message: message, Remedy: remedy }) => `${message} ${remedy}`)
}
