import { findLoginError, LoginError } from '#client/config/contexts/login-error.js'
import { hostText, parseHost } from '#client/host.js'
import type { Node } from '#model/engine-api/swarm.js'
import type { Context } from '../context.js'
import { errorText } from '../errors.js'
import { InterruptedError } from '../prompt.js'
import { logInToEach, type Faults } from './faults.js'
import { RemoteHost } from './remote-host.js'

/** The node label with the address by which the node was added. */
export const sshLabel = 'skep.ssh'

/** A node, and a login as root on its host. */
export interface NodeHost {
  id: string
  name: string
  /** As it was at the login. */
  node: Node
  host: RemoteHost
}

export const nameOf = (node: Node): string => node.Description?.Hostname ?? node.ID ?? ''

/** Logs in to the hosts of the nodes. A node whose host cannot be reached as root is left out, and becomes a fault. */
export async function reachNodes(context: Context, nodes: readonly Node[], faults: Faults): Promise<NodeHost[]> {
  const connectedId = (await context.api.system.info()).Swarm?.NodeID
  return logInToEach(context, nodes, (node) =>
    faults.attempt(nameOf(node), () => reachNode(context, node, connectedId)),
  )
}

/**
 * The ssh addresses to try for a node: the context's, if it leads to this node, and the node's label. A node without
 * the label is tried by its name and its IP address, with the context's user and port.
 */
export function listAddresses(node: Node, contextHost: string, connectedId: string | undefined): string[] {
  const parsed = parseHost(contextHost, false)
  const login = parsed.kind === 'ssh' ? parsed : undefined
  const label = node.Spec?.Labels?.[sshLabel]
  const guesses = [node.Description?.Hostname ?? '', node.Status?.Addr ?? '']
    // A node chooses its own name, and ssh may hand it to the shell of a ProxyCommand.
    .filter((hostname) => /^\w[\w.:-]*$/.test(hostname))
    .map((hostname) => hostText({ kind: 'ssh', user: login?.user, hostname, port: login?.port, path: undefined }))
  return [...new Set([...(login && node.ID === connectedId ? [contextHost] : []), ...(label ? [label] : guesses)])]
}

/** Logs in to a node's host. `connectedId` is the node that the context leads to. Throws `LoginError`. */
export async function reachNode(context: Context, node: Node, connectedId: string | undefined): Promise<NodeHost> {
  const { ID: id = '' } = node
  const failures: string[] = []
  let isRefused = false
  for (const url of listAddresses(node, context.host, connectedId)) {
    try {
      const host = new RemoteHost(context, url)
      await host.checkLogin()
      // A name or a private address may lead to another machine from here.
      if ((await host.api.system.info()).Swarm?.NodeID === id) return { id, name: nameOf(node), node, host }
      failures.push(`${url}: this host is not the node`)
    } catch (thrown) {
      if (thrown instanceof InterruptedError) throw thrown
      failures.push(`${url}: ${errorText(thrown)}`)
      if (findLoginError(thrown)?.isRefused) isRefused = true
    }
  }
  const remedy = `If it has another address, run "skep node update --label-add ${sshLabel}=ssh://USER@HOST ${id}".`
  throw new LoginError(['cannot reach it as root', ...failures, remedy].join('\n'), isRefused)
}
