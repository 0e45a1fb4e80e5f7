import { listSome } from '#base/list-some.js'
import { serviceSubject, type Fault } from '#model/monitoring/problem.js'
import type { Service } from '#model/service.js'
import { clusterOf } from '#model/services/service-cluster.js'
import { getsTraffic, trafficCheckOf } from '#model/services/traffic.js'
import { keepInFile } from '#model/stacks/file-advice.js'
import { formerSizeOf, majorityOf, sizeOf } from '../../orchestrator/rules/cluster-size.js'
import { budgetOf, membersIn, type Budget } from '../../orchestrator/rules/stop-budget.js'
import type { ReadTx } from '../../store/store.js'

/** The clusters that were scaled down to less than a majority of the members whose data is still there. */
export function shrunkFaults(tx: ReadTx): Fault[] {
  return tx.list('service').flatMap((service) => {
    const budget = clusterOf(service.spec) && budgetOf(tx, service)
    return budget?.services[0]?.id === service.id ? judgeCluster(tx, budget, service) : []
  })
}

function judgeCluster(tx: ReadTx, budget: Budget, first: Service): Fault[] {
  const sizes = budget.services.map((one) => ({ ...formerSizeOf(tx, one), name: one.spec.name, now: sizeOf(tx, one) }))
  const size = sizes.reduce((sum, one) => sum + one.now, 0)
  const former = sizes.reduce((sum, one) => sum + one.size, 0)
  if (size === 0 || size >= majorityOf(former)) return []
  // A primary passes its check although its commits wait for a replica. Other checks usually ask for the quorum.
  const seemsWell = membersIn(tx, budget).every(
    ({ task }) => task && trafficCheckOf(task)?.selectsPrimary === false && getsTraffic(task),
  )
  const replicas = sizes.flatMap((one) => (one.size > one.now ? `${one.name}=${one.size}` : [])).join(' ')
  const volumes = listSome(sizes.flatMap((one) => one.volumes))
  return [
    {
      code: 'cluster-shrunk',
      subject: serviceSubject(first),
      level: seemsWell ? 'warning' : 'problem',
      message: `${budget.name} was scaled down to ${size} of its ${former} members. That is no majority, so its writes ${seemsWell ? 'may' : 'probably'} hang or fail.`,
      remedy: `Run "skep service scale ${replicas}".${keepInFile(first.spec.labels, 'deploy.replicas')} If its software is set up for fewer members, and they have all data, remove the volumes of the others: ${volumes}.`,
    },
  ]
}
