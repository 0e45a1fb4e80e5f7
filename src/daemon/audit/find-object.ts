import type { AuditedObject, FindObject } from '#api/audit/backend.js'
import { ownerOfTask } from '#manager/specs/access/owners.js'
import { ownerOf } from '#manager/stacks/rules/owner.js'
import { resolve } from '#manager/store/resolve.js'
import type { ReadTx } from '#manager/store/store.js'
import { stackLabel } from '#model/stacks/stack.js'
import { taskName } from '#model/task.js'
import type { SwarmNode } from '#node/swarm-node.js'
import { findTask } from '#node/task-lookup.js'
import type { HostParts } from '../host-parts.js'

type Parts = Pick<HostParts, 'engine' | 'volumes'>

/** Clients mostly send ids, which mean nothing to a reader once the object is gone. */
export function objectFinder(parts: Parts, swarm: Pick<SwarmNode, 'membership'>): FindObject {
  return (kind, ref) => {
    const store = swarm.membership?.manager?.store
    const onHost = attempt(() => findOnHost(parts, kind, ref))
    // A deployer chooses the labels of a container, so only its task tells the stack. A task's name ends with its id.
    if (onHost && !(kind === 'container' && /\.\w{25}$/.test(onHost.name))) return onHost
    return attempt(() => store && findInSwarm(store.view(), kind, onHost?.name ?? ref)) ?? onHost
  }
}

function attempt(find: () => AuditedObject | undefined): AuditedObject | undefined {
  try {
    return find()
  } catch {
    // The request's handler reports a reference that is unknown or ambiguous.
    return undefined
  }
}

function findOnHost({ engine, volumes }: Parts, kind: string, ref: string): AuditedObject | undefined {
  if (kind === 'volume') return { name: ref, stack: volumes.labelsOf(ref)[stackLabel] }
  const container = kind === 'container' ? engine.context.store.findIfThere(ref) : undefined
  return container && { name: container.name, stack: container.record.config.Labels?.[stackLabel] }
}

function findInSwarm(tx: ReadTx, kind: string, ref: string): AuditedObject | undefined {
  switch (kind) {
    case 'service':
    case 'network':
    case 'secret':
    case 'config': {
      const object = resolve(tx, kind, ref)
      return { name: object.spec.name, stack: ownerOf(tx, object) }
    }
    case 'node': {
      const { spec, description } = resolve(tx, kind, ref)
      return { name: spec.name || description?.hostname || ref, stack: undefined }
    }
    case 'task':
    case 'container': {
      const task = findTask(tx, ref)
      return task && { name: taskName(task), stack: ownerOfTask(tx, task) }
    }
    case 'volume':
      return {
        name: ref,
        stack: tx
          .tasksWithLocalVolume(ref)
          .map((task) => ownerOfTask(tx, task))
          .find(Boolean),
      }
    default:
      return undefined
  }
}
