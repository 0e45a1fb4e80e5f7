import { StatusError } from '#base/errors.js'
import { httpRoutesOf, namesOf } from '../http/http-route.js'
import type { ServiceSpec } from '../service.js'
import { givenHostnameOf } from '../services/replica-hostname.js'
import { clusterOf } from '../services/service-cluster.js'
import type { TaskTemplateValues } from '../services/task-template.js'
import { fillIn, taskTemplateValues, type TemplateNode } from '../services/task-template-values.js'
import { isHelperJob } from '../jobs/helper-job.js'
import type { Annotations } from '../object.js'
import type { Task } from '../task.js'

/* The host names of tasks, as the name server knows them: in lower case, and only those that DNS can carry. */

/** A host name is foreseen for so many slots of a service. The others have theirs while they have a task. */
const foreseenSlotsMax = 100

/** The name that leads to the task, whose service has this spec. Undefined without one. */
export function hostnameOf(task: Task, spec: ServiceSpec, node: TemplateNode): string | undefined {
  const template = task.spec.container?.hostname ?? ''
  // A task without a health check reports no process before it serves, so its name costs the nodes no further message.
  if (template === '') return givenHostnameOf(task)
  const name = borrowsSpec(task.serviceAnnotations) ? '' : fillInName(template, taskTemplateValues(task, node))
  return isHostname(name) && !leadsOutside(name, spec, node.hostname) ? name : undefined
}

/**
 * Agents take their node's name, and web applications their route's, only to show it. Whoever asks for it means the host
 * or the HTTP proxy, unless the service is a cluster.
 */
function leadsOutside(name: string, spec: ServiceSpec, nodeHostname: string): boolean {
  const isRouted = (one: string): boolean => one === name || one === name.replace(/^[^.]+\./, '*.')
  const isTaken = name === nodeHostname.toLowerCase() || httpRoutesOf(spec.labels).flatMap(namesOf).some(isRouted)
  return isTaken && !clusterOf(spec)
}

const foreseen = new WeakMap<ServiceSpec, readonly string[]>()

/**
 * The host names that a service's tasks will get, from slot 1 on. A global service has one entry. What depends on a node
 * stays a template, such as `agent-{{.node.hostname}}`. Names with an id of the service or a task are left out.
 */
export function foreseeHostnames(spec: ServiceSpec): readonly string[] {
  const template = spec.task.container?.hostname ?? ''
  if (template === '' || borrowsSpec(spec)) return []
  let names = foreseen.get(spec)
  if (!names) foreseen.set(spec, (names = fillInSlots(template, spec)))
  return names
}

/** RFC 1035, section 2.3.4, with the underscores that the names of stacks bring. `localhost` is never another host. */
export function isHostname(name: string): boolean {
  return name.length <= 253 && /^[\w-]{1,63}(\.[\w-]{1,63})*$/.test(name) && name !== 'localhost'
}

function fillInSlots(template: string, spec: ServiceSpec): string[] {
  const { name, labels, mode } = spec
  const count = mode.kind === 'replicated' ? Math.min(mode.replicas, foreseenSlotsMax) : Number(mode.kind === 'global')
  const names: string[] = []
  for (let slot = 1; slot <= count; slot++) {
    const hostname = fillInName(template, {
      Service: { ID: '{{id}}', Name: name, Labels: new Map(Object.entries(labels)) },
      Task: { ID: '{{id}}', Name: '{{id}}', Slot: mode.kind === 'global' ? '{{.Node.ID}}' : String(slot) },
      Node: {
        ID: '{{.Node.ID}}',
        Hostname: '{{.Node.Hostname}}',
        Platform: { OS: '{{.Node.Platform.OS}}', Architecture: '{{.Node.Platform.Architecture}}' },
      },
    })
    if (!isHostname(hostname.replaceAll(/\{\{\.node[.a-z]+\}\}/g, 'node'))) break
    if (leadsOutside(hostname, spec, '{{.Node.Hostname}}')) break
    names.push(hostname)
  }
  return names
}

/** A `pre_start` or a one-off command has the settings of its service, but must not answer to its names. */
function borrowsSpec(annotations: Pick<Annotations, 'labels'>): boolean {
  return isHelperJob(annotations)
}

/** Empty if the template does not fit the task. Its node then rejects the task, and says why. */
function fillInName(template: string, values: TaskTemplateValues): string {
  try {
    return fillIn(template, values).toLowerCase()
  } catch (thrown) {
    if (thrown instanceof StatusError) return ''
    throw thrown
  }
}
