import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { withTimeout, type Clock } from '#base/clock.js'
import { errnoOf, unavailable } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { describeDiskFault, type DiskFault } from '#model/node.js'
import { deepEqual } from '#model/schema/equality.js'

/** A wait is counted in steps, so that a daemon which was itself stopped for a while does not blame the disk. */
const stepMs = 5_000
const hangsAfterSteps = 6
/** Two minutes, after which the kernel too reports a task as hung. */
const deadAfterSteps = 24
const answerWaitMs = 2_000

/** Why the file system of the data directory refuses writes. It changes nothing there, and hangs if the disk does. */
export async function probeDisk(dataRoot: string): Promise<DiskFault | undefined> {
  try {
    await using file = await open(join(dataRoot, 'engine-id'), 'r+')
    // A write of no bytes waits for a frozen file system, and the flush for the device.
    await file.write('')
    await file.datasync()
  } catch (thrown) {
    const errno = errnoOf(thrown)
    if (errno === 'EROFS' || errno === 'EIO')
      return { kind: 'disk-failed', detail: `the file system of ${dataRoot} is read-only or broken (${errno})` }
  }
  return undefined
}

interface DiskHealthDeps {
  dataRoot: string
  probe(dataRoot: string): Promise<DiskFault | undefined>
  /** Called when `fault` or `isDead` changes. */
  onChange(): void
  clock: Clock
  log: Logger
}

/** Knows whether the disk of the data directory refuses writes or hangs. The node's regular check of itself drives it. */
export class DiskHealth {
  private found: DiskFault | undefined
  private probing: Promise<void> | undefined
  private waitedSteps = 0

  constructor(private readonly deps: DiskHealthDeps) {}

  /** See `NodeDescription.diskFault`. */
  get fault(): DiskFault | undefined {
    return this.found
  }

  /** Whether the disk has hung for so long that the node can stop no task, and has to count as down. */
  get isDead(): boolean {
    return this.waitedSteps >= deadAfterSteps
  }

  /** Returns `fault` after a probe, or after a short wait for it. Callers share one, so a hang holds one thread. */
  async check(): Promise<DiskFault | undefined> {
    this.probing ??= this.probe().finally(() => (this.probing = undefined))
    const late = (): Error => unavailable('the disk is slow')
    await withTimeout(this.deps.clock, answerWaitMs, this.probing, late).catch(() => undefined)
    return this.found
  }

  private async probe(): Promise<void> {
    const { clock, dataRoot } = this.deps
    const countStep = (): void => {
      this.waitedSteps++
      if (this.waitedSteps === deadAfterSteps) return this.deps.onChange()
      timer = clock.setTimer(stepMs, countStep)
      if (this.waitedSteps === hangsAfterSteps)
        this.set({ kind: 'disk-hangs', detail: `the file system of ${dataRoot} does not answer` })
    }
    let timer = clock.setTimer(stepMs, countStep)
    const fault = await this.deps.probe(dataRoot)
    timer.cancel()
    this.waitedSteps = 0
    this.set(fault)
  }

  private set(fault: DiskFault | undefined): void {
    if (deepEqual(fault, this.found)) return
    this.found = fault
    if (fault === undefined) this.deps.log.info('the disk of this node works again')
    else this.deps.log.error(`this node takes no new tasks: ${describeDiskFault(fault)}`)
    this.deps.onChange()
  }
}
