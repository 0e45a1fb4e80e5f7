import type { ApiDeps } from '../backends.js'
import type { Route } from '../route.js'

const routeLists: readonly ((deps: ApiDeps) => Route[])[] = []

/** The backups of whole stacks. They are not in Docker's API. */
export function backupRoutes(deps: ApiDeps): Route[] {
  return routeLists.flatMap((listRoutes) => listRoutes(deps))
}
