import { runGit } from '../run-git.js'

const gitTimeoutMs = 60_000
const listBytesMax = 64 * 1024 ** 2

/**
 * The files and directories that git ignores in a directory, relative to it. It is empty outside a repository, and if git
 * ignores the directory itself: a user who ships that one means all of it.
 */
export async function listIgnored(directory: string, environment: NodeJS.ProcessEnv): Promise<string[]> {
  const list = ['ls-files', '-z', '--others', '--ignored', '--exclude-standard', '--directory']
  const result = await runGit(directory, list, { environment, timeoutMs: gitTimeoutMs, outputBytesMax: listBytesMax })
  const paths = result?.code === 0 ? result.stdout.split('\0').slice(0, -1) : []
  return paths.includes('./') ? [] : paths.map((path) => path.replace(/\/$/, ''))
}
