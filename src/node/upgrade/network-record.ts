import type { Sandbox } from '#engine/network/endpoint.js'
import type { Stored } from '#model/upgrade/converter.js'

/**
 * 0.5.0 and 0.6.0 store the ports of a container with a private one in `whole`, where 0.4.0 would not open them to all.
 * They also read a record without it correctly, private ports included. `bindings` came with a container's first port.
 */
type StoredSandbox = Stored<Sandbox, 'bindings'> & { whole?: Pick<Sandbox, 'published' | 'bindings'> }

/** Converts a record of the bucket `networks` as it is read, because 0.6.0 writes these shapes after the pass too. */
export function upgradeNetworkRecord(key: string, record: unknown): unknown {
  return key.startsWith('sandbox/') ? upgradeSandbox(record as StoredSandbox) : record
}

function upgradeSandbox(stored: StoredSandbox): Sandbox {
  if (stored.bindings && !stored.whole) return stored as Sandbox
  const { whole, ...sandbox } = stored
  const bindings =
    sandbox.bindings ??
    sandbox.published.map(({ hostPort, endpointId: _, ...port }) => ({ ...port, hostPort: `${hostPort}` }))
  return { ...sandbox, bindings, ...whole }
}
