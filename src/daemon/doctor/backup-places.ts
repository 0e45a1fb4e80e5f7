import type { Clock } from '#base/clock.js'
import { groupBy } from '#base/group.js'
import { listSome } from '#base/list-some.js'
import type { BackupStatus } from '#model/data/backup-status.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { problemCodes } from '#model/monitoring/problem-codes.js'
import { Reading, waitBriefly } from './reading.js'

interface BackupPlacesDeps {
  isOnThisHost(repository: string): Promise<boolean>
  clock: Clock
}

const findingsMax = 10

/** Warns of scheduled backups that would be lost with this host. A repository is examined once after each backup. */
export class BackupPlaces {
  private readings = new Map<string, { after: string; reading: Reading<boolean> }>()

  constructor(private readonly deps: BackupPlacesDeps) {}

  /** `what` is a schedule's subject, such as `volume pgdata`. */
  async listFindings(schedules: readonly { what: string; status: BackupStatus }[]): Promise<Finding[]> {
    const byRepository = groupBy(
      schedules.filter(({ status }) => status.LastID !== undefined),
      ({ status }) => status.Repository ?? '',
    )
    const known = this.readings
    this.readings = new Map()
    const refreshes: Promise<void>[] = []
    for (const [repository, all] of byRepository) {
      const after = all.map(({ status }) => status.LastID).join()
      const old = known.get(repository)
      const reading = old?.reading ?? new Reading<boolean>()
      this.readings.set(repository, { after, reading })
      if (old?.after !== after) refreshes.push(reading.refresh(() => this.deps.isOnThisHost(repository)))
    }
    await waitBriefly(this.deps.clock, refreshes)
    const { check: Check, remedy: Remedy } = problemCodes['backup-on-same-host']
    return [...byRepository]
      .filter(([repository]) => this.readings.get(repository)?.reading.value === true)
      .slice(0, findingsMax)
      .map(([Key, all]) => {
        const subjects = listSome(all.map(({ what }) => what).sort())
        const Message = `The backups of ${subjects} would be lost with this host. ${Key} is stored on it.`
        return { Check, Level: 'warning', Code: 'backup-on-same-host', Key, Message, Remedy }
      })
  }
}
