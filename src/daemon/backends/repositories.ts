import { join } from 'node:path'
import type { BackupJobTable } from '#agent/data/backups/backup-job-table.js'
import { loadImages, saveImages, type ImageJobDeps } from '#agent/data/backups/catalog/image-jobs.js'
import type { CatalogDeps } from '#agent/data/backups/catalog/restic-catalog.js'
import { LockOwners } from '#agent/data/backups/lock-owners.js'
import type { Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import type { SwarmNode } from '#node/swarm-node.js'
import { proxySettings, type DaemonConfig } from '../config.js'
import type { HostParts } from '../host-parts.js'

/** All that run restic in a daemon must share one result, or they would take each other's locks for dead ones. */
export function createResticDeps(parts: HostParts, config: DaemonConfig, ids: IdSource, clock: Clock): CatalogDeps {
  return {
    checks: parts.db.bucket('backup-checks'),
    lockOwners: new LockOwners(join(config['data-root'], 'backup-cache/lock-owners'), { ids, clock }),
    rememberCredentials: (credentials) => parts.images.store.keyGuard.remember(credentials),
    workFolder: join(config['exec-root'], 'backup'),
    cacheFolder: join(config['data-root'], 'backup-cache'),
    environment: process.env,
    proxies: proxySettings(config, process.env),
    cgroup: parts.backupGroup,
    clock,
    ids,
  }
}

export function serveImageJobs(jobs: BackupJobTable, deps: ImageJobDeps, swarm: SwarmNode): void {
  jobs.set('saveImages', async (order, call) => {
    const clusterId = swarm.membership?.identity.clusterId
    if (clusterId === undefined) throw unavailable('this node has not rejoined its swarm yet')
    await saveImages(deps, clusterId, order, call)
    return {}
  })
  jobs.set('loadImages', async (order, call) => {
    await loadImages(deps, order, call)
    return {}
  })
}
