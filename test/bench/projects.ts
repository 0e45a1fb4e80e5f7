import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join, resolve } from 'node:path'
import { repetitions, type Bench, type BenchContext } from './bench.js'
import { withCommandTimes } from './command-times.js'
import { timedDocker } from './measured-engine.js'
import type { Figure } from './report.js'
import { measureBuilds } from './timed-builds.js'

const usualRounds = 3

/** The projects to build: folders with a Dockerfile, and archives with the images that they are based on. */
export interface Projects {
  /** `FOLDER`, or `FOLDER:FILE` with a file in it that changes between builds. By default, a new file does. */
  folders: readonly string[]
  images: readonly string[]
}

/**
 * Builds of real projects, by `skep build` and by Docker with BuildKit: without the cache, after a change of one file,
 * and without a change. The hosts have no network, so the images must contain what the builds need.
 */
export const benchProjects =
  ({ folders, images }: Projects): Bench =>
  async (context) => {
    if (folders.length === 0) return []
    const { engines } = context
    const figures: Figure[] = []
    try {
      for (const engine of engines) {
        await engine.start()
        for (const archive of images) await timedDocker(engine, ['load', '-i', resolve(archive)])
      }
      for (const project of folders) figures.push(...(await measure(context, project)))
    } finally {
      for (const engine of engines) await engine.stop()
    }
    return figures
  }

async function measure(context: BenchContext, project: string): Promise<Figure[]> {
  const [source = '', changed = 'bench-change'] = project.split(':')
  const folder = mkdtempSync(join(tmpdir(), 'skep-bench-context-'))
  const addLine = (): void => writeFileSync(join(folder, changed), '\n', { flag: 'a' })
  try {
    cpSync(source, folder, { recursive: true, verbatimSymlinks: true })
    const dockerfile = join(folder, 'Dockerfile')
    writeFileSync(dockerfile, withCommandTimes(readFileSync(dockerfile, 'utf8')))
    return await measureBuilds(context, {
      bench: 'projects',
      subject: basename(resolve(source)),
      folder,
      rounds: repetitions(context, usualRounds),
      states: [
        { name: 'without the cache', flags: ['--no-cache'] },
        { name: 'after a change', prepare: addLine },
        { name: 'without a change' },
      ],
    })
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}
