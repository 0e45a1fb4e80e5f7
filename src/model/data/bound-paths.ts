import type { MountSpec } from '../containers/container-spec.js'
import type { Node } from '../node.js'
import { placeOfVolume } from './data-writer.js'
import { lastingSourceOf, type VolumeUser } from './local-volumes.js'
import type { PathFinding, PathGap } from './path-gap.js'
import { cleanPath } from './task-data.js'

/** A path of its host that a task needs. */
export interface BoundPath {
  path: string
  /** The path in the container. */
  target: string
  readOnly: boolean
  /** Whether a node that lacks it makes an empty directory. */
  isCreated: boolean
  isPerSlot: boolean
}

/** The host's path behind a bind mount, or behind a volume with `o=bind`. Templates are not filled in. */
export function boundPathOfMount({ type, source, volume }: MountSpec): string | undefined {
  if (type === 'bind') return source
  const driver = type === 'volume' ? volume?.driver : undefined
  const place = driver && placeOfVolume({ Driver: driver.name, Options: driver.options })
  return place?.startsWith('/') ? place : undefined
}

/** The paths that are the same on every node. One with the node's name or the task's id in it is not among them. */
export function boundPathsOf(task: VolumeUser): BoundPath[] {
  const { mounts = [], devices = [] } = task.spec.container ?? {}
  const ofMounts = mounts.flatMap((mount): BoundPath[] => {
    const source = boundPathOfMount(mount)
    const lasting = source === undefined ? undefined : lastingSourceOf(task, source)
    if (!lasting?.name.startsWith('/')) return []
    const { type, target, readOnly, bind } = mount
    const isCreated = type === 'bind' && bind?.createMountpoint === true
    const { name, isPerSlot } = lasting
    return [{ path: cleanPath(name), target: cleanPath(target), readOnly, isCreated, isPerSlot }]
  })
  const ofDevices = devices.flatMap(({ pathOnHost: path }): BoundPath[] =>
    path.startsWith('/') ? [{ path, target: path, readOnly: true, isCreated: false, isPerSlot: false }] : [],
  )
  return [...ofMounts, ...ofDevices]
}

export function findingOf({ paths }: Pick<Node, 'paths'>, serviceId: string): PathFinding | undefined {
  return paths?.findings.find((finding) => finding.serviceId === serviceId)
}

/** The first reason in its paths against giving the task to the node. */
export function findPathGap(node: Pick<Node, 'paths'>, task: VolumeUser): PathGap | undefined {
  const gaps = findingOf(node, task.serviceId)?.gaps
  if (!gaps?.length) return undefined
  const own = boundPathsOf(task)
  return gaps.find(
    ({ path, slots }) => own.some((one) => one.path === path) && (slots.length === 0 || slots.includes(task.slot)),
  )
}
