/* The steps by which a network that runs becomes encrypted: see `changeoverOption`. */
import { isHttpNetwork } from '#model/http/http-network.js'
import { httpRoutesOf } from '#model/http/http-route.js'
import type { Network } from '#model/network.js'
import {
  byDefault,
  changeoverOf,
  changeoverOption,
  describeChangeover,
  encryptedOption,
  isEncrypted,
  leavesEncryptionOpen,
  presentOptionsOf,
  withEncryption,
} from '#model/networks/encrypted-option.js'
import { NodeState } from '#model/node.js'
import { PublishMode, type ServiceSpec } from '#model/service.js'
import { isPlaced, isWanted } from '#model/task.js'
import { httpNetwork } from '../../http/rules/http-network.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

/** `value` is the one for the option in its spec. */
export function withChangeover(network: Network, value: string): Network {
  const { driverState: state } = network
  const options = { ...state?.options, [encryptedOption]: 'false', [changeoverOption]: 'accept' }
  return { ...network, spec: withEncryption(network.spec, value), ...(state && { driverState: { ...state, options } }) }
}

/** Notes that a network whose nodes all send plain packets stays so. */
export function withOptOut(network: Network, value: string): Network {
  const { driverState: state } = network
  const { [changeoverOption]: _, ...options } = state?.options ?? {}
  return { ...network, spec: withEncryption(network.spec, value), ...(state && { driverState: { ...state, options } }) }
}

/** Begins it for the service's plain networks that have never opted out. Those of published ports and routes count too. */
export function encryptNetworksOf(tx: WriteTx, { task, endpoint, labels }: ServiceSpec): void {
  const ingress = tx.ingressNetwork()
  const isPublished = endpoint?.ports.some(({ publishMode }) => publishMode === PublishMode.ingress)
  const used = [...task.networks.map(({ target }) => tx.get('network', target)), isPublished ? ingress : undefined]
  const due = used.filter((network) => network && leavesEncryptionOpen(network.spec))
  // No user has a say in the network of the proxies, so it follows the ingress network.
  const http = httpNetwork(tx)
  const hasOptedOut = ingress && !leavesEncryptionOpen(ingress.spec) && !isEncrypted(ingress.spec.driver.options)
  if (http && !isEncrypted(http.spec.driver.options) && !hasOptedOut && httpRoutesOf(labels).length > 0) due.push(http)
  for (const network of due) if (network) tx.update('network', withChangeover(network, byDefault))
}

/** The network after its next step. Undefined if it has none to take, or a node has yet to follow. */
export function findNextStep(tx: ReadTx, network: Network): Network | undefined {
  const { id, spec, driverState: state } = network
  const step = changeoverOf(presentOptionsOf(network))
  if (!state || step === undefined) return undefined
  // A node that is down may still run its tasks. Each other node has a port on the networks of published ports and routes.
  const users = new Set<string>(
    tx.tasksUsing('network', id).flatMap((task) => (isPlaced(task) && isWanted(task) ? task.nodeId : [])),
  )
  const hasFollowed = tx.list('node').every(({ id: nodeId, status, description, httpAddress }) => {
    const hasPort = spec.ingress || (isHttpNetwork(spec) && httpAddress !== undefined)
    const isOnIt = users.has(nodeId) || (hasPort && status.state !== NodeState.down && description !== undefined)
    return !isOnIt || description?.changeovers?.steps.includes(describeChangeover(id, step))
  })
  if (!hasFollowed) return undefined
  const { [changeoverOption]: _, ...others } = state.options
  const options =
    step === 'accept'
      ? { ...others, [changeoverOption]: 'send' }
      : { ...others, [encryptedOption]: spec.driver.options[encryptedOption] ?? byDefault }
  return { ...network, driverState: { ...state, options } }
}
