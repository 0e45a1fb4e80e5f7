import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { PatchedFiles } from '#agent/data/backups/patched-files.js'
import { downloadSnapshot } from '#agent/data/backups/download.js'
import { LockOwners } from '#agent/data/backups/lock-owners.js'
import { readManifestOf } from '#agent/data/backups/manifest.js'
import { ResticRepository } from '#agent/data/backups/repository.js'
import { idSource } from '#base/id.js'
import { systemClock } from '#sys/system-clock.js'
import { systemRng } from '#sys/system-rng.js'
import { readBlocks } from '../manual/console-page.js'
import { createCheapRepository } from './backup-tools.js'
import { describeTree, runShell } from './tree-facts.js'

const call = { signal: new AbortController().signal }
const page = join(import.meta.dirname, '../../../docs/reference/backups.md')

/** The manual's commands that restore the data of this snapshot into `restored`, without skep. */
export function readRestoreRecipe(snapshotId: string): string {
  const block = readBlocks(readFileSync(page, 'utf8')).find(({ text }) => text.includes('restic restore'))
  return (block ?? assert.fail('the manual has no recipe')).text.replace('4e5d5487', snapshotId.slice(0, 8))
}

/** As `describeTree`. The oldest restic fills holes. */
export function describeRestorable(top: string): string {
  const facts = describeTree(top).replace(/^has holes:.*\n/gm, '')
  // restic restores each name of a symbolic link as a link of its own.
  const links = new Set(facts.match(/^.*(?= l 777 )/gm))
  return facts.replace(/^(.*) \d+( \d+ \d+:\d+)$/gm, (line, path: string, rest: string) =>
    links.has(path) ? `${path} 1${rest}` : line,
  )
}

/** What restic's archives keep of a directory. */
export const describeArchivable = (top: string): string =>
  runShell(
    top,
    `export LC_ALL=C
     find . -mindepth 1 \\( -type f -o -type d -o -type l \\) -printf '%p %y %m %U:%G %l\\n' | sort
     find . -type f -exec cksum {} + | sort`,
  )

/** A repository in `FOLDER/repository`, and all the ways to read a node's backup from it. They write into that folder. */
export class SavedBackups {
  readonly access: { repository: string; credentials: string }

  constructor(
    private readonly folder: string,
    private readonly restic = execFileSync('which', ['restic'], { encoding: 'utf8' }).trim(),
  ) {
    this.access = { repository: join(folder, 'repository'), credentials: 'RESTIC_PASSWORD=secret' }
  }

  async create(): Promise<this> {
    await createCheapRepository(this.access.repository, { password: 'secret' })
    return this
  }

  get environment(): NodeJS.ProcessEnv {
    return { PATH: `${dirname(this.restic)}:${process.env['PATH']}` }
  }

  /** Runs a script that has restic and the repository. */
  run(script: string): string {
    const { PATH: path } = this.environment
    const variables = `PATH='${path}' RESTIC_PASSWORD=secret RESTIC_REPOSITORY=repository RESTIC_CACHE_DIR=own-cache`
    return runShell(this.folder, `export ${variables}\n${script}`)
  }

  /** Returns the directory that has the sources. */
  async restore(snapshotId: string): Promise<string> {
    const [repository, target] = [await this.open(), this.emptyFolder('restored')]
    const { volumes, chain } = await readManifestOf(repository, snapshotId)
    await downloadSnapshot({ repository, snapshotId, volumes, chain }, target, 'live', call)
    return target
  }

  restoreByManual(snapshotId: string): string {
    const target = this.emptyFolder('restored')
    this.run(readRestoreRecipe(snapshotId))
    return target
  }

  async openFiles(snapshotId: string): Promise<PatchedFiles> {
    return new PatchedFiles(await this.open(), snapshotId, this.folder)
  }

  /** Unpacks a directory as `backup cp` would get it. */
  async unpack(snapshotId: string, path: string): Promise<string> {
    const target = this.emptyFolder('unpacked')
    const input = await buffer((await this.openFiles(snapshotId)).read(path))
    mkdirSync(join(target, path), { recursive: true })
    execFileSync('tar', ['-x', '--numeric-owner', '--warning=none', '-C', target], { input })
    return join(target, path)
  }

  private emptyFolder(name: string): string {
    const path = join(this.folder, name)
    rmSync(path, { recursive: true, force: true })
    mkdirSync(path)
    return path
  }

  private open(): Promise<ResticRepository> {
    const { folder, environment } = this
    const given = { ids: idSource(systemRng), clock: systemClock }
    const lockOwners = new LockOwners(join(folder, 'own-locks'), given)
    const folders = { workFolder: join(folder, 'own-work'), cacheFolder: join(folder, 'own-cache') }
    return ResticRepository.prepare(
      { ...folders, ...given, lockOwners, rememberCredentials: () => Promise.resolve(), environment },
      { ...this.access, ...call },
    )
  }
}
