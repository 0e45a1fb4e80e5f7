import { wholeSwarm } from '#model/backups/stack-backup-record.js'
import type { LeftOut, LeftOutReason, SavedImage } from '#model/backups/stack-backup.js'
import { splitReference } from '#model/images/image-reference.js'
import { isSameImageName, listMountedImages, type NamedImage } from '#model/images/pinned-image.js'
import { NodeRole } from '#model/node.js'
import { ask, canAnswer } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { preStartJobName } from '#model/settings/own-labels.js'
import { isWanted } from '#model/task.js'
import type { Run } from './run.js'
import { savedSpecOf } from '../rules/stack-objects.js'
import type { ReadTx } from '../../store/store.js'

/** Nodes are busy while backups run. */
const namedImage = { ...questions.namedImage, timeoutMs: 8_000 }
const askedNodesMax = 20
/** This limits what a node can report for one name. */
const platformsMax = 16

type Answer = NamedImage & { nodeId: string }

export interface FoundImage {
  image: SavedImage
  /** The node that has it. Absent if only an earlier backup knows it. */
  nodeId?: string
}

interface UnpinnedImages {
  found: FoundImage[]
  leftOut: LeftOut[]
  /** The names that may mean an image on a node that has not answered. */
  unknown: string[]
}

/** Asks nodes which images the services use without a pinned id: those of registries, and those that were built by hand. */
export async function findUnpinnedImages(run: Run, services: readonly Service[]): Promise<UnpinnedImages> {
  const all: UnpinnedImages = { found: [], leftOut: [], unknown: [] }
  for (const service of services)
    for (const name of listUnpinnedNames(savedSpecOf(service))) {
      const leaveOut = (reason: LeftOutReason): number =>
        all.leftOut.push({ service: service.spec.name, source: `image ${name}`, target: `image ${name}`, reason })
      const { used, ofManager, isAnySilent } = await askForUses(run, service, name)
      // The service may have used this name for a build that no task has run yet. A restore gives it that name again.
      if (ofManager?.isInRegistry === false && run.survey.stack !== wholeSwarm)
        all.found.push(...ofManager.builds.map((build) => ({ image: { ...build, name }, nodeId: ofManager.nodeId })))
      const chosen = chooseImages(service, name, used)
      const earlier = run.last?.images.filter((one) => one.service === service.spec.name && one.name === name) ?? []
      all.found.push(...(used.length > 0 ? chosen : earlier.map((image) => ({ image }))))
      const isSaved = ({ builds }: Answer): boolean => chosen.some(({ image }) => image.id === builds[0]?.id)
      if (used.some((one) => !isSaved(one) && (!one.isInRegistry || chosen.length === 0))) leaveOut('unpinned')
      else if (used.length > 0 || earlier.length > 0) continue
      else if (isAnySilent) all.unknown.push(name)
      else leaveOut('unused')
    }
  return all
}

function listUnpinnedNames({ task, before }: ServiceSpec): Set<string> {
  const { container } = task
  if (!container) return new Set()
  const hooks = before?.preStart.filter(({ image }) => image !== '' && !isSameImageName(image, container.image)) ?? []
  const users = [container, ...listMountedImages(task), ...hooks]
  return new Set(users.flatMap(({ image, fixedImage }) => (fixedImage ? [] : image)))
}

/**
 * A worker's word counts only for a service that it runs, or for a digest, which the image proves. Otherwise any worker
 * could have a restore run its program with the secrets of a service.
 */
async function askForUses(run: Run, service: Service, name: string) {
  const view = run.deps.store.view()
  const managerIds: string[] = view.list('node').flatMap(({ id, spec }) => (spec.role === NodeRole.manager ? id : []))
  const taskNodeIds = listTaskNodeIds(view, service)
  const { digest } = splitReference(name)
  const holderIds = digest === '' ? [] : run.deps.holdersOf(digest).slice(0, askedNodesMax)
  const nodeIds = new Set([...managerIds, ...taskNodeIds.slice(0, askedNodesMax), ...holderIds])
  const { answers, silentIds } = await askNodes(run, [...nodeIds], name)
  const isOfManager = ({ nodeId }: Answer): boolean => managerIds.includes(nodeId)
  answers.sort((a, b) => Number(isOfManager(b)) - Number(isOfManager(a)) || b.taggedAtMs - a.taggedAtMs)
  const ofTasks = answers.filter(({ nodeId }) => taskNodeIds.includes(nodeId))
  const proven = answers.filter((one) => one.digest === digest)
  const used = [proven, ofTasks, answers.filter(isOfManager)].find(({ length }) => length > 0) ?? []
  return { used, ofManager: answers.find(isOfManager), isAnySilent: silentIds.some((id) => taskNodeIds.includes(id)) }
}

/** Hooks run as tasks of another service. The tasks of a job, or of a stopped service, have ended. */
function listTaskNodeIds(tx: ReadTx, service: Service): string[] {
  const ids = [service.id, tx.byName('service', preStartJobName(service))?.id ?? []].flat()
  const tasks = ids.flatMap((id) => {
    const all = tx.tasksByService(id).filter(({ nodeId }) => nodeId !== '')
    return all.some(isWanted) ? all.filter(isWanted) : all
  })
  return [...new Set(tasks.map(({ nodeId }) => nodeId))]
}

/** One image for each platform, of what the first answer means by the name. */
function chooseImages({ spec, confinement }: Service, name: string, used: readonly Answer[]): FoundImage[] {
  const [first] = used
  // A deployer may not pin the id of a registry's image, and so could not restore the backup.
  if (!first || (confinement && first.isInRegistry && first.digest === undefined)) return []
  const { digest } = first
  const byPlatform = new Map<string, FoundImage>()
  for (const { builds, nodeId } of used.filter((one) => one.digest === digest))
    for (const build of builds.filter(({ platform }) => !byPlatform.has(platform)))
      byPlatform.set(build.platform, {
        image: { ...build, name, service: spec.name, ...(digest && { digest }) },
        nodeId,
      })
  return [...byPlatform.values()].slice(0, platformsMax)
}

async function askNodes(
  { deps, signal }: Run,
  nodeIds: readonly string[],
  name: string,
): Promise<{ answers: Answer[]; silentIds: string[] }> {
  const asked = nodeIds.filter((id) => canAnswer(deps.store.view().get('node', id)))
  const results = await Promise.allSettled(asked.map((nodeId) => ask(deps, nodeId, namedImage, name, signal)))
  signal.throwIfAborted()
  return {
    answers: asked.flatMap((nodeId, at) => {
      const result = results[at]
      return result?.status === 'fulfilled' && result.value ? { ...result.value, nodeId } : []
    }),
    silentIds: asked.filter((_, at) => results[at]?.status === 'rejected'),
  }
}
