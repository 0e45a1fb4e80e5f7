import { changedLaterLabel, supersededLabel } from '#model/data/kept-volume.js'
import { describeMove, type VolumeMoveJson } from '#model/data/volume-move-json.js'
import type { Finding } from '#model/doctor-report.js'

/** One of `unfinishedMoves`. A task that waits for it is a finding of its own. */
export function moveFinding(move: VolumeMoveJson): Finding {
  return { Check: 'volume move', Level: 'warning', Message: describeMove(move), Remedy: remedyOf(move) }
}

function remedyOf({ Volumes: [volume = ''], Phase, SourceName, TargetName, Takeover }: VolumeMoveJson): string {
  if (Phase === 'done')
    return `bring ${SourceName} back if you need those writes, or give it up with "skep node rm ${SourceName}"`
  if (Takeover)
    return `"skep volume moves" shows the promotion, and "skep service ps --no-trunc" what its tasks wait for`
  if (Phase === 'failed') return `"skep volume move ${volume} ${TargetName === '' ? 'NODE' : TargetName}" tries again`
  return `"skep volume moves" shows how far it is, and "skep volume move --cancel ${volume}" ends it`
}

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
        Level: 'warning',
        Message: `volume ${name} is kept aside, because another node went on with a copy as of ${asOf}. ${state}`,
        Remedy: `take from it what you need, then run "skep volume rm ${name}" on this node`,
      },
    ]
  })
}
