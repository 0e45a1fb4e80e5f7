import { listSome } from '#base/list-some.js'
import { shortId } from '#base/short-id.js'
import { matchesPlacement } from '#manager/orchestrator/rules/placement.js'
import { Availability, nodeName, NodeState, type Node } from '#model/node.js'
import { buildFor, type PinnedImage } from '#model/images/pinned-image.js'
import type { ServiceSpec } from '#model/service.js'

/** The most nodes that a warning names. */
const namesMax = 10

/** The nodes that may get a task of the service. */
export function eligibleNodes(nodes: readonly Node[], { task }: ServiceSpec): Node[] {
  return nodes.filter(
    (node) =>
      node.description !== undefined &&
      node.status.state !== NodeState.down &&
      node.spec.availability === Availability.active &&
      matchesPlacement(task.placement, node),
  )
}

/** Names the nodes that may get a task and will not run the pinned image. */
export function warnOfUnservedNodes(nodes: readonly Node[], spec: ServiceSpec, pinned: PinnedImage): string[] {
  const image = spec.task.container?.image ?? ''
  const eligible = eligibleNodes(nodes, spec)
  const foreign = eligible.filter(({ description }) => !buildFor(pinned, description?.platform))
  const outcome = `Tasks of ${spec.name} there run the node's own image of that name, and fail without one`
  const warnings: string[] = []
  if (foreign.length > 0) {
    const platforms = pinned.builds.map(({ platform }) => platform).join(', ')
    const names = listNodes(foreign, ({ description }) => description?.platform.architecture)
    warnings.push(
      `image ${image} is for ${platforms}, and another architecture is needed on ${names}. ${outcome}: build for all with --platform, or add a constraint on node.platform.arch`,
    )
  }
  return warnings
}

/** `h2 (arm64), h3 (arm64)`, in the order of the names. */
export function listNodes(nodes: readonly Node[], detailOf?: (node: Node) => string | undefined): string {
  const names = nodes.map((node) => (detailOf ? `${nodeName(node)} (${detailOf(node) ?? 'unknown'})` : nodeName(node)))
  return listSome(names.sort(), namesMax)
}

/** The short id of the first build, as `skep images` shows it. */
export function shortIdOf({ builds }: PinnedImage): string {
  return shortId(builds[0]?.id ?? '')
}
