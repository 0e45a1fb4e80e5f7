import { invalid } from '#base/errors.js'
import { parseDurationMs } from '#base/values.js'
import type { Actor } from '../access/actor.js'
import { parseSchedule } from '../jobs/cron.js'
import type { ServiceSpec } from '../service.js'
import { settingsLabel } from '../settings/settings-label.js'
import { stackLabel } from '../stacks/stack.js'
import { splitReference, withLatestTag } from './image-reference.js'

/** The label of a service that follows the tag of its image: `deploy`, `report`, or one of them before a schedule. */
export const followLabel = 'skep.follow'

const defaultSchedule = '@every 5m'
const periodMinMs = 60_000

export interface FollowSettings {
  mode: 'deploy' | 'report'
  /** For `parseSchedule`. */
  schedule: string
}

const followParser = settingsLabel('setting for following an image', (text): FollowSettings => {
  const [, mode, schedule = defaultSchedule] = /^(deploy|report)(?:\s+(\S.*))?$/.exec(text.trim()) ?? []
  if (mode !== 'deploy' && mode !== 'report')
    throw invalid('write deploy or report, and optionally a schedule, as in "deploy 0 4 * * *"')
  parseSchedule(schedule)
  const [, period] = /@every\s+(.*)/.exec(schedule) ?? []
  if (period !== undefined && (parseDurationMs(period) ?? 0) < periodMinMs)
    throw invalid('registries limit their requests, so @every needs at least 1m')
  return { mode, schedule }
})

export const parseFollow = followParser.parse

export const imageFollowerOf = (stack: string): Actor => ({ kind: 'follower', name: 'image', stack })
export const isImageFollower = (actor: Actor): boolean => actor.kind === 'follower' && actor.name === 'image'

/** Whether new digests become revisions. It is cheap, because it does not read the schedule. */
export function deploysNewImages({ labels }: Pick<ServiceSpec, 'labels'>): boolean {
  return stackLabel in labels && /^\s*deploy\b/.test(labels[followLabel] ?? '')
}

/** The image without its digest, such as `nginx:latest`. Undefined if it has no tag that a registry could move. */
export function followedTagOf({ task: { container } }: ServiceSpec): string | undefined {
  if (!container || container.fixedImage || container.pullPolicy === 'never') return undefined
  const { name, tag, digest } = splitReference(container.image)
  if (name === 'sha256' || /^[0-9a-f]{64}$/.test(name) || (tag === '' && digest !== '')) return undefined
  return tag === '' ? withLatestTag(name) : `${name}:${tag}`
}

/** Empty if the service's image has none. */
export function digestOfSpec(spec: ServiceSpec | undefined): string {
  return splitReference(spec?.task.container?.image ?? '').digest
}

export function withImage(spec: ServiceSpec, image: string): ServiceSpec {
  const { container } = spec.task
  return container ? { ...spec, task: { ...spec.task, container: { ...container, image } } } : spec
}

/** An image for a node to ask about, with the service's stored login. */
export interface ImageQuery {
  image: string
  registryAuth?: string | undefined
}

/** Asks whether the digest of `image` only stands for the same images as a digest that a service has or had. */
export interface DigestComparison extends ImageQuery {
  known: string[]
  /** As nodes report them. */
  architectures: string[]
}

/** The digest behind a tag, or else why the registry has not given it. */
export interface TagReading {
  digest: string
  error: string
  /** Only if the registry asks to be left alone for so long. */
  retryAfterMs?: number | undefined
}
