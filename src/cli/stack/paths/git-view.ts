import { dirname, relative } from 'node:path'
import type { ExecResult } from '#sys/exec.js'
import { findRepository, runGit } from '../run-git.js'
import { withSlashes } from '#sys/portable-files.js'
import { isPlaceholder } from './file-names.js'
import { isWithin, type BoundPath } from './project-path.js'

/**
 * A directory is `tracked` if it has a file in git that is no placeholder, and `ignored` also if git ignores all its files.
 * `absent` is a submodule that is not checked out, or a path in one.
 */
export type GitState = 'tracked' | 'ignored' | 'untracked' | 'absent' | 'unknown'

/** A project as git sees it. */
export interface GitView {
  /** The real path of the repository, or without one that of the project. */
  root: string
  /** The reason that users read if a state is `unknown`. */
  whyUnknown: string
  stateOf(path: Pick<BoundPath, 'real' | 'found' | 'contents'>): Promise<GitState>
}

const gitTimeoutMs = 30_000

/** A followed commit has no git directory, and nothing but what is in git. */
export function viewCheckout(root: string): GitView {
  return {
    root,
    whyUnknown: '',
    stateOf: async ({ found, contents }) => (found === 'file' || contents === 'files' ? 'tracked' : 'untracked'),
  }
}

/** `folder` is the real path of the project. */
export async function viewGit(folder: string, environment: NodeJS.ProcessEnv): Promise<GitView> {
  const root = findRepository(folder)
  if (root === undefined) return withoutGit(folder, 'the project is not in git')
  const git = (directory: string, ...args: string[]): Promise<ExecResult | undefined> =>
    runGit(directory, args, { environment, timeoutMs: gitTimeoutMs })
  const own = await git(folder, 'check-ignore', '--quiet', '--', root === folder ? '.git' : '.')
  if (!own) return withoutGit(root, 'git is not installed')
  // Git refuses the repository of another user, whose settings could run programs. That is not for skep to override.
  if (own.code !== 0 && own.code !== 1) return withoutGit(root, `git refuses: ${own.stderr.split('\n')[0]?.trim()}`)
  if (own.code === 0 && root !== folder) return withoutGit(folder, 'git ignores the whole project')

  const stateIn = async (repository: string, path: Parameters<GitView['stateOf']>[0]): Promise<GitState> => {
    const name = `./${withSlashes(relative(repository, path.real))}`
    const list = (...flags: string[]) => git(repository, '--literal-pathspecs', 'ls-files', '-z', ...flags, '--', name)
    const [tracked, ignored] = await Promise.all([
      list('--stage'),
      git(repository, 'check-ignore', '--quiet', '--', name),
    ])
    if (tracked?.code !== 0 || !ignored) return 'unknown'
    // For a path in a submodule, it fails with 128 (git-check-ignore(1)).
    if (ignored.code === 128) {
      const inner = findRepository(dirname(path.real))
      return inner !== undefined && inner !== repository && isWithin(inner, repository)
        ? stateIn(inner, path)
        : 'absent'
    }
    const entries = tracked.stdout.split('\0').slice(0, -1)
    // A submodule has this mode (git-ls-files(1)).
    if (entries.some((entry) => entry.startsWith('160000 ')) && path.contents === 'none') return 'absent'
    const names = entries.map((entry) => entry.slice(entry.indexOf('\t') + 1))
    if (names.some((one) => path.found === 'file' || !isPlaceholder(one))) return 'tracked'
    if (ignored.code === 0) return 'ignored'
    if (path.contents !== 'files') return 'untracked'
    const others = await list('--others', '--exclude-standard')
    if (others?.code !== 0) return 'unknown'
    return others.stdout.split('\0').slice(0, -1).every(isPlaceholder) ? 'ignored' : 'untracked'
  }
  return { root, whyUnknown: 'git does not answer', stateOf: (path) => stateIn(root, path) }
}

function withoutGit(root: string, whyUnknown: string): GitView {
  return { root, whyUnknown, stateOf: async () => 'unknown' }
}
