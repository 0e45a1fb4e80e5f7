import type { AuditedObject, FindObject } from '#api/audit/backend.js'
import { resolve } from '#manager/store/resolve.js'
import type { ReadTx } from '#manager/store/store.js'
import { stackLabel } from '#model/stack.js'
import { taskName, type Task } from '#model/task.js'
import type { SwarmNode } from '#node/swarm-node.js'
import { findTask } from '#node/task-lookup.js'
import type { HostParts } from '../host-parts.js'

type Parts = Pick<HostParts, 'engine' | 'volumes'>

/** Clients mostly send ids, which mean nothing to a reader once the object is gone. */
export function objectFinder(parts: Parts, swarm: Pick<SwarmNode, 'membership'>): FindObject {
  return (kind, ref) => {
    const store = swarm.membership?.manager?.store
    return attempt(() => findOnHost(parts, kind, ref)) ?? attempt(() => store && findInSwarm(store.view(), kind, ref))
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
      const { name, labels } = resolve(tx, kind, ref).spec
      return { name, stack: labels[stackLabel] }
    }
    case 'node': {
      const { spec, description } = resolve(tx, kind, ref)
      return { name: spec.name || description?.hostname || ref, stack: undefined }
    }
    case 'task':
    case 'container': {
      const task = findTask(tx, ref)
      return task && { name: taskName(task), stack: stackOf(task) }
    }
    case 'volume':
      return { name: ref, stack: tx.tasksWithLocalVolume(ref).map(stackOf).find(Boolean) }
    default:
      return undefined
  }
}

const stackOf = (task: Task): string | undefined => task.serviceAnnotations.labels[stackLabel]
