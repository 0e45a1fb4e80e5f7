/** Rules for the images that deployments of stacks build. Several stacks may build the same name. */
import { membersOf } from '#manager/stacks/rules/members.js'
import { entriesOf } from '#manager/stacks/rules/stack-entries.js'
import type { ReadTx } from '#manager/store/store.js'
import {
  isSameImageName,
  isSameRepository,
  pinnedIdsOf,
  type NamedImage,
  type PinnedImage,
} from '#model/images/pinned-image.js'
import { builderIdOf } from '#model/images/planned-build.js'
import { deepEqual } from '#model/schema/equality.js'
import type { ServiceSpec } from '#model/service.js'
import { buildInputsLabel } from '#model/stacks/stack-source.js'
import { stackLabel } from '#model/stacks/stack.js'

/** Whether the image has its name from a deployment of the service's stack. */
export function isBuiltByStackOf({ labels }: ServiceSpec, { builder }: NamedImage): boolean {
  return builder !== undefined && builder === builderIdOf(labels[stackLabel] ?? '')
}

/**
 * If the name means the build of another stack, returns the build that the service's own stack runs under that name. A
 * stack that has none uses the other's image on purpose.
 */
export function findShadowedBuild(tx: ReadTx, spec: ServiceSpec, named: NamedImage): PinnedImage | undefined {
  if (named.builder === undefined || isBuiltByStackOf(spec, named)) return undefined
  // A restore pins the image anew, and then only the label marks a build that was made from a commit.
  return listStackSpecs(tx, spec).find(
    ({ labels, task: { container } }) =>
      (container?.fixedImage?.isOwnBuild || (container?.fixedImage && buildInputsLabel in labels)) &&
      isSameImageName(container.image, spec.task.container?.image ?? ''),
  )?.task.container?.fixedImage
}

/** The build with this id that a service of the same stack runs. It has to be of the repository that grants are checked for. */
export function findRunningBuild(tx: ReadTx, spec: ServiceSpec, id: string): PinnedImage | undefined {
  const imageOf = ({ task }: ServiceSpec): string => task.container?.image ?? ''
  return listStackSpecs(tx, spec).find(
    (other) => pinnedIdsOf(other.task)[0] === id && isSameRepository(imageOf(other), imageOf(spec)),
  )?.task.container?.fixedImage
}

/**
 * The label that says what an image was built from stays as long as the service has that image. With another image, only
 * the deployment that `hasBuilt` it can give the label.
 */
export function withBuildInputs(spec: ServiceSpec, old: ServiceSpec | undefined, hasBuilt: boolean): ServiceSpec {
  const inputs = old?.labels[buildInputsLabel]
  if (!old || inputs === undefined) return spec
  const [before, after] = [old, spec].map(({ task }) => pinnedIdsOf(task))
  if (after?.length && deepEqual(before, after))
    return { ...spec, labels: { [buildInputsLabel]: inputs, ...spec.labels } }
  const { [buildInputsLabel]: given, ...labels } = spec.labels
  return hasBuilt || given !== inputs ? spec : { ...spec, labels }
}

/** Whether a revision of the service's stack has given it this build. If it runs another one now, somebody has gone back. */
export function wasDeployed(tx: ReadTx, { name, labels }: ServiceSpec, { builds }: PinnedImage): boolean {
  const stack = labels[stackLabel]
  return (stack === undefined ? [] : entriesOf(tx, stack, 'service', name)).some(({ service }) =>
    deepEqual(service?.task.container?.fixedImage?.builds, builds),
  )
}

export function listStackSpecs(tx: ReadTx, { labels }: ServiceSpec): ServiceSpec[] {
  const stack = labels[stackLabel]
  return stack === undefined ? [] : membersOf(tx, stack, 'service').map(({ spec }) => spec)
}
