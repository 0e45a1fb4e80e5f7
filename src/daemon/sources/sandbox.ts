import { existsSync, lstatSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { unavailable } from '#base/errors.js'
import { joinWords } from '#base/words.js'
import type { BuildGroup } from '#engine/runtime/cgroup/build-group.js'
import { startProgram } from '#engine/volume/programs.js'

/** The user and group id of all that reads a repository. It has no account, like the HTTP proxy's, which is the next. */
export const sandboxUid = 65_526

/** The host's programs are below it. It belongs to the sandbox's user, so a program can close it once it is loaded. */
export const programsFolder = '/system'

const programFolders = ['usr', 'bin', 'sbin', 'lib', 'lib64']
const memoryBytesMax = 1024 ** 3
const setUpFailed = 125
const noSuchProgram = 127
const killed = 137

/** One command that runs without root, and sees of the host only its programs and what is listed here. */
export interface Sandbox {
  /** An empty directory of the host. Sandboxes can share it, because each has its own mounts. */
  mountPoint: string
  /** The command counts as a build of this group. */
  builds?: BuildGroup | undefined
  command: readonly string[]
  /** Paths of the host by their paths inside. Those that do not exist are left out. */
  mounts: Readonly<Record<string, string>>
  /** The entries of `mounts` that can be neither written nor executed. */
  dataMounts?: readonly string[]
  /** Contents by their paths inside. They are only in memory, and in no command line. */
  files?: Readonly<Record<string, string>>
  env?: Readonly<Record<string, string>>
  input?: string
  hasNetwork: boolean
  fileBytesMax: number
  /** The command is killed if it prints more. */
  outputBytesMax: number
  /** Takes each line of standard output that has a newline. Only the rest counts for `outputBytesMax`, and is returned. */
  onLine?: (line: string) => void
}

export interface SandboxEnd {
  /** Null if it has printed too much. */
  code: number | null
  stdout: string
  /** Only the beginning of the error output. */
  stderr: string
}

/** All processes end with the command, the signal and the daemon. Throws `unavailable` if the host cannot run it. */
export async function runInSandbox(sandbox: Sandbox, signal: AbortSignal): Promise<SandboxEnd> {
  signal.throwIfAborted()
  const { command, files = {}, input, hasNetwork, outputBytesMax } = sandbox
  // As a slave, the namespace keeps no volume mounted that the host has released.
  const namespaces = ['unshare', '--mount', '--propagation=slave', '--ipc', ...(hasNetwork ? [] : ['--net'])]
  await using member = await sandbox.builds?.join()
  const script = `${member?.prepareShell() ?? ''}${scriptOf(sandbox)}`
  const { child, ended } = startProgram([...namespaces, 'sh', '-c', script, 'sh', ...command], {
    descriptors: [input === undefined ? 'ignore' : 'input', 'output', 'output'],
    env: {
      ...sandbox.env,
      ...Object.fromEntries(Object.values(files).map((content, at) => [`FILE${at}`, content])),
      PATH: '/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin',
      HOME: '/home',
      LC_ALL: 'C',
    },
    signal,
  })
  if (input !== undefined) child.writer(0).end(input)
  const chunks: Buffer[] = []
  let bytes = 0
  child.reader(1).on('data', (chunk: Buffer) => {
    if ((bytes += chunk.length) > outputBytesMax) return child.kill('SIGKILL')
    const end = sandbox.onLine ? chunk.lastIndexOf('\n') : -1
    if (end >= 0) {
      const lines = Buffer.concat([...chunks.splice(0), chunk.subarray(0, end)]).toString('utf8')
      for (const line of lines.split('\n')) sandbox.onLine?.(line)
      bytes = chunk.length - end - 1
    }
    chunks.push(chunk.subarray(end + 1))
  })
  const { code, messages } = await ended
  signal.throwIfAborted()
  if (bytes > outputBytesMax) return { code: null, stdout: '', stderr: messages }
  // Another build may be to blame, so this says nothing about the commit.
  const shortage = code === 0 ? undefined : member?.findShortage(code === null || code === killed)
  if (shortage) throw unavailable(`the leader's work on the repository has failed: ${shortage.reason}`)
  if (code === noSuchProgram)
    throw unavailable(`a program is missing on the leader. Install it on all managers: ${messages}`)
  if (code === setUpFailed || code === null)
    throw unavailable(`the leader cannot run ${command[0]} in a sandbox: ${messages}`)
  return { code, stdout: Buffer.concat(chunks).toString('utf8'), stderr: messages }
}

/** Builds a root in memory, and runs its arguments there. The shell stays as the first process, which reaps the others. */
function scriptOf({ mountPoint, mounts, dataMounts = [], files = {}, fileBytesMax }: Sandbox): string {
  const present = programFolders.filter((name) => existsSync(`/${name}`))
  // Most hosts have the others as links into /usr.
  const links = present.filter((name) => lstatSync(`/${name}`).isSymbolicLink())
  const folders = present.filter((name) => !links.includes(name))
  const binds = Object.entries({
    ...Object.fromEntries(folders.map((name) => [`${programsFolder}/${name}`, `/${name}`])),
    '/dev/null': '/dev/null',
    '/dev/urandom': '/dev/urandom',
    ...mounts,
  }).flatMap(([inside, source]) => {
    const found = statSync(source, { throwIfNoEntry: false })
    return found ? { inside, source, isFolder: found.isDirectory() } : []
  })
  const parents = [
    ...binds.map(({ inside, isFolder }) => (isFolder ? inside : dirname(inside))),
    ...Object.keys(files).map((path) => dirname(path)),
  ]
  const run = (...words: string[]): string => joinWords(words)
  const uid = String(sandboxUid)
  return [
    `set -e; trap 'exit ${setUpFailed}' EXIT; umask 022`,
    run('mount', '-n', '-t', 'tmpfs', '-o', 'size=32m,mode=755,nosuid,noexec', 'sandbox', mountPoint),
    run('cd', mountPoint),
    run('mkdir', '-p', 'home', ...new Set(parents.map((path) => `.${path}`))),
    run('ln', '-s', ...folders.map((name) => `${programsFolder}/${name}`), '.'),
    ...(links.length > 0 ? [run('cp', '-P', ...links.map((name) => `/${name}`), '.')] : []),
    // ssh refuses a key that others can read.
    'umask 077',
    ...Object.keys(files).map((path, at) => `printf %s "$FILE${at}" >${run(`.${path}`)}; unset FILE${at}`),
    'umask 022',
    run('chown', '-R', `${uid}:${uid}`, 'home', `.${programsFolder}`, ...Object.keys(files).map((path) => `.${path}`)),
    ...binds.flatMap(({ inside, source, isFolder }) => [
      ...(isFolder ? [] : [`: >${run(`.${inside}`)}`]),
      run(
        'mount',
        '-n',
        '-o',
        dataMounts.includes(inside) ? 'bind,ro,nosuid,nodev,noexec' : 'rbind',
        source,
        `.${inside}`,
      ),
    ]),
    // In blocks of 512 bytes, and in KiB.
    `ulimit -f ${Math.ceil(fileBytesMax / 512)}; ulimit -d ${memoryBytesMax / 1024}; ulimit -c 0`,
    // Without the signal, a program says that its file is too large.
    "trap '' XFSZ; trap - EXIT",
    `nice setpriv --no-new-privs unshare --root=. --wd=/ --setgid=${uid} --setuid=${uid} -- "$@"`,
    'exit $?',
  ].join('\n')
}
