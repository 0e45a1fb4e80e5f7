import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { execOk } from '#sys/exec.js'

const root = fileURLToPath(new URL('../../..', import.meta.url))
const commits = {
  '0.1.0': 'cdadb80',
  '0.2.0': '617226f',
  '0.3.0': 'fde0e19',
  '0.4.0': '940392e',
  '0.5.0': 'dc981da',
  '0.6.0': '0ad3618',
} as const
export type EarlierRelease = keyof typeof commits
export const earlierReleases = Object.keys(commits)

export const isEarlierRelease = (name: string | undefined): name is EarlierRelease =>
  name !== undefined && Object.hasOwn(commits, name)

/** False in a shallow clone and in an unpacked archive of the source. */
export const isInHistory = (release: EarlierRelease): boolean =>
  spawnSync('git', ['-C', root, 'cat-file', '-e', `${commits[release]}^{commit}`]).status === 0

/** The command of an earlier release's skepd. The first call builds it from the git history into `.cache`. */
export const earlierDaemon = (release: EarlierRelease): Promise<string[]> => earlierProgram(release, 'skepd')

/** The command line of an earlier release, built as its daemon is. */
export const earlierCommand = (release: EarlierRelease): Promise<string[]> => earlierProgram(release, 'skep')

async function earlierProgram(release: EarlierRelease, name: string): Promise<string[]> {
  const programs = join(root, '.cache', `skep-${release}`)
  if (!existsSync(programs)) await build(release, { packages: '--omit=dev', keep: 'dist', target: programs })
  return [process.execPath, join(programs, name)]
}

/** The directory of an earlier release's built source, with the packages of its tests. The first call makes it. */
export async function earlierSource(release: EarlierRelease): Promise<string> {
  const source = join(root, '.cache', `skep-${release}-source`)
  if (!existsSync(source)) await build(release, { packages: '--include=dev', keep: '.', target: source })
  return source
}

async function build(release: EarlierRelease, how: { packages: string; keep: string; target: string }): Promise<void> {
  const commit = commits[release]
  mkdirSync(join(root, '.cache'), { recursive: true })
  const source = mkdtempSync(`${how.target}-unfinished-`)
  try {
    await execOk('git', ['-C', root, 'archive', '-o', join(source, 'source.tar'), commit]).catch((cause: unknown) => {
      throw new Error(`this clone lacks commit ${commit}: get its history with "git fetch --unshallow"`, { cause })
    })
    const steps = [
      'cd "$0"',
      'tar -xf source.tar',
      `npm ci ${how.packages} --ignore-scripts --prefer-offline --no-fund --no-audit`,
      'node scripts/build.mjs',
    ]
    await execOk('sh', ['-c', steps.join(' && '), source])
    // A test in another process may have built it meanwhile.
    if (!existsSync(how.target)) renameSync(join(source, how.keep), how.target)
  } finally {
    rmSync(source, { recursive: true, force: true })
  }
}
