import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { splitWords } from '#base/words.js'
import { repositoryRoot } from '../../../lab/lab-paths.js'
import { copyForAllUsers } from '../../../lab/public-copy.js'
import type { Program } from '../../../support/clusters/program.js'

/** A directory of `examples`, unchanged, with the commands that its README runs in the tasks. */
export function example(name: string): Pick<Program, 'writeFiles' | 'firstCommands'> {
  const source = join(repositoryRoot, 'examples', name)
  const commands = readFileSync(join(source, 'README.md'), 'utf8').match(/(?<=^skep )service exec .*/gm) ?? []
  return {
    writeFiles: (directory) => copyForAllUsers(source, directory),
    firstCommands: commands.map((command) => splitWords(command)),
  }
}
