/** Reads the project that `skep deploy` deploys, and collects what its user has to know about the inputs and the stack's name. */
import { relative } from 'node:path'
import { joinNames } from '#base/list-some.js'
import { refusedChanges } from '#model/stacks/change-plan.js'
import type { InputNamesJson } from '#model/stacks/stack-inputs.js'
import type { StackOriginJson } from '#model/stacks/stack-origin.js'
import { containersOf } from '../../compose/observed.js'
import type { Context } from '../../context.js'
import { askYesNo } from '../../prune.js'
import { withImageNames } from '../../stack/built-images.js'
import { checkHasServices } from '../../stack/defaults.js'
import { describeUnnamedOverride } from '../../stack/inputs/override.js'
import { nameProfile, readProject, type NamedInputs, type ProjectRequest } from '../../stack/inputs/read-project.js'
import type { StackFile } from '../../stack/load.js'
import type { Remarks } from '../../stack/review.js'
import { escapeControls } from '../../terminal-text.js'
import type { FoundProject } from './find-project.js'
import { findOrigin } from './origin.js'
import { reviewStackName } from './other-stacks.js'
import { inspectTarget, type Target } from './swarm.js'

export interface ProjectToDeploy {
  file: StackFile
  origin: StackOriginJson
  target: Target
  /** Only `--plan` shows the `routineNotes`. */
  ofInputs: { notes: string[]; routineNotes: string[] }
  ofName: Remarks
}

/** `mayAsk` is false for --yes, and for a plan, which has to mean the same when a script deploys it. */
export async function readProjectToDeploy(
  context: Context,
  { stack, source, folder, isFound }: FoundProject,
  named: NamedInputs,
  mayAsk: boolean,
): Promise<ProjectToDeploy> {
  const inspecting = inspectTarget(context, stack)
  // A mistake in the file is reported first, so this failure waits.
  const [known, here] = await Promise.all([inspecting.catch(() => undefined), findOrigin(folder, context.environment)])
  const present = known?.present
  const { remembered, implied, declined, notes, ...read } = await readProject(context, {
    stack,
    present,
    named,
    search: { origin: here, folder, isFound, namesStack: source === 'directory' },
    decide: known ? decideOverride(context, { stack, present, mayAsk }) : async () => 'use',
  })
  const say = (line: string): unknown => context.stderr.write(`${escapeControls(line)}\n`)
  if (implied.length > 0) say(`Using ${joinNames(implied)}`)
  if (declined !== undefined) say(`Leaving out ${declined}. To deploy it, name it and the Compose file with --file`)
  const file = present?.Copy ? withImageNames(read.file, present.Copy.Project ?? stack) : read.file
  checkHasServices(stack, file)
  const target = await inspecting
  const origin = file.folder === folder ? here : await findOrigin(file.folder, context.environment)
  const changed = remembered && file.inputs ? describeChanges(stack, remembered, file.inputs) : []
  return {
    file,
    origin,
    target,
    ofInputs: {
      notes: [...notes, ...changed.flatMap(({ text, dropsName }) => (dropsName ? text : []))],
      routineNotes: changed.flatMap(({ text, dropsName }) => (dropsName ? [] : text)),
    },
    ofName: await reviewStackName(context, { stack, source, origin, named, file, target }),
  }
}

/** Throws `invalid` if it cannot ask. */
function decideOverride(
  context: Context,
  { stack, present, mayAsk }: Pick<ProjectRequest, 'stack' | 'present'> & { mayAsk: boolean },
): ProjectRequest['decide'] {
  const { api, stdin, stdout } = context
  return async ({ path }, standing) => {
    // The stack takes the place of a project, whose own directory has the settings of production.
    if (!present && (await containersOf(api, stack).catch(() => [])).length > 0) return 'use'
    if (mayAsk && stdin.isTTY && stdout.isTTY) {
      const name = escapeControls(relative(process.cwd(), path))
      const doubt = standing === 'unknown' ? ` Stack ${stack} does not remember whether it runs with it.` : ''
      stdout.write(`Compose also reads ${name}, which often has settings for development.${doubt}\n`)
      return (await askYesNo(context, `Deploy it to stack ${stack}, now and from now on?`)) ? 'use' : 'declined'
    }
    if (standing === 'left-out') return 'undecided'
    throw refusedChanges([`${describeUnnamedOverride(path, '-f', process.cwd())}. The stack remembers your choice`])
  }
}

/** The flags of one command become the defaults of the next, so a name that they leave out is gone for good. */
function describeChanges(
  stack: string,
  before: InputNamesJson,
  now: InputNamesJson,
): { text: string; dropsName: boolean }[] {
  const kinds: [keyof InputNamesJson, (names: string[]) => string][] = [
    ['Files', (names) => joinNames(names) || 'the files that Compose finds'],
    ['EnvFiles', (names) => joinNames(names) || 'no env file'],
    ['Profiles', (names) => joinNames(names.map(nameProfile)) || 'no --profile'],
  ]
  return kinds.flatMap(([kind, describe]) => {
    const [old, next] = [describe(before[kind]), describe(now[kind])]
    if (old === next) return []
    const text = `from now on, stack ${stack} is deployed with ${next}${before[kind].length > 0 ? `, not ${old}` : ''}`
    return { text, dropsName: before[kind].some((name) => !now[kind].includes(name)) }
  })
}
