/*
 * A file's `x-failover` is a label of its services. It gives defaults to the labels for standby copies and to
 * `--stop-on-disconnect`. The leader derives them, so a change of the key or of the managers restarts no task.
 */
import type { MountSpec } from '../containers/container-spec.js'
import type { ServiceSpec } from '../service.js'
import { clusterOf } from '../services/service-cluster.js'
import { failoverSettings } from '../settings/failover-settings.js'
import { valueOf } from '../settings/setting.js'
import { CopyLabel } from './copy-labels.js'
import { localVolumeMounts } from './local-volumes.js'
import { cleanPath } from './task-data.js'
import { volumePolicyOf } from './volume-policy.js'

export type FailoverMode = 'auto' | 'manual'

/** With fewer, the loss of one manager costs the quorum, and a fence would stop the stack. */
export const failoverManagersMin = 3

/** The time between two copies, unless a label of a volume gives one. */
export const failoverEveryMs = 10_000

/** What the service's file asks for. */
export function failoverOf({ labels }: Pick<ServiceSpec, 'labels'>): FailoverMode | undefined {
  return valueOf(failoverSettings.mode, labels)
}

/** Whether the service's tasks can go on with a copy. Clusters have their own failover, and caches start empty. */
export function followsCopies(spec: ServiceSpec): boolean {
  const isGlobal = spec.mode.kind === 'global' || spec.mode.kind === 'globalJob'
  return !isGlobal && !clusterOf(spec) && volumePolicyOf(spec) !== 'fresh'
}

/** Whether the file leaves the volume without a standby copy. */
export function isOptedOut({ labels }: Pick<ServiceSpec, 'labels'>, { target, volume }: MountSpec): boolean {
  const copies = volume?.labels[CopyLabel.copies]
  return copies === undefined
    ? valueOf(failoverSettings.paths, labels)?.has(cleanPath(target)) === true
    : copies === '1'
}

/** The mounts whose volumes get a standby copy because of `x-failover`. */
export function listFailoverMounts(spec: ServiceSpec): MountSpec[] {
  if (failoverOf(spec) === undefined || !followsCopies(spec)) return []
  return localVolumeMounts(spec.task).filter((mount) => !isOptedOut(spec, mount))
}
