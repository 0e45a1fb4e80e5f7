/* Finds the shipped files that have changed both in the project and in their volume. */
import { kindOf } from '#base/errors.js'
import { listSome } from '#base/list-some.js'
import { isDataFile } from '#model/images/shipped-volume.js'
import type { StackDataJson } from '#model/stacks/project-paths.js'
import type { Context } from '../../context.js'
import type { PathVolume, ProjectPath } from '../paths/project-path.js'
import { contentOf } from './shipped-archive.js'
import { shownPathOf, textOf, type ShippedTree } from './shipped-tree.js'

export interface Conflicts {
  /** Sentences that lead the plan. */
  headlines: string[]
  /** Sentences about the files that stay as the volume has them. */
  notes: string[]
  /** The paths of the project whose deployment the user has to agree to. */
  asked: string[]
}

/** In characters of paths, well below the limit of a request. */
const batchLengthMax = 400_000

export async function findConflicts(
  context: Pick<Context, 'api'>,
  stack: string,
  changed: readonly { path: ProjectPath; tree: ShippedTree }[],
  { Volumes: volumes }: StackDataJson,
): Promise<Conflicts> {
  const conflicts: Conflicts = { headlines: [], notes: [], asked: [] }
  for (const { path, tree } of changed) {
    const { volume, written } = path
    for (const { Node: node, CreatedAt } of volumes.filter(({ Name }) => Name === volume?.name)) {
      const names = volume && CreatedAt ? await askNode(context, stack, node, volume, tree) : undefined
      const show = (some: readonly string[]): string => listSome(some.map((one) => shownPathOf(tree, textOf(one))))
      const [staying, replaced] = [names?.filter(isDataFile) ?? [], names?.filter((one) => !isDataFile(one)) ?? []]
      const where = `both here and in the volume ${volume?.name}`
      if (!names)
        conflicts.headlines.push(
          `${node} does not answer, so ${written} was not compared with its volume. A file that has changed on both sides is replaced, and kept under a hidden name`,
        )
      if (staying.length > 0)
        conflicts.notes.push(`changed ${where}: ${show(staying)}. That is data, so the volume's version stays`)
      if (replaced.length === 0) continue
      conflicts.headlines.push(
        `changed ${where}: ${show(replaced)}. The project's version takes its place, and the other is kept beside it as .NAME.kept-ID`,
      )
      if (!path.isNewlyChosen) conflicts.asked.push(written)
    }
  }
  return conflicts
}

/** Undefined if the node does not answer. */
async function askNode(
  { api }: Pick<Context, 'api'>,
  stack: string,
  node: string,
  { name: volume, subpath }: PathVolume,
  tree: ShippedTree,
): Promise<string[] | undefined> {
  const found: string[] = []
  try {
    for (const files of listBatches(tree))
      found.push(...(await api.stacks.listConflicts(stack, node, { volume, subpath, files })))
  } catch (thrown) {
    if (kindOf(thrown) === 'unavailable' || kindOf(thrown) === 'deadline') return undefined
    throw thrown
  }
  return found.sort()
}

function* listBatches(tree: ShippedTree): Generator<Record<string, string>> {
  let batch: [string, string][] = []
  let length = 0
  for (const file of tree.files.slice(1)) {
    const content = contentOf(tree, file)
    batch.push([file.name, content])
    length += file.name.length + content.length
    if (length < batchLengthMax) continue
    yield Object.fromEntries(batch)
    ;[batch, length] = [[], 0]
  }
  if (batch.length > 0) yield Object.fromEntries(batch)
}
