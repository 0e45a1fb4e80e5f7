import type { LoopReport } from '#manager/leadership/leader.js'
import { MetricsWriter } from './metrics-writer.js'

export const helps = {
  skep_manager_loop_runs_total: 'The number of runs of a loop since this manager became the leader',
  skep_manager_loop_failures_total: 'The number of runs and background jobs of a loop that have failed',
  skep_manager_loop_run_seconds_total: 'The time of the runs of a loop, with their waits for commits',
  skep_manager_loop_current_run_seconds: 'How long the current run of a loop has lasted, or 0',
  skep_manager_loop_abandoned_total: 'How often a loop hung when this manager stopped leading, and was left behind',
}

/** The work of the leader's loops. Other managers have only those that they once abandoned. */
export function loopMetrics(reports: readonly LoopReport[]): string {
  const writer = new MetricsWriter(helps)
  for (const { name, abandoned, figures } of reports) {
    const labels = { loop: name }
    writer.add('skep_manager_loop_abandoned_total', labels, abandoned)
    if (!figures) continue
    writer.add('skep_manager_loop_runs_total', labels, figures.runs)
    writer.add('skep_manager_loop_failures_total', labels, figures.failures)
    writer.add('skep_manager_loop_run_seconds_total', labels, figures.runMs / 1000)
    writer.add('skep_manager_loop_current_run_seconds', labels, figures.currentRunMs / 1000)
  }
  return writer.text()
}
