import { posix } from 'node:path'
import { invalid, kindOf, messageOf, StatusError } from '#base/errors.js'
import { asSentence } from '#base/sentence.js'
import type { CheckoutRequest } from '#manager/sources/git-host.js'
import { parseRepositoryAddress, type RepositoryAddress } from '#model/stacks/repository-address.js'
import { gitFailure, isAccessRefused, runGit, type GitDeps } from './git.js'
import { runInSandbox, type SandboxEnd } from './sandbox.js'
import { SubmoduleAccess } from './submodule-access.js'

/** For a commit and its submodules together. Files and downloads may each have these bytes. Directories count apart. */
export const treeLimits = { bytes: 1024 ** 3, files: 100_000, submodules: 20 }

/** The most that git's list has for a file, on average. */
const listedBytesMax = 200
const unneededRemedy = 'If a build does not need a submodule in its context, list it in .dockerignore.'
const sha256Digits = 64

export const refOf = (branch: string): string => (branch === '' ? 'HEAD' : `refs/heads/${branch}`)

export interface FetchedTree {
  commit: string
  subject: string
  /** Says which submodules were left out, and what would bring them. Empty if the tree is complete. */
  gaps: string
}

/**
 * Fetches the newest commit of a branch, without history, into `tree` below a directory of the sandbox's user. Git's own
 * files stay beside the tree. Each size is checked before the files are written.
 *
 * A submodule that the stack may not fetch becomes a directory that nobody can open. So a stack that reads it fails, and
 * every other stack of the repository is deployed.
 */
export class TreeFetcher {
  private readonly left: typeof treeLimits & { downloadBytes: number; directories: number }
  private readonly access: SubmoduleAccess
  /** The reasons by the submodules' paths. */
  private readonly leftOut = new Map<string, string>()

  constructor(
    private readonly deps: GitDeps,
    private readonly request: CheckoutRequest,
    private readonly folder: string,
    private readonly signal: AbortSignal,
    private readonly limits = treeLimits,
  ) {
    this.left = { ...limits, downloadBytes: limits.bytes, directories: limits.files }
    this.access = new SubmoduleAccess(request)
  }

  /** Throws as `GitHost` does. */
  async fetch(): Promise<FetchedTree> {
    const { repository, branch } = this.request.settings
    const address = parseRepositoryAddress(repository.url)
    const gitDir = await this.createRepository()
    this.outputOf(await this.download(gitDir, address, ['--depth=1'], [refOf(branch)]))
    await this.unpack(gitDir, 'FETCH_HEAD', '', address)
    const text = await this.git([gitDir, 'log', '-1', '--format=%H %<(200,trunc)%s', 'FETCH_HEAD'])
    const [commit = ''] = text.split(' ', 1)
    return { commit, subject: text.slice(commit.length, 1_000).trim(), gaps: await this.closeLeftOut() }
  }

  /** Returns the option that names its git directory. Submodules have ids of the same kind as their parent. */
  private async createRepository(): Promise<string> {
    const gitDir = `--git-dir=/work/git-${this.left.submodules}`
    const format = this.request.polledCommit.length === sha256Digits ? ['--object-format=sha256'] : []
    await this.git([gitDir, 'init', '-q', '--bare', ...format])
    return gitDir
  }

  private async download(
    gitDir: string,
    address: RepositoryAddress,
    options: readonly string[],
    refs: readonly string[],
  ): Promise<SandboxEnd> {
    const args = [gitDir, 'fetch', '-q', ...options, '--no-tags', '--', address.url, ...refs]
    const call = { args, url: address.url, folder: this.folder, fileBytesMax: this.left.downloadBytes }
    return this.checkSize(await runGit(this.deps, this.access.repository, call, this.signal))
  }

  /** In protocol 0, a server gives only the commits at the ends of its refs. `git submodule` then fetches all refs too. */
  private async downloadHistory(gitDir: string, address: RepositoryAddress, commit: string): Promise<void> {
    const refs = ['heads', 'tags'].map((kind) => `+refs/${kind}/*:refs/${kind}/*`)
    this.outputOf(await this.download(gitDir, address, [], refs))
    if ((await this.run([gitDir, 'cat-file', '-e', commit])).code !== 0)
      throw invalid(`${address.url} has no commit ${commit}. Push it there`)
  }

  /** Takes a commit that was downloaded from the limits, and returns its submodules. */
  private async readTree(gitDir: string, commit: string): Promise<{ path: string; url: string; pinned: string }[]> {
    const [, packKiB] = /^size-pack: (\d+)/m.exec(await this.git([gitDir, 'count-objects', '-v'])) ?? []
    if ((this.left.downloadBytes -= Number(packKiB) * 1024) < 0) throw this.tooLarge()
    const list = await this.git([gitDir, 'ls-tree', '-r', '-t', '-l', '-z', commit])
    const submodules = this.measure(list)
    // A repository that was committed by accident has no URL, and git leaves its directory empty.
    if (submodules.size === 0 || !list.includes('\t.gitmodules\0')) return []
    const urls = await this.readSubmoduleUrls(gitDir, commit)
    return [...submodules].flatMap(([path, pinned]) => {
      const url = urls.get(path)
      return url === undefined ? [] : { path, url, pinned }
    })
  }

