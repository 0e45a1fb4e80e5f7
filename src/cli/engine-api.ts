import { invalid } from '#base/errors.js'
import { Client } from '#client/client.js'
import type { Endpoint } from '#client/config/contexts/endpoint.js'
import { createSharedSshDialer } from '#client/config/contexts/shared-ssh.js'
import { EngineApi } from '#client/engine.js'
import { findOwnName } from './own-name.js'

/** The API that a command talks to. `node` is the value of `--node`. */
export function createEngineApi(endpoint: Endpoint, node: string | undefined): EngineApi {
  const { host, tls, dial, managers, dialSsh = createSharedSshDialer() } = endpoint
  if (/^[^/]+@/.test(host)) throw invalid(`the host "${host}" has no scheme: write ssh://${host}`)
  const apiVersion = process.env['DOCKER_API_VERSION']
  return new EngineApi(
    new Client({
      host,
      dial,
      managers,
      dialSsh,
      reusesSessions: true,
      isCommand: true,
      name: findOwnName(process.env),
      ...(tls && { tls }),
      ...(apiVersion && { apiVersion }),
      ...(node !== undefined && { node }),
    }),
  )
}
