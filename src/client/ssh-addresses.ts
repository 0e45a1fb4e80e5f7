import type { Node } from '#model/engine-api/swarm.js'
import { hostText, parseHost } from './host.js'

/** The node label with the address by which the node was added. */
export const sshLabel = 'skep.ssh'

/** A node chooses its own name, any admin its label, and ssh may hand both to the shell of a ProxyCommand. */
const plainAddress = /^ssh:\/\/(?:\w[\w.-]*@)?(?:\w[\w.-]*|\[[\da-f:.]+\])(?::\d{1,5})?(?:\/[\w./-]*)?$/i
const addressLengthMax = 512

/** Whether neither ssh nor a shell would read anything but an address in it. */
export const isPlainAddress = (address: string): boolean =>
  address.length <= addressLengthMax && plainAddress.test(address)

/**
 * The ssh addresses to try for a node: the context's, if it leads to this node, and the node's label. A node without
 * a valid label is tried by its name and its IP address, with the context's user and port.
 */
export function listAddresses(node: Node, contextHost: string, connectedId: string | undefined): string[] {
  const parsed = parseHost(contextHost, false)
  const login = parsed.kind === 'ssh' ? parsed : undefined
  const label = node.Spec?.Labels?.[sshLabel] ?? ''
  const bare = { kind: 'ssh', user: undefined, port: undefined, path: undefined } as const
  const guesses = [node.Description?.Hostname ?? '', node.Status?.Addr ?? '']
    .filter((hostname) => !/[@/]/.test(hostname) && isPlainAddress(hostText({ ...bare, hostname })))
    .map((hostname) => hostText({ ...bare, user: login?.user, hostname, port: login?.port }))
  const own = login && node.ID === connectedId ? [contextHost] : []
  return [...new Set([...own, ...(isPlainAddress(label) ? [label] : guesses)])]
}
