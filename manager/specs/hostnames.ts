import { foreseeHostnames } from '#model/networks/task-hostnames.js'
import type { ServiceSpec } from '#model/service.js'
import { limited } from '#model/settings/warnings.js'
import type { Rights } from '#model/access/user.js'
import { finalSpecOf, type CheckContext } from './check.js'
import { withNetworkIds } from './networks.js'
import { namesOn } from './shared-names.js'
import { shownServiceName } from './access/shown-names.js'

/** Warnings about host names that another service on one of the networks has too, as a host name or as its own name. */
export function hostnameWarnings(
  spec: ServiceSpec,
  context: Pick<CheckContext, 'tx' | 'alongside'>,
  rights: Rights,
): string[] {
  const { tx } = context
  const nameOf = (one: ServiceSpec): string => shownServiceName(tx, rights, one)
  const own = new Set(foreseeHostnames(spec))
  const warnings = new Map<string, string>()
  for (const { target } of spec.task.networks) {
    const network = tx.get('network', target)
    if (!network || network.spec.scope === 'local' || ['host', 'none', 'bridge'].includes(network.spec.name)) continue
    for (const service of tx.servicesUsing('network', target)) {
      const final = finalSpecOf(service, context)
      if (final.name === spec.name || (own.size === 0 && !final.task.container?.hostname)) continue
      const other = withNetworkIds(tx, final)
      if (!other.task.networks.some((one) => one.target === target)) continue
      const on = `on network ${network.spec.name}`
      const shared = foreseeHostnames(other).find((name) => own.has(name))
      const warning =
        explainShadowed(spec, other, target, on, nameOf) ??
        explainShadowed(other, spec, target, on, nameOf) ??
        (shared &&
          `the services ${(spec.name < other.name ? [spec, other] : [other, spec]).map(nameOf).join(' and ')} both have the host name ${shared} ${on}, so it leads to either. Give one of them another host name`)
      if (warning && !warnings.has(other.name)) warnings.set(other.name, warning)
    }
  }
  return limited([...warnings.values()], 'services have such a name')
}

/** A service's name wins over a host name. */
function explainShadowed(
  spec: ServiceSpec,
  holder: ServiceSpec,
  networkId: string,
  on: string,
  nameOf: (spec: ServiceSpec) => string,
): string | undefined {
  const [taken, own] = [namesOn(holder, networkId), namesOn(spec, networkId)]
  const name = foreseeHostnames(spec).find((one) => taken.includes(one) && !own.includes(one))
  return (
    name &&
    `the host name ${name} of service ${nameOf(spec)} leads to service ${nameOf(holder)} ${on}, which has that name. Give ${nameOf(spec)} another host name`
  )
}
