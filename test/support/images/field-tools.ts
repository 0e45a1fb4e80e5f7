import { delimiter, join } from 'node:path'
import { findProgram } from '#engine/runtime/programs.js'
import { fromCondaForge, skipWithout } from '../skip.js'

/** The PATH with the programs that Debian lacks: `scripts/setup.sh --long` installs them where micromamba exists. */
export const toolEnvironment = {
  PATH: [join(import.meta.dirname, '../../../.cache/tools/bin'), process.env['PATH']].join(delimiter),
}

/** The path of such a program. Skips the tests if it is missing. */
export async function toolOrSkip(context: Mocha.Context, name: string): Promise<string> {
  const found = await findProgram(name, toolEnvironment)
  if (found !== undefined) return found
  return skipWithout(context, name, fromCondaForge)
}