  private countSubmodule(): void {
    if (--this.left.submodules < 0) throw invalid(`the commit has more than ${this.limits.submodules} submodules`)
  }

  /** Writes the files of a commit that was downloaded, and those of its submodules. */
  private async unpack(gitDir: string, commit: string, path: string, address: RepositoryAddress): Promise<void> {
    const submodules = await this.readTree(gitDir, commit)
    await this.git([gitDir, `--work-tree=${posix.join('/work/tree', path)}`, 'read-tree', '--reset', '-u', commit])
    for (const { path: inner, url, pinned } of submodules) {
      this.countSubmodule()
      const whole = posix.join(path, inner)
      try {
        await this.fetchSubmodule(whole, address, url, pinned)
      } catch (thrown) {
        throw new StatusError(kindOf(thrown), `submodule ${quote(whole)}: ${messageOf(thrown)}`)
      }
    }
  }

  private async fetchSubmodule(path: string, parent: RepositoryAddress, url: string, commit: string): Promise<void> {
    const address = this.access.locate(parent, url)
    if ('refusal' in address) return void this.leftOut.set(path, address.refusal)
    const gitDir = await this.createRepository()
    const end = await this.download(gitDir, address, ['--depth=1'], [commit])
    if (isAccessRefused(end) && this.access.lacksCredentials(address))
      return void this.leftOut.set(path, this.access.refuseUnnamed(address))
    if (end.code !== 0) await this.downloadHistory(gitDir, address, commit)
    await this.unpack(gitDir, commit, path, address)
  }

  /** Takes the output of git-ls-tree(1) from the limits. Returns the commits of the submodules by their paths. */
  private measure(list: string): Map<string, string> {
    const submodules = new Map<string, string>()
    for (const [, type, id = '', size, path = ''] of list.matchAll(/\d+ (\w+) (\w+) +(\S+)\t([^\0]*)\0/g)) {
      this.left.bytes -= Number(size) || 0
      if (--this.left[type === 'blob' ? 'files' : 'directories'] < 0 || this.left.bytes < 0) throw this.tooLarge()
      if (type === 'commit') submodules.set(path, id)
    }
    return submodules
  }

  /** By path, as gitmodules(5) has them. `git clone --recurse-submodules` leaves out the same ones. */
  private async readSubmoduleUrls(gitDir: string, commit: string): Promise<Map<string, string>> {
    const { code, stdout } = await this.run([gitDir, 'config', `--blob=${commit}:.gitmodules`, '--list', '-z'])
    if (code !== 0) throw invalid('the file .gitmodules is not valid. "git submodule status" shows its mistake')
    const values = new Map(
      [...stdout.matchAll(/([^\n\0]+)\n([^\0]*)\0/g)].map(([, key = '', value = '']) => [key, value]),
    )
    const urls = new Map<string, string>()
    for (const [key, path] of values) {
      const read = (field: string): string | undefined => values.get(key.replace(/path$/, field))
      if (key.endsWith('.path') && read('update') !== 'none') urls.set(path, read('url') ?? '')
    }
    return urls
  }

  /** Returns the `gaps`. The commit chooses the paths, so root does not touch them. */
  private async closeLeftOut(): Promise<string> {
    if (this.leftOut.size === 0) return ''
    const command = ['chmod', '0', ...[...this.leftOut.keys()].map((path) => `/work/tree/${path}`)]
    const limits = { hasNetwork: false, fileBytesMax: 0, outputBytesMax: 0 }
    const sandbox = { mountPoint: this.deps.mountPoint, command, mounts: { '/work': this.folder }, ...limits }
    const { code } = await runInSandbox(sandbox, this.signal)
    const lines = [...this.leftOut].map(([path, why]) => `Submodule ${quote(path)} was left out. ${asSentence(why)}`)
    const gaps = [...lines, ...this.access.describeRemedy(), unneededRemedy].join('\n')
    if (code !== 0) throw invalid(gaps)
    return gaps
  }

  private async git(args: readonly string[]): Promise<string> {
    return this.outputOf(await this.run(args))
  }

  private async run(args: readonly string[]): Promise<SandboxEnd> {
    const limits = { fileBytesMax: this.limits.bytes, outputBytesMax: this.limits.files * listedBytesMax }
    const call = { args, folder: this.folder, ...limits }
    return this.checkSize(await runGit(this.deps, this.request.settings.repository, call, this.signal))
  }

  private checkSize(end: SandboxEnd): SandboxEnd {
    const isOver = end.code === null || (end.code !== 0 && /File too large|^fatal: out of memory/im.test(end.stderr))
    if (isOver) throw this.tooLarge()
    return end
  }

  private outputOf(end: SandboxEnd): string {
    if (end.code !== 0) throw gitFailure(this.request.settings.repository, end)
    return end.stdout
  }

  private tooLarge(): Error {
    const { bytes, files } = this.limits
    return invalid(
      `the commit takes more than ${bytes / 1024 ** 2} MiB or ${files} files. Move the stack into a smaller repository, or deploy it from CI`,
    )
  }
}

const quote = (path: string): string => JSON.stringify(path.slice(0, 200))
