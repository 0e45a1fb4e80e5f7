import type { Control } from '#model/control.js'
import type { DirectoryPlace } from '#model/data/directory-location.js'
import type { ConfirmedLoss } from '#model/data/volume-loss.js'

/** Has the leader tie the tasks of a bound directory to a node. */
export async function confirmDirectory(control: Control, { node, source }: DirectoryPlace): Promise<ConfirmedLoss> {
  await control.recordRestoredVolumes({ volumes: [`${node}:${source}`], nodeId: node, backupNodeId: '', momentMs: 0 })
  return { Vanished: false, Losses: [] }
}
