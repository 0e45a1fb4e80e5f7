import type { Duplex } from 'node:stream'
import type { ServiceSpec } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { Exchange } from '../exchange.js'
import type { Filters } from '../filters.js'

/*
 * `docker stack deploy` does not send its file. It lists the stack's services, and then creates or updates each service
 * of the file over the same connection, changed or not. So the connection tells which services the file has.
 */

const deployments = new WeakMap<Duplex, { filter: string; names: Set<string> }>()
const namesMax = 1_000

export function noteServiceList({ connection, headers }: Exchange, filters: Filters): void {
  const [filter] = filters.get('label')
  if (filter && headers['user-agent']?.startsWith('Docker-Client/'))
    deployments.set(connection, { filter, names: new Set() })
  else deployments.delete(connection)
}

/** Returns the services of the file that are known so far, including this one. Empty outside a deployment. */
export function noteDeployedService({ connection }: Exchange, { name, labels }: ServiceSpec): string[] {
  const deployment = deployments.get(connection)
  if (deployment?.filter !== `${stackLabel}=${labels[stackLabel]}` || deployment.names.size >= namesMax) return []
  // A longer name than this is refused anyway.
  return [...deployment.names.add(name.slice(0, 255))]
}
