import { TaskLabel } from '#agent/executor/container-spec.js'
import type { Container } from '#engine/containers/container.js'
import { findOwnFiles, type OwnFilesDeps } from '#engine/containers/files/own-files.js'
import { adviseOnOwnFiles, ownFilesContainersMax, type OwnFiles } from '#model/data/own-files.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { problemCodes } from '#model/monitoring/problem-codes.js'

type Examined = Pick<Container, 'id' | 'isUp' | 'record'>

/** A host examines itself every few seconds, which is too often to read the containers' directories. */
const searchEveryMs = 60_000
const servicesMax = 10

/** Finds the databases that tasks keep outside their volumes, as after a typing error in a mount's target. */
export class StrayDatabases {
  /** The last search of each container that runs a task. */
  private readonly searches = new Map<string, { atMs: number; found: OwnFiles | undefined }>()

  constructor(private readonly deps: OwnFilesDeps) {}

  /** One finding for each service. The managers drop those of services that want no backups. */
  async listFindings(containers: readonly Examined[]): Promise<Finding[]> {
    const ofTasks = containers.filter(({ isUp, record }) => isUp && record.config.Labels?.[TaskLabel.serviceId])
    await this.search(new Set(ofTasks.map(({ id }) => id)))
    const byService = new Map<string, Finding>()
    for (const { id, record } of ofTasks) {
      const found = this.searches.get(id)?.found
      if (!found) continue
      const { [TaskLabel.serviceId]: serviceId = '', [TaskLabel.serviceName]: name = '' } = record.config.Labels ?? {}
      byService.set(serviceId, {
        Check: problemCodes['database-outside-volumes'].check,
        Level: 'warning',
        Code: 'database-outside-volumes',
        Subject: { Kind: 'service', ID: serviceId, Name: name },
        Message: `${name} keeps the database ${found.database} outside its volumes. No backup has it, and the next update drops it.`,
        Remedy: `Save it with "skep cp". ${adviseOnOwnFiles(found)}, and copy it back.`,
      })
    }
    return [...byService.values()].slice(0, servicesMax)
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
      const known = files?.isPartial ? this.searches.get(id)?.found : undefined
      this.searches.set(id, { atMs: nowMs, found: files?.database ? files : known })
    }
  }
}
