/** A program that uses less of a CPU only waits. Its health check, or a script that polls, stays below this. */
const busyShareMin = 0.03
const sampleEveryMs = 250

/** Tells from a container's CPU time whether it still works on its start. */
export class IdleMeter {
  /** The oldest first. */
  private readonly samples: { atMs: number; cpuSeconds: number }[] = []

  /** A container whose CPU time cannot be read counts as idle. */
  constructor(private readonly readCpuSeconds: () => number | undefined) {}

  /** Takes a sample, and returns whether the container has hardly used a CPU in the last `forMs`. */
  isIdle(nowMs: number, forMs: number): boolean {
    let last = this.samples.at(-1)
    if (!last || nowMs - last.atMs >= sampleEveryMs) {
      last = { atMs: nowMs, cpuSeconds: this.readCpuSeconds() ?? 0 }
      this.samples.push(last)
    }
    const { atMs, cpuSeconds } = last
    const first = this.samples.findLast((sample) => atMs - sample.atMs >= forMs)
    return first !== undefined && (cpuSeconds - first.cpuSeconds) * 1_000 < (atMs - first.atMs) * busyShareMin
  }
}
