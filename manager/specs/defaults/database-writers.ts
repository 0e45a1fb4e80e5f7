/* A lock file with a process id does not keep servers in two containers apart, so the defaults refuse to start the second. */
import { invalid } from '#base/errors.js'
import { listDatabases, runsDatabaseServer, splitImageOf } from '#model/data/databases.js'
import { slotCountOf } from '#model/data/local-volumes.js'
import { describeData, type TaskData } from '#model/data/task-data.js'
import { UpdateOrder, type ServiceSpec } from '#model/service.js'
import { atLargestScale } from '#model/services/autoscale.js'
import { clusterOf } from '#model/services/service-cluster.js'
import { isSameData, sharesVolumesLabel, writesAlone } from '../../data/rules/rival-writers.js'
import type { CheckContext } from '../check.js'
import { mayMeet } from '../replaced-services.js'

type Context = Pick<CheckContext, 'tx' | 'id' | 'alongside'>

/** Throws `invalid` if a spec with the defaults would run two database servers on the same files. */
export function checkDatabaseWriters(spec: ServiceSpec, context: Context): void {
  // The members of a cluster stop first, and run on separate hosts.
  if (!spec.defaults || clusterOf(spec) || !startsServer(spec, context)) return
  for (const data of listDatabases({ id: context.id, spec })) {
    const found = findSecondWriter(spec, data, context)
    if (found)
      throw invalid(
        `${found.writers} would open the database in ${describeData(data)} at the same time, which damages it. ${found.remedy}, or set the label ${sharesVolumesLabel}=true if this is intended`,
      )
  }
}

function findSecondWriter(
  spec: ServiceSpec,
  data: TaskData,
  context: Context,
): { writers: string; remedy: string } | undefined {
  const { name, update, rollback, task } = spec
  if (countReplicas(spec) > 1 && !data.isPerSlot && (task.placement?.maxReplicas !== 1 || data.kind === 'remote'))
    return { writers: `the replicas of ${name}`, remedy: 'Run one replica' }
  if ([update?.order, rollback?.order].includes(UpdateOrder.startFirst))
    return { writers: `with start-first, two tasks of ${name}`, remedy: 'Use stop-first for updates and rollbacks' }
  // The services of a file are written in turn, so of two new ones the second finds the first.
  const twin = [...(context.alongside?.values() ?? [])].find((other) => {
    const id = other.name === name ? undefined : context.tx.byName('service', other.name)?.id
    return (
      id !== undefined &&
      splitImageOf(other).name === splitImageOf(spec).name &&
      startsServer(other, context) &&
      listDatabases({ id, spec: other }).some((theirs) => isSameData(data, theirs)) &&
      mayMeet(context.tx, data, spec, other)
    )
  })
  return twin && { writers: `${twin.name} and ${name}`, remedy: 'Give each a volume of its own' }
}

function startsServer(spec: ServiceSpec, { tx }: Context): boolean {
  const { image, role } = { ...tx.byName('service', spec.name)?.spec.defaults, ...spec.defaults }
  // A one-shot that upgrades the files has ended before the server starts.
  return role !== 'job' && writesAlone(spec) && countReplicas(spec) > 0 && runsDatabaseServer(spec, image)
}

const countReplicas = (spec: ServiceSpec): number => slotCountOf(atLargestScale(spec)) ?? 1
