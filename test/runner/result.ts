export interface Counts {
  passed: number
  skipped: number
  /** The title and the reason of each failure. */
  failures: string[]
  /** Includes the programs that the job started and waited for, such as daemons, but no containers. */
  cpuSeconds: number
}

export interface Result extends Counts {
  name: string
  wallSeconds: number
  /** Why tests were skipped. */
  skipReasons: string[]
  /** The run was stopped before the job had started or ended. */
  isLeftOut?: boolean
  /** For the failure of a process, the names of the jobs that it has run. */
  suspects?: string[]
  /** The outcome of running a failed file again, with no other file beside it. */
  secondRun?: keyof typeof secondRunTexts
}

const secondRunTexts = {
  passed: 'passed alone, so look for a race. It still counts as failed',
  failed: 'failed alone too',
}

export const noCounts: Counts = { passed: 0, skipped: 0, failures: [], cpuSeconds: 0 }
export const emptyResult = (name: string): Result => ({
  ...noCounts,
  failures: [],
  name,
  wallSeconds: 0,
  skipReasons: [],
})

export const hasPassed = ({ passed, failures, isLeftOut }: Result): boolean =>
  passed > 0 && failures.length === 0 && !isLeftOut

export function formatCounts(results: Counts[]): string {
  const sum = (count: (one: Counts) => number): number => results.reduce((total, one) => total + count(one), 0)
  const [passed, failed, skipped] = [
    sum((one) => one.passed),
    sum((one) => one.failures.length),
    sum((one) => one.skipped),
  ]
  return `${passed} passed, ${failed} failed, ${skipped} skipped`
}

/** Repeats all that needs attention, because a CI may show only the end of the output. The last line has the counts. */
export function formatSummary(results: Result[], omissions: string[]): string {
  const block = (title: string, lines: string[]): string =>
    lines.length === 0 ? '' : `\n${title}:\n${lines.map((line) => `  ${line}\n`).join('')}`
  const section = (title: string, list: (result: Result) => string[]): string => block(title, results.flatMap(list))
  return [
    block('left out', omissions),
    section('skipped', ({ name, skipReasons }) => skipReasons.map((reason) => `${name}: ${reason}`)),
    section('failed', ({ name, failures }) => failures.map((failure) => `${name}: ${failure}`)),
    section('run once more', ({ name, secondRun }) => (secondRun ? [`${name}: ${secondRunTexts[secondRun]}`] : [])),
    `\n${formatCounts(results)}`,
  ].join('')
}
