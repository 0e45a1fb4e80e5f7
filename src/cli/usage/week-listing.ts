import { humanDuration } from '#base/human-duration.js'
import { shortId } from '#base/short-id.js'
import type { WeekItemJson, WeekScope } from '#model/monitoring/usage-week.js'
import type { Listing } from '../formatter.js'
import { localMinute } from '../units.js'
import { missing, percent, size } from './usage-listing.js'

/** The table of `service stats --since` and `node stats --since`. Times are those of this machine's time zone. */
export function weekListing(scope: WeekScope, noTrunc: boolean, rows: readonly WeekItemJson[]): Listing<WeekItemJson> {
  return {
    columns: {
      ID: { header: 'ID', value: ({ ID }) => (noTrunc ? ID : shortId(ID)) },
      Name: { header: 'NAME', value: ({ Name }) => Name },
      CPUPerc: { header: 'CPU MEAN / PEAK', value: ({ CPUs, PeakCPUs }) => `${percent(CPUs)} / ${percent(PeakCPUs)}` },
      MemUsage: {
        header: 'MEM MEAN / PEAK',
        // Tasks that have ended before their first figures did not use 0 bytes.
        value: ({ MemoryBytes: mean, PeakMemoryBytes: peak }) =>
          peak === 0 ? `${missing} / ${missing}` : `${size(mean)} / ${size(peak)}`,
      },
      MemPeakAt: {
        header: 'MEM PEAK AT',
        value: ({ PeakMemoryAt: at }) => (at === null ? missing : localMinute(Date.parse(at))),
      },
      HostMemPeak: { header: 'HOST MEM PEAK', value: ({ PeakHostMemoryBytes }) => size(PeakHostMemoryBytes) },
      Restarts: { header: 'RESTARTS', value: ({ Restarts }) => String(Restarts) },
      OOMKills: { header: 'OOM KILLS', value: ({ OutOfMemoryKills }) => String(OutOfMemoryKills) },
      Requests: { header: 'REQUESTS', value: ({ Requests }) => String(Requests) },
      Errors: { header: 'ERRORS', value: ({ FailedRequests }) => String(FailedRequests) },
      Measured: {
        header: 'MEASURED',
        value: ({ MeasuredSeconds: seconds }) => (seconds === 0 ? missing : humanDuration(seconds * 1_000)),
      },
      Deployed: { header: 'DEPLOYED', value: ({ Deployments }) => describeDeployments(Deployments) },
    },
    table: [
      'Name',
      'CPUPerc',
      'MemUsage',
      'MemPeakAt',
      ...(scope === 'nodes' ? ['HostMemPeak'] : []),
      'Restarts',
      ...(rows.some(({ OutOfMemoryKills }) => OutOfMemoryKills > 0) ? ['OOMKills'] : []),
      ...(rows.some(({ Requests }) => Requests > 0) ? ['Requests', 'Errors'] : []),
      'Measured',
      ...(scope === 'services' ? ['Deployed'] : []),
    ],
  }
}

/** `Jan 1 03:15 and 2 before` */
function describeDeployments(times: readonly string[]): string {
  const last = times.at(-1)
  if (last === undefined) return ''
  return `${localMinute(Date.parse(last))}${times.length > 1 ? ` and ${times.length - 1} before` : ''}`
}
