import type { DataSource } from '#model/backups/stack-backup.js'
import type { FoundData } from '#model/backups/swarm-recovery.js'
import { askedPathsMax } from '#model/data/path-gap.js'
import { nodeName, type Node } from '#model/node.js'
import { ask, canAnswer, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { ReadTx, Store } from '../../store/store.js'
import { listOtherUsers, overlap } from './homes.js'

/** Asks nodes which of a stack's sources they have with files in them. A path whose disk does not answer counts too. */
export async function findFiles(
  deps: AskDeps & { store: Store },
  stack: string,
  sources: readonly DataSource[],
  nodes: readonly Node[],
  signal: AbortSignal,
): Promise<FoundData[]> {
  const places = new Map(sources.map(({ name, path }) => [path ?? name, name]))
  const paths = [...new Set(sources.flatMap(({ path }) => path ?? []))]
  const found: FoundData[] = []
  for (const node of nodes.filter((one) => canAnswer(one))) {
    const filled =
      places.size > paths.length ? await ask(deps, node.id, questions.filledVolumes, undefined, signal) : []
    for (let at = 0; at < paths.length; at += askedPathsMax) {
      const asked = paths.slice(at, at + askedPathsMax)
      const states = await ask(deps, node.id, questions.pathStates, asked, signal)
      filled.push(...asked.filter((_, index) => states[index] !== 'missing' && states[index] !== 'empty'))
    }
    for (const [place, name] of places)
      if (filled.includes(place) && !isOfOtherStack(deps.store.view(), stack, node.id, place))
        found.push({ name, place, nodeId: node.id, nodeName: nodeName(node) })
  }
  return found
}

/** Such files are known, and the placement of a restore avoids or shares them. */
function isOfOtherStack(tx: ReadTx, stack: string, nodeId: string, place: string): boolean {
  const parts = tx.list('stackRestore').flatMap((restore) => (restore.id === stack ? [] : restore.parts))
  return (
    parts.some((part) => part.nodeId === nodeId && part.state !== 'planned' && overlap(part.names, [place])) ||
    listOtherUsers(tx, stack, nodeId, [place]).length > 0
  )
}
