import { listSome } from '#base/list-some.js'
import { serviceSubject, type Fault } from '#model/monitoring/problem.js'
import { Availability, NodeState, nodeName, type Node } from '#model/node.js'
import type { Service } from '#model/service.js'
import { clusterOf } from '#model/services/service-cluster.js'
import { MemberHosts } from '../../orchestrator/rules/member-hosts.js'
import { matchesPlacement } from '../../orchestrator/rules/placement.js'
import { budgetOf, describeBudget, membersIn, type Budget } from '../../orchestrator/rules/stop-budget.js'
import type { ReadTx } from '../../store/store.js'

/**
 * The hosts that have half of a cluster, or more members than may be away. That is a problem if the host's loss leaves no majority
 * and another node could take a member. Otherwise it is a warning, which sends no alert. A swarm of one host gets neither.
 */
export function crowdingFaults(tx: ReadTx): Fault[] {
  if (tx.count('node') < 2) return []
  return tx.list('service').flatMap((service) => {
    const budget = clusterOf(service.spec) && budgetOf(tx, service)
    return budget?.services[0]?.id === service.id ? judgeCluster(tx, budget, service) : []
  })
}

function judgeCluster(tx: ReadTx, budget: Budget, first: Service): Fault[] {
  const members = membersIn(tx, budget)
  const bound = new MemberHosts(tx).byNode(first)
  return tx.list('node').flatMap((node): Fault[] => {
    // A member counts once it is there, and not while an update or a move only prepares that.
    const here = members.filter(({ nodeId }) => nodeId === node.id)
    const endsQuorum = here.length > 1 && 2 * here.length >= members.length
    if ((here.length <= budget.maxAway && !endsQuorum) || node.status.state === NodeState.down) return []
    const couldTakeOne = (other: Node): boolean =>
      other.spec.availability === Availability.active &&
      other.status.state !== NodeState.down &&
      (bound.get(other.id)?.length ?? 0) < here.length - 1 &&
      here.some(({ service }) => matchesPlacement(service.spec.task.placement, other))
    const isLeaving = (bound.get(node.id)?.length ?? 0) < here.length
    const isAvoidable = tx.list('node').some((other) => other.id !== node.id && couldTakeOne(other))
    if (!endsQuorum && !isAvoidable) return []
    const [host, names] = [nodeName(node), listSome(here.map(({ name }) => name).sort())]
    const message = endsQuorum
      ? `${budget.name} loses its quorum if ${host} fails. That host runs ${names}.`
      : `${host} runs ${names}, but ${describeBudget(budget)}.`
    return [
      {
        code: 'members-together',
        subject: serviceSubject(first),
        key: node.id,
        level: endsQuorum && isAvoidable ? 'problem' : 'warning',
        message,
        remedy: isLeaving
          ? 'Wait for the move in "skep volume moves".'
          : `${isAvoidable ? 'Run' : 'Add or activate a node that can take a member, then run'} "skep swarm rebalance".`,
      },
    ]
  })
}
