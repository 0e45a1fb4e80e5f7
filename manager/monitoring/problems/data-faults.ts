import { asSentence } from '#base/sentence.js'
import { slotCountOf, volumeUserOf } from '#model/data/local-volumes.js'
import { describeUncoveredVolume, imageVolumePathsOf, keepsData, uncoveredVolumeRemedy } from '#model/data/task-data.js'
import { serviceSubject, type Fault } from '#model/monitoring/problem.js'
import type { Service } from '#model/service.js'
import { isPlaced, type Task } from '#model/task.js'
import { describeDirectory, directoryRecordsOf, singleWriterDataOf } from '../../data/rules/directory-homes.js'
import type { ReadTx } from '../../store/store.js'

/** The single replicas that have started on another node than the one with their directory. */
export function directoryFaults(tx: ReadTx): Fault[] {
  return tx.list('directoryLocation').flatMap((away): Fault[] => {
    const { source, serviceName: name } = away
    const service = away.role === 'away' ? tx.byName('service', name) : undefined
    const home = service && directoryRecordsOf(tx, source, name).find(({ role }) => role === 'home')
    if (!home) return []
    const users = [volumeUserOf(service, 1), ...tx.tasksByService(service.id).filter(isPlaced)]
    const data = users.flatMap((user) => singleWriterDataOf(service, user)).find((one) => one.source === source)
    if (!data) return []
    // For a moment, the policy fresh would untie the other slots too.
    const keep = data.isPerSlot ? '' : ' To keep the task there, set --volume-policy to fresh and then back to stay.'
    const wayBack = tx.get('node', home.nodeId)
      ? `Once ${home.nodeName} is available and has the named volumes, move it back with "skep service update --force ${name}". What it wrote on ${away.nodeName} stays there.`
      : `The node ${home.nodeName} was removed. If that host still has the data, copy it to ${away.nodeName}.`
    return [
      {
        code: 'data-left-behind',
        subject: serviceSubject(service),
        key: source,
        level: 'problem',
        message: `${name} has started on ${away.nodeName} without its data. The data is in ${describeDirectory(home)} on ${home.nodeName}.`,
        remedy: `${wayBack}${keep}`,
      },
    ]
  })
}

/** Warns of a single replica that keeps data in a `VOLUME` of its image. */
export function imageVolumeFaults(service: Service, tasks: readonly Task[]): Fault[] {
  if (slotCountOf(service.spec) !== 1 || !keepsData(service.spec)) return []
  return imageVolumePathsOf(tasks.filter(isPlaced)).map((path) => ({
    code: 'volume-uncovered',
    subject: serviceSubject(service),
    key: path,
    level: 'warning',
    message: asSentence(describeUncoveredVolume(service.spec.name, path)),
    remedy: `Copy the data out, then ${uncoveredVolumeRemedy}.`,
  }))
}
