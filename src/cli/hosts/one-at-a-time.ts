import { unavailable } from '#base/errors.js'
import type { EngineApi } from '#client/engine.js'
import type { Node } from '#model/engine-api/swarm.js'
import type { Context } from '../context.js'
import { errorText } from '../errors.js'
import { escapeInLines } from '../terminal-text.js'
import { waitUntil } from '../wait-until.js'
import { nameOf, type NodeHost } from './node-hosts.js'

/** Managers learn of a failure a little late, so one good answer proves too little. */
export const healthyPollsMin = 3

const isReady = (node: Node | undefined): boolean => node?.Status?.State === 'ready'
const isReachable = (node: Node | undefined): boolean => node?.ManagerStatus?.Reachability === 'reachable'

/** Returns a message for a missing leader, and for each node that is less healthy than `before`. */
export function listRegressions(before: readonly Node[], now: readonly Node[]): string[] {
  const found = now.some((node) => node.ManagerStatus?.Leader) ? [] : ['the managers have no leader']
  for (const node of now) {
    const old = before.find(({ ID }) => ID === node.ID)
    if (isReady(old) && !isReady(node)) found.push(`node ${nameOf(node)} is not ready`)
    if (isReachable(old) && node.ManagerStatus && !isReachable(node))
      found.push(`manager ${nameOf(node)} is unreachable`)
  }
  return found
}

/** Whether the other managers are a majority while this node is away. */
export function keepsQuorumWithout(nodes: readonly Node[], id: string): boolean {
  const managers = nodes.filter((node) => node.ManagerStatus)
  return managers.filter((node) => node.ID !== id && isReachable(node)).length > managers.length / 2
}

/** Followers, then the leader, so that one election is enough, then workers. */
export function sortManagersFirst<T extends NodeHost>(hosts: readonly T[]): T[] {
  const rank = ({ node }: T): number => (node.ManagerStatus ? Number(node.ManagerStatus.Leader ?? false) : 2)
  return [...hosts].sort((a, b) => rank(a) - rank(b) || a.name.localeCompare(b.name))
}

/** Prints a line of progress about a host. */
export function report({ stdout }: Pick<Context, 'stdout'>, name: string, text: string): void {
  stdout.write(escapeInLines(`${name}: ${text}\n`))
}

/** Calls `waitUntil`, and prints what it waits for as the progress of a host. */
export function waitForHost(
  context: Pick<Context, 'clock' | 'signal' | 'stdout'>,
  name: string,
  timeoutMs: number,
  listObstacles: () => Promise<string[]>,
  times = 1,
): Promise<void> {
  const onWait = (obstacles: string): void => report(context, name, `waiting: ${obstacles}`)
  return waitUntil(context, timeoutMs, listObstacles, { pollMs: 1_000, times, onWait })
}

export interface Round<T extends NodeHost> {
  /** How long the swarm may take to recover from each host. */
  timeoutMs: number
  services: { listObstacles(api: EngineApi): Promise<string[]> }
  work(host: T): Promise<void>
  /** Returns advice for the error message when work on `failed` fails. Work on `remaining` has not begun. */
  advise(failed: T, remaining: readonly T[]): string | Promise<string>
}

/**
 * Works on each host in turn, and goes on only when the nodes and services have recovered. Throws `unavailable` at
 * the first failure, with the round's advice.
 */
export async function oneAtATime<T extends NodeHost>(
  context: Context,
  hosts: readonly T[],
  round: Round<T>,
): Promise<void> {
  for (const [index, current] of hosts.entries()) {
    const { name, node, host } = current
    try {
      const before = await context.api.nodes.list()
      await round.work(current)
      const listObstacles = async (): Promise<string[]> => {
        const { LocalNodeState: state, Error: error } = (await host.api.system.info()).Swarm ?? {}
        if (state !== 'active') return [`its membership is ${state}${error ? `: ${error}` : ''}`]
        // A manager that answers for the swarm has found the leader again.
        const api = node.ManagerStatus ? host.api : context.api
        return [...listRegressions(before, await api.nodes.list()), ...(await round.services.listObstacles(api))]
      }
      await waitForHost(context, name, round.timeoutMs, listObstacles, healthyPollsMin)
      report(context, name, 'ready')
    } catch (thrown) {
      const advice = await round.advise(current, hosts.slice(index + 1))
      throw unavailable(`Stopped at ${name}: ${errorText(thrown)}\n${advice}`, thrown)
    }
  }
}

/** The key that a restarted manager needs. Undefined unless the swarm locks its managers. */
export async function readUnlockKey(api: EngineApi): Promise<string | undefined> {
  return (await api.swarm.inspect()).Spec?.EncryptionConfig?.AutoLockManagers ? api.swarm.unlockKey() : undefined
}

/** Unlocks the host's manager if it is locked. Rejects while its daemon does not answer. */
export async function ensureUnlocked({ host: { api } }: NodeHost, key: string | undefined): Promise<void> {
  if (key !== undefined && (await api.system.info()).Swarm?.LocalNodeState === 'locked') await api.swarm.unlock(key)
}
