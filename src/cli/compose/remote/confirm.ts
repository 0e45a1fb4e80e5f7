import type { Context } from '../../context.js'
import { ExitError } from '../../errors.js'
import { askYesNo } from '../../prune.js'
import { renderTable } from '../../table.js'
import { rootFlags } from '../root-flags.js'
import { modelVariables } from '../variables.js'
import { isRemote } from './fetch.js'

/**
 * Shows which variables of this host a remote Compose file uses, and asks whether it may: their values become part of
 * containers that somebody else describes. Throws if the user refuses.
 */
export async function confirmVariables(context: Context): Promise<void> {
  if (!isRemote(rootFlags(context).file[0] ?? '')) return
  const variables = await modelVariables(context)
  if (variables.length === 0) return
  const rows = variables.map(({ name, required, defaultValue }) => {
    const own = context.environment[name]
    const value = own ?? (defaultValue || '<unset>')
    const source = own !== undefined ? 'environment' : defaultValue === '' ? 'none' : 'compose file'
    return [name, value, source, required ? 'yes' : 'no', defaultValue]
  })
  const table = renderTable([['VARIABLE', 'VALUE', 'SOURCE', 'REQUIRED', 'DEFAULT'], ...rows], 0)
  context.stdout.write(`\nFound the following variables in configuration:\n${table}\n`)
  if (!(await askYesNo(context, 'Do you want to proceed with these variables?')))
    throw new ExitError(1, 'operation cancelled by user')
}
