import { invalid, messageOf } from '#base/errors.js'
import { parseDurationMs } from '#base/values.js'
import type { Labels } from './backup-labels.js'
import type { MountSpec } from '../containers/container-spec.js'
import type { TaskSpec } from '../service.js'

/** The labels of a volume that ask for a standby copy. `--copies` and `--copy-every` set them. */
export const CopyLabel = {
  copies: 'skep.copies',
  every: 'skep.copy-every',
  /** `auto` or `manual`. Only in the mount of a service. */
  promote: 'skep.promote',
} as const

export const copyEveryMinMs = 1_000
export const copyEveryMaxMs = 7 * 24 * 3600_000
export const defaultCopyEveryMs = 60_000

/** True for a misspelt one too, so that it is refused instead of ignored. */
export function isCopyLabel(key: string): boolean {
  return /^skep[._-](cop(y|ies)|promot)/i.test(key)
}

export function copyLabelsOf(labels: Labels | null | undefined): Record<string, string> {
  return Object.fromEntries(Object.entries(labels ?? {}).filter(([key]) => isCopyLabel(key)))
}

export function withoutCopyLabels(labels: Labels | undefined): Record<string, string> {
  return Object.fromEntries(Object.entries(labels ?? {}).filter(([key]) => !isCopyLabel(key)))
}

/** The time between two copies. Undefined if the labels ask for none. Throws `invalid`. */
export function parseCopyLabels(volume: string, labels: Labels = {}): number | undefined {
  try {
    return readCopyLabels(labels)
  } catch (thrown) {
    throw invalid(`volume ${volume}: ${messageOf(thrown)}`, thrown)
  }
}

function readCopyLabels(labels: Labels): number | undefined {
  const keys = Object.keys(labels).filter(isCopyLabel)
  if (keys.length === 0) return undefined
  const known: string[] = Object.values(CopyLabel)
  const unknown = keys.find((key) => !known.includes(key))
  if (unknown !== undefined) throw invalid(`unknown label ${unknown}: use ${known.join(', ')}`)
  const { [CopyLabel.copies]: text, [CopyLabel.every]: every } = labels
  if (text === undefined) throw invalid(`${keys[0]} needs --copies 2 (label ${CopyLabel.copies}=2)`)
  const copies = parseCopies(text)
  parseStandbyPromotion(labels[CopyLabel.promote] ?? 'manual')
  const everyMs = every === undefined ? defaultCopyEveryMs : parseCopyEveryMs(every)
  return copies === 2 ? everyMs : undefined
}

export function parseCopies(text: string): number {
  if (text === '1' || text === '2') return Number(text)
  throw invalid(
    `invalid number of copies ${JSON.stringify(text)} (label ${CopyLabel.copies}): use 2 for a standby copy, or 1 for none`,
  )
}

export function parseStandbyPromotion(text: string): 'auto' | 'manual' {
  if (text === 'auto' || text === 'manual') return text
  throw invalid(`invalid value ${JSON.stringify(text)} of the label ${CopyLabel.promote}: use auto or manual`)
}

export function parseCopyEveryMs(text: string): number {
  const everyMs = parseDurationMs(text) ?? 0
  if (everyMs >= copyEveryMinMs && everyMs <= copyEveryMaxMs) return Math.round(everyMs)
  throw invalid(
    `invalid time between copies ${JSON.stringify(text)} (label ${CopyLabel.every}): use a duration such as 1m, from 1s to 168h`,
  )
}

/** As `parseCopyLabels`, but undefined for invalid labels, which are stored too if the volume is external. */
export function copyEveryMsOf(labels: Labels | undefined): number | undefined {
  try {
    return parseCopyLabels('', labels)
  } catch {
    return undefined
  }
}

export function mountsWithCopies({ container }: TaskSpec): MountSpec[] {
  return (container?.mounts ?? []).filter(({ volume }) => copyEveryMsOf(volume?.labels) !== undefined)
}
