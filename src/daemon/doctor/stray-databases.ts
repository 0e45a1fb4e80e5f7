import { TaskLabel } from '#agent/executor/container-spec.js'
import type { Container } from '#engine/containers/container.js'
import { findOwnFiles, type OwnFilesDeps } from '#engine/containers/files/own-files.js'
import { adviseOnDatabase, ownFilesContainersMax } from '#model/data/own-files.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { problemCodes } from '#model/monitoring/problem-codes.js'

type Examined = Pick<Container, 'id' | 'isUp' | 'record'>

/** A host examines itself every few seconds, which is too often to read the containers' directories. */
const searchEveryMs = 60_000
const findingsMax = 30

/** Finds the databases that tasks keep outside their volumes, as after a typing error in a mount's target. */
export class StrayDatabases {
  /** The last search of each container that runs a task. */
  private readonly searches = new Map<string, { atMs: number; databases: readonly string[] }>()

  constructor(private readonly deps: OwnFilesDeps) {}

  /** One finding for each database of a service. The managers drop those of which nobody wants a backup. */
  async listFindings(containers: readonly Examined[]): Promise<Finding[]> {
    const ofTasks = containers.filter(({ isUp, record }) => isUp && record.config.Labels?.[TaskLabel.serviceId])
    await this.search(new Set(ofTasks.map(({ id }) => id)))
    const findings = new Map<string, Finding>()
    for (const { id, record } of ofTasks) {
      const labels = record.config.Labels ?? {}
      for (const path of this.searches.get(id)?.databases ?? [])
        findings.set(`${labels[TaskLabel.serviceId]} ${path}`, findingOf(labels, path))
    }
    return [...findings.values()].slice(0, findingsMax)
  }

  /** Searches some of the containers that are due, beginning with those that have waited longest. */
  private async search(ids: ReadonlySet<string>): Promise<void> {
    for (const id of this.searches.keys()) if (!ids.has(id)) this.searches.delete(id)
    const nowMs = this.deps.clock.monotonicMs()
    const ageOf = (id: string): number => nowMs - (this.searches.get(id)?.atMs ?? -Number.MAX_SAFE_INTEGER)
    const due = [...ids]
      .filter((id) => ageOf(id) >= searchEveryMs)
      .sort((a, b) => ageOf(b) - ageOf(a))
      .slice(0, ownFilesContainersMax)
    if (due.length === 0) return
    const results = await findOwnFiles(this.deps, due)
    for (const id of due) {
      const files = results.find(({ containerId }) => containerId === id)
      // A search that has run out of time does not prove that a known database is gone.
      const known = (files?.isPartial && this.searches.get(id)?.databases) || []
      this.searches.set(id, { atMs: nowMs, databases: files?.databases.length ? files.databases : known })
    }
  }
}

function findingOf(labels: Readonly<Record<string, string>>, path: string): Finding {
  const { [TaskLabel.serviceId]: id = '', [TaskLabel.serviceName]: name = '', [TaskLabel.taskName]: task = '' } = labels
  return {
    Check: problemCodes['database-outside-volumes'].check,
    Level: 'warning',
    Code: 'database-outside-volumes',
    Subject: { Kind: 'service', ID: id, Name: name },
    Key: path,
    Message: `${name} keeps the database ${path} outside its volumes. No backup has it, and the next update drops it.`,
    Remedy: adviseOnDatabase(task, path),
  }
}
