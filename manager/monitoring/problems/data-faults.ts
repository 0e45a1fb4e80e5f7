import { asSentence } from '#base/sentence.js'
import { joinWords } from '#base/words.js'
import type { DirectoryLocation } from '#model/data/directory-location.js'
import { slotCountOf, volumeUserOf } from '#model/data/local-volumes.js'
import { describeUncoveredVolume, imageVolumePathsOf, keepsData, uncoveredVolumeRemedy } from '#model/data/task-data.js'
import { serviceSubject, type Fault } from '#model/monitoring/problem.js'
import { Availability, nodeName } from '#model/node.js'
import type { Service } from '#model/service.js'
import { isPlaced, isWanted, type Task } from '#model/task.js'
import { describeDirectory, directoryRecordsOf, singleWriterDataOf } from '../../data/rules/directory-homes.js'
import { findRejoinedNode, suggestRejoinedDirectory } from '../../data/rules/home-advice.js'
import { staysForMove } from '../../data/rules/moving-volumes.js'
import { explainHold } from '../../data/rules/path-holds.js'
import { wantedBeside } from '../../orchestrator/rules/slot-tasks.js'
import { nodeReference } from '../../store/resolve.js'
import type { ReadTx } from '../../store/store.js'

/** The single replicas that have started on another node than the one with their directory. */
export function directoryFaults(tx: ReadTx): Fault[] {
  return tx.list('directoryLocation').flatMap((away): Fault[] => {
    const { source, serviceName: name } = away
    const service = away.role === 'away' ? tx.byName('service', name) : undefined
    const home = service && directoryRecordsOf(tx, source, name).find(({ role }) => role === 'home')
    if (!home) return []
    const users = [volumeUserOf(service, 1), ...tx.tasksByService(service.id).filter(isPlaced)]
    const isBound = users.some((user) => singleWriterDataOf(service, user).some((one) => one.source === source))
    if (!isBound) return []
    return [
      {
        code: 'data-left-behind',
        subject: serviceSubject(service),
        key: source,
        level: 'problem',
        message: `${name} has started on ${away.nodeName} without its data. The data is in ${describeDirectory(home)} on ${home.nodeName}.`,
        remedy: describeWaysOn(tx, home, away),
      },
    ]
  })
}

/** The way back to the data comes before the one that accepts the other node. */
function describeWaysOn(tx: ReadTx, home: DirectoryLocation, away: DirectoryLocation): string {
  const rejoined = suggestRejoinedDirectory(tx, { ...home, volume: home.source })
  if (findRejoinedNode(tx, home)?.id === away.nodeId) return `${rejoined}.`
  const place = joinWords([`${nodeReference(tx, away.nodeId, away.nodeName)}:${away.source}`])
  const wayBack = tx.get('node', home.nodeId)
    ? `Once ${home.nodeName} is available and has the named volumes, move it back with "skep service update --force ${home.serviceName}". What it wrote on ${away.nodeName} stays there`
    : `If the removed host ${home.nodeName} still has the data, let it join the swarm again`
  return `${rejoined ?? wayBack}. To go on with what ${away.nodeName} has, run "skep volume confirm ${place}".`
}

/** The tasks that a drain has left running. One that has a successor is leaving. */
export function heldTaskFaults(tx: ReadTx): Fault[] {
  const drained = tx.list('node').filter(({ spec }) => spec.availability === Availability.drain)
  return drained.flatMap((node) =>
    tx.tasksByNode(node.id).flatMap((task): Fault[] => {
      const service = task.slot > 0 && isWanted(task) && isPlaced(task) && tx.get('service', task.serviceId)
      if (!service || staysForMove(tx, task) || wantedBeside(tx, task).some(isPlaced)) return []
      const [reason, remedy] = explainHold(tx, task) ?? []
      if (reason === undefined) return []
      const message = `${service.spec.name}.${task.slot} still runs on the drained node ${nodeName(node)}. ${reason}.`
      const subject = serviceSubject(service)
      return [{ code: 'drain-held', subject, key: String(task.slot), level: 'problem', message, remedy: `${remedy}.` }]
    }),
  )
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
