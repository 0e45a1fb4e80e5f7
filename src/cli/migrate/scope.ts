import { journalName } from '#model/hosts/migration.js'
import type { Context } from '../context.js'
import { isRenamed, listContainers, networkNamesOf, type Container } from './containers/containers.js'
import { Sessions, type Swarms } from './hosts.js'
import { Journal } from './journal.js'

/** Opens the sessions for `migrate plan` or `migrate back`, whose names may be those of stacks or of projects. */
export async function connectFor(
  sessions: Sessions,
  context: Context,
  from: readonly string[],
  names: readonly string[],
): Promise<Swarms> {
  return (await isAboutHost(context, from, names)) ? sessions.connectHost(from) : sessions.connect(from)
}

/**
 * Whether the command is about the projects and containers of its own host.
 * It is if the host has all the names, or if Docker has no swarm and the names cannot be of stacks that have moved.
 */
async function isAboutHost(context: Context, from: readonly string[], names: readonly string[]): Promise<boolean> {
  using local = new Sessions(context, false)
  let host: Swarms
  try {
    host = await local.connectHost(from)
    if (await hasAll(host, names)) return true
  } catch {
    // The session with the swarm names what is wrong.
    return false
  }
  if (host.hosts.some(({ dockerInfo }) => dockerInfo.Swarm?.LocalNodeState !== 'inactive')) return false
  const configs = await context.api.configs.list({ name: [journalName] }).catch(() => [])
  if (configs.length > 0 && names.length > 0) return false
  using sessions = new Sessions(context, false)
  return await sessions.connect(from).then(
    () => false,
    () => true,
  )
}

async function hasAll(swarms: Swarms, names: readonly string[]): Promise<boolean> {
  const [host] = swarms.hosts
  if (!host || names.length === 0) return false
  const journal = await Journal.read(swarms)
  const overlays = (await host.docker.networks.list({ scope: ['swarm'] })).map(({ Name = '' }) => Name)
  const containers = await listContainers(host, 'docker', names)
  // These move with a stack, or have done so.
  const isOfSwarm = (one: Container): boolean =>
    isRenamed(one) || networkNamesOf(one).some((name) => overlays.includes(name))
  const isHere = (name: string): boolean => {
    const own = containers.filter(({ unit }) => unit === name)
    return own.length > 0 && !own.some(isOfSwarm)
  }
  return names.every((name) => journal.find(name) !== undefined || isHere(name))
}
