import { createHash } from 'node:crypto'
import type { SavedGroup, StackDescription } from '#model/backups/stack-backup.js'
import { localVolumesOf, volumeUserOf } from '#model/data/local-volumes.js'
import type { ServiceId } from '#model/ids.js'
import { chooseNewestMembers } from '../rules/newest-members.js'

/** The replicas whose own volumes the backup lacks, as when their node was down. Each has a group without a snapshot. */
export function listUnsavedReplicas({ objects, data }: StackDescription): SavedGroup[] {
  return objects.services.flatMap((spec) => {
    const replicas = spec.mode.kind === 'replicated' ? spec.mode.replicas : 0
    const saved = data.flatMap(({ users }) => users.flatMap(({ service, slot }) => (service === spec.name ? slot : [])))
    const free = Array.from({ length: replicas }, (_, at) => at + 1).filter((slot) => !saved.includes(slot))
    return free.slice(0, Math.max(0, replicas - new Set(saved).size)).flatMap((slot): SavedGroup[] => {
      const sources = localVolumesOf(volumeUserOf({ id: '' as ServiceId, spec }, slot))
        .filter(({ isPerSlot, readOnly }) => !readOnly && (isPerSlot || replicas === 1))
        .filter(({ name }) => !data.some((group) => group.sources.some((source) => source.name === name)))
        .map(({ name }) => ({ name, series: '', bytes: 0 }))
      // The id only tells the groups of a restore apart.
      const snapshotId = createHash('sha256').update(`${spec.name}.${slot}`).digest('hex')
      const users = [{ service: spec.name, slot }]
      return sources.length > 0
        ? [{ snapshotId, timeMs: 0, nodeId: '', nodeName: '', sources, users, role: 'away' }]
        : []
    })
  })
}

/** Adds the unsaved members of clusters that have to start empty. With their present data, one of them could become the primary. */
export function withUnsavedMembers(description: StackDescription): StackDescription {
  const unsaved = listUnsavedReplicas(description)
  const added = chooseNewestMembers({ ...description, data: [...description.data, ...unsaved] })
    .flatMap(({ emptied }) => emptied.filter(({ group }) => unsaved.includes(group)))
    .map(({ group, names }) => ({ ...group, sources: group.sources.filter(({ name }) => names.includes(name)) }))
  return { ...description, data: [...description.data, ...added] }
}
