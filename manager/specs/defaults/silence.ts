import { defaultUpdateConfig } from '#model/defaults.js'
import { deepEqual } from '#model/schema/equality.js'
import type { ServiceSpec } from '#model/service.js'
import type { Silence } from '#model/services/defaults-record.js'
import { isSilentAbout, readyLabel } from '#model/services/service-defaults.js'

/** Each reader returns a setting's written value, which is undefined if the spec has none, and the value in effect. */
const readers: Record<Silence, (spec: ServiceSpec) => [written: unknown, effective: unknown]> = {
  update: ({ update }) => [update, update],
  'update-order': ({ update }) => [update?.order, (update ?? defaultUpdateConfig).order],
  'failure-action': ({ update }) => [update?.failureAction, (update ?? defaultUpdateConfig).failureAction],
  rollback: ({ rollback }) => [rollback, rollback],
  'rollback-order': ({ rollback }) => [rollback?.order, (rollback ?? defaultUpdateConfig).order],
  ready: ({ labels }) => [labels[readyLabel], labels[readyLabel]],
}

const settings = Object.keys(readers) as Silence[]

/**
 * The settings that a spec leaves to the defaults. `echoed` is a stored spec that the client has read and edited. It
 * sends the defaults back as if it had written them, so one that it has not changed remains a default.
 */
export function findSilence(spec: ServiceSpec, echoed: ServiceSpec | undefined): Silence[] {
  return settings.filter((setting) => {
    const [written] = readers[setting](spec)
    if (written === undefined || isSilentAbout(spec, setting)) return true
    return echoed !== undefined && isSilentAbout(echoed, setting) && deepEqual(written, readers[setting](echoed)[1])
  })
}
