import { setMaxListeners } from 'node:events'
import { invalid, messageOf } from '#base/errors.js'
import { Semaphore } from '#base/semaphore.js'
import { nodeName, type Node } from '#model/node.js'
import { ask, canAnswer } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { RemovedVolumesJson } from '#model/stacks/stack-history.js'
import { checkStackName, stackLabel } from '#model/stacks/stack.js'
import type { ApiDeps } from '../backends.js'
import type { Handler, Route } from '../route.js'

const askedAtOnce = 32

/** Removes the volumes of a removed stack. Every node is asked, because only the node knows a volume's owner. */
export function volumeRemovalRoute({ swarm, access, clock }: Pick<ApiDeps, 'swarm' | 'access' | 'clock'>): Route {
  const handle: Handler = async (exchange) => {
    const stack = exchange.param('name')
    checkStackName(stack)
    const control = swarm.control()
    await access.checkRemoval(stack)
    if ((await control.listServices()).some(({ spec }) => spec.labels[stackLabel] === stack))
      throw invalid(`stack ${stack} still has services: remove them before its volumes`)
    const question = questions.removeStackVolumes
    const answer: RemovedVolumesJson = { Removed: [], Errors: [] }
    const removeOn = async (node: Node): Promise<void> => {
      const host = nodeName(node)
      try {
        if (!canAnswer(node, question)) throw invalid(`it is down, or older than skep ${question.since}`)
        const results = await ask({ askNode: control.askNode, clock }, node.id, question, stack, exchange.signal)
        for (const { name, error } of results) {
          if (error === '') answer.Removed.push({ Name: name, Node: host })
          else answer.Errors.push(`volume ${name} stays on ${host}: ${error}`)
        }
      } catch (thrown) {
        answer.Errors.push(`${host} may still have volumes of stack ${stack}: ${messageOf(thrown)}`)
      }
    }
    // Each node that waits for its turn listens.
    setMaxListeners(0, exchange.signal)
    const turns = new Semaphore(askedAtOnce)
    await Promise.all((await control.listNodes()).map((node) => turns.run(() => removeOn(node), exchange.signal)))
    exchange.json(200, answer)
  }
  return { method: 'DELETE', path: '/skep/v1/stacks/:name/volumes', handle }
}
