import type { Duplex } from 'node:stream'
import { outsideStacksError, requireRole } from '#model/access/refusals.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { AccessBackend } from '../access/backend.js'
import type { Exchange } from '../exchange.js'
import type { Filters } from '../filters.js'

/*
 * Docker's client has no request for a stack, but each command uses one connection, in a fixed order (docker/cli,
 * cli/command/stack). With the stack's label as the filter:
 *
 *   stack deploy   asks for `info`, lists the networks, and then writes the file's networks, secrets and configs
 *   stack rm       lists the services, networks, secrets and configs, and then removes all that it has found
 */

interface Seen {
  hasInfo?: boolean
  servicesOf?: string | undefined
  networksOf?: string | undefined
}

const connections = new WeakMap<Duplex, Seen>()

function seenOn({ connection, headers }: Exchange): Seen {
  if (!headers['user-agent']?.startsWith('Docker-Client/')) return {}
  const seen = connections.get(connection) ?? {}
  connections.set(connection, seen)
  return seen
}

function stackIn(filters: Filters): string | undefined {
  const [filter, other] = filters.get('label')
  return other === undefined && filter?.startsWith(`${stackLabel}=`) ? filter.slice(stackLabel.length + 1) : undefined
}

export function noteInfo(exchange: Exchange): void {
  seenOn(exchange).hasInfo = true
}

export function noteStackServices(exchange: Exchange, filters: Filters): void {
  seenOn(exchange).servicesOf = stackIn(filters)
}

/** Whether the request for an object with these labels is a step of `docker stack deploy`. */
export function isFromStackFile(exchange: Exchange, labels: Readonly<Record<string, string>>): boolean {
  const stack = labels[stackLabel]
  return stack !== undefined && seenOn(exchange).networksOf === stack
}

/**
 * The ids to leave out of a list, so that `docker stack rm` does not remove what the stack's file has not made. Throws
 * `forbidden`, before that command has removed anything, if it may not remove the stack.
 */
export async function listHiddenIds(
  access: Pick<AccessBackend, 'checkRemoval'>,
  exchange: Exchange,
  kind: 'network' | 'secret' | 'config',
  filters: Filters,
): Promise<Set<string>> {
  const [seen, stack] = [seenOn(exchange), stackIn(filters)]
  if (kind === 'network') seen.networksOf = stack
  // With `--prune`, a deployment lists the services before the networks too.
  if (stack === undefined || seen.servicesOf !== stack || (kind === 'network' && seen.hasInfo)) return new Set()
  exchange.audited?.rename({ Action: 'stack rm', Object: stack, Stack: stack })
  const { scope } = exchange
  if (scope) {
    requireRole(scope.user, scope.rights.role, 'deployer', 'stack rm')
    if (!scope.seesStack(stack)) throw outsideStacksError(scope.user, scope.rights.stacks, stack)
  }
  return new Set((await access.checkRemoval(stack)).map(({ ID }) => ID))
}
