import { BackupScheduler } from '#agent/data/backups/scheduler.js'
import { delay, type Clock } from '#base/clock.js'
import { nullLogger } from '#base/log.js'
import type { Labels } from '#model/data/backup-labels.js'
import type { BackupRequest, VolumeBackup } from '#model/data/volume-backup.js'
import { MemoryKeyValue } from '../cluster/memory-key-value.js'

/** A host with the real scheduler, whose backups only take time. */
export class ScheduledHost {
  readonly labels = new Map<string, Labels>()
  readonly db = new MemoryKeyValue()
  /** `backup data` and `forget data 7`, as they begin. */
  readonly calls: string[] = []
  readonly credentials = new Set<string>()
  /** The stack to which each backup was limited. */
  readonly stacks: (string | undefined)[] = []
  readonly events: string[] = []
  backupMs = 1_000
  error: string | Error | undefined
  checkError: string | Error | undefined
  /** When this host has created the repository. */
  createdMs: number | undefined
  running = 0
  scheduler: BackupScheduler

  constructor(private readonly clock: Clock) {
    this.scheduler = this.createScheduler()
  }

  /** Starts a new scheduler with what the old one has stored. */
  async restart(whileDown?: () => unknown): Promise<void> {
    await this.scheduler[Symbol.asyncDispose]()
    await whileDown?.()
    this.scheduler = this.createScheduler()
    await this.scheduler.check()
  }

  private createScheduler(): BackupScheduler {
    return new BackupScheduler({
      backups: {
        backUp: (request) => this.backUp(request),
        check: async () => {
          if (this.checkError !== undefined) throw asError(this.checkError)
        },
        forget: async ({ volume, keep }) => {
          this.calls.push(`forget ${volume} ${keep}`)
          return []
        },
      },
      entries: this.db.bucket('schedules'),
      listLabels: () => this.labels,
      isInSwarm: async () => true,
      readCredentials: async (path) => `content of ${path}`,
      publishEvent: (volume, { result }) => void this.events.push(`${volume} ${result}`),
      clock: this.clock,
      log: nullLogger,
    })
  }

  private async backUp({ volume, credentials, stack, signal }: BackupRequest): Promise<VolumeBackup> {
    const startedMs = this.clock.nowMs()
    this.calls.push(`backup ${volume}`)
    this.credentials.add(credentials)
    this.stacks.push(stack)
    this.running++
    await delay(this.clock, this.backupMs, signal).finally(() => this.running--)
    if (this.error !== undefined) throw asError(this.error)
    return {
      ID: `at-${startedMs}`,
      Time: new Date(startedMs).toISOString(),
      Volumes: [{ Name: volume, Series: 's1' }],
      Bytes: 1,
      Origin: '',
      Foreign: false,
      Hostname: '',
      NodeID: '',
      Scheduled: true,
      ...(this.createdMs !== undefined && { RepositoryCreated: new Date(this.createdMs).toISOString() }),
    }
  }
}

const asError = (given: string | Error): Error => (typeof given === 'string' ? new Error(given) : given)
