import { accessLogOperations } from './operations/access-log.js'
import { containerOperations } from './operations/container.js'
import { copyOperations } from './operations/copies.js'
import { logOperations } from './operations/logs.js'
import { nodeOperations } from './operations/nodes.js'
import { resourceOperations } from './operations/resources.js'
import { restoreOperations } from './operations/restores.js'
import { routeOperations } from './operations/routes.js'
import { serviceActionOperations } from './operations/service-actions.js'
import { serviceOperations } from './operations/services.js'
import { stackOperations } from './operations/stacks.js'
import { stateOperations } from './operations/state.js'
import { terminalOperations } from './operations/terminal.js'
import { timelineOperations } from './operations/timeline.js'
import { volumeOperations } from './operations/volumes.js'

/** Everything that a page can ask for. No other request reaches the daemon. */
export const operations = {
  ...stateOperations,
  ...serviceOperations,
  ...serviceActionOperations,
  ...stackOperations,
  ...restoreOperations,
  ...copyOperations,
  ...logOperations,
  ...accessLogOperations,
  ...containerOperations,
  ...terminalOperations,
  ...nodeOperations,
  ...resourceOperations,
  ...routeOperations,
  ...volumeOperations,
  ...timelineOperations,
}

export type Operations = typeof operations
