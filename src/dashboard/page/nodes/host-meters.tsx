import type { VNode } from 'preact'
import type { HostUsageJson } from '#model/monitoring/usage.js'
import { Meter } from '../components/status.js'
import { formatBytes, formatPercent } from '../format.js'

/** How full each resource of a whole host is, from 0 to 1, and the same in words. */
const readings = {
  CPU: ({ CPUShare, Load }) => ({ share: CPUShare, text: `${formatPercent(CPUShare)} · load ${Load.toFixed(1)}` }),
  Memory: ({ MemoryBytes: used, MemoryTotalBytes: total }) => ({
    share: used / total,
    text: `${formatBytes(used)} of ${formatBytes(total)}`,
  }),
  Disk: ({ DiskFreeBytes: free, DiskTotalBytes: total }) => ({
    share: total > 0 ? 1 - free / total : 0,
    text: `${formatBytes(total - free)} of ${formatBytes(total)}`,
    // The doctor objects to a disk from there on.
    warnsFrom: 0.9,
  }),
} satisfies Record<string, (host: HostUsageJson) => { share: number; text: string; warnsFrom?: number }>

type HostResource = keyof typeof readings
export const hostResources = Object.keys(readings) as HostResource[]

export function HostMeters({ host }: { host: HostUsageJson | undefined }): VNode {
  return (
    <>
      {hostResources.map((resource) => (
        <Meter
          key={resource}
          label={resource}
          {...(host ? readings[resource](host) : { share: undefined, text: '–' })}
        />
      ))}
    </>
  )
}

/** One meter for a table, whose column names the resource. */
export function HostMeterCell({ resource, host }: { resource: HostResource; host: HostUsageJson | undefined }): VNode {
  if (!host) return <span class="muted">–</span>
  const reading = readings[resource](host)
  return <Meter {...reading} label={reading.text} text="" />
}
