import { join } from 'node:path'
import type { Clock } from '#base/clock.js'
import type { IdSource } from '#base/id.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import type { Scope } from '#base/scope.js'
import type { EventLog } from '#engine/containers/view/events.js'
import type { StateDb } from '#engine/containers/state-db.js'
import type { ContentStore } from '#engine/image/content-store.js'
import { ImageStore } from '#engine/image/image-store.js'
import { Images } from '#engine/image/images.js'
import { ImageGate } from '#engine/image/image-gate.js'
import { ImageTrust } from '#engine/image/trust/image-trust.js'
import { ImageScans } from '#engine/scan/image-scans.js'
import { parseSeverity } from '#model/engine-api/image-scan.js'
import type { Severity } from '#model/engine-api/image-scan.js'
import { insecureByDefault } from '#registry/endpoints.js'
import { LayerMemory } from '#engine/image/registry/layer-memory.js'
import { Registries } from '#engine/image/registry/registries.js'
import type { FileThreads } from '#engine/file-threads/pool.js'
import { PluginStore } from '#engine/plugin/plugin-store.js'
import type { OverlaySnapshotter } from '#engine/snapshot/overlay.js'
import { Proxies } from '#registry/proxies.js'
import { proxySettings, type DaemonConfig } from './config.js'
import { registryCertificateFolders } from './registry-certificates.js'
import { readTrustPolicies } from './trust-policies.js'
import { version } from '#sys/version.js'

/** The images of this host: their store, the registries they come from, and the policies that admit them. */
interface ImageParts {
  imageStore: ImageStore
  pluginStore: PluginStore
  trust: ImageTrust
  scans: ImageScans
  images: Images
  gate: ImageGate
  registries: Registries
  proxies: ReturnType<typeof proxySettings>
}

interface ImagePartsDeps {
  config: DaemonConfig
  db: StateDb
  events: EventLog
  content: ContentStore
  snapshots: OverlaySnapshotter
  fileThreads: FileThreads
  usersOf: ConstructorParameters<typeof Images>[1]['usersOf']
  clock: Clock
  rng: Rng
  ids: IdSource
  log: Logger
}

export async function openImageParts(scope: Scope, deps: ImagePartsDeps): Promise<ImageParts> {
  const { config, db, events, content, snapshots, fileThreads, usersOf, clock, rng, ids, log } = deps
  const imageStore = new ImageStore(db, content, snapshots, clock, fileThreads)
  const pluginStore = new PluginStore(db)
  {
    using _plugins = imageStore.pin(pluginStore.contentKeys())
    // Remove the remains of an interrupted load or removal.
    await imageStore.collect()
  }
  imageStore.onEvent(({ action, id, attributes }) => events.publish('image', action, id, attributes))
  const proxies = proxySettings(config, process.env)
  const trust = new ImageTrust(
    { bucket: db.bucket('image-proofs'), clock, log: log.child({ part: 'signatures' }) },
    readTrustPolicies(config),
  )
  const scans = new ImageScans({
    store: imageStore,
    ids,
    clock,
    bucket: db.bucket('image-scans'),
    folder: join(config['data-root'], 'vulnerabilities'),
    ...scanSettings(config),
  })
  const images = new Images(imageStore, { usersOf }, new Proxies(proxies))
  const gate = new ImageGate({ store: imageStore, trust, scans, hasLimit: scanSettings(config).limit !== undefined })
  const registries = new Registries(
    {
      store: imageStore,
      memory: new LayerMemory(db.bucket('registry-layers')),
      allowedPulls: db.bucket('allowed-pulls'),
      clock,
      rng,
      trust,
    },
    {
      mirrors: config['registry-mirror'],
      insecure: [...insecureByDefault, ...config['insecure-registry']],
      certificates: registryCertificateFolders(config),
      downloadsAtOnce: config['max-concurrent-downloads'],
      uploadsAtOnce: config['max-concurrent-uploads'],
      downloadAttemptsMax: config['max-download-attempts'],
      // Some registries and their proxies tell engines from browsers by the first word.
      userAgent: `docker/compatible skep/${version}`,
      proxies,
    },
  )
  scope.use(registries)
  return { imageStore, pluginStore, trust, scans, images, gate, registries, proxies }
}

function scanSettings(config: DaemonConfig): { database?: string; limit?: Severity; allowUnchecked: boolean } {
  const [database = '', limit = ''] = [config['vulnerability-database'], config['vulnerability-limit']]
  return {
    allowUnchecked: config['vulnerability-allow-unchecked'],
    ...(database !== '' && { database }),
    ...(limit !== '' && { limit: parseSeverity(limit) }),
  }
}
