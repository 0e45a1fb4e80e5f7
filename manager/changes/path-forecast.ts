import { listSome } from '#base/list-some.js'
import { nodeName } from '#model/node.js'
import type { AskDeps } from '#model/questions/question.js'
import type { Service } from '#model/service.js'
import { limited } from '#model/settings/warnings.js'
import { listConcernedNodes, listPathUses, type PathAnswers } from '../data/rules/path-gaps.js'
import { askForPaths, recordAnswers } from '../data/rules/path-survey.js'
import type { ReadTx, Store } from '../store/store.js'

/**
 * Asks the nodes about the paths of those of these services that differ in a plan's copy of the store, as the scheduler would, and
 * records the gaps in that copy. Returns warnings about the paths that no node has, by the names of the services.
 */
export async function forecastPaths(
  deps: AskDeps,
  before: ReadTx,
  copy: Store,
  names: readonly string[],
): Promise<Map<string, string[]>> {
  const after = copy.view()
  const services = names
    .flatMap((name) => after.byName('service', name) ?? [])
    .filter((service) => before.get('service', service.id)?.spec !== service.spec)
    .filter((service) => listPathUses(after, service).length > 0)
  if (services.length === 0) return new Map()
  const answers = await askForPaths(deps, after, services)
  await copy.update((tx) => {
    for (const { id } of services) recordAnswers(tx, id, answers)
  })
  return new Map(services.map((service) => [service.spec.name, warnOfMissingPaths(after, service, answers)]))
}

function warnOfMissingPaths(tx: ReadTx, service: Service, answers: PathAnswers): string[] {
  const nodes = listConcernedNodes(tx, service).filter(({ id }) => answers.has(id))
  const where = listSome(nodes.map(nodeName))
  const sentences = listPathUses(tx, service)
    .filter(({ path }) => nodes.length > 0 && nodes.every(({ id }) => answers.get(id)?.get(path) === 'missing'))
    .filter(({ isCreated }) => !isCreated)
    .map(
      ({ path }) =>
        `${service.spec.name} cannot start, because it binds ${path}, which none of its nodes has. ${adviseOnPath(path, where)}`,
    )
  return limited(sentences, `paths of ${service.spec.name} are missing`)
}

/** Proxies and monitors ask for Docker's socket, which nobody can create by hand. */
function adviseOnPath(path: string, nodes: string): string {
  return /^(\/var)?\/run\/docker\.sock$/.test(path)
    ? "skep serves Docker's API at /var/run/skep.sock: use that as the mount's source"
    : `Create that on ${nodes}, or correct the mount`
}
