/* In a stack of `skep deploy`, `network_mode`, `pid` and `ipc` with `service:` work as under Compose. */
import type { Service } from '#compose/specification.js'
import { namespaceKinds } from '#model/containers/shared-namespaces.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import type { StackFile } from '../load.js'
import { scopedName } from '../names.js'
import { ownerKeys, withoutJoins } from './joined-file.js'
import { findJoins, namespaceKeys, type Join } from './joins.js'

/** How the services of a file share namespaces. */
export interface Sharing {
  /** The file to make the specs from. */
  adapt(file: StackFile): StackFile
  /** Completes those specs. */
  applyTo(specs: readonly ServiceSpec[]): void
  /** Sentences for the plan. */
  notes: string[]
}

/** For a stack that ignores these keys. */
export const noSharing: Sharing = { adapt: (file) => file, applyTo: () => undefined, notes: [] }

/** `deployed` has the stack's services by their keys. Throws `invalid` for a namespace that cannot be joined. */
export function planSharing(stack: string, file: StackFile, deployed: ReadonlyMap<string, SwarmService>): Sharing {
  const joins = findJoins(file)
  if (joins.size === 0) return noSharing
  return {
    adapt: (one) => withoutJoins(one, joins),
    applyTo(specs) {
      for (const [key, join] of joins) {
        const container = specs.find(({ Name }) => Name === scopedName(stack, key))?.TaskTemplate?.ContainerSpec
        if (container) container.Skep = { ...container.Skep, SharedNamespaces: fieldOf(join, file.services[key] ?? {}) }
      }
    },
    notes: [...joins].flatMap(([key, join]) => describeJoin(key, join, file.services[key] ?? {}, deployed.get(key))),
  }
}

const sharedBy = (service: SwarmService | undefined) =>
  service?.Spec?.TaskTemplate?.ContainerSpec?.Skep?.SharedNamespaces

function fieldOf({ network, pid, ipc }: Join, { depends_on: dependencies = {} }: Service) {
  const awaitsHealth = [network, pid, ipc].some((owner) => dependencies[owner ?? '']?.condition === 'service_healthy')
  return {
    ...(network !== undefined && { Network: network }),
    ...(pid !== undefined && { Pid: pid }),
    ...(ipc !== undefined && { Ipc: ipc }),
    ...(awaitsHealth && { AwaitsHealth: true }),
  }
}

/** Says what changes for a service that does not join the namespace yet. */
function describeJoin(key: string, join: Join, service: Service, present: SwarmService | undefined): string[] {
  const before = sharedBy(present)
  const notes: string[] = []
  if (present && !before) {
    const keys = namespaceKinds.flatMap((kind) => (join[kind] ? `${namespaceKeys[kind]}: service:${join[kind]}` : []))
    const reach = join.network === undefined ? '' : ` Others reach it by the name ${join.network}, no longer as ${key}.`
    notes.push(`${key} restarts, because "${keys.join('" and "')}" now takes effect, as under Compose.${reach}`)
  }
  if (join.network === undefined || before?.Network === join.network) return notes
  if (service.ports?.length || service['x-http']?.length)
    notes.push(`${join.network} gets the ports and routes of ${key}, which is in its network.`)
  const unused = ownerKeys.filter((one) => service[one] !== undefined)
  if (unused.length > 0) notes.push(`Ignoring ${unused.join(', ')} of ${key}: set them for ${join.network} instead.`)
  return notes
}
