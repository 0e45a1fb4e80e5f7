import { judgeGrowth, samplesMin, type Reading } from './growth.js'

const format = (value: number): string => String(Number(value.toFixed(1)))

/** The readings of a run, by the name of their measure. */
export class Samples {
  private readonly series = new Map<string, { reading: Reading; values: number[] }>()

  add(readings: readonly Reading[]): void {
    for (const reading of readings) {
      const values = this.series.get(reading.name)?.values ?? []
      this.series.set(reading.name, { reading, values: [...values, reading.value] })
    }
  }

  /** The latest values of the measures whose names end in this way. */
  formatLatest(ending: string): string {
    const matching = [...this.series.values()].filter(({ reading }) => reading.name.endsWith(ending))
    return matching.map(({ reading }) => format(reading.value)).join(' ')
  }

  /** Returns a table of all measures, and a sentence for each one that grows. */
  judge(): { table: string; problems: string[] } {
    const row = (name: string, cells: string[]): string => name.padEnd(32) + cells.map((c) => c.padStart(10)).join('')
    const rows = [row('lowest value', ['early', 'middle', 'end'])]
    const problems: string[] = []
    for (const [name, { reading, values }] of this.series) {
      if (values.length < samplesMin) continue
      const { early, middle, end, grows } = judgeGrowth(values, reading)
      rows.push(row(name, [...[early, middle, end].map(format), ...(grows ? ['GROWS'] : [])]))
      if (grows) problems.push(`${name} grows: ${values.map(format).join(' ')}`)
    }
    return { table: rows.join('\n'), problems }
  }
}
