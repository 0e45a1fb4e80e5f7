import { describeStandbyFault, type VolumeStandbyStatus } from '#model/data/standby-status.js'
import type { Finding } from '#model/doctor-report.js'

const check = 'standby copy'

/** Findings for standby copies that have failed, are overdue, or were kept aside. */
export function standbyFindings(all: readonly VolumeStandbyStatus[]): Finding[] {
  return all.flatMap((one) => {
    const findings: Finding[] = []
    const fault = describeStandbyFault(one)
    if (fault !== undefined) findings.push({ Check: check, Level: 'problem', Message: fault, Remedy: remedyFor(one) })
    const remedy = 'if its data is not needed, remove it with "skep volume rm" on that node'
    if (one.notice !== '') findings.push({ Check: check, Level: 'warning', Message: one.notice, Remedy: remedy })
    return findings
  })
}

function remedyFor({ volumes: [volume], primary, status }: VolumeStandbyStatus): string {
  if (primary.isDown)
    return `bring ${primary.name} back${status.LastNode === undefined ? '' : `, or run "skep volume promote ${volume}"`}`
  if (status.State === 'overdue') return 'a round may still run. If rounds take this long, raise --copy-every'
  return 'remove the cause: the copy is tried again by itself'
}
