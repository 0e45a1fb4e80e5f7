import { invalid } from '#base/errors.js'
import { pathKindHelp, type PathKind } from '#compose/path-kinds.js'
import { nothingChanged } from '#model/stacks/change-plan.js'
import type { Context } from '../../context.js'
import { prompt } from '../../prompt.js'
import { escapeControls, escapeInLines } from '../../terminal-text.js'
import type { Doubt } from './classify.js'
import { settingLines } from './path-setting.js'

export interface OpenPath extends Doubt {
  written: string
}

const triesMax = 3

/** Throws `invalid` if the user gives no answer. */
export async function askForKind(context: Context, path: OpenPath): Promise<PathKind> {
  context.stdout.write(escapeInLines(`${describeDoubt(path)}\n${describeKinds(path.kinds)}\n`))
  for (let tries = 0; tries < triesMax; tries++) {
    const question = `What is ${escapeControls(path.written)}? [${path.kinds.join('/')}] `
    const answer = (await prompt(context, question, true)).trim().toLowerCase()
    if (answer === '') break
    const kind = path.kinds.find((one) => one.startsWith(answer))
    if (!kind) continue
    const lines = settingLines([[path.written, kind]])
    context.stdout.write(escapeInLines(`The stack keeps this answer. To have it in the Compose file, add:\n${lines}\n`))
    return kind
  }
  throw refuseDoubts([path])
}

/** `--yes` is no answer: a wrong guess would hide either a service's writes or the project's changes, and would stick. */
export function refuseDoubts(paths: readonly OpenPath[]): Error {
  const lines = settingLines(paths.map(({ written, kinds }) => [written, kinds[0], kinds.slice(1)]))
  const kinds = describeKinds([...new Set(paths.flatMap((path) => path.kinds))])
  return invalid(
    [...paths.map(describeDoubt), kinds, 'Choose, and add this to the Compose file:', lines, nothingChanged].join('\n'),
  )
}

const describeDoubt = ({ written, doubt }: OpenPath): string => `skep cannot tell what ${written} is: ${doubt}.`

function describeKinds(kinds: readonly PathKind[]): string {
  return kinds.map((kind) => `  ${kind.padEnd(8)}${pathKindHelp[kind]}`).join('\n')
}
