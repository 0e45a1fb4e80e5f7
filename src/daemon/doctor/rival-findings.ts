import { rfc3339 } from '#base/clock.js'
import type { Manager } from '#manager/manager.js'
import type { Member } from '#manager/raft/membership.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { nodeName } from '#model/node.js'
import type { FormerState } from '#node/former-states.js'
import { problem, withCode } from './finding.js'

/** The findings after `--force-new-cluster`: a second swarm that still runs, and former states on this manager's disk. */
export function rivalFindings(
  manager: Pick<Manager, 'raft' | 'store'> | undefined,
  states: readonly FormerState[],
): Finding[] {
  // A node that was demoted while it was away has a marked state too, until it gets its new certificate.
  if (!manager) return []
  const nameOf = ({ nodeId }: Member): string => {
    const node = manager.store.view().get('node', nodeId)
    return node ? nodeName(node) : nodeId
  }
  const split = (rival: Member, message: string, remedy: string): Finding =>
    withCode('swarm-split', problem('swarm', message, remedy), rival.nodeId)
  return [
    ...manager.raft.rivals.deniers.list().map((rival) => {
      const name = nameOf(rival)
      return split(
        rival,
        `Two swarms claim this node. ${name} has forced a new swarm, or has booted from an older disk. It lacks what was changed here since it became unreachable.`,
        `To keep this swarm, run "skep swarm leave --force" on ${name}. To keep the one of ${name}, run "skep swarm join ${rival.address}" on each manager that reports this.`,
      )
    }),
    ...manager.raft.rivals.holdouts.list().map((rival) => {
      const name = nameOf(rival)
      return split(
        rival,
        `Two swarms claim ${name}. After a forced new swarm or a boot from an older disk here, it goes on with the former swarm, which has changes that this one lacks.`,
        `Run "skep doctor" on ${name}, which says how to keep either swarm.`,
      )
    }),
    ...states
      .filter(({ isDropped }) => isDropped)
      .map(({ path, timeMs }) =>
        withCode(
          'swarm-state-set-aside',
          problem(
            'swarm',
            `Two swarms claimed this node after a forced new swarm, and it joined the new one at ${rfc3339(timeMs)}. Its former state may have changes that the swarm lacks.`,
            `If nothing is missing, remove ${path}. To open that state, see "Lost quorum" in docs/reference/failover.md.`,
          ),
          String(timeMs),
        ),
      ),
  ]
}
