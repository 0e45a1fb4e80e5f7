/**
 * A cache of builds that a new leader has too: a label on a service says what its image was built from. Without the
 * builder's own cache, the same inputs would give another image, and restart the service.
 */
import type { Service } from '#compose/specification.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { isSameImageName, isSameRepository } from '#model/images/pinned-image.js'
import { buildInputsLabel } from '#model/stacks/stack-source.js'
import type { StackFile } from '../stack/load.js'
import type { BuildInputs } from './digests.js'

/** The file with that label on the services that have `build`. */
export function withBuildLabels(file: StackFile, builds: ReadonlyMap<string, BuildInputs>): StackFile {
  const labelled = ([key, service]: [string, Service]): [string, Service] => {
    const label = builds.get(key)?.label
    if (label === undefined) return [key, service]
    const labels = { ...service.deploy?.labels, [buildInputsLabel]: label }
    return [key, { ...service, deploy: { ...service.deploy, labels } }]
  }
  return { ...file, services: Object.fromEntries(Object.entries(file.services).map(labelled)) }
}

/** As `BuildOptions.reused`: the builds that the `present` services run already, and the bases that nothing needs. */
export function findReusedBuilds(
  file: StackFile,
  builds: ReadonlyMap<string, BuildInputs>,
  present: readonly ServiceSpec[],
): Map<string, string | undefined> {
  const reused = new Map<string, string | undefined>()
  const neededBases = new Set<string>()
  const images = Object.values(file.services).flatMap(({ image, pre_start: hooks = [], volumes = [] }) => [
    image,
    ...hooks.map((hook) => hook.image),
    ...volumes.flatMap(({ type, source }) => (type === 'image' ? source : [])),
  ])
  const isUsed = (name: string): boolean => images.some((image = '') => isSameImageName(image, name))
  for (const [key, { label, names, allBases }] of [...builds].reverse()) {
    const usedNames = names.filter(isUsed)
    const id = findRunningId(usedNames, label, present)
    // A build takes its bases by their tags, which may name the build of another stack, or of a commit that has failed.
    if (!neededBases.has(key) && (id !== undefined || usedNames.length === 0)) reused.set(key, id)
    else for (const base of allBases) neededBases.add(base)
  }
  return reused
}

function findRunningId(names: readonly string[], label: string, present: readonly ServiceSpec[]): string | undefined {
  const running = present.map(({ Labels: labels, TaskTemplate: task }) => ({
    label: labels?.[buildInputsLabel],
    image: task?.ContainerSpec?.Image ?? '',
    id: task?.ContainerSpec?.Skep?.FixedImage?.Builds?.[0]?.ID,
  }))
  const id = running.find((one) => one.label === label && names.some((name) => isSameImageName(name, one.image)))?.id
  // The managers take an id only in a repository that has it.
  const isRunning = (name: string): boolean => running.some((one) => one.id === id && isSameRepository(one.image, name))
  return names.every(isRunning) ? id : undefined
}
