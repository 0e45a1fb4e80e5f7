/*
 * Up to 0.6.0, `skep.promote=auto` with `--stop-on-disconnect` had a policy of its own: it needed only one manager, and
 * promoted a copy that was up to an hour overdue. Now the label follows the policy of `x-failover`.
 */
import { shortDuration } from '#base/human-duration.js'
import { parseDurationMs } from '#base/values.js'
import { CopyLabel } from '../data/copy-labels.js'
import { showSlot } from '../data/default-volumes.js'
import { behindMaxMs, failoverManagersMin } from '../data/failover.js'
import type { VolumeStatusJson } from '../data/volume-status.js'
import type { Service } from '../engine-api/swarm.js'
import { stopOnDisconnectLabel } from '../services/stop-on-disconnect.js'

/** What a manager's API shows of a swarm before its upgrade. */
export interface PromoteFacts {
  /** From `GET /services`. */
  services: readonly Pick<Service, 'Spec'>[]
  /** From `GET /skep/v1/volume-statuses`, which has the volumes of all nodes. */
  volumes: readonly VolumeStatusJson[]
  managers: number
}

const toManual = `set the volume label ${CopyLabel.promote}=manual, and fail over with "skep volume promote"`

/** A text with its remedy for each volume that fails over by itself now, and would no longer do so after the upgrade. */
export function listPromoteSteps({ services, volumes, managers }: PromoteFacts): string[] {
  const sources = [...new Set(services.flatMap(listPromotedSources))].sort()
  if (managers < failoverManagersMin) return sources.map((source) => explainFewManagers(showSlot(source), managers))
  return volumes.filter(({ Name }) => sources.some((source) => isNamedBy(source, Name))).flatMap(explainOldCopy)
}

/** The label on one mount holds for all copied volumes of the task. */
function listPromotedSources({ Spec }: Pick<Service, 'Spec'>): string[] {
  const { Mounts, Labels } = Spec?.TaskTemplate?.ContainerSpec ?? {}
  const mounts = (Mounts ?? []).map(({ Source, VolumeOptions }) => ({ Source, labels: VolumeOptions?.Labels ?? {} }))
  const isFenced = (parseDurationMs(Labels?.[stopOnDisconnectLabel] ?? '') ?? 0) > 0
  if (!isFenced || !mounts.some(({ labels }) => labels[CopyLabel.promote] === 'auto')) return []
  return mounts.flatMap(({ Source, labels }) => (Source && labels[CopyLabel.copies] === '2' ? Source : []))
}

/** A template in the source stands for any text. */
function isNamedBy(source: string, volume: string): boolean {
  const parts = source.split(/\{\{.*?\}\}/).map((part) => part.replace(/\W/g, '\\$&'))
  return new RegExp(`^${parts.join('.+')}$`).test(volume)
}

function explainFewManagers(volume: string, managers: number): string {
  return `Volume ${volume} would no longer fail over by itself, because ${CopyLabel.promote}=auto now needs three managers, and the swarm has ${managers}. Add managers with "skep node promote NODE", or ${toManual}.`
}

function explainOldCopy({ Name, Standby }: VolumeStatusJson): string[] {
  if (Standby?.AgeSeconds === undefined) return []
  const maxMs = behindMaxMs(parseDurationMs(Standby.Every) ?? 0)
  if (Standby.AgeSeconds * 1000 <= maxMs) return []
  const [age, max] = [Standby.AgeSeconds * 1e9, maxMs * 1e6].map(shortDuration)
  const remedy =
    Standby.State === 'failed'
      ? `Fix the error that "skep volume copies ${Name}" shows`
      : `Wait for the next copy, or raise the volume label ${CopyLabel.every} if copies take that long`
  return [
    `Volume ${Name} would no longer fail over by itself, because its standby copy is ${age} old, and ${CopyLabel.promote}=auto now allows ${max}. ${remedy}. Or ${toManual}.`,
  ]
}
