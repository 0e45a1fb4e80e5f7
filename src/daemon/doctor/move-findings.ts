import { changedLaterLabel, supersededLabel } from '#model/data/kept-volume.js'
import type { Finding } from '#model/monitoring/doctor-report.js'

/** The volumes of this host that were set aside after a promotion or a restore elsewhere, given the labels of all. */
export function supersededFindings(volumes: ReadonlyMap<string, Record<string, string>>): Finding[] {
  return [...volumes].flatMap(([name, { [supersededLabel]: asOf, [changedLaterLabel]: changed }]): Finding[] => {
    if (asOf === undefined) return []
    const state =
      changed === 'false'
        ? 'None of its files shows a later change'
        : 'It has changed after that, and only it has those writes'
    return [
      {
        Check: 'volume kept aside',
        Code: 'volume-kept-aside',
        Subject: { Kind: 'volume', ID: name, Name: name },
        Level: 'warning',
        Message: `Volume ${name} is kept aside, because another node took over with a copy from ${asOf}. ${state}.`,
        Remedy: `Copy out what you need, then run "skep volume rm ${name}" on this node.`,
      },
    ]
  })
}
