import { delay } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import { groupBy } from '#base/group.js'
import { listSome } from '#base/list-some.js'
import { wholeSwarm } from '#model/backups/stack-backup-record.js'
import type { LeftOut, SavedImage } from '#model/backups/stack-backup.js'
import { nextTimeMs } from '#model/data/backup-schedule.js'
import { splitReference } from '#model/images/image-reference.js'
import { isShippedImage } from '#model/images/shipped-image.js'
import { canAnswer } from '#model/questions/question.js'
import type { OpenedRepository } from './open-repository.js'
import { runOnNode, stepOf, type Run } from './run.js'
import { findUnpinnedImages, type FoundImage } from './unpinned-images.js'
import { backupPolicyOf } from '../rules/policy.js'
import { listSavedImages, savedSpecOf } from '../rules/stack-objects.js'

/** A new leader learns within this time which nodes have which images. */
const reportWaitMs = 20_000
const lookAgainMs = 500

interface SavedImages {
  /** Those that the repository has now. */
  images: SavedImage[]
  leftOut: LeftOut[]
  failures: unknown[]
}

/**
 * Has nodes hand the new images to restic, and those of which the repository may have lost data, so that damage heals. A
 * run for a mount with its own schedule only adds the new ones.
 */
export async function saveImages(run: Run, { imageIds, soundImages }: OpenedRepository): Promise<SavedImages> {
  const { deps, access, survey, signal } = run
  const view = deps.store.view()
  // Outside stacks, each service opts out for itself.
  const services = survey.services.filter(
    (one) => survey.stack !== wholeSwarm || backupPolicyOf(view, '', [one]).schedule,
  )
  const builds = listSavedImages(services.map(savedSpecOf))
  const { found, leftOut, unknown } = await findUnpinnedImages(run, services)
  const all: FoundImage[] = [...builds.map((image) => ({ image })), ...found]
  const wanted = [...new Map(all.map((one) => [JSON.stringify(one.image), one])).values()]
  const renews = renewsImages(run)
  if (renews && wanted.length > 0) await soundImages.load(run.catalog)
  const stored = new Set(wanted.filter(({ image }) => soundImages.has(image) || isStored(run, imageIds, image)))
  const findHolder = ({ image, nodeId }: FoundImage): string =>
    nodeId ??
    deps
      .holdersOf(image.service === undefined ? image.id : '')
      .find((id) => canAnswer(deps.store.view().get('node', id))) ??
    ''
  const awaited = wanted.filter((one) => one.image.service === undefined && !stored.has(one))
  for (let waitedMs = 0; waitedMs < reportWaitMs && !awaited.every(findHolder); waitedMs += lookAgainMs)
    await delay(deps.clock, lookAgainMs, signal)
  const failures: unknown[] = []
  const due = wanted.filter((one) => (renews ? !soundImages.has(one.image) : !stored.has(one)))
  for (const [nodeId, some] of groupBy(due, findHolder)) {
    if (nodeId === '') continue
    const images = some.map(({ image }) => image)
    const step = `saving ${describeImages(images)}`
    run.report(stepOf(step))
    try {
      await runOnNode(run, nodeId, 'saveImages', { ...access, images }, (bytes) => run.report(stepOf(step, bytes)))
      for (const one of some) stored.add(one)
      for (const image of images) soundImages.add(image)
    } catch (thrown) {
      signal.throwIfAborted()
      failures.push(thrown)
    }
  }
  const lost = wanted.flatMap((one) => (stored.has(one) ? [] : one.image))
  const lostBuilds = lost.filter(({ service }) => service === undefined)
  if (lostBuilds.length > 0 && failures.length === 0)
    failures.push(
      unavailable(`no node that is up has ${describeImages(lostBuilds)}. Bring its node back, or deploy again`),
    )
  if (unknown.length > 0)
    failures.push(unavailable(`no node has answered about ${describeImages(unknown.map((name) => ({ name })))}`))
  for (const { service, name } of failures.length === 0 ? lost : [])
    leftOut.push({ service: service ?? '', source: `image ${name}`, target: `image ${name}`, reason: 'unused' })
  const images = wanted.flatMap((one) => (stored.has(one) ? one.image : []))
  return { images, leftOut, failures }
}

/** The repository lists images by their ids. Only the last backup knows that it also has the document with the digest. */
function isStored({ last }: Run, storedIds: readonly string[], { id, digest }: SavedImage): boolean {
  const hasDigest = digest === undefined || last?.images.some((one) => one.id === id && one.digest === digest) === true
  return hasDigest && storedIds.includes(id)
}

function renewsImages({ renews, last, survey, deps }: Run): boolean {
  if (renews === 'written') return false
  return renews !== 'none' || !last || deps.clock.nowMs() >= nextTimeMs(survey, last.timeMs)
}

function describeImages(images: readonly Pick<SavedImage, 'name'>[]): string {
  const withoutDigest = (name: string): string => name.replace(`@${splitReference(name).digest}`, '')
  const names = [...new Set(images.flatMap(({ name }) => (isShippedImage(name) ? [] : withoutDigest(name))))]
  const ofImages = names.length > 0 ? [`the image${names.length > 1 ? 's' : ''} ${listSome(names)}`] : []
  return [...ofImages, ...(images.some(({ name }) => isShippedImage(name)) ? ['the shipped files'] : [])].join(' and ')
}
