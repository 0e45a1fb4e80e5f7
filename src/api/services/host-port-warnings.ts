import { bridgeWarnings } from '#model/networks/bridge-warnings.js'
import type { ServiceSpec } from '#model/service.js'
import type { ApiDeps } from '../backends.js'

/**
 * The `bridgeWarnings` of the networks on which a service begins to publish ports in host mode. Ports of the routing mesh
 * use no such bridge.
 */
export async function hostPortWarnings(
  deps: Pick<ApiDeps, 'swarm'>,
  spec: ServiceSpec,
  stored?: ServiceSpec,
): Promise<string[]> {
  const warnings = await warnOfBridges(deps, spec)
  const said = stored && warnings.length > 0 ? await warnOfBridges(deps, stored) : []
  return warnings.filter((warning) => !said.includes(warning))
}

async function warnOfBridges({ swarm }: Pick<ApiDeps, 'swarm'>, spec: ServiceSpec): Promise<string[]> {
  if (!spec.endpoint?.ports.some(({ publishMode }) => publishMode === 'host')) return []
  const targets = new Set([...spec.task.networks, ...spec.networks].map(({ target }) => target))
  // The managers report a missing network themselves, and a plan may be about to create it.
  const found = await Promise.allSettled([...targets].map((target) => swarm.control().getNetwork(target)))
  return found.flatMap((network) => {
    if (network.status === 'rejected') return []
    const { name, driver, internal } = network.value.spec
    return bridgeWarnings({ name, internal, driver: driver.name, options: driver.options })
  })
}
