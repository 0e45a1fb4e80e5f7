import type { Converters } from './converter.js'
import { withTodaysGaps } from './data-rows.js'
import { withValidEntryNameservers } from './nameservers.js'
import { withWholePorts } from './sent-ports.js'
import { upgradeService } from './service-row.js'
import { upgradeTask } from './task-row.js'

/** Nodes, services, tasks and the swarm's other objects. */
export const swarmRows: Converters = {
  node: withTodaysGaps,
  service: upgradeService,
  task: upgradeTask,
  stackEntry: withValidEntryNameservers,
  networkService: withWholePorts,
}
