import { notFound, StatusError } from '#base/errors.js'
import { asSentence } from '#base/sentence.js'
import { shortId } from '#base/short-id.js'
import type { BackupCatalog, CatalogListing } from '#model/backups/backup-catalog.js'
import { chooseStackBackup } from '#model/backups/backup-choice.js'
import { describeContents, fileTypeHeader, listBackupsAsJson, type BackupList } from '#model/backups/backup-contents.js'
import type { BackupPlace } from '#model/backups/backup-place.js'
import { findSavedPath, type SavedPath } from '#model/backups/saved-mounts.js'
import type { StackDescription } from '#model/backups/stack-backup.js'
import { describeUnreadable, listReadable } from '#model/backups/unreadable-records.js'
import type { MountSpec } from '#model/containers/container-spec.js'
import type { ApiDeps } from '../backends.js'
import type { Exchange } from '../exchange.js'
import type { Handler, Route } from '../route.js'
import { listSavedFiles, openSavedArchive } from './saved-files.js'
import { readSentPlace } from './sent-place.js'

/** Each method throws on a node that is no manager. */
export interface BackupContentsBackend {
  /** Throws `notFound` unless backups are set up. */
  findPlace(): Promise<BackupPlace>
  listStacks(): string[]
  /** The ids of restic's snapshots with data that a volume has lost since. */
  listSnapshotsBeforeLosses(): string[]
  /** Throws `forbidden` with the grants that the stack lacks today to mount this for reading. */
  checkMayRead(stack: string, service: string, mount: MountSpec): void
}

type Deps = Pick<ApiDeps, 'backupContents' | 'openCatalog' | 'clock'>
type CatalogHandler = (deps: Deps, exchange: Exchange, catalog: BackupCatalog) => Promise<void>

/** Each request runs a restic, which holds the repository's index in memory. Admins have no limit. */
const requestsPerUserMax = 4

/** The routes that read backups. The called manager opens the repository itself, so they work without a leader. */
export function backupContentsRoutes(deps: Deps): Route[] {
  const running = new Set<Exchange>()
  const withCatalog =
    (handle: CatalogHandler): Handler =>
    async (exchange) => {
      const place = readSentPlace(exchange) ?? (await deps.backupContents.findPlace())
      const { scope } = exchange
      if (scope && [...running].filter((other) => other.scope?.user === scope.user).length >= requestsPerUserMax)
        throw new StatusError(
          'exhausted',
          `user ${scope.user} already reads ${requestsPerUserMax} backups: wait for one of them`,
        )
      running.add(exchange)
      try {
        await handle(deps, exchange, deps.openCatalog(place, exchange.signal))
      } finally {
        running.delete(exchange)
      }
    }
  return [
    { method: 'GET', path: '/skep/v1/backups', handle: withCatalog(listBackups) },
    { method: 'GET', path: '/skep/v1/stacks/:name/backup/contents', handle: withCatalog(showContents) },
    { method: 'GET', path: '/skep/v1/stacks/:name/backup/files', handle: withCatalog(listFiles) },
    { method: 'GET', path: '/skep/v1/stacks/:name/backup/archive', handle: withCatalog(sendArchive) },
  ]
}

function listAll(exchange: Exchange, catalog: BackupCatalog): Promise<CatalogListing> {
  const sent = readSentPlace(exchange)
  return sent ? listReadable(catalog, sent) : catalog.list()
}

const listBackups: CatalogHandler = async ({ backupContents }, exchange, catalog) => {
  const isShown = (stack: string): boolean => exchange.scope?.seesStack(stack || undefined) ?? true
  const listing = await listAll(exchange, catalog)
  const warnings = describeUnreadable(listing).map(asSentence)
  const backups = listBackupsAsJson(listing).filter(({ Stack }) => isShown(Stack))
  const saved = new Set(backups.map(({ Stack }) => Stack))
  const present = readSentPlace(exchange) ? [] : backupContents.listStacks().filter(isShown)
  const snapshotIds = readSentPlace(exchange) ? [] : backupContents.listSnapshotsBeforeLosses()
  const beforeLoss = snapshotIds.length > 0 ? await catalog.listBackupsWith(snapshotIds) : []
  exchange.json(200, {
    Backups: backups.map((one) => (beforeLoss.includes(one.ID) ? { ...one, BeforeLoss: true } : one)),
    StacksWithout: present.filter((stack) => !saved.has(stack)),
    ...(warnings.length > 0 && { Warnings: warnings }),
  } satisfies BackupList)
}

const showContents: CatalogHandler = async (deps, exchange, catalog) => {
  const { id, description } = await readChosen(deps, exchange, catalog)
  exchange.json(200, describeContents(id, description))
}

const listFiles: CatalogHandler = async (deps, exchange, catalog) => {
  exchange.json(200, await listSavedFiles(catalog, await findAllowedPath(deps, exchange, catalog)))
}

const sendArchive: CatalogHandler = async (deps, exchange, catalog) => {
  const { type, archive } = await openSavedArchive(catalog, await findAllowedPath(deps, exchange, catalog))
  try {
    for await (const chunk of archive) {
      if (exchange.open) exchange.startStream('application/x-tar', { [fileTypeHeader]: type })
      if (chunk.length > 0) await exchange.write(chunk)
    }
  } catch (thrown) {
    // An answer that ended normally would pass for a complete archive.
    if (!exchange.open) exchange.abortResponse()
    throw thrown
  }
  exchange.end()
}

async function readChosen(
  { clock }: Deps,
  exchange: Exchange,
  catalog: BackupCatalog,
): Promise<{ id: string; description: StackDescription }> {
  const [stack, at = ''] = [exchange.param('name'), exchange.query.text('at')]
  const id = /^[0-9a-f]{64}$/.test(at)
    ? at
    : chooseStackBackup(await listAll(exchange, catalog), stack, at, clock.nowMs()).id
  const description = await catalog.readStack(id)
  if (description.stack !== stack)
    throw notFound(`stack ${stack} has no backup ${shortId(id)}. See "skep backup ls ${stack}"`)
  return { id, description }
}

async function findAllowedPath(deps: Deps, exchange: Exchange, catalog: BackupCatalog): Promise<SavedPath> {
  const { description } = await readChosen(deps, exchange, catalog)
  const saved = findSavedPath(description, exchange.query.text('service') ?? '', exchange.query.text('path') ?? '')
  if (exchange.scope)
    for (const one of [saved.outer ?? [], saved.inner].flat())
      deps.backupContents.checkMayRead(description.stack, one.service, one.mount)
  return saved
}
