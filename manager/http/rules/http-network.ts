import { httpNetworkName, isHttpNetwork } from '#model/http/http-network.js'
import type { Network } from '#model/network.js'
import type { ReadTx } from '../../store/store.js'

/** The network of the HTTP proxies. */
export function httpNetwork(tx: ReadTx): Network | undefined {
  const network = tx.byName('network', httpNetworkName)
  return network && isHttpNetwork(network.spec) ? network : undefined
}
