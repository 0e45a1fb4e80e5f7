import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { execOk } from '#sys/exec.js'

const root = fileURLToPath(new URL('../..', import.meta.url))
const commits = { '0.1.0': 'cdadb80' } as const

/** The command of an earlier release's skepd. The first call builds it from the git history into `.cache`. */
export async function earlierDaemon(release: keyof typeof commits): Promise<string[]> {
  const programs = join(root, '.cache', `skep-${release}`)
  if (!existsSync(programs)) await build(commits[release], programs)
  return [process.execPath, join(programs, 'skepd')]
}

async function build(commit: string, programs: string): Promise<void> {
  mkdirSync(join(root, '.cache'), { recursive: true })
  const source = mkdtempSync(`${programs}-source-`)
  try {
    await execOk('git', ['-C', root, 'archive', '-o', join(source, 'source.tar'), commit]).catch((cause: unknown) => {
      throw new Error(`this clone lacks commit ${commit}: get its history with "git fetch --unshallow"`, { cause })
    })
    const steps = [
      'cd "$0"',
      'tar -xf source.tar',
      'npm ci --omit=dev --ignore-scripts --prefer-offline --no-fund --no-audit',
      'node scripts/build.mjs',
    ]
    await execOk('sh', ['-c', steps.join(' && '), source])
    renameSync(join(source, 'dist'), programs)
  } finally {
    rmSync(source, { recursive: true, force: true })
  }
}
