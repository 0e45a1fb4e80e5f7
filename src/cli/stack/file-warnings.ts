import { ignoredSettingKeys } from '#compose/setting-keys.js'
import type { Context } from '../context.js'
import type { StackFile } from './load.js'

/** Says which parts of a file a deployment leaves out. */
export function warnOfFile({ stderr }: Context, file: StackFile): void {
  if (file.inactive.length > 0)
    stderr.write(`Leaving out services whose profiles are not active: ${file.inactive.join(', ')}\n`)
  for (const sentence of [...file.warnings, ...ignoredSettingKeys(file)]) stderr.write(`WARNING: ${sentence}\n`)
}
