import { existsSync } from 'node:fs'
import { opendir } from 'node:fs/promises'
import { createInterface } from 'node:readline'
import { onAbort } from '#base/abort.js'
import { internal } from '#base/errors.js'
import { exec } from '#sys/exec.js'
import { spawnWithFds } from '../kernel/spawn.js'
import { envProgram, programEnvironment } from './programs.js'

/** What a directory with its content takes on its disk. */
export interface TreeSize {
  bytes: number
  inodes: number
}

/** Counts neither holes nor further hard links. Files may come and go meanwhile. */
export async function measureTree(
  folder: string,
  environment: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<TreeSize> {
  const sum = (unit: string): Promise<number> => runDu(folder, [unit], environment, signal)
  const [bytes, inodes] = await Promise.all([sum('--block-size=1'), sum('--inodes')])
  return { bytes, inodes }
}

/** The sizes of the files with their holes. */
export function measureApparentBytes(
  folder: string,
  environment: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<number> {
  return runDu(folder, ['--bytes'], environment, signal)
}

/**
 * The sizes of the files, to tell whether data was lost. It leaves out the two files that SQLite deletes when it closes a
 * database, and that are often larger than the database.
 */
export function measureContentBytes(
  folder: string,
  environment: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<number> {
  // The patterns must not match the volume's own name.
  const patterns = ['wal', 'shm'].map((suffix) => `--exclude=*/_data/*-${suffix}`)
  return runDu(folder, ['--bytes', '--dereference-args', ...patterns], environment, signal)
}

async function runDu(
  folder: string,
  flags: readonly string[],
  environment: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<number> {
  // du fails if a file vanishes, and still prints the sum.
  const { stdout, stderr } = await exec('du', ['-s', ...flags, folder], {
    env: programEnvironment(environment),
    signal,
  })
  const total = Number.parseInt(stdout, 10)
  if (Number.isNaN(total)) throw internal(`cannot measure ${folder}: ${stderr.trim()}`)
  return total
}

/** The size of the largest file in a tree, and whether any file takes less room on its disk than its size. */
export async function surveyFiles(
  folder: string,
  environment: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<{ largestBytes: number; hasHoles: boolean }> {
  // %b counts blocks of 512 bytes.
  const find = spawnWithFds(envProgram, ['find', folder, '-type', 'f', '-printf', '%s %b\\n'], {
    descriptors: ['ignore', 'output', 'ignore'],
    env: programEnvironment(environment),
  })
  using _killer = onAbort(signal, () => find.kill('SIGKILL'))
  const survey = { largestBytes: 0, hasHoles: false }
  createInterface(find.reader(1)).on('line', (line) => {
    const [bytes = 0, blocks = 0] = line.split(' ').map(Number)
    survey.largestBytes = Math.max(survey.largestBytes, bytes)
    survey.hasHoles ||= blocks * 512 < bytes
  })
  const { code } = await find.ended
  signal.throwIfAborted()
  // A file that was not listed may be of any kind.
  return code === 0 ? survey : { largestBytes: Infinity, hasHoles: true }
}

/** True for a missing directory too. */
export async function isEmptyFolder(folder: string): Promise<boolean> {
  if (!existsSync(folder)) return true
  const entries = await opendir(folder)
  try {
    return (await entries.read()) === null
  } finally {
    await entries.close()
  }
}
