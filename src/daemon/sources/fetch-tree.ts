import { posix } from 'node:path'
import { invalid, kindOf, messageOf, StatusError } from '#base/errors.js'
import type { CheckoutRequest } from '#manager/sources/git-host.js'
import { parseRepositoryAddress, type RepositoryAddress } from '#model/stacks/repository-address.js'
import { gitFailure, runGit, type GitDeps } from './git.js'

/** For a commit and its submodules together. The bytes count what is downloaded and what is unpacked. */
export const treeLimits = { bytes: 1024 ** 3, files: 100_000, submodules: 20 }

/** The most that git's list has for a file, on average. */
const listedBytesMax = 200
/** A file takes whole blocks of the disk. */
const blockBytes = 4096

export const refOf = (branch: string): string => (branch === '' ? 'HEAD' : `refs/heads/${branch}`)

/**
 * Fetches the newest commit of a branch, without history, into `tree` below a directory of the sandbox's user. Git's own
 * files stay beside the tree. Each size is checked before the files are written.
 */
export class TreeFetcher {
  private readonly left: typeof treeLimits

  constructor(
    private readonly deps: GitDeps,
    private readonly request: CheckoutRequest,
    private readonly folder: string,
    private readonly signal: AbortSignal,
    private readonly limits = treeLimits,
  ) {
    this.left = { ...limits }
  }

  /** Throws as `GitHost` does. */
  async fetch(): Promise<{ commit: string; subject: string }> {
    const { repository, branch } = this.request.settings
    const gitDir = await this.fetchInto('', parseRepositoryAddress(repository.url), refOf(branch))
    const text = await this.git([gitDir, 'log', '-1', '--format=%H %<(200,trunc)%s', 'FETCH_HEAD'])
    const [commit = ''] = text.split(' ', 1)
    return { commit, subject: text.slice(commit.length, 1_000).trim() }
  }

  /** Returns the option that names the repository's git directory. */
  private async fetchInto(path: string, address: RepositoryAddress, ref: string): Promise<string> {
    const gitDir = `--git-dir=/work/git-${this.left.submodules}`
    await this.git([gitDir, 'init', '-q', '--bare'])
    const url = address.prefix + address.path
    await this.git([gitDir, 'fetch', '-q', '--depth=1', '--no-tags', '--', url, ref], url)
    const [, packKiB] = /^size-pack: (\d+)/m.exec(await this.git([gitDir, 'count-objects', '-v'])) ?? []
    this.left.bytes -= Number(packKiB) * 1024
    const submodules = this.measure(await this.git([gitDir, 'ls-tree', '-r', '-t', '-l', '-z', 'FETCH_HEAD']))
    await this.git([
      gitDir,
      `--work-tree=${posix.join('/work/tree', path)}`,
      'read-tree',
      '--reset',
      '-u',
      'FETCH_HEAD',
    ])
    const urls = submodules.size === 0 ? new Map<string, string>() : await this.readSubmoduleUrls(gitDir)
    for (const [inner, commit] of submodules) {
      const written = urls.get(inner)
      if (written === undefined) continue
      if (--this.left.submodules < 0) throw invalid(`the commit has more than ${this.limits.submodules} submodules`)
      const whole = posix.join(path, inner)
      try {
        await this.fetchInto(whole, this.locateSubmodule(address, written), commit)
      } catch (thrown) {
        throw new StatusError(kindOf(thrown), `submodule ${JSON.stringify(whole.slice(0, 200))}: ${messageOf(thrown)}`)
      }
    }
    return gitDir
  }

  /** Takes the output of git-ls-tree(1) from the limits. Returns the commits of the submodules by their paths. */
  private measure(list: string): Map<string, string> {
    const submodules = new Map<string, string>()
    for (const [, type, id = '', size, path = ''] of list.matchAll(/\d+ (\w+) (\w+) +(\S+)\t([^\0]*)\0/g)) {
      this.left.bytes -= Math.ceil((Number(size) || 1) / blockBytes) * blockBytes
      if (--this.left.files < 0 || this.left.bytes < 0) throw this.tooLarge()
      if (type === 'commit') submodules.set(path, id)
    }
    return submodules
  }

  /** By path, as gitmodules(5) has them. `git clone --recurse-submodules` leaves out the same ones. */
  private async readSubmoduleUrls(gitDir: string): Promise<Map<string, string>> {
    const text = await this.git([gitDir, 'config', '--blob=FETCH_HEAD:.gitmodules', '--list', '-z']).catch(() => {
      this.signal.throwIfAborted()
      throw invalid('the commit has a submodule, but no valid file .gitmodules')
    })
    const values = new Map(
      [...text.matchAll(/([^\n\0]+)\n([^\0]*)\0/g)].map(([, key = '', value = '']) => [key, value]),
    )
    const urls = new Map<string, string>()
    for (const [key, path] of values) {
      const read = (field: string): string | undefined => values.get(key.replace(/path$/, field))
      if (key.endsWith('.path') && read('update') !== 'none') urls.set(path, read('url') ?? '')
    }
    return urls
  }

  /** Whoever can push chooses this address, so it may not lead a manager to just any host. */
  private locateSubmodule(parent: RepositoryAddress, url: string): RepositoryAddress {
    const { stack, settings, mayDownload } = this.request
    const own = parseRepositoryAddress(settings.repository.url)
    const address = parseRepositoryAddress(/^\.\.?\//.test(url) ? parent.prefix + posix.join(parent.path, url) : url)
    if (address.isSsh && !(own.isSsh && address.host === own.host))
      throw invalid(`the stack has no deploy key for ${address.host}. Use a relative URL, or HTTPS`)
    if (address.host !== own.host && !mayDownload(address.host))
      throw invalid(
        `it is on another host. An admin allows that with "skep stack grant ${stack} --allow Download=${address.host}"`,
      )
    return address
  }

  /** `url` is given for a download. */
  private async git(args: readonly string[], url = ''): Promise<string> {
    const { repository } = this.request.settings
    const limits = { fileBytesMax: this.limits.bytes, outputBytesMax: this.limits.files * listedBytesMax }
    if (url !== '') limits.fileBytesMax = this.left.bytes
    const end = await runGit(this.deps, repository, { args, url, folder: this.folder, ...limits }, this.signal)
    if (end.code === 0) return end.stdout
    if (end.code === null || /File too large|^fatal: out of memory/im.test(end.stderr)) throw this.tooLarge()
    throw gitFailure(repository, end)
  }

  private tooLarge(): Error {
    const { bytes, files } = this.limits
    return invalid(
      `the commit takes more than ${bytes / 1024 ** 2} MiB or ${files} files. Move the stack into a smaller repository, or deploy it from CI`,
    )
  }
}
