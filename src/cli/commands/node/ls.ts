import type { Node } from '#model/engine-api/swarm.js'
import { diskLabels } from '#model/node.js'
import { verb } from '../../command.js'
import { filterValues, listFlags, printListing, type Listing } from '../../formatter.js'
import { naturalOrder } from '../../table.js'
import { withConfiguredFormat } from '../../options/configured.js'

interface Row {
  node: Node
  self: boolean
  /** The root certificate that the cluster trusts now. */
  trustRoot: string | undefined
}

const capitalize = (word: string | undefined): string => (word ?? '').replace(/^./, (letter) => letter.toUpperCase())

const listing: Listing<Row> = {
  columns: {
    ID: {
      header: 'ID',
      value: ({ node }) => node.ID ?? '',
      cell: ({ node, self }) => `${node.ID ?? ''} ${self ? '*' : ' '}`,
    },
    Self: { header: 'SELF', value: ({ self }) => self },
    Hostname: { header: 'HOSTNAME', value: ({ node }) => node.Description?.Hostname ?? '' },
    Status: {
      header: 'STATUS',
      value: ({ node }) => capitalize(node.Status?.State),
      cell: ({ node }) => `${capitalize(node.Status?.State)}${statusRemark(node)}`,
    },
    Availability: { header: 'AVAILABILITY', value: ({ node }) => capitalize(node.Spec?.Availability) },
    ManagerStatus: {
      header: 'MANAGER STATUS',
      value: ({ node }) => managerStatus(node),
    },
    EngineVersion: { header: 'ENGINE VERSION', value: ({ node }) => node.Description?.Engine?.EngineVersion ?? '' },
    TLSStatus: { header: 'TLS STATUS', value: tlsStatus },
  },
  table: ['ID', 'Hostname', 'Status', 'Availability', 'ManagerStatus', 'EngineVersion'],
  quiet: 'ID',
}

export const ls = verb({
  name: 'ls',
  aliases: ['list'],
  summary: 'Show every node with its state',
  flags: listFlags,
  async run({ context, flags }) {
    const [nodes, info] = await Promise.all([
      context.api.nodes.list(filterValues(flags.filter)),
      context.api.system.info(),
    ])
    const rows = nodes
      .map((node) => ({
        node,
        self: node.ID === info.Swarm?.NodeID,
        trustRoot: info.Swarm?.Cluster?.TLSInfo?.TrustRoot,
      }))
      .sort((a, b) => naturalOrder(a.node.Description?.Hostname ?? '', b.node.Description?.Hostname ?? ''))
    printListing(context, rows, listing, withConfiguredFormat(context, 'nodesFormat', flags))
  },
})

/** A node with another root has yet to get its new certificate. */
function tlsStatus({ node, trustRoot }: Row): string {
  const own = node.Description?.TLSInfo?.TrustRoot
  if (!own || !trustRoot) return 'Unknown'
  return own === trustRoot ? 'Ready' : 'Needs Rotation'
}

/**
 * A promoted node does not count for the quorum before it has a vote: losing the leader until then stops the swarm. A
 * node that is down is not on its way to one, like the managers that `--force-new-cluster` leaves behind.
 */
function managerStatus({ ManagerStatus: status, Spec: spec, Status: own }: Node): string {
  if (status?.Leader) return 'Leader'
  const joining = spec?.Role === 'manager' && own?.State !== 'down' && (status?.Reachability ?? 'unknown') === 'unknown'
  return joining ? 'Joining' : capitalize(status?.Reachability)
}

/** The node's message says more: see "node inspect --pretty". */
function statusRemark(node: Node): string {
  const [status, cause] = [node.Status, node.Skep?.Cause]
  if (cause === 'outdated') return ' (outdated)'
  if (status?.State === 'disconnected') return ' (restarting)'
  const ofDisk = Object.entries(diskLabels).find(([kind]) => kind === cause)?.[1]
  if (ofDisk !== undefined) return ` (${ofDisk})`
  return status?.State === 'ready' && status.Message ? ' (degraded)' : ''
}
