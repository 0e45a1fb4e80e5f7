import { delay } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import { groupBy } from '#base/group.js'
import { listSome } from '#base/list-some.js'
import { wholeSwarm } from '#model/backups/stack-backup-record.js'
import type { LeftOut, SavedImage } from '#model/backups/stack-backup.js'
import { isShippedImage } from '#model/images/shipped-image.js'
import { canAnswer } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { runOnNode, stepOf, type Run } from './run.js'
import { findUnpinnedImages } from './unpinned-images.js'
import { backupPolicyOf } from '../rules/policy.js'
import { listSavedImages, savedSpecOf } from '../rules/stack-objects.js'

/** A new leader learns within this time which nodes have which images. */
const reportWaitMs = 20_000
const lookAgainMs = 500

/** Has nodes store the images that the repository lacks. Returns those that it has then. */
export async function saveImages(
  run: Run,
  storedIds: readonly string[],
): Promise<{ images: SavedImage[]; leftOut: LeftOut[]; failures: unknown[] }> {
  const { deps, access, survey, signal } = run
  const view = deps.store.view()
  // Outside stacks, each service opts out for itself.
  const services = survey.services.filter(
    (one) => survey.stack !== wholeSwarm || backupPolicyOf(view, '', [one]).schedule,
  )
  const { savable, leftOut } = await findUnpinnedImages(run, services)
  const all = [...listSavedImages(services.map(savedSpecOf)), ...savable.map(({ image }) => image)]
  const wanted = [...new Map(all.map((image) => [`${image.id} ${image.name}`, image])).values()]
  const stored = new Set(storedIds)
  const findHolder = ({ id }: SavedImage): string =>
    savable.find(({ image }) => image.id === id)?.nodeId ??
    deps.holdersOf(id).find((nodeId) => canAnswer(deps.store.view().get('node', nodeId), questions.backupJob)) ??
    ''
  const missing = new Map(wanted.filter(({ id }) => !stored.has(id)).map((image) => [image.id, image]))
  for (let waitedMs = 0; waitedMs < reportWaitMs && ![...missing.values()].every(findHolder); waitedMs += lookAgainMs)
    await delay(deps.clock, lookAgainMs, signal)
  const failures: unknown[] = []
  for (const [nodeId, images] of groupBy([...missing.values()], findHolder)) {
    if (nodeId === '') continue
    const step = `saving ${describeImages(images)}`
    run.report(stepOf(step))
    try {
      await runOnNode(run, nodeId, 'saveImages', { ...access, images }, (bytes) => run.report(stepOf(step, bytes)))
      for (const { id } of images) stored.add(id)
    } catch (thrown) {
      signal.throwIfAborted()
      failures.push(thrown)
    }
  }
  const lost = wanted.filter(({ id }) => !stored.has(id))
  if (lost.length > 0 && failures.length === 0)
    failures.push(unavailable(`no node that is up has ${describeImages(lost)}. Bring its node back, or deploy again`))
  return { images: wanted.filter(({ id }) => stored.has(id)), leftOut, failures }
}

function describeImages(images: readonly SavedImage[]): string {
  return listSome([
    ...new Set(images.map(({ name }) => (isShippedImage(name) ? 'the shipped files' : `the image ${name}`))),
  ])
}
