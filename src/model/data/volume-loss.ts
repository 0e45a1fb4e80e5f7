import { humanSize } from '#base/byte-size.js'
import type { Labels } from './backup-labels.js'
import type { VolumeBackup } from './volume-backup.js'
import { setbackOf, withSetback } from './volume-stamp.js'

/** On a volume: its losses that nobody has confirmed. As a label, it follows the volume through moves and promotions. */
export const lostContentLabel = 'skep.lost-content'

/** Each loss keeps a backup and a standby copy, and some volumes fill and drain all day. Further ones are not noted. */
export const lossesMax = 3

/** The `Key` of a node's finding about a loss, if a container that is no task uses the volume. The managers cannot see that. */
export const usedByContainerKey = 'container'

/** A volume has lost most of its content at some time between two measurements. */
export interface VolumeLoss {
  beforeMs: number
  noticedMs: number
  bytesBefore: number
  bytesAfter: number
}

/** What a volume held at one time. */
export interface ContentSample {
  atMs: number
  bytes: number
  isEmpty: boolean
}

/** The last sample of a volume, with the size that the next one is compared with. */
export interface ContentHistory extends ContentSample {
  /** The largest recent size, so that a deletion which takes several measurements is noticed too. */
  peak: { bytes: number; atMs: number }
  /** When the volume last had nearly all of its peak. */
  fullMs: number
  /** Whether a backup or a standby copy was ever made of it. */
  isCopied: boolean
}

const peakLifeMs = 3_600_000
/** Lock files, sockets and logs come and go. Where a user has asked for copies, little data counts too. */
const lostBytesMin = { copied: 16 * 1024, other: 1024 * 1024 }

export function hasShrunk(bytesBefore: number, bytes: number, isCopied: boolean): boolean {
  return bytes < bytesBefore / 2 && bytesBefore - bytes >= lostBytesMin[isCopied ? 'copied' : 'other']
}

/** The history after a new sample, and the loss that the sample shows, if any. */
export function addSample(
  old: ContentHistory | undefined,
  sample: ContentSample,
  isForCopy: boolean,
): { history: ContentHistory; loss?: VolumeLoss } {
  const { atMs, bytes, isEmpty } = sample
  const isCopied = isForCopy || old?.isCopied === true
  const history = { ...sample, peak: { bytes, atMs }, fullMs: atMs, isCopied }
  if (!old) return { history }
  const { peak, fullMs } = old
  if (hasShrunk(peak.bytes, bytes, isCopied) || (isCopied && isEmpty && !old.isEmpty))
    return { history, loss: { beforeMs: fullMs, noticedMs: atMs, bytesBefore: peak.bytes, bytesAfter: bytes } }
  if (bytes >= peak.bytes || Math.abs(atMs - peak.atMs) > peakLifeMs) return { history }
  return { history: { ...history, peak, fullMs: bytes >= 0.9 * peak.bytes ? atMs : fullMs } }
}

/** Oldest first. Users can set any label, so what is malformed is left out. */
export function lossesOf(labels: Labels | null | undefined): VolumeLoss[] {
  return (labels?.[lostContentLabel]?.split(';', lossesMax) ?? []).flatMap((text) => {
    const [, from, before = '', to, noticed = ''] = /^(\d{1,16})@(\S+) (\d{1,16})@(\S+)$/.exec(text) ?? []
    const [beforeMs, noticedMs] = [Date.parse(before), Date.parse(noticed)]
    if (Number.isNaN(beforeMs + noticedMs)) return []
    return { beforeMs, noticedMs, bytesBefore: Number(from), bytesAfter: Number(to) }
  })
}

/** The labels with these losses in place of their own. */
export function withLosses(labels: Labels, losses: readonly VolumeLoss[]): Record<string, string> {
  const { [lostContentLabel]: _, ...others } = labels
  const texts = losses.map(
    (loss) => `${loss.bytesBefore}@${timeText(loss.beforeMs)} ${loss.bytesAfter}@${timeText(loss.noticedMs)}`,
  )
  return texts.length > 0 ? { ...others, [lostContentLabel]: texts.join(';') } : others
}

/** The labels with all that `source` says about lost data, in place of what they say themselves. */
export function withLossesOf(labels: Labels, source: Labels): Record<string, string> {
  return withSetback(withLosses(labels, lossesOf(source)), setbackOf(source))
}

export function describeLoss({ beforeMs, noticedMs, bytesBefore, bytesAfter }: VolumeLoss): string {
  return `it had ${humanSize(bytesBefore, 3)} at ${timeText(beforeMs)}, and ${humanSize(bytesAfter, 3)} at ${timeText(noticedMs)}`
}

/** The backups that must not expire. `backups` has the oldest first. */
export function backupsBeforeLosses(backups: readonly VolumeBackup[], losses: readonly VolumeLoss[]): VolumeBackup[] {
  return losses.flatMap(({ beforeMs, noticedMs, bytesBefore }) => {
    const earlier = backups.filter(({ Time }) => Date.parse(Time) <= noticedMs)
    const surelyWhole = earlier.findLast(({ Time }) => Date.parse(Time) <= beforeMs) ?? earlier[0]
    // A backup from between the two measurements may be from before the loss too.
    const lastLarge = earlier.findLast(({ Bytes }) => Bytes >= bytesBefore / 2)
    return [surelyWhole ?? [], lastLarge ?? []].flat()
  })
}

/** The answer of `POST /skep/v1/volumes/NAME/confirm`. */
export interface ConfirmedLoss {
  /** The volume had vanished, and is now a new, empty one. */
  Vanished: boolean
  /** One sentence for each time that it has lost most of its content. */
  Losses: string[]
  /** If the volume has gone back in time, a sentence about the writes that it lacks. */
  WentBack?: string
}

const timeText = (ms: number): string => new Date(ms).toISOString()
