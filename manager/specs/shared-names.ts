import type { Rights } from '#model/access/user.js'
import { splitReference } from '#model/images/image-reference.js'
import { isOneOff } from '#model/jobs/one-off.js'
import type { ServiceSpec } from '#model/service.js'
import { limited } from '#model/settings/warnings.js'
import { containerNameOf } from '#model/stacks/container-name.js'
import { stackLabel } from '#model/stacks/stack.js'
import { TaskState } from '#model/task-state.js'
import type { ReadTx } from '../store/store.js'
import { shownServiceName } from './access/shown-names.js'
import type { CheckContext } from './check.js'

/*
 * Two copies of a Compose file give their services the same names on a network that they share. Compose refuses a second
 * container of one name, so a `container_name` stays with its first holder. Other names lead to both, as in Docker,
 * but for the clients in one of the two stacks.
 */

type Context = Pick<CheckContext, 'tx' | 'present' | 'takenOverNodes'>

export interface SettledNames {
  spec: ServiceSpec
  /** Warnings about the names that the service asks for and does not get. */
  withheld: string[]
  /** Warnings about container names that it shares with another holder, such as a container that has joined the network later. */
  doubled: string[]
}

/** The spec without the container names that others hold. A service keeps each name that it has, because its clients use it. */
export function settleContainerNames(asked: ServiceSpec, context: Context, rights: Rights): SettledNames {
  const { tx, present } = context
  const [withheld, doubled]: [string[], string[]] = [[], []]
  const networks = asked.task.networks.map((attachment) => {
    const { target } = attachment
    const aliases = attachment.aliases.filter((alias) => {
      const holder = findHolder(asked, target, alias.toLowerCase(), context, rights)
      if (holder === undefined) return true
      const network = tx.get('network', target)?.spec.name ?? target
      if (present && aliasesOn(present.spec, target).includes(alias.toLowerCase())) {
        doubled.push(
          `${asked.name} and ${holder} both have the name ${alias} on network ${network}, so clients may reach either. Change the container_name of one of them`,
        )
        return true
      }
      withheld.push(
        `${asked.name} does not get the name ${alias} on network ${network}, because ${holder} has it. To reach ${asked.name} from outside its stack, use the service's name, or change its container_name`,
      )
      return false
    })
    return { ...attachment, aliases }
  })
  const spec = withheld.length > 0 ? { ...asked, task: { ...asked.task, networks } } : asked
  return {
    spec,
    withheld: limited(withheld, 'names are taken'),
    doubled: limited(doubled, 'names are shared'),
  }
}

/** Describes another holder of the name on the network. It counts only if the name is the `container_name` of one of the two. */
function findHolder(
  spec: ServiceSpec,
  networkId: string,
  name: string,
  { tx, present, takenOverNodes = [] }: Context,
  rights: Rights,
): string | undefined {
  // Docker's client sends no label.
  const isOwn = [spec, present?.spec].some((one) => one && containerNameOf(one) === name)
  const other = listForeign(tx, spec, networkId).find(
    (one) => namesOn(one, networkId).includes(name) && (isOwn || containerNameOf(one) === name),
  )
  if (other) return `service ${shownServiceName(tx, rights, other)}`
  const isOfContainer =
    isOwn &&
    tx
      .tasksUsing('network', networkId)
      .some(
        ({ spec: { attachment }, annotations, desiredState, nodeId }) =>
          attachment !== undefined &&
          desiredState <= TaskState.running &&
          annotations.name.toLowerCase() === name &&
          !takenOverNodes.includes(nodeId),
      )
  return isOfContainer ? 'a container outside the stack' : undefined
}

/** Warnings about aliases that a service of another stack has too, such as the service's key in the file. */
export function sharedAliasWarnings(tx: ReadTx, spec: ServiceSpec, rights: Rights): string[] {
  const stack = spec.labels[stackLabel]
  if (stack === undefined) return []
  const warnings = spec.task.networks.flatMap(({ target }) => {
    const own = aliasesOn(spec, target).filter((alias) => alias !== containerNameOf(spec))
    return listForeign(tx, spec, target).flatMap((other) => {
      // Unrelated stacks often have a `web` each on the network of a proxy, which knows them by other names.
      const isMeant = (alias: string): boolean =>
        `${stack}_${alias}`.toLowerCase() !== spec.name.toLowerCase() || repositoryOf(other) === repositoryOf(spec)
      const shared = own.find((alias) => aliasesOn(other, target).includes(alias) && isMeant(alias))
      if (shared === undefined || shared === containerNameOf(other)) return []
      const network = tx.get('network', target)?.spec.name ?? target
      return `${spec.name} and service ${shownServiceName(tx, rights, other)} both have the name ${shared} on network ${network}, so clients outside the two stacks may reach either. Have them use the name ${spec.name}, or take the service off that network`
    })
  })
  return limited(warnings, 'services have such a name')
}

function listForeign(tx: ReadTx, spec: ServiceSpec, networkId: string): ServiceSpec[] {
  return tx
    .servicesUsing('network', networkId)
    .map((service) => service.spec)
    .filter((other) => other.labels[stackLabel] !== spec.labels[stackLabel] && other.name !== spec.name)
    .filter((other) => !isOneOff(other) && other.task.networks.some(({ target }) => target === networkId))
}

function aliasesOn({ task }: ServiceSpec, networkId: string): string[] {
  return task.networks.find(({ target }) => target === networkId)?.aliases.map((one) => one.toLowerCase()) ?? []
}

/** The names of a service on a network, in lower case. */
export function namesOn(spec: ServiceSpec, networkId: string): string[] {
  return [spec.name.toLowerCase(), ...aliasesOn(spec, networkId)]
}

const repositoryOf = ({ task }: ServiceSpec): string => splitReference(task.container?.image ?? '').name
