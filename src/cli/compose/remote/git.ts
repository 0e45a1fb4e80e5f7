import { existsSync, realpathSync, statSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join, sep } from 'node:path'
import { invalid, StatusError } from '#base/errors.js'
import { composeFileNames } from '#compose/project.js'
import { checkOut, gitAddress, resolveCommit } from '#sys/git-source.js'
import type { Context } from '../../context.js'
import { fillOnce } from './fill-once.js'

/**
 * Fetches one commit of a repository, `URL#REF:FOLDER`, below `cache`. Returns the path of the Compose file in that
 * directory, or of the file itself if the address ends with one. Throws `invalid`, and `unsupported` without git.
 */
export async function fetchRepository(context: Context, address: string, cache: string): Promise<string> {
  const found = gitAddress(address)
  if (!found) throw invalid(`${address} is not the address of a git repository`)
  const { environment, signal } = context
  const variables = {
    ...environment,
    GIT_TERMINAL_PROMPT: environment['GIT_TERMINAL_PROMPT'] ?? '0',
    GIT_ALLOW_PROTOCOL: 'https:http:ssh:git',
  }
  try {
    const commit = await resolveCommit(found, variables, signal)
    const checkout = join(cache, commit)
    await fillOnce(checkout, async (draft) => {
      await checkOut({ ...found, submodules: false }, commit, draft, true, variables, signal)
      // `checkOut` would remove it through /proc, which only Linux has.
      await rm(join(draft, '.git'), { recursive: true, force: true })
    })
    return fileIn(checkout, found.folder, address)
  } catch (thrown) {
    if (!(thrown instanceof StatusError) || thrown.kind !== 'unsupported') throw thrown
    throw new StatusError('unsupported', `${address}: install the program git, which fetches it`, {
      cause: thrown,
    })
  }
}

function fileIn(checkout: string, folder: string, address: string): string {
  const path = join(checkout, folder)
  if (!existsSync(path)) throw invalid(`${address}: the repository has no ${folder}`)
  // Links of the repository must not lead out of it.
  const root = realpathSync(checkout)
  const found = realpathSync(path)
  if (found !== root && !found.startsWith(root + sep))
    throw invalid(`${address}: ${folder} is outside of the repository`)
  if (!statSync(found).isDirectory()) return path
  const file = composeFileNames.map((name) => join(path, name)).find((one) => existsSync(one))
  if (file === undefined) throw invalid(`${address}: no configuration file provided: not found`)
  return file
}
