import { invalid, messageOf } from '#base/errors.js'
import type { ClusterSpec } from '#model/cluster.js'
import { deepEqual } from '#model/schema/equality.js'
import { checkZone, parseTimes, readJobSchedule } from '#model/jobs/job-schedule.js'
import type { WriteTx } from '../../store/store.js'

/** Checks a change of the setting for swarm-cronjob. Throws `invalid` for a service whose labels would never run. */
export function checkCronjobSetting(tx: WriteTx, old: ClusterSpec, spec: ClusterSpec): void {
  if (!spec.swarmCronjob || deepEqual(old.swarmCronjob, spec.swarmCronjob)) return
  if (spec.swarmCronjob.zone !== '') checkZone(spec.swarmCronjob.zone)
  for (const service of spec.swarmCronjob.readsLabels ? tx.list('service') : []) {
    try {
      const schedule = readJobSchedule(service, spec)
      if (schedule && schedule.times !== service.runs?.schedule) parseTimes(schedule.times)
    } catch (thrown) {
      throw invalid(`service ${service.spec.name}: ${messageOf(thrown)}`)
    }
  }
}
