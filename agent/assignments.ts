import type { Config, Secret } from '#model/secret.js'
import type { Task } from '#model/task.js'
import type { VolumeAssignment } from '#model/volume.js'
import type { AssignmentsMessage } from '#wire/services/dispatcher-service.js'

/** Work for this node. `complete` names everything, and what it omits is gone. `incremental` contains changes. */
export interface Assignments {
  kind: 'complete' | 'incremental'
  /** New or changed. */
  tasks: Task[]
  secrets: Secret[]
  configs: Config[]
  volumes: VolumeAssignment[]
  /** Ids. Empty in a complete set. */
  removedTasks: string[]
  removedSecrets: string[]
  removedConfigs: string[]
  removedVolumes: string[]
}

/** Carries out assignments. */
export interface AssignmentConsumer {
  /**
   * Records the assignments durably, then resolves. The work continues in the background. The next assignments follow
   * only after that. If it rejects, a complete set follows.
   */
  onAssignments(assignments: Assignments): Promise<void>
}

/** Combines messages into assignments, and notices missing ones. */
export class AssignmentAssembler {
  private sequence: string | undefined
  private parts: AssignmentsMessage[] = []

  /**
   * The assignments that this message completes. Undefined while parts are missing. `gap` if changes are missing: then
   * a complete set has to be requested.
   */
  add(message: AssignmentsMessage): Assignments | 'gap' | undefined {
    const first = this.parts[0]
    if (first && (first.type !== message.type || first.resultsIn !== message.resultsIn)) return 'gap'
    if (message.type === 'incremental' && message.appliesTo !== this.sequence) return 'gap'
    this.parts.push(message)
    if (message.more) return undefined
    const assignments = join(this.parts)
    this.parts = []
    this.sequence = message.resultsIn
    return assignments
  }
}

function join(parts: readonly AssignmentsMessage[]): Assignments {
  const joined: Assignments = {
    kind: parts[0]?.type ?? 'incremental',
    tasks: [],
    secrets: [],
    configs: [],
    volumes: [],
    removedTasks: [],
    removedSecrets: [],
    removedConfigs: [],
    removedVolumes: [],
  }
  for (const { changes } of parts) {
    for (const { action, assignment } of changes) {
      const { task, secret, config, volume } = assignment
      if (action === 'remove') {
        if (task) joined.removedTasks.push(task.id)
        if (secret) joined.removedSecrets.push(secret.id)
        if (config) joined.removedConfigs.push(config.id)
        if (volume) joined.removedVolumes.push(volume.id)
      } else {
        if (task) joined.tasks.push(task)
        if (secret) joined.secrets.push(secret)
        if (config) joined.configs.push(config)
        if (volume) joined.volumes.push(volume)
      }
    }
  }
  return joined
}
