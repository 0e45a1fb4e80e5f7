import { resolve } from 'node:path'
import { invalid } from '#base/errors.js'
import { parseHost } from '#client/host.js'
import type { Context } from '../../context.js'
import { configFolder, endpointOf, obtainEnvironmentKey } from '#client/config/contexts/endpoint.js'
import { ContextStore, defaultContextName, type StoredContext } from '#client/config/contexts/store.js'
import { csvFields } from '../../options/csv.js'

/** The contexts of the user who runs the command. */
export const storeOf = ({ globals, environment }: Context): ContextStore =>
  new ContextStore(configFolder(globals, environment))

/** The default context, which is not stored but taken from the environment. */
export function defaultRow({ globals, environment }: Context): StoredContext {
  const here = { ...globals, context: defaultContextName }
  return {
    name: defaultContextName,
    description: 'Current SKEP_HOST based configuration',
    host: endpointOf({ ...here, host: [] }, environment).host,
  }
}

/** Finds a context by name, including the default one. Throws `notFound`. */
export function contextOf(context: Context, name: string): StoredContext {
  return name === defaultContextName ? defaultRow(context) : storeOf(context).get(name)
}

type StoredEndpoint = Pick<StoredContext, 'host' | 'tls' | 'managers'>

/** Stores the key of `SKEP_KEY` or `SKEP_SWARM` for a new context. Undefined without those variables. */
export async function keepEnvironmentKey(context: Context, name: string): Promise<StoredEndpoint | undefined> {
  const key = await obtainEnvironmentKey(context.globals, context.environment)
  if (!key) return undefined
  const { managers, ...tls } = key
  return { host: `tcp://${managers[0]}`, managers, tls: storeOf(context).keepTls(name, tls) }
}

/** A user's context that only gets another TCP address keeps its key, of which there is no other copy. */
export function replaceEndpoint(before: StoredEndpoint, given: StoredEndpoint): StoredEndpoint {
  const keepsKey = before.managers && !given.tls && parseHost(given.host, true).kind === 'tcp'
  return keepsKey ? { ...before, host: given.host, managers: [] } : given
}

/** Parses an endpoint: `host=...,ca=...`, or `from=name`. Throws `invalid`. */
export function endpointFlag(text: string, context: Context): StoredEndpoint {
  let host: string | undefined
  const tls: NonNullable<StoredContext['tls']> = {}
  for (const { key, value = '' } of csvFields(text)) {
    if (key === 'host') host = value
    else if (key === 'ca' || key === 'cert' || key === 'key')
      tls[key] = resolve(value.replace(/^~(?=\/)/, context.environment['HOME'] ?? '~'))
    else if (key === 'skip-tls-verify') tls.skipVerify = value === 'true' || value === '1'
    else if (key === 'from') return contextOf(context, value)
    else throw invalid(`unable to set the endpoint: unrecognized config key: ${key}`)
  }
  if (host === undefined) throw invalid('unable to set the endpoint: host is missing')
  const hasTls = Object.keys(tls).length > 0
  // Refuse a malformed host now, not at the first use.
  parseHost(host, hasTls)
  return { host, ...(hasTls && { tls }) }
}
