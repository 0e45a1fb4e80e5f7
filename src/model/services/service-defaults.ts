/* Reads the defaults of `skep deploy` in a spec. `manager/specs/defaults` fills them in. */
import { FailureAction, UpdateOrder, type ServiceSpec } from '../service.js'
import { serviceSettings } from '../settings/service-settings.js'
import type { DefaultsRecord, ServiceRole, Silence } from './defaults-record.js'
import { readinessOf } from './readiness.js'

export const readyLabel = serviceSettings.ready.label

export function isSilentAbout({ defaults }: ServiceSpec, setting: Silence): boolean {
  return defaults?.silent.includes(setting) === true
}

/** Whether the service has no failure action of its own, so that a stack with the defaults goes back if it fails. */
export function leavesFailureToStack(spec: ServiceSpec): boolean {
  return spec.update === undefined || isSilentAbout(spec, 'failure-action')
}

/** Adds to the record in a spec that is on its way to the leader. */
export function withNotedFacts(spec: ServiceSpec, facts: Partial<DefaultsRecord>): ServiceSpec {
  return { ...spec, defaults: { silent: [], ...spec.defaults, ...facts } }
}

/** The spec as it would be in a stack without the defaults. */
export function withoutDefaults(spec: ServiceSpec): ServiceSpec {
  if (!spec.defaults) return spec
  const { defaults: _, ...written } = spec
  for (const kind of ['update', 'rollback'] as const) {
    const config = spec[kind]
    if (isSilentAbout(spec, kind)) delete written[kind]
    else if (config && isSilentAbout(spec, `${kind}-order`)) written[kind] = { ...config, order: UpdateOrder.stopFirst }
  }
  const { [readyLabel]: _filled, ...labels } = spec.labels
  return isSilentAbout(spec, 'ready') ? { ...written, labels } : written
}

/** A value that the leader has chosen, because the service's file is silent. `Text` is for people. */
export interface ServiceDefaultJson {
  Setting: 'update-order' | 'rollback-order' | 'ready' | 'health-check' | 'failure-action'
  Value: string
  Text: string
}

const reasons: Record<Exclude<ServiceRole, 'job'>, string> = {
  server: 'it gets requests and writes no data',
  worker: 'it looks like a worker, with no route or port',
  data: 'it writes data',
  single: 'its tasks must not overlap',
  'host-port': 'it uses ports of its host',
  address: 'it has a fixed address',
  device: 'it uses a device',
}

/** The defaults that a stored spec has. */
export function listDefaults(spec: ServiceSpec): ServiceDefaultJson[] {
  const { role, image } = spec.defaults ?? {}
  if (role === undefined) return []
  const found: ServiceDefaultJson[] = []
  const [update = UpdateOrder.stopFirst, rollback = UpdateOrder.stopFirst] = [spec.update?.order, spec.rollback?.order]
  if (role !== 'job' && isSilentAbout(spec, 'update-order'))
    found.push({ Setting: 'update-order', Value: update, Text: `${update}, because ${reasons[role]}` })
  if (role !== 'job' && isSilentAbout(spec, 'rollback-order'))
    found.push({ Setting: 'rollback-order', Value: rollback, Text: `rollbacks ${rollback}` })
  const readiness = isSilentAbout(spec, 'ready') ? readinessOf(spec) : undefined
  if (readiness === 'port') {
    const Text =
      update === UpdateOrder.stopFirst ? 'requests wait until its port answers' : 'ready when its port answers'
    found.push({ Setting: 'ready', Value: readiness, Text })
  }
  const [test] = spec.task.container?.healthCheck?.test ?? []
  if (readiness && (test === undefined ? image?.hasHealthCheck : test !== 'NONE'))
    found.push({ Setting: 'health-check', Value: 'early', Text: 'early health checks' })
  if (leavesFailureToStack(spec))
    found.push({ Setting: 'failure-action', Value: FailureAction.rollback, Text: 'if it fails, the stack goes back' })
  return found
}

/** The texts for a plan. It names the failure action once for the stack, a rollback's order only if that is news, and no early health checks, which only save time. */
export function summarizeDefaults(spec: ServiceSpec): string[] {
  const all = listDefaults(spec)
  const update = all.find(({ Setting }) => Setting === 'update-order')?.Value
  return all
    .filter(({ Setting }) => Setting !== 'failure-action' && Setting !== 'health-check')
    .filter(({ Setting, Value }) => Setting !== 'rollback-order' || Value !== update)
    .map(({ Text }) => Text)
}
