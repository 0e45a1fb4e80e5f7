import { conflict } from '#base/errors.js'
import type { Control } from '#model/control.js'
import type { DirectoryPlace } from '#model/data/directory-location.js'
import type { ConfirmedLoss } from '#model/data/volume-loss.js'
import { runsAtLeast } from '#model/release.js'

const since = '0.5.0'

/** Has the leader tie the tasks of a bound directory to a node. An older leader would answer, and change nothing. */
export async function confirmDirectory(control: Control, { node, source }: DirectoryPlace): Promise<ConfirmedLoss> {
  if ((await control.listNodes()).some((one) => one.managerStatus && !runsAtLeast(one, since)))
    throw conflict(`a directory can be confirmed once all managers run skep ${since}: upgrade them`)
  await control.recordRestoredVolumes({ volumes: [`${node}:${source}`], nodeId: node, backupNodeId: '', momentMs: 0 })
  return { Vanished: false, Losses: [] }
}
