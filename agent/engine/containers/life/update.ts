import { join } from 'node:path'
import { conflict, internal, messageOf } from '#base/errors.js'
import type { ContainerUpdateResponse, HostConfig, Resources, RestartPolicy } from '#model/engine-api/container.js'
import { ociResources } from '../../runtime/bundle/resources.js'
import type { Container } from '../container.js'
import type { EngineContext } from '../context.js'
import { reachNamedPaths } from '../files/named-paths.js'
import { blockDeviceNumbers } from '../host-devices.js'
import { changedResources, liftedLimits, mergeResources } from '../resource-changes.js'
import { discardUnsupported, validateResources } from '../resources.js'
import { validateRestartPolicy } from '../validate.js'
import { runtimeOf } from './installed-programs.js'
import { cgroupPath } from './set-up.js'

/**
 * Changes limits and the restart policy, with immediate effect on a running container. Throws `invalid`, `conflict`.
 */
export function updateContainer(
  context: EngineContext,
  container: Container,
  changes: Resources & { RestartPolicy?: RestartPolicy },
): Promise<ContainerUpdateResponse> {
  return container.exclusive(async () => {
    const { hostConfig } = container.record
    if (container.status === 'removing' || container.status === 'dead') {
      throw conflict(`Cannot update container ${container.id}: container is marked for removal and cannot be "update"`)
    }
    const resources = changedResources(changes)
    const warnings = discardUnsupported(resources, context.cgroups.support)
    const policy = changes.RestartPolicy?.Name ? changes.RestartPolicy : undefined
    const updated = merge(container, resources, policy)
    validateResources(updated, context.host, context.cgroups.support)
    if (policy) validateRestartPolicy(policy)
    if (container.isUp && Object.keys(resources).length > 0) await applyLimits(context, container, updated)
    Object.assign(hostConfig, updated)
    await context.store.save(container)
    context.events.publish('container', 'update', container.id, container.eventAttributes())
    return { Warnings: warnings }
  })
}

/** Throws `conflict` with the container's id for changes that contradict its settings. */
function merge({ id, record }: Container, resources: Resources, policy: RestartPolicy | undefined): HostConfig {
  try {
    const merged = mergeResources(record.hostConfig, resources)
    if (!policy) return merged
    if (record.hostConfig.AutoRemove && policy.Name !== 'no') {
      throw conflict('Restart policy cannot be updated because AutoRemove is enabled for the container')
    }
    return { ...merged, RestartPolicy: policy }
  } catch (thrown) {
    throw conflict(`Cannot update container ${id}: ${messageOf(thrown)}`, thrown)
  }
}

/** Sets the limits of a running container, or keeps the old ones if the kernel refuses one. Throws `internal`. */
async function applyLimits(context: EngineContext, container: Container, updated: HostConfig): Promise<void> {
  const { id, record } = container
  const runtime = runtimeOf(context, container)
  const set = (limits: HostConfig): Promise<void> =>
    runtime.update(id, ociResources(limits, blockDeviceNumbers), join(context.paths.bundle(id), 'update.json'))
  await reachNamedPaths(context.files, updated)
  try {
    const lifted = liftedLimits(record.hostConfig, updated, blockDeviceNumbers)
    // Set this first: the limit of memory must not exceed the limit of memory and swap together.
    context.cgroups.liftLimits(cgroupPath(context, container), lifted)
    await set(updated)
  } catch (thrown) {
    await set(record.hostConfig).catch((err: unknown) => {
      context.log.warn('cannot restore the limits of a container', { container: id, err })
    })
    throw internal(`Cannot update container ${id}: ${messageOf(thrown)}`, thrown)
  }
}
