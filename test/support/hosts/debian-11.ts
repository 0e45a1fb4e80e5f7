import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { skipWithout } from '../skip.js'

/** scripts/fetch-debian-11.sh describes its contents. */
export const debian11 = join(import.meta.dirname, '../../../.cache/debian-11')

/** A PATH on which these programs are those of Debian 11. */
export const pathWithDebian11 = (...programs: ('crun' | 'runc' | 'conmon' | 'nft' | 'rsync')[]): string =>
  [...programs.map((name) => join(debian11, name)), process.env['PATH']].join(delimiter)

export function skipWithoutDebian11(context: Mocha.Context): void {
  if (!existsSync(debian11)) skipWithout(context, '.cache/debian-11', 'run scripts/setup.sh --long')
}
