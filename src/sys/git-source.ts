import { existsSync, mkdirSync } from 'node:fs'
import { anySignal } from '#base/abort.js'
import { internal, invalid, StatusError } from '#base/errors.js'
import { isWindows } from './portable-files.js'
import { exec } from './exec.js'
import { removeTree } from './remove-tree.js'

/** A repository and the requested part: `https://host/x.git#ref:directory`, or `https://host/x.git?ref=…&subdir=…`. */
export interface GitAddress {
  remote: string
  /** A branch, tag or commit. '' is the remote's HEAD. */
  ref: string
  /** A directory in the repository. '' is all of it. */
  folder: string
  /** The expected commit, or its first digits. */
  commit?: string
  keepGitDir?: boolean
  submodules?: boolean
}

const timeoutMs = 10 * 60_000
/** The limit for one file, such as a pack with everything that a server sends. */
const fileBytesMax = 16 * 1024 ** 3
const noSuchProgram = 127

/**
 * Parses the address of a repository. Undefined for anything else. Throws `invalid` for parts that git could read as
 * options.
 */
export function gitAddress(text: string): GitAddress | undefined {
  const [whole, fragment] = splitOnce(text, '#')
  const [address, query] = splitOnce(whole, '?')
  const known =
    /^(git|ssh):\/\//.test(address) ||
    /^[\w.-]+@[\w.-]+:/.test(address) ||
    (/^https?:\/\//.test(address) && address.endsWith('.git'))
  const hosted = /^(github\.com|gitlab\.com|bitbucket\.org)\//.test(address)
  if (!known && !hosted) return undefined
  const [ref, folder] = splitOnce(fragment, ':')
  const asked = readQuery(query, { ref, folder })
  if (asked.ref.startsWith('-') || /[\s~^:?*[\\]|\.\./.test(asked.ref))
    throw invalid(`invalid git reference ${JSON.stringify(asked.ref)}`)
  if (asked.folder.split('/').includes('..'))
    throw invalid(`invalid directory ${JSON.stringify(asked.folder)} in a git repository`)
  if (address.startsWith('-')) throw invalid(`invalid address of a git repository: ${address}`)
  if (asked.commit !== undefined && !/^[0-9a-f]{7,40}$/.test(asked.commit))
    throw invalid(`invalid commit ${JSON.stringify(asked.commit)}: 7 to 40 hexadecimal digits are expected`)
  return { ...asked, remote: hosted ? `https://${address}` : address, folder: asked.folder.replace(/^\/+|\/+$/g, '') }
}

/** `ref=main&subdir=a`, as in BuildKit (github.com/moby/buildkit, frontend/dockerfile/dfgitutil). */
function readQuery(query: string, fragment: { ref: string; folder: string }): Omit<GitAddress, 'remote'> {
  const found: Omit<GitAddress, 'remote'> = { ...fragment }
  const choose = (field: 'ref' | 'folder', value: string): void => {
    if (found[field] !== '' && found[field] !== value)
      throw invalid(`the address of a git repository has two of the same: ${found[field]} and ${value}`)
    found[field] = value
  }
  for (const [name, value] of new URLSearchParams(query)) {
    if (value === '' && name !== 'keep-git-dir' && name !== 'submodules')
      throw invalid(`the address of a git repository has no value for ${name}`)
    if (name === 'ref') choose('ref', value)
    else if (name === 'branch') choose('ref', value.startsWith('refs/') ? value : `refs/heads/${value}`)
    else if (name === 'tag') choose('ref', value.startsWith('refs/') ? value : `refs/tags/${value}`)
    else if (name === 'subdir') choose('folder', value)
    else if (name === 'commit' || name === 'checksum') found.commit = value
    else if (name === 'keep-git-dir') found.keepGitDir = isYes(name, value)
    else if (name === 'submodules') found.submodules = isYes(name, value)
    else throw invalid(`the address of a git repository has a part that is not known: ${name}`)
  }
  return found
}

function isYes(name: string, value: string): boolean {
  if (['', '1', 't', 'true'].includes(value)) return true
  if (['0', 'f', 'false'].includes(value)) return false
  throw invalid(`invalid value for ${name} in the address of a git repository: ${value}`)
}

/** The variable with commands for the shell that starts git. */
export const beforeGitVariable = 'SKEP_BEFORE_GIT'

/** The current commit for an address. Throws `invalid` if there is none, and `unsupported` without git. */
export async function resolveCommit(
  { remote, ref, commit: expected }: GitAddress,
  variables: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<string> {
  const exact = (commit: string): string => {
    if (expected !== undefined && !commit.startsWith(expected))
      throw invalid(
        `repository ${redactPassword(remote)} has the commit ${commit} at ${ref === '' ? 'HEAD' : ref}, expected ${expected}`,
      )
    return commit
  }
  if (/^[0-9a-f]{40}$/.test(ref)) return exact(ref)
  if (ref === '' && expected?.length === 40) return expected
  const wanted =
    ref === ''
      ? ['HEAD']
      : ref.startsWith('refs/')
        ? [`${ref}^{}`, ref]
        : [`refs/heads/${ref}`, `refs/tags/${ref}^{}`, `refs/tags/${ref}`, ref]
  const out = await git(['ls-remote', '--', remote, ...wanted], undefined, variables, signal)
  const found = new Map(
    out.split('\n').flatMap((line) => {
      const [commit = '', name = ''] = line.split('\t')
      return /^[0-9a-f]{40}$/.test(commit) ? [[name, commit] as const] : []
    }),
  )
  const commit = wanted.map((name) => found.get(name)).find((one) => one !== undefined)
  if (commit === undefined)
    throw invalid(`repository ${redactPassword(remote)} does not contain ref ${ref === '' ? 'HEAD' : ref}`)
  return exact(commit)
}

/** Fetches one commit with its submodules into a directory that is new or empty, without history. */
export async function checkOut(
  { remote, ref, submodules = true }: GitAddress,
  commit: string,
  folder: string,
  keepGitDir: boolean,
  variables: NodeJS.ProcessEnv,
  signal: AbortSignal,
  checkRemote: (remote: string) => void = () => undefined,
): Promise<void> {
  mkdirSync(folder, { recursive: true, mode: 0o755 })
  await git(['init', '-q'], folder, variables, signal)
  await git(['remote', 'add', 'origin', remote], folder, variables, signal)
  try {
    await git(['fetch', '-q', '--depth', '1', 'origin', commit], folder, variables, signal)
  } catch (thrown) {
    signal.throwIfAborted()
    // Some servers only serve branches and tags.
    if (thrown instanceof StatusError && thrown.kind === 'unsupported') throw thrown
    await git(
      ['fetch', '-q', '--tags', 'origin', ...(ref === '' || ref === commit ? [] : [ref])],
      folder,
      variables,
      signal,
    )
  }
  await git(['-c', 'advice.detachedHead=false', 'checkout', '-q', '--force', commit], folder, variables, signal)
  if (submodules) await fetchSubmodules(folder, variables, signal, checkRemote)
  if (!keepGitDir) await removeTree(`${folder}/.git`)
}

/** Fetches one level after another, so that `checkRemote` can refuse each address before git connects to it. */
async function fetchSubmodules(
  folder: string,
  variables: NodeJS.ProcessEnv,
  signal: AbortSignal,
  checkRemote: (remote: string) => void,
): Promise<void> {
  if (!existsSync(`${folder}/.gitmodules`)) return
  const run = (...args: string[]): Promise<string> => git(args, folder, variables, signal)
  // This resolves relative addresses, and writes all of them into the repository's settings.
  await run('submodule', 'init', '-q')
  for (const setting of (await run('config', '--local', '--list', '-z')).split('\0')) {
    const [key, value] = splitOnce(setting, '\n')
    if (key.startsWith('submodule.') && key.endsWith('.url')) checkRemote(value)
  }
  await run('submodule', 'update', '-q', '--depth', '1')
  const paths = await run('submodule', 'foreach', '-q', 'printf "%s\\0" "$sm_path"')
  for (const path of paths.split('\0').slice(0, -1))
    await fetchSubmodules(`${folder}/${path}`, variables, signal, checkRemote)
}

async function git(
  args: readonly string[],
  cwd: string | undefined,
  variables: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<string> {
  const timeout = AbortSignal.timeout(timeoutMs)
  using limit = anySignal(signal, timeout)
  let result
  try {
    // In blocks of 512 bytes. Larger files are not written.
    const limited = [
      '-c',
      `eval "$${beforeGitVariable}"; ulimit -f "$0" && exec git "$@"`,
      String(fileBytesMax / 512),
      ...args,
    ]
    const options = { env: variables, signal: limit, ...(cwd !== undefined && { cwd }) }
    // Windows, where the command line fetches Compose files, has neither that shell nor such a limit.
    result = await (isWindows() ? exec('git', args, options) : exec('/bin/sh', limited, options))
  } catch (thrown) {
    signal.throwIfAborted()
    if (timeout.aborted) throw invalid(`git ${args[0] ?? ''} took longer than ${timeoutMs / 60_000} minutes`)
    // Report it like a missing program.
    if (cwd !== undefined && !existsSync(cwd))
      throw internal(`cannot run git ${args[0] ?? ''}: its directory ${cwd} is gone`, thrown)
    throw thrown
  }
  if (result.code === noSuchProgram)
    throw new StatusError(
      'unsupported',
      'a git repository needs the program git on the host of the daemon: install it there, or send the files in the build context',
    )
  if (result.code !== 0) throw invalid(`git ${args[0] ?? ''} failed: ${redactPassword(result.stderr.trim())}`)
  return result.stdout
}

/** Removes the password from an address. */
function redactPassword(text: string): string {
  return text.replace(/\/\/[^/@\s]*@/g, '//')
}

function splitOnce(text: string, separator: string): [string, string] {
  const at = text.indexOf(separator)
  return at < 0 ? [text, ''] : [text.slice(0, at), text.slice(at + 1)]
}
