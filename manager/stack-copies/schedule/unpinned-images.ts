import { wholeSwarm } from '#model/backups/stack-backup-record.js'
import type { LeftOut, SavedImage } from '#model/backups/stack-backup.js'
import { isSameImageName, listMountedImages, type NamedImage } from '#model/images/pinned-image.js'
import { NodeRole } from '#model/node.js'
import { ask, canAnswer } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { isWanted } from '#model/task.js'
import type { Run } from './run.js'
import { savedSpecOf } from '../rules/stack-objects.js'

/** Nodes are busy while backups run. */
const namedImage = { ...questions.namedImage, timeoutMs: 8_000 }
const askedNodesMax = 20

interface UnpinnedImages {
  /** Each with the manager that has it. */
  savable: { image: SavedImage; nodeId: string }[]
  leftOut: LeftOut[]
}

/**
 * Finds the images that no registry has, and that services use only by name, such as one that was built by hand for a
 * hook. A worker's image is left out, because a restore would give it that name on a manager. So is one outside stacks,
 * where a recovery loads only pinned images.
 */
export async function findUnpinnedImages(run: Run, services: readonly Service[]): Promise<UnpinnedImages> {
  const view = run.deps.store.view()
  const managerIds = view.list('node').flatMap(({ id, spec }) => (spec.role === NodeRole.manager ? id : []))
  const found: UnpinnedImages = { savable: [], leftOut: [] }
  for (const service of services) {
    const taskNodeIds = view.tasksByService(service.id).flatMap((task) => (isWanted(task) ? task.nodeId : []))
    for (const name of listUnpinnedNames(savedSpecOf(service))) {
      const [newest] = run.survey.stack === wholeSwarm ? [] : await askForImage(run, managerIds, name)
      const saved = newest?.isInRegistry === false ? newest : undefined
      if (saved)
        for (const build of saved.builds) found.savable.push({ image: { ...build, name }, nodeId: saved.nodeId })
      const used = await askForImage(run, taskNodeIds, name)
      const source = `image ${name}`
      if (used.some(({ isInRegistry, builds }) => !isInRegistry && builds[0]?.id !== saved?.builds[0]?.id))
        found.leftOut.push({ service: service.spec.name, source, target: source, reason: 'unpinned' })
    }
  }
  return found
}

function listUnpinnedNames({ task, before }: ServiceSpec): Set<string> {
  const { container } = task
  if (!container || container.pullPolicy === 'always') return new Set()
  const hooks = before?.preStart.filter(({ image }) => image !== '' && !isSameImageName(image, container.image)) ?? []
  const users = [container, ...listMountedImages(task), ...hooks]
  return new Set(users.flatMap(({ image, fixedImage }) => (fixedImage || image.includes('@') ? [] : image)))
}

/** The image that got the name last comes first. A node that does not answer must not keep the data from its backup. */
async function askForImage(
  { deps, signal }: Run,
  nodeIds: readonly string[],
  name: string,
): Promise<(NamedImage & { nodeId: string })[]> {
  const asked = [...new Set(nodeIds)].filter((id) => canAnswer(deps.store.view().get('node', id), questions.namedImage))
  const answers = await Promise.all(
    asked.slice(0, askedNodesMax).map(async (nodeId) => {
      const image = await ask(deps, nodeId, namedImage, name, signal).catch(() => undefined)
      return image ? [{ ...image, nodeId }] : []
    }),
  )
  signal.throwIfAborted()
  return answers.flat().sort((a, b) => b.taggedAtMs - a.taggedAtMs)
}
