/* Lets a replica keep a host name that is not its usual one: that of a container which Compose or `stack deploy` started. */
import { slotCountOf } from '#model/data/local-volumes.js'
import { deepEqual } from '#model/schema/equality.js'
import type { Service, ServiceSpec } from '#model/service.js'
import {
  givenHostnameOf,
  isHostnameLabel,
  keptHostnamesMax,
  namesReplicas,
  replicaKey,
  usualHostname,
  type KeptHostnames,
} from '#model/services/replica-hostname.js'
import { isExamined, type Task } from '#model/task.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { othersInSlot } from './slot-tasks.js'

type Named = Pick<Service, 'spec' | 'hostnames'>

/** The service with these names in addition. Names beyond the limit are left out, and usual ones need no record. */
export function withHostnames<T extends Named>(service: T, names: KeptHostnames): T {
  const entries = Object.entries({ ...service.hostnames?.kept, ...names })
    .filter(([key, name]) => isHostnameLabel(name) && name !== usualHostname(service.spec.name, key))
    // Slots come in ascending order.
    .slice(0, keptHostnamesMax)
  const { hostnames: _, ...others } = service
  return (entries.length > 0 ? { ...others, hostnames: { kept: Object.fromEntries(entries) } } : others) as T
}

/** Stores the names, unless the service has them already. */
export function keepHostnames(tx: WriteTx, service: Service, names: KeptHostnames): Service {
  if (deepEqual(withHostnames(service, names).hostnames, service.hostnames)) return service
  tx.update('service', withHostnames(service, names))
  return tx.get('service', service.id) ?? service
}

/** Call it when a task is created or deleted. Records the name with which its replica has last run. */
export function keepHostnameOfSlot(tx: WriteTx, service: Service, task: Task): Service {
  const names = findUsedNames(service, [task, ...othersInSlot(tx, task)])
  return Object.keys(names).length > 0 ? keepHostnames(tx, service, names) : service
}

/** The names of all replicas, also the usual ones, which a service of another name would not have. */
export function listHostnames(tx: ReadTx, service: Service): KeptHostnames {
  if (!namesReplicas(service.spec)) return {}
  const tasks = tx.tasksByService(service.id)
  const slots = slotCountOf(service.spec)
  // A service that is asleep or scaled to zero comes back in slot 1.
  const length = slots === undefined ? 0 : Math.min(Math.max(slots, 1), keptHostnamesMax)
  const keys = [...Array.from({ length }, (_, at) => String(at + 1)), ...tasks.map(replicaKey)].filter(Boolean)
  const usual = Object.fromEntries(keys.map((key) => [key, usualHostname(service.spec.name, key)]))
  const all = { ...usual, ...service.hostnames?.kept, ...findUsedNames(service, tasks) }
  return Object.fromEntries(Object.entries(all).slice(0, keptHostnamesMax))
}

/** The spec for a backup, from which `restoredHostnames` takes the names again. */
export function withSavedHostnames(tx: ReadTx, service: Service, spec: ServiceSpec): ServiceSpec {
  const kept = listHostnames(tx, service)
  return spec.defaults && Object.keys(kept).length > 0
    ? { ...spec, defaults: { ...spec.defaults, hostnames: { kept } } }
    : spec
}

/** The names for a service that is created. Where a backup has none, those of the service that it replaces count. */
export function restoredHostnames(before: ReadTx, spec: ServiceSpec): KeptHostnames {
  const former = before.byName('service', spec.name)
  return { ...(former && listHostnames(before, former)), ...spec.defaults?.hostnames?.kept }
}

/** The name of each replica's newest container. One that a manager gave counts only if the record of it is lost. */
function findUsedNames({ hostnames }: Named, tasks: readonly Task[]): KeptHostnames {
  const named = tasks.filter(hasNameOfSkep).sort((a, b) => a.meta.createdAtMs - b.meta.createdAtMs)
  const newest = new Map(named.map((task) => [replicaKey(task), task]))
  return Object.fromEntries(
    [...newest].flatMap(([key, task]) => {
      const name = givenHostnameOf(task)
      const isRecorded = task.status.container?.hostname !== undefined && hostnames?.kept[key] !== undefined
      return name === undefined || isRecorded ? [] : [[key, name]]
    }),
  )
}

function hasNameOfSkep(task: Task): boolean {
  const { hostname, utsMode } = task.spec.container ?? {}
  const isOnHost = task.networks.some(({ network }) => network.spec.name === 'host')
  return isExamined(task) && hostname === '' && !utsMode && !isOnHost
}
