import { existsSync, readdirSync, statSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { delimiter, join, relative, resolve } from 'node:path'
import { pathWithDebian11 } from '../support/hosts/debian-11.js'
import { haproxyDirectory, otherHaproxys } from '../support/http/haproxy.js'

export const root = resolve(import.meta.dirname, '../..')

/** Test files that run with the same settings. Only files of one suite share a process. */
export interface Suite {
  name: string
  /** Files and directories, relative to the root. */
  paths: string[]
  /** For tests that set no timeout themselves. */
  timeoutMs: number
  /** Its files compute and hardly wait, so more of them at once than there are CPUs gain nothing. */
  computes?: boolean
  needsRoot?: boolean
  /** The time that is assumed for a file without a record. */
  usualSeconds: number
  /** The version of Node.js, if it is not the runner's. */
  nodeVersion?: string
  env?: NodeJS.ProcessEnv
  /** Its files run machines in QEMU, and may take hours. Two such files never run at once: the machines use the same ports. */
  emulates?: boolean
}

/** A program that counts as one test. */
export interface CheckJob {
  name: string
  command: string[]
}

export interface TestJob {
  name: string
  suite: Suite
  files: string[]
}

export type Job = CheckJob | TestJob

export const needsRoot = (job: Job): boolean => 'suite' in job && job.suite.needsRoot === true

/** Prefers the current docker client that `setup.sh` installs. The other suites use the machine's, which is often older. */
const withCurrentDocker = { PATH: [join(root, '.cache/docker-29/bin'), process.env['PATH']].join(delimiter) }

const suites: Suite[] = [
  { name: 'unit', paths: ['test/unit'], timeoutMs: 20_000, usualSeconds: 0.3, computes: true },
  // All other suites run the Node.js of the packages. This is the lowest version that package.json accepts.
  {
    name: 'lowest-node',
    paths: ['test/unit/api/server.test.ts', 'test/unit/sys/v8-flags.test.ts', 'test/e2e/services/main-path.test.ts'],
    timeoutMs: 600_000,
    usualSeconds: 10,
    needsRoot: true,
    nodeVersion: '26.0.0',
  },
  { name: 'sim', paths: ['test/sim'], timeoutMs: 60_000, usualSeconds: 1, computes: true },
  { name: 'conformance', paths: ['test/conformance'], timeoutMs: 60_000, usualSeconds: 1, computes: true },
  { name: 'kernel', paths: ['test/kernel'], timeoutMs: 60_000, usualSeconds: 1, needsRoot: true },
  ...otherHaproxys.map((name) => ({
    name,
    paths: ['test/unit/agent/http', 'test/kernel/proxy-process.test.ts'],
    timeoutMs: 20_000,
    usualSeconds: 5,
    needsRoot: true,
    env: { TEST_HAPROXY: name, PATH: [join(haproxyDirectory(name), 'bin'), process.env['PATH']].join(delimiter) },
  })),
  // Debian 12 has the lowest accepted versions, except for rsync. Beside the crun of Debian 11, skepd uses runc.
  {
    name: 'lowest-versions',
    paths: ['test/kernel/tree-copy.test.ts', 'test/e2e/engine/main-path.test.ts', 'test/e2e/volumes/main-path.test.ts'],
    timeoutMs: 600_000,
    usualSeconds: 20,
    needsRoot: true,
    env: { PATH: pathWithDebian11('rsync', 'crun') },
  },
  { name: 'e2e', paths: ['test/e2e'], timeoutMs: 600_000, usualSeconds: 120, needsRoot: true, env: withCurrentDocker },
  {
    name: 'host',
    // The two that cover most come first, so that a fault shows early.
    paths: ['test/host/upgrade.test.ts', 'test/host/tutorial.test.ts', 'test/host'],
    timeoutMs: 60_000,
    usualSeconds: 1200,
    needsRoot: true,
    emulates: true,
  },
  { name: 'arm64', paths: ['test/arm64'], timeoutMs: 60_000, usualSeconds: 600, needsRoot: true, emulates: true },
]

/** Each thread of the linter works out the same types again. */
const lintThreads = Math.ceil(availableParallelism() / 2)

const checks: CheckJob[] = [
  { name: 'types', command: ['npm', 'run', '--silent', 'typecheck'] },
  { name: 'lint', command: ['env', `GOMAXPROCS=${lintThreads}`, 'node_modules/.bin/oxlint'] },
  { name: 'format', command: ['node_modules/.bin/biome', 'format', '.'] },
  { name: 'generated', command: [process.execPath, '--import', 'tsx', 'scripts/gen-proto.mjs', '--check'] },
]

export const knownNames = [...checks, ...suites].map(({ name }) => name)

/** The jobs of a check, a suite, a test file or a directory. Empty if there is no such thing. */
export function listJobs(wanted: string): Job[] {
  const check = checks.find(({ name }) => name === wanted)
  if (check) return [check]
  const named = suites.find(({ name }) => name === wanted)
  const files = new Set((named?.paths ?? [findPath(wanted)]).flatMap(listTestFiles))
  return [...files].map((file) => jobOfFile(file, named ?? findSuite(file)))
}

/** npm runs scripts in the root, and tells them where it was called. A path may be meant from either. */
function findPath(wanted: string): string {
  const typed = resolve(process.env['INIT_CWD'] ?? '.', wanted)
  return relative(root, existsSync(typed) ? typed : resolve(root, wanted))
}

const otherFiles: Suite = { name: 'other', paths: [], timeoutMs: 60_000, usualSeconds: 1 }

const findSuite = (file: string): Suite =>
  suites.find(({ paths }) => paths.some((path) => file.startsWith(`${path}/`))) ?? otherFiles

function jobOfFile(file: string, suite: Suite): TestJob {
  return { name: suite === findSuite(file) ? file : `${file} (${suite.name})`, suite, files: [file] }
}

function listTestFiles(path: string): string[] {
  const stats = statSync(resolve(root, path), { throwIfNoEntry: false })
  if (!stats?.isDirectory()) return stats && path.endsWith('.test.ts') ? [path] : []
  return readdirSync(resolve(root, path))
    .filter((name) => name !== 'node_modules' && !name.startsWith('.'))
    .sort()
    .flatMap((name) => listTestFiles(join(path, name)))
}
