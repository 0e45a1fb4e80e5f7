import type { Timer } from '#base/clock.js'
import { Sequencer } from '#base/sequencer.js'
import type { BuildMember } from '../runtime/cgroup/build-member.js'
import type { ContainerRecord } from './container-record.js'
import { assertTransition, hasProcesses, type ContainerStatus } from './container-state.js'
import type { AttachHub } from './io/attach-hub.js'
import type { ExecSession } from './io/exec-session.js'

/** The result of a wait. */
export interface ExitNotice {
  exitCode: number
  error?: string
  /** The shutdown of the host ended it, whatever the exit code is. */
  stoppedWithHost?: boolean
}

/** A run that has failed. */
export interface Crash {
  exitCode: number
  isOutOfMemory: boolean
  ranMs: number
}

/** The health checks of one run. */
export interface HealthChecks {
  /** Starts no more checks, and ignores the result of a current one. */
  stop(): void
  /** Like `stop`, and also ends a current check. Resolves when it has ended. */
  end(): Promise<void>
}

/** A container: its record, and the state that exists only while this daemon runs. */
export class Container {
  /** Attached clients. Set while it runs or somebody waits for its start. */
  hub: AttachHub | undefined
  /** Resolves when the clients of the last run have received its output. */
  delivered: Promise<void> = Promise.resolve()
  /** Execs of the current run, including those that were not started. */
  readonly execs = new Map<string, ExecSession>()
  /** Variables for the next start that must not be stored: a build's secrets. */
  secretEnv: readonly string[] = []
  /** The OCI runtime that has created its run. The next daemon learns it from the supervisor's command line. */
  runtimeName: string | undefined
  /** Whether everything that a running container needs was removed, or never existed. */
  isTakenDown = false
  /** Whether it has no record in the state database, and goes with the daemon. */
  isTemporary = false
  /** Set while it runs a command of a build. */
  build: BuildMember | undefined
  /** Whether a restart was requested, so that a container with `--rm` stays when it ends. */
  staysAfterExit = false
  /** Set while a user restarts it. Resolves when that has succeeded or failed. */
  userRestart: Promise<void> | undefined
  /** Starts that are under way or wait for their turn. Each resolves when it has succeeded or failed. */
  readonly pendingStarts = new Set<Promise<void>>()
  /** Set while it runs with health checks. */
  healthChecks: HealthChecks | undefined
  /** Called when its health check begins to keep failing, and when it passes again. */
  readonly streakListeners = new Set<() => void>()
  /** The reason, if the error of its state is a `StartRefusal`. */
  startRefusal: string | undefined
  /** Set while it waits for a restart by its policy. */
  restartTimer: Timer | undefined
  /** Set while its record could not be saved. */
  lateSave: Timer | undefined
  /** Delay before the next restart by policy, in milliseconds. */
  restartDelayMs = 0
  /** Its last runs, if they have failed in a row since a user started it. */
  crashes: readonly Crash[] = []
  /** When it last started, by the monotonic clock. */
  upSinceMs = 0
  /** Whether its lack of memory was already reported, while the supervisor's mark still exists. */
  isOomReported = false
  /** The number of ended runs and failed starts since the daemon's start, which identifies a run. */
  endedRuns = 0
  /** Set while the daemon freezes it, or keeps it frozen for a copy. Resolves when that ends. */
  thawed: Promise<void> | undefined
  /** How often, and for how long in all, the daemon has frozen it for a copy. */
  freezes = 0
  frozenMs = 0
  private readonly operations = new Sequencer()
  private readonly exitListeners = new Set<(notice: ExitNotice, final: boolean) => void>()
  private readonly removalListeners = new Set<(notice: ExitNotice, error?: string) => void>()

  constructor(readonly record: ContainerRecord) {}

  get id(): string {
    return this.record.id
  }
  get name(): string {
    return this.record.name
  }
  get status(): ContainerStatus {
    return this.record.state.status
  }
  get isUp(): boolean {
    return hasProcesses(this.status)
  }

  get isStartPending(): boolean {
    return !this.isUp && this.pendingStarts.size > 0
  }

  /** Whether it has ended, and no start is in progress or due. */
  get isOver(): boolean {
    return !this.isUp && this.status !== 'restarting' && !this.record.state.starting && !this.userRestart
  }

  /** Changes the state. Throws `conflict` for an invalid change. */
  move(to: ContainerStatus): void {
    assertTransition(this.id, this.status, to)
    this.record.state.status = to
  }

  /** Runs the container's operations one after another. */
  exclusive<T>(work: () => Promise<T>): Promise<T> {
    return this.operations.run(work)
  }

  /** Resolves when the operations requested so far have ended. */
  waitUntilIdle(): Promise<void> {
    return this.exclusive(() => Promise.resolve())
  }

  /** `final` is false if a restart follows. Returns a function that removes the listener. */
  onExit(listener: (notice: ExitNotice, final: boolean) => void): () => void {
    this.exitListeners.add(listener)
    return () => this.exitListeners.delete(listener)
  }

  /** `error` is set if the removal failed. */
  onRemoval(listener: (notice: ExitNotice, error?: string) => void): () => void {
    this.removalListeners.add(listener)
    return () => this.removalListeners.delete(listener)
  }

  announceExit(final: boolean): void {
    this.endedRuns++
    const notice = this.exitNotice()
    for (const listener of [...this.exitListeners]) listener(notice, final)
  }

  announceRemoval(error?: string): void {
    const notice = this.exitNotice()
    for (const listener of [...this.removalListeners]) listener(notice, error)
    this.removalListeners.clear()
  }

  /** Its last result. The error of a failed start goes to the caller of the start, not to waiting clients. */
  exitNotice(): ExitNotice {
    const { exitCode, stoppedWithHost } = this.record.state
    return { exitCode, ...(stoppedWithHost && { stoppedWithHost }) }
  }

  /** Attributes of its events, as in Docker: image, name and labels. */
  eventAttributes(extra: Record<string, string> = {}): Record<string, string> {
    return { ...this.record.config.Labels, image: this.record.imageRef, name: this.name, ...extra }
  }
}
