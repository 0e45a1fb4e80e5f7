import type { Finding } from '#model/doctor-report.js'
import { describeMove, type VolumeMoveJson } from '#model/volume-move-json.js'

/** A move that has failed or is under way. A task that waits for it is a finding of its own. */
export function moveFinding(move: VolumeMoveJson): Finding {
  const [volume = ''] = move.Volumes
  const hasFailed = move.Phase === 'failed'
  return {
    Check: 'volume move',
    Level: 'warning',
    Message: describeMove(move),
    Remedy: hasFailed
      ? `"skep volume move ${volume} ${move.TargetName === '' ? 'NODE' : move.TargetName}" tries again`
      : `"skep volume moves" shows how far it is, and "skep volume move --cancel ${volume}" ends it`,
  }
}
