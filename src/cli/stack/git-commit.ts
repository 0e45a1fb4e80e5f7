import { runGit } from './run-git.js'

/** A deployment goes on without its commit if git needs longer, as on a file system that hangs. */
const gitTimeoutMs = 5_000

/**
 * The commit that is checked out in a directory, with `-dirty` if the work tree has changes or new files. Undefined
 * without git, a repository or a commit, and in the repository of another user, which git refuses to read.
 */
export async function readGitCommit(folder: string, environment: NodeJS.ProcessEnv): Promise<string | undefined> {
  const args = ['status', '--porcelain=v2', '--branch', '--no-ahead-behind']
  const result = await runGit(folder, args, { environment, timeoutMs: gitTimeoutMs, outputBytesMax: 16 * 1024 })
  if (result?.code !== 0) return undefined
  const commit = /^# branch\.oid ([0-9a-f]{40,64})$/m.exec(result.stdout)?.[1]
  // Each line but the headers names a file (git-status(1)).
  return commit !== undefined && /^[^#\n]/m.test(result.stdout) ? `${commit}-dirty` : commit
}

/** The first line of the message of a commit that `readGitCommit` has found. Empty if git cannot tell. */
export async function readGitSubject(folder: string, commit: string, environment: NodeJS.ProcessEnv): Promise<string> {
  // Unlike "git log", it runs no program that the repository's settings name.
  const args = ['rev-list', '--max-count=1', '--format=%s', commit.replace(/-dirty$/, ''), '--']
  const options = { environment, timeoutMs: gitTimeoutMs, outputBytesMax: 4 * 1024 }
  const result = await runGit(folder, args, options)
  return (result?.code === 0 && result.stdout.split('\n')[1]) || ''
}

/** The URL of the remote `origin`, and the path of a directory in its work tree. Undefined without either. */
export async function readGitPlace(
  folder: string,
  environment: NodeJS.ProcessEnv,
): Promise<{ remote: string; prefix: string } | undefined> {
  const options = { environment, timeoutMs: gitTimeoutMs, outputBytesMax: 4 * 1024 }
  const read = async (...args: string[]): Promise<string | undefined> => {
    const result = await runGit(folder, args, options)
    return result?.code === 0 ? result.stdout.trim() : undefined
  }
  const remote = await read('config', '--local', '--get', 'remote.origin.url')
  const prefix = remote && (await read('rev-parse', '--show-prefix'))
  return remote && prefix !== undefined ? { remote, prefix } : undefined
}
