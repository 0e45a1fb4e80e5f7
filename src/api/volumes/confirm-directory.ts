import type { Clock } from '#base/clock.js'
import { kindOf } from '#base/errors.js'
import type { Control } from '#model/control.js'
import type { DirectoryPlace } from '#model/data/directory-location.js'
import type { ConfirmedLoss } from '#model/data/volume-loss.js'
import { nodeName } from '#model/node.js'
import { ask, canAnswer } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'

/** Has the node accept a bound directory without its former disk, and the leader tie the directory's tasks to that node. */
export async function confirmDirectory(control: Control, clock: Clock, place: DirectoryPlace): Promise<ConfirmedLoss> {
  const { node, source } = place
  const hasVanished = await confirmOnNode(control, clock, place)
  await control
    .recordRestoredVolumes({ volumes: [`${node}:${source}`], nodeId: node, backupNodeId: '', momentMs: 0 })
    .catch((thrown: unknown) => {
      // The leader records no node for a share, nor for a directory that several tasks write.
      if (!hasVanished || (kindOf(thrown) !== 'notFound' && kindOf(thrown) !== 'conflict')) throw thrown
    })
  return { Vanished: hasVanished, Losses: [] }
}

async function confirmOnNode(control: Control, clock: Clock, { node, source }: DirectoryPlace): Promise<boolean> {
  const [found, second] = (await control.listNodes()).filter(
    (one) => [one.id, nodeName(one)].includes(node) && canAnswer(one),
  )
  if (!found || second) return false
  return ask({ askNode: control.askNode, clock }, found.id, questions.confirmDirectory, source).catch(
    (thrown: unknown) => {
      if (kindOf(thrown) !== 'unsupported') throw thrown
      return false
    },
  )
}
