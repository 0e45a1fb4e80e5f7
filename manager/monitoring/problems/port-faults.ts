import { listSome } from '#base/list-some.js'
import { isHelperJob } from '#model/jobs/helper-job.js'
import { serviceSubject, type Fault } from '#model/monitoring/problem.js'
import { splitByWidth } from '#model/networks/port-access.js'
import { isPrivate, privatePortsLabel } from '#model/networks/private-port-label.js'
import { nodeName } from '#model/node.js'
import type { Service } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { findClosedPorts, namePorts } from '../../specs/rules/closed-ports.js'
import type { ReadTx } from '../../store/store.js'

type Closed = Pick<Fault, 'message' | 'remedy'> & { kind: string }

/** The private ports that are closed where their users expect them. */
export function privatePortFaults(tx: ReadTx): Fault[] {
  return tx
    .list('service')
    .filter(({ spec }) => privatePortsLabel in spec.labels && !isHelperJob(spec))
    .flatMap((service) =>
      [...findClosedPorts(tx, service.spec), ...findUnbound(tx, service)].map(
        ({ kind: key, ...texts }): Fault => ({
          code: 'private-port-closed',
          subject: serviceSubject(service),
          level: 'warning',
          key,
          ...texts,
        }),
      ),
    )
}

/** A container binds its ports in host mode only when it starts, so one that runs without a private port keeps lacking it. */
function findUnbound(tx: ReadTx, { id, spec }: Service): Closed[] {
  const ports = splitByWidth(spec.endpoint?.ports ?? []).narrow.filter(({ publishMode }) => publishMode === 'host')
  if (ports.length === 0) return []
  const nodes = tx.tasksByService(id).flatMap(({ nodeId, endpoint, status, desiredState }) => {
    const node = tx.get('node', nodeId)
    const runs = status.state === TaskState.running && desiredState === TaskState.running
    const isMeant = endpoint?.ports.some((port) => isPrivate(port) && port.publishMode === 'host')
    const lacks = runs && isMeant && !status.ports.some(isPrivate)
    return lacks && node ? nodeName(node) : []
  })
  if (nodes.length === 0) return []
  return [
    {
      kind: 'unbound',
      message: `The private port ${namePorts(ports)} of ${spec.name} is closed on ${listSome(nodes)}. The task there was started without it.`,
      remedy: `Run "skep service update --force ${spec.name}".`,
    },
  ]
}
