/*
 * Docker's clients decode a spec into their own types, and so send it back without the objects named `Skep`. A client
 * cannot mean to remove what it has not seen: otherwise `docker service scale` would replace all tasks with ones that
 * lack their security options and devices.
 */
import { containerSpec, type ContainerSpec } from '#model/containers/container-spec.js'
import type { ServiceSpec as ServiceSpecJson } from '#model/engine-api/swarm.js'
import type { ServiceSpec } from '#model/service.js'

/** A pinned build has rules of its own, because it belongs to one name of the image. */
const containerKeys = Object.entries(containerSpec.fields).flatMap(([key, { name }]) =>
  name.startsWith('Skep.') && key !== 'fixedImage' ? [key as keyof ContainerSpec] : [],
)

/** Whether the client knows the added fields. An empty object is enough to show that. */
export function namesAddedFields(json: unknown): boolean {
  const { Skep: own, TaskTemplate: task } = (json ?? {}) as ServiceSpecJson
  return own !== undefined || task?.ContainerSpec?.Skep !== undefined
}

/** The sent spec with the added fields of the stored one. */
export function withUnseenFields(stored: ServiceSpec, sent: ServiceSpec): ServiceSpec {
  const [old, container] = [stored.task.container, sent.task.container]
  if (!old || !container) return sent
  const mounts = container.mounts.map((mount) => {
    const known = old.mounts.find(({ source, target }) => source === mount.source && target === mount.target)?.image
    if (mount.type !== 'image' || !known) return mount
    return { ...mount, image: { subpath: '', ...pick(known, ['projectPath', 'wasWritable']), ...mount.image } }
  })
  const networks = sent.task.networks.map((network) => {
    const known = stored.task.networks.find(({ target }) => target === network.target)
    if (!known || network.addresses.length > 0) return network
    return { ...pick(known, ['macAddress', 'gatewayPriority']), ...network, addresses: known.addresses }
  })
  const task = { ...sent.task, networks, container: { ...container, ...pick(old, containerKeys), mounts } }
  return { ...sent, ...pick(stored, ['before']), task }
}

function pick<T extends object, Key extends keyof T>(from: T, keys: readonly Key[]): Pick<T, Key> {
  return Object.fromEntries(keys.flatMap((key) => (from[key] === undefined ? [] : [[key, from[key]]]))) as Pick<T, Key>
}
