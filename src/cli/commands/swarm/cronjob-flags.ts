import { flag, type FlagValues } from '#base/flags.js'
import { explainZone, isTimeZone } from '#model/jobs/cron.js'
import type { SwarmSpec } from '#model/engine-api/swarm.js'
import type { Context } from '../../context.js'

export const cronjobFlags = {
  'cronjob-labels': flag.bool('Schedule services by their swarm-cronjob labels (swarm.cronjob.*)'),
  'cronjob-zone': flag.string('Time zone of swarm-cronjob schedules (default "UTC")'),
} as const

/** Applies the given flags to a spec. The rest of the setting stays. */
export function applyCronjobFlags(
  spec: SwarmSpec,
  { 'cronjob-labels': readsLabels, 'cronjob-zone': zone }: Partial<FlagValues<typeof cronjobFlags>>,
  given: ReadonlySet<string>,
): void {
  const changes = {
    ...(given.has('cronjob-labels') && { ReadLabels: readsLabels === true }),
    ...(zone !== undefined && { Zone: zone }),
  }
  if (Object.keys(changes).length > 0)
    spec.Skep = { ...spec.Skep, SwarmCronjob: { ...spec.Skep?.SwarmCronjob, ...changes } }
}

export function warnOfCronjobZone({ stderr }: Context, zone: string | undefined): void {
  const reason = zone !== undefined && isTimeZone(zone) ? explainZone(zone) : undefined
  if (reason !== undefined) stderr.write(`WARNING: --cronjob-zone ${reason}\n`)
}
