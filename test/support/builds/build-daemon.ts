import { join } from 'node:path'
import { Worker } from 'node:worker_threads'
import { Builder } from '#engine/build/builder.js'
import type { Engine } from '#engine/containers/engine.js'
import { FileThreads } from '#engine/file-threads/pool.js'
import { fileThreadOptions } from '#engine/file-threads/program.js'
import { idSource } from '#base/id.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import type { Scope } from '#base/scope.js'
import { BuildKitServer } from '#buildkit/server.js'
import { buildBackend, buildKitBackend } from '#daemon/backends/build.js'
import { systemClock } from '#sys/system-clock.js'
import { FakeDaemon, fakeDeps } from '../api/fake-backends.js'
import { MemoryKeyValue } from '../cluster/memory-key-value.js'
import { RegistryHost } from '../registries/registry-host.js'
import { threadScriptOf } from '../typescript-loader.js'

const program = new URL('../../../agent/engine/file-threads/program.ts', import.meta.url).href
const loader = threadScriptOf(program)

/**
 * A daemon that builds with a real image store, and with `engine` in place of containers, which builds without commands
 * do not need. Ends with the scope.
 */
export async function startBuildDaemon(
  scope: Scope,
  engine: object = { usersOf: () => [] },
): Promise<{ host: RegistryHost; daemon: FakeDaemon; builder: Builder }> {
  const host = scope.use(await RegistryHost.open(systemClock))
  const ids = idSource(seededRng(3))
  const db = new MemoryKeyValue()
  const start = (): Worker => new Worker(loader, { ...fileThreadOptions(program), eval: true })
  const builder = scope.use(
    await Builder.open({
      engine: engine as Engine,
      store: host.store,
      gate: host.gate,
      files: scope.use(new FileThreads(systemClock, start)),
      proxies: { httpProxy: '', httpsProxy: '', noProxy: '' },
      ids,
      clock: systemClock,
      db,
      folder: join(host.root, 'builds'),
      cacheFolder: join(host.root, 'cache'),
      stagesAtOnce: 2,
      gc: { enabled: false, limits: {} },
      log: nullLogger,
    }),
  )
  const backend = { ...buildKitBackend(builder, host.images, host.registries), hostGateways: () => [] }
  const server = scope.use(
    new BuildKitServer({
      backend,
      clock: systemClock,
      ids,
      db,
      log: nullLogger,
      version: '0.1.0',
      admit: async () => undefined,
    }),
  )
  const build = buildBackend(builder, host.registries, server, host.images, backend, systemClock, ids)
  const daemon = scope.use(await FakeDaemon.start({ ...fakeDeps(), build: build as never }))
  return { host, daemon, builder }
}
