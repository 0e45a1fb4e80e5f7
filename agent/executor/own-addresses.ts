import type { EndpointSettings } from '#model/engine-api/network.js'
import { isEntry, mainAttachmentOf } from '#model/networks/main-network.js'
import { clusterLabel } from '#model/services/service-cluster.js'
import { trafficCheckOf } from '#model/services/traffic.js'
import type { NetworkAttachment, Task } from '#model/task.js'

/** Marks an endpoint of a task of `skep deploy`, so that the engine leads the task's names and ports to its own address. */
export function withOwnAddresses(
  task: Task,
  attachment: NetworkAttachment,
  settings: EndpointSettings,
): EndpointSettings {
  const main = mainAttachmentOf(task)
  if (!main) return settings
  if (isEntry(attachment)) return { ...settings, Skep: { Role: 'entry' } }
  const names = asksForOthers(task) ? [] : (settings.Aliases ?? [])
  return { ...settings, Skep: { ...(attachment === main && { Role: 'main' }), OwnNames: names } }
}

/** A cluster's member asks for its service's name to find the others, and a replica to find its primary. */
function asksForOthers(task: Task): boolean {
  return clusterLabel in task.serviceAnnotations.labels || trafficCheckOf(task)?.selectsPrimary === true
}
