import { taskSpecsEqual } from '../schema/equality.js'
import { httpLabel, httpRoutesOf, routeAddress } from './http-route.js'
import type { OwnPorts } from '../networks/network-table.js'
import type { Service } from '../service.js'
import type { Task } from '../task.js'

type Versions = Pick<Service, 'spec' | 'previousSpec'>
type RoutedTask = Pick<Task, 'spec' | 'serviceAnnotations'>

/**
 * The labels whose routes name the ports on which the task listens: those of the newest spec that describes its container.
 * So a port that is corrected alone holds for the running tasks, and one that comes with a new container does not.
 */
export function routeLabelsOf({ spec, previousSpec }: Versions, task: RoutedTask): Record<string, string> {
  const own = task.serviceAnnotations.labels
  const routes = spec.labels[httpLabel]
  if (own[httpLabel] === routes && (previousSpec ?? spec).labels[httpLabel] === routes) return spec.labels
  // A restart after a dependency's update raises `forceUpdate`, and leaves an even older spec as the previous one.
  const { forceUpdate } = spec.task
  if (taskSpecsEqual(spec.task, task.spec.forceUpdate === forceUpdate ? task.spec : { ...task.spec, forceUpdate }))
    return spec.labels
  return previousSpec && taskSpecsEqual(previousSpec.task, task.spec) ? previousSpec.labels : own
}

/** Undefined if the task listens as its service's routes say. */
export function ownPortsOf(service: Versions, task: RoutedTask): OwnPorts | undefined {
  const labels = routeLabelsOf(service, task)
  if (labels[httpLabel] === service.spec.labels[httpLabel]) return undefined
  const earlier = new Map(httpRoutesOf(labels).map((route) => [routeAddress(route), route]))
  const found = new Map<number, number>()
  const tls = new Map<number, boolean>()
  for (const route of httpRoutesOf(service.spec.labels)) {
    const own = earlier.get(routeAddress(route))
    if (!own) continue
    // Routes with one port share their servers. If they had two ports, a public route could reach a protected one's.
    found.set(route.port, (found.get(route.port) ?? own.port) === own.port ? own.port : route.port)
    if (own.usesTls !== route.usesTls && found.get(route.port) === own.port) tls.set(route.port, own.usesTls ?? false)
    else tls.delete(route.port)
  }
  const changed = [...found].filter(([port, own]) => port !== own)
  if (changed.length + tls.size === 0) return undefined
  return { byRoutePort: Object.fromEntries(changed), tlsByRoutePort: Object.fromEntries(tls) }
}

/** The port on which a task takes the requests of routes with this port. */
export function portOfTask(own: OwnPorts | undefined, routePort: number): number {
  return own?.byRoutePort[routePort] ?? routePort
}
