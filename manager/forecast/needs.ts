import { getOrCreate } from '#base/get-or-create.js'
import { sharedNamespacesOf } from '#model/containers/shared-namespaces.js'
import type { Service } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'
import { isMeantToRun } from './lost-node.js'
import { VolumeHomes } from '../data/rules/volume-homes.js'
import { ProjectNodes } from '../scheduler/project-nodes.js'
import { listHostsIn } from '../specs/defaults/mentions.js'
import type { ReadTx } from '../store/store.js'

/** The name of the service's stack. A service outside of stacks stands alone, under a key that no stack has. */
export const subjectKeyOf = ({ spec }: Pick<Service, 'spec'>): string => spec.labels[stackLabel] ?? `/${spec.name}`

/** Finds the services of other stacks without which a service does not work. */
export class Needs {
  /** For each network, its services by their names and aliases there. */
  private readonly hosts = new Map<string, Map<string, Service[]>>()
  private readonly projects: ProjectNodes

  constructor(private readonly view: ReadTx) {
    this.projects = new ProjectNodes(new VolumeHomes(view))
  }

  /**
   * Those that it depends on, whose namespaces it joins, that it names as hosts on a shared network, or that are its
   * proxies. Names may also be in files, so joining the network of another stack counts too.
   */
  of(service: Service): Service[] {
    const { view } = this
    const { spec } = service
    const key = subjectKeyOf(service)
    const names = [...(spec.before?.dependsOn.map((one) => one.service) ?? []), ...sharedNamespacesOf(spec)]
    const hosts = [...listHostsIn(spec)].map(([host]) => host.toLowerCase())
    const known = spec.task.networks.map(({ target }) => this.hostsOn(target))
    const named = hosts.flatMap((host) => {
      const found = known.flatMap((byHost) => byHost.get(host) ?? [])
      // Many stacks on a proxy's network have a db, and each means its own.
      return found.some((other) => subjectKeyOf(other) === key) ? [] : found
    })
    const owners = spec.task.networks.flatMap(({ target }) => {
      const stack = view.get('network', target)?.spec.labels[stackLabel]
      if (stack === undefined || stack === key) return []
      return view
        .servicesInStack(stack)
        .filter((other) => other.spec.task.networks.some((one) => one.target === target))
    })
    const all = [
      ...names.flatMap((name) => view.byName('service', name) ?? []),
      ...named,
      ...this.projects.listProxies([service]),
      ...owners,
    ]
    return [...new Set(all)].filter((other) => subjectKeyOf(other) !== key && isMeantToRun(other))
  }

  private hostsOn(networkId: string): Map<string, Service[]> {
    return getOrCreate(this.hosts, networkId, () => {
      const byHost = new Map<string, Service[]>()
      for (const service of this.view.servicesUsing('network', networkId)) {
        const { name, task } = service.spec
        const aliases = task.networks.flatMap((one) => (one.target === networkId ? one.aliases : []))
        for (const host of [name, ...aliases]) getOrCreate(byHost, host.toLowerCase(), () => []).push(service)
      }
      return byHost
    })
  }
}
