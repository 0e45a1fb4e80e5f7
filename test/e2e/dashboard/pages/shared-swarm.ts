import type { Lab } from '../../../lab/lab.js'
import type { DashboardSession } from '../../../support/dashboard/dashboard.js'

/** A manager, a worker and a browser. They exist from the first hook of a group of tests on, without any service. */
export interface SharedSwarm {
  readonly lab: Lab
  openDashboard(host: string, flags?: readonly string[]): Promise<DashboardSession>
}
