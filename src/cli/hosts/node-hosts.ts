import { X509Certificate } from 'node:crypto'
import { findLoginError, LoginError } from '#client/config/contexts/login-error.js'
import { listAddresses, sshLabel } from '#client/ssh-addresses.js'
import type { Node } from '#model/engine-api/swarm.js'
import type { Context } from '../context.js'
import { errorText } from '../errors.js'
import { InterruptedError } from '../prompt.js'
import { logInToEach, type Faults } from './faults.js'
import { RemoteHost } from './remote-host.js'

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
      if ((await readNodeId(host)) === id) return { id, name: nameOf(node), node, host }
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

const readCertificate = `root=$(sed -n 's/.*"data-root" *: *"\\([^"]*\\)".*/\\1/p' /etc/skep/daemon.json 2>/dev/null)
cat "\${root:-/var/lib/skep}/swarm/certificates/swarm-node.crt" 2>/dev/null || true`

/** A host whose daemon does not start is known by its certificate. */
async function readNodeId(host: RemoteHost): Promise<string | undefined> {
  try {
    return (await host.api.system.info()).Swarm?.NodeID
  } catch (thrown) {
    const pem = await host.run(readCertificate)
    if (pem === '') throw thrown
    return /^CN=(.*)$/m.exec(new X509Certificate(pem).subject)?.[1]
  }
}
