import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { Hour, hourMs, hourOf, stepMs, stepsInHour, type Subject } from '#manager/monitoring/usage/week/hour.js'
import { HourFiles } from '#manager/monitoring/usage/week/hour-files.js'
import { createPeriod } from '#manager/monitoring/usage/week/period.js'
import { weekMs } from '#model/monitoring/usage-week.js'

/** Writes a manager's files of the week before `nowMs`, with a daily wave and noise, which compresses badly. */
export async function storeWeek(directory: string, subjects: readonly Subject[], nowMs: number): Promise<void> {
  const files = new HourFiles(directory, nullLogger)
  const rng = seededRng(1)
  for (let number = hourOf(nowMs - weekMs); number <= hourOf(nowMs); number++) {
    const hour = new Hour(number)
    const wave = 2 + Math.sin((number * Math.PI) / 12)
    for (const [index, subject] of subjects.entries())
      for (let step = 0; step < stepsInHour && number * hourMs + (step + 1) * stepMs <= nowMs; step++) {
        const vary = (amount: number): number => amount * wave * (1 + rng.below(1e6) / 5e6) * (1 + (index % 7))
        const period = createPeriod({
          MeasuredSeconds: stepMs / 1_000,
          CPUs: vary(0.02),
          PeakCPUs: vary(0.05),
          MemoryBytes: vary(2e7),
          PeakMemoryBytes: vary(2.5e7),
          Requests: Math.round(vary(500)),
          PeakHostMemoryBytes: subject.scope === 'nodes' ? vary(1e8) : undefined,
        })
        hour.add(subject, step, period)
      }
    await files.write(hour)
  }
}
