import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { repetitions, type Bench } from './bench.js'
import { measureBuilds } from './timed-builds.js'

const usualFiles = 20_000
const filesInFolder = 400
const fileBytes = 300
const usualRounds = 5

/** A build that copies very many small files, by `skep build` and by Docker with BuildKit. */
export const benchCopy: Bench = async (context) => {
  const { engines } = context
  const files = Math.max(filesInFolder, Math.round(usualFiles * Math.min(1, context.scale * 2)))
  const folder = mkdtempSync(join(tmpdir(), 'skep-bench-context-'))
  try {
    for (const engine of engines) await engine.start()
    return await measureBuilds(context, {
      bench: 'copy',
      subject: `COPY of ${files} files`,
      folder,
      rounds: repetitions(context, usualRounds),
      states: [
        { name: 'all new', prepare: (round) => writeContext(folder, files, round) },
        { name: 'unchanged, without the cache', flags: ['--no-cache'] },
        { name: 'cached' },
      ],
    })
  } finally {
    for (const engine of engines) await engine.stop()
    rmSync(folder, { recursive: true, force: true })
  }
}

/** Each round has other content in all files. */
function writeContext(folder: string, files: number, round: number): void {
  for (let n = 0; n < files; n++) {
    const inside = join(folder, 'tree', `d${Math.floor(n / filesInFolder)}`)
    if (n % filesInFolder === 0) mkdirSync(inside, { recursive: true })
    writeFileSync(join(inside, `file-${n}`), `${round * files + n} `.repeat(Math.ceil(fileBytes / 6)))
  }
  writeFileSync(join(folder, 'Dockerfile'), 'FROM busybox\nCOPY tree /tree\n')
}
