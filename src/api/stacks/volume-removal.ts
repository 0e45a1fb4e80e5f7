import { setMaxListeners } from 'node:events'
import { conflict, invalid, kindOf, messageOf, notFound, unavailable } from '#base/errors.js'
import { Semaphore } from '#base/semaphore.js'
import { nodeName, type Node } from '#model/node.js'
import { ask, canAnswer, type Question } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { oldestRelease } from '#model/release.js'
import type { RemovedVolumesJson } from '#model/stacks/stack-history.js'
import { checkStackName, stackLabel, type VolumeRemoval } from '#model/stacks/stack.js'
import type { Scope } from '../access/scope.js'
import type { ApiDeps } from '../backends.js'
import type { Exchange } from '../exchange.js'
import type { Handler, Route } from '../route.js'

type Deps = Pick<ApiDeps, 'swarm' | 'clock'>

interface Removals extends RemovedVolumesJson {
  /** The nodes that could not be asked, or have refused. */
  failures: { host: string; thrown: unknown }[]
}

const askedAtOnce = 32

/** Removes the volumes of a removed stack. */
export function volumeRemovalRoute(deps: Deps & Pick<ApiDeps, 'access'>): Route {
  const handle: Handler = async (exchange) => {
    const stack = exchange.param('name')
    checkStackName(stack)
    const control = deps.swarm.control()
    await deps.access.checkRemoval(stack)
    if ((await control.listServices()).some(({ spec }) => spec.labels[stackLabel] === stack))
      throw invalid(`stack ${stack} still has services: remove them before its volumes`)
    const { failures, ...answer } = await removeOnNodes(deps, questions.removeStackVolumes, stack, exchange.signal)
    for (const { host, thrown } of failures)
      answer.Errors.push(`${host} may still have volumes of stack ${stack}: ${messageOf(thrown)}`)
    exchange.json(200, answer)
  }
  return { method: 'DELETE', path: '/skep/v1/stacks/:name/volumes', handle }
}

/** A deployer cannot name a node, so their `volume rm` reaches the stack's volume wherever it is. */
export async function removeDeployersVolume(deps: Deps, exchange: Exchange, { rights }: Scope): Promise<void> {
  const name = exchange.param('name')
  const body = { name, stacks: [...rights.stacks] }
  const { Removed, Errors, failures } = await removeOnNodes(deps, questions.removeStackVolume, body, exchange.signal)
  const refusal = failures.find(({ thrown }) => kindOf(thrown) === 'forbidden')
  if (refusal) throw refusal.thrown
  if (Errors.length > 0) throw conflict(Errors.join('\n'))
  if (Removed.length > 0) return exchange.empty(204)
  const [failure] = failures
  if (failure) throw unavailable(`volume ${name} may be on ${failure.host}: ${messageOf(failure.thrown)}`)
  if (!exchange.query.flag('force')) throw notFound(`get ${name}: no such volume in the user's stacks`)
  exchange.empty(204)
}

/** Every node is asked, because only the node knows a volume's owner. */
async function removeOnNodes<Body>(
  { swarm, clock }: Deps,
  question: Question<Body, VolumeRemoval[]>,
  body: Body,
  signal: AbortSignal,
): Promise<Removals> {
  const control = swarm.control()
  const removals: Removals = { Removed: [], Errors: [], failures: [] }
  const removeOn = async (node: Node): Promise<void> => {
    const host = nodeName(node)
    try {
      if (!canAnswer(node, question)) throw invalid(`it is down, or older than skep ${question.since ?? oldestRelease}`)
      const results = await ask({ askNode: control.askNode, clock }, node.id, question, body, signal)
      for (const { name, error } of results) {
        if (error === '') removals.Removed.push({ Name: name, Node: host })
        else removals.Errors.push(`volume ${name} stays on ${host}: ${error}`)
      }
    } catch (thrown) {
      removals.failures.push({ host, thrown })
    }
  }
  // Each node that waits for its turn listens.
  setMaxListeners(0, signal)
  const turns = new Semaphore(askedAtOnce)
  await Promise.all((await control.listNodes()).map((node) => turns.run(() => removeOn(node), signal)))
  return removals
}
