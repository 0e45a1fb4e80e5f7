import { withAccessChecks } from './access/gate.js'
import { refusalRoutes } from './access/handlers.js'
import { alertRoutes } from './alerts/handlers.js'
import { auditRoutes } from './audit/handlers.js'
import type { ApiDeps } from './backends.js'
import { backupRoutes } from './backups/routes.js'
import { buildRoutes } from './build/handlers.js'
import { changeRoutes } from './changes/handlers.js'
import { configRoutes } from './configs/handlers.js'
import { containerRoutes } from './containers/handlers.js'
import { withStartWaits } from './containers/start-waits.js'
import { eventRoutes } from './events/handlers.js'
import { execRoutes } from './exec/handlers.js'
import { httpRoutes } from './http/handlers.js'
import { imageRoutes } from './images/handlers.js'
import { withManagerImages } from './images/manager-images.js'
import { dockerRoute } from './migration/docker-route.js'
import { migrationRoutes } from './migration/handlers.js'
import { networkRoutes } from './networks/handlers.js'
import { nodeRoutes } from './nodes/handlers.js'
import { pluginRoutes } from './plugins/handlers.js'
import { connectionRoutes } from './remote/handlers.js'
import { withTaskRoutes } from './remote/task-routes.js'
import type { Route } from './route.js'
import { secretRoutes } from './secrets/handlers.js'
import { serviceRoutes } from './services/handlers.js'
import { stackDataRoutes } from './stacks/data-handlers.js'
import { stackRoutes } from './stacks/handlers.js'
import { statsRoutes } from './stats/handlers.js'
import { swarmBackupRoutes } from './swarm/backups.js'
import { swarmRoutes } from './swarm/handlers.js'
import { rebalanceRoutes } from './swarm/rebalance.js'
import { systemRoutes } from './system/handlers.js'
import { takeoverRoutes } from './takeovers/handlers.js'
import { taskRoutes } from './tasks/handlers.js'
import { LoggedTasks } from './tasks/logged-tasks.js'
import { traceRoutes } from './trace/handlers.js'
import { userRoutes } from './users/handlers.js'
import { volumeArchiveRoutes } from './volumes/archives.js'
import { volumeBackupRoutes } from './volumes/backups.js'
import { volumeRoutes } from './volumes/handlers.js'
import { withReleaseGate } from './release-gate.js'

/** All operations of the Engine API. */
export function apiRoutes(deps: ApiDeps): Route[] {
  const loggedTasks = new LoggedTasks(deps.clock)
  const routes = [
    ...systemRoutes(deps),
    ...eventRoutes(deps),
    ...auditRoutes(deps),
    ...withTaskRoutes(
      withStartWaits([...containerRoutes(deps), ...execRoutes(deps), ...connectionRoutes(deps)], deps),
      deps,
    ),
    ...withManagerImages(imageRoutes(deps), deps),
    ...buildRoutes(deps),
    ...networkRoutes(deps),
    ...volumeRoutes(deps),
    ...volumeArchiveRoutes(deps),
    ...volumeBackupRoutes(deps),
    ...pluginRoutes(deps),
    ...swarmRoutes(deps),
    ...rebalanceRoutes(deps),
    ...alertRoutes(deps),
    ...userRoutes(deps),
    ...refusalRoutes(deps),
    ...swarmBackupRoutes(deps),
    ...backupRoutes(deps),
    ...nodeRoutes(deps),
    ...serviceRoutes(deps, loggedTasks),
    ...taskRoutes(deps, loggedTasks),
    ...secretRoutes(deps),
    ...configRoutes(deps),
    ...changeRoutes(deps),
    ...stackRoutes(deps),
    ...stackDataRoutes(deps),
    ...migrationRoutes(deps),
    dockerRoute(deps.docker),
    ...takeoverRoutes(deps),
    ...traceRoutes(deps),
    ...httpRoutes(deps),
    ...statsRoutes(deps),
  ]
  const { access, images, managerImages, remote, volumes } = deps
  return withAccessChecks(withReleaseGate(routes, deps.swarm), {
    access,
    images,
    managerImages,
    remote,
    volumes,
    loggedTasks,
  })
}
