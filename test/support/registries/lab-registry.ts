import { readFileSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import type { LabHost } from '../../lab/lab-host.js'
import { eventually } from '../eventually.js'
import { htpasswd, makeCertificate, registryProgram } from './registry-process.js'

/** A real registry on a host of a lab. */
export interface LabRegistry {
  /** `10.0.0.1:5000` */
  address: string
  /** The bytes of blobs that it has sent, by its own log. */
  sentBytes(): number
  stop(): void
}

/** The data is in the directory `data`. Daemons need `--insecure-registry` for it, also with TLS. */
export async function startLabRegistry(
  host: LabHost,
  data: string,
  { tls = false, needsLogin = false } = {},
): Promise<LabRegistry> {
  const port = tls ? 5443 : 5000
  const address = `${host.ipv4}:${port}`
  const [config, log] = [`${data}-${port}.yml`, `${data}-${port}.log`]
  if (needsLogin) writeFileSync(`${data}.htpasswd`, htpasswd)
  // JSON is YAML.
  writeFileSync(
    config,
    JSON.stringify({
      version: '0.1',
      log: { level: 'error' },
      storage: { filesystem: { rootdirectory: data } },
      ...(needsLogin && { auth: { htpasswd: { realm: 'test', path: `${data}.htpasswd` } } }),
      http: { addr: address, secret: 'of a test', ...(tls && { tls: await makeCertificate(dirname(data)) }) },
    }),
  )
  const child = host.spawn(
    'sh',
    ['-c', 'exec "$0" serve "$1" >"$2"', registryProgram ?? 'docker-registry', config, log],
    {
      stdio: 'ignore',
    },
  )
  const stop = (): void => void child.kill('SIGKILL')
  // With TLS it answers plain HTTP with an error, which shows as well that it listens.
  await eventually('the registry answers', () => host.http(`http://${address}/v2/`)).catch((thrown: unknown) => {
    stop()
    throw thrown
  })
  const sentBytes = (): number =>
    [...readFileSync(log, 'utf8').matchAll(/"GET \S+\/blobs\/\S+ [^"]+" \d+ (\d+)/g)].reduce(
      (sum, [, bytes]) => sum + Number(bytes),
      0,
    )
  return { address, sentBytes, stop }
}
