import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { snapshotFlags } from '#agent/data/backups/catalog/inventory.js'
import { catalogOpener, type CatalogDeps } from '#agent/data/backups/catalog/restic-catalog.js'
import { LockOwners } from '#agent/data/backups/lock-owners.js'
import { dataTagOf, manifestFile, manifestTag } from '#agent/data/backups/snapshots.js'
import { idSource } from '#base/id.js'
import type { BackupCatalog } from '#model/backups/backup-catalog.js'
import type { BackupPlace } from '#model/backups/backup-place.js'
import { systemClock } from '#sys/system-clock.js'
import { systemRng } from '#sys/system-rng.js'
import { MemoryKeyValue } from '../cluster/memory-key-value.js'
import { resticScript } from './backup-tools.js'
import { noonOf, samplePlace } from './catalog-contract.js'

/** A real catalog in a temporary directory. */
export class CatalogHost implements Disposable {
  readonly folder = mkdtempSync(join(tmpdir(), 'skep-catalog-'))
  readonly place = { ...samplePlace, repository: join(this.folder, 'repository') }
  readonly ids = idSource(systemRng)
  readonly deps: CatalogDeps = {
    checks: new MemoryKeyValue().bucket('checks'),
    lockOwners: new LockOwners(join(this.folder, 'owners'), { ids: this.ids, clock: systemClock }),
    rememberCredentials: () => Promise.resolve(),
    workFolder: join(this.folder, 'work'),
    cacheFolder: join(this.folder, 'cache'),
    environment: { PATH: `${this.folder}:${process.env['PATH']}` },
    clock: systemClock,
    ids: this.ids,
  }
  readonly openCatalog = catalogOpener(this.deps)

  constructor(private readonly program = execFileSync('which', ['restic'], { encoding: 'utf8' }).trim()) {
    this.beforeRestic('')
  }

  open(changed: Partial<BackupPlace> = {}): BackupCatalog {
    return this.openCatalog({ ...this.place, ...changed }, new AbortController().signal)
  }

  /** Runs a line of shell before each restic of the catalog. */
  beforeRestic(line: string): void {
    writeFileSync(join(this.folder, 'restic'), resticScript(this.program, line), { mode: 0o755 })
  }

  /** Runs restic with the password alone, as a worker can. */
  restic(args: readonly string[], cwd = this.folder): Buffer {
    const env = { RESTIC_REPOSITORY: this.place.repository, RESTIC_PASSWORD: 'correct horse', TZ: 'UTC' }
    return execFileSync(this.program, ['--no-cache', ...args], { env, cwd, input: '\n' })
  }

  listSnapshots(...flags: string[]): { id: string; tags: string[] }[] {
    return JSON.parse(this.restic(['snapshots', '--json', '--no-lock', ...flags]).toString())
  }

  /** Returns a new directory with these files. */
  writeTree(files: Record<string, string | Buffer>): string {
    const tree = mkdtempSync(join(this.folder, 'tree-'))
    for (const [path, content] of Object.entries(files)) {
      mkdirSync(dirname(join(tree, path)), { recursive: true })
      writeFileSync(join(tree, path), content)
    }
    return tree
  }

  /** Saves the two snapshots of a node's backup, and returns the id of the one with the data. */
  saveData(tree: string, { tag = 'stack=shop', clusterId = 'one', day = 0 } = {}): string {
    const run = `run=${this.ids.hexId()}`
    const time = new Date(noonOf(day)).toISOString().slice(0, 19).replace('T', ' ')
    const command = ['backup', '--quiet', '--time', time, ...snapshotFlags(clusterId, [run, tag])]
    this.restic([...command, '.'], tree)
    const id = this.listSnapshots('--tag', run)[0]?.id ?? ''
    this.restic([...command, '--tag', `${manifestTag},${dataTagOf(id)}`, '--stdin', '--stdin-filename', manifestFile])
    return id
  }

  [Symbol.dispose](): void {
    rmSync(this.folder, { recursive: true, force: true })
  }
}
