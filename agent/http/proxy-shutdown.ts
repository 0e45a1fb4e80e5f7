import type { Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import { proxyDirectoryOf } from './proxy-directory.js'
import { ProxyProcess } from './proxy-process.js'

/**
 * Ends the proxy at the shutdown of the host, which could not unmount its directory otherwise. Its ports close first,
 * so that clients turn to other nodes, and open requests go on during `stopContainers`. A failure of the proxy is only
 * logged, because the containers have to stop in any case.
 */
export async function stopProxyWithHost(
  { execRoot, clock, log }: { execRoot: string; clock: Clock; log: Logger },
  stopContainers: () => Promise<void>,
): Promise<void> {
  const warn = (err: unknown): void => log.warn('cannot stop the HTTP proxy', { err })
  let proxy: ProxyProcess | undefined
  try {
    proxy = new ProxyProcess({
      directory: proxyDirectoryOf(execRoot),
      clock,
      // Only a start uses these three.
      environment: {},
      onProcess: () => Promise.resolve(),
      onHost: (act) => act(),
    })
    proxy.stop()
  } catch (thrown) {
    warn(thrown)
  }
  await stopContainers().finally(() => proxy?.remove().catch(warn))
}
