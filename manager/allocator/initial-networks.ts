import type { IdSource } from '#base/id.js'
import type { NetworkId } from '#model/ids.js'
import { predefinedLabel, type Network } from '#model/network.js'
import { byDefault, encryptedOption } from '#model/networks/encrypted-option.js'
import type { WriteTx } from '../store/store.js'

/** The networks that every node has by itself, by name, with their drivers. */
const predefined: Readonly<Record<string, string>> = { bridge: 'bridge', host: 'host', none: 'null' }

/**
 * Creates objects for the networks that every node has by itself, unless they exist. Services refer to them by these,
 * as in Docker. Nothing is allocated on them.
 */
export function ensurePredefinedNetworks(tx: WriteTx, ids: IdSource): void {
  for (const [name, driver] of Object.entries(predefined)) {
    if (!tx.byName('network', name)) tx.create('network', predefinedNetwork(ids.objectId() as NetworkId, name, driver))
  }
}

function predefinedNetwork(id: NetworkId, name: string, driver: string): Omit<Network, 'meta'> {
  return {
    id,
    spec: {
      name,
      labels: { [predefinedLabel]: 'true' },
      driver: { name: driver, options: {} },
      ipv6Enabled: false,
      internal: false,
      attachable: false,
      ingress: false,
      scope: 'swarm',
      configFrom: '',
    },
    pendingDelete: false,
  }
}

/** The network for ports published in ingress mode, as a new cluster gets it. Its subnets come from the pools. */
export function defaultIngressNetwork(ids: IdSource): Omit<Network, 'meta'> {
  return {
    id: ids.objectId() as NetworkId,
    spec: {
      name: 'ingress',
      labels: {},
      driver: { name: 'overlay', options: { [encryptedOption]: byDefault } },
      ipv6Enabled: true,
      internal: false,
      attachable: false,
      ingress: true,
      scope: 'swarm',
      configFrom: '',
    },
    pendingDelete: false,
  }
}
