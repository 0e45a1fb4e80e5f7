import { hostname } from 'node:os'
import { messageOf, unavailable } from '#base/errors.js'
import { flag, UsageError } from '#base/flags.js'
import { findLoginError } from '#client/config/contexts/login-error.js'
import type { Node } from '#model/engine-api/swarm.js'
import { TaskMoveDecision } from '#model/services/rebalance.js'
import { rebootGraceMs } from '#model/hosts/reboot.js'
import { verb } from '../../../command.js'
import type { Context } from '../../../context.js'
import { Faults } from '../../../hosts/faults.js'
import { nameOf, reachNode, reachNodes, type NodeHost } from '../../../hosts/node-hosts.js'
import { oneAtATime, readUnlockKey, report, sortManagersFirst, waitForHost } from '../../../hosts/one-at-a-time.js'
import { describeHostWait, ServiceCheck, serviceCheckFlags, settleTimeoutMs } from '../../../hosts/service-check.js'
import { followMoves } from '../../swarm/rebalance.js'
import { restartsTasks } from './evacuate.js'
import { changeNode, enqueue, findInterruptedRun, hasTurn, markOf, readBootTimeMs, readTimeMs } from './marks.js'
import { listQuorumObstacles, RebootRound, type HostToReboot } from './round.js'

export const reboot = verb({
  name: 'reboot',
  summary: 'Reboot the hosts of nodes over ssh, one at a time',
  details:
    'Replicas start on other nodes first. A task with a volume, and a single replica of "skep deploy", is down until its host is back. After a failure, run the same command again to continue.',
  usage: 'NODE [NODE...]',
  maxArgs: Infinity,
  flags: {
    all: flag.bool('Reboot every node, and then rebalance the tasks', { short: 'a' }),
    ...serviceCheckFlags,
    'move-volumes': flag.bool('Drain each node, so that tasks with volumes move instead of waiting'),
    timeout: flag.duration('How long to wait for each host, and for its services', { default: rebootGraceMs * 1e6 }),
  },
  async run({ context, args, flags }) {
    const hasNames = args.length > 0
    if (flags.all === hasNames) throw new UsageError('name the nodes to reboot, or use --all instead')
    if (flags.timeout <= 0) throw new UsageError('--timeout must be longer than 0')
    if (context.globals.node !== undefined) throw new UsageError('leave out --node, and name the nodes after "reboot"')
    const { api } = context
    const timeoutMs = flags.timeout / 1e6
    const { hosts, startedAtMs, services } = await planReboots(
      context,
      args,
      flags['allow-degraded'],
      timeoutMs,
      flags['move-volumes'],
    )
    const options = { timeoutMs, services, movesVolumes: flags['move-volumes'], unlockKey: await readUnlockKey(api) }
    for (const { id, hasRebooted } of hosts)
      if (!hasRebooted) await changeNode(api, id, (spec) => enqueue(spec, startedAtMs))
    const skipped = await runInterruptibly(context, async (inner) => {
      const round = new RebootRound(inner, options)
      await oneAtATime(inner, hosts, round)
      return round.skipped
    })
    if (!flags.all) return 0
    context.stdout.write(
      skipped.length > 0 ? `Done, but skipped ${skipped.join(', ')}.\n` : 'All hosts have rebooted.\n',
    )
    await api.rebalance.start()
    return (await followMoves(context)).includes(TaskMoveDecision.failed) ? 1 : 0
  },
})

/** Checks all hosts, and returns them in their order. Changes nothing. No `refs` means all nodes. */
async function planReboots(
  context: Context,
  refs: readonly string[],
  degradedRefs: readonly string[],
  timeoutMs: number,
  movesVolumes: boolean,
): Promise<{ hosts: HostToReboot[]; startedAtMs: number; services: ServiceCheck }> {
  const { api } = context
  const faults = new Faults()
  const atFirst = await api.nodes.list()
  const named = await Promise.all(refs.map((ref) => faults.attempt(ref, () => api.nodes.inspect(ref))))
  const isChosen = ({ ID }: Node): boolean => refs.length === 0 || named.some((node) => node?.ID === ID)
  const interruptedAtMs = findInterruptedRun(atFirst.filter(isChosen), await readTimeMs(api))
  const underWay = atFirst.filter(isChosen).filter(hasTurn)
  for (const node of underWay) await waitForLogin(context, node, timeoutMs)

  const nodes = await api.nodes.list()
  for (const node of nodes) {
    const name = nameOf(node)
    if (!isChosen(node) && hasTurn(node)) faults.add(name, 'its reboot has not ended: wait for it, or name it too')
    // A manager that has just rebooted may not count yet. Each host's turn checks the quorum again.
    if (isChosen(node) && interruptedAtMs === undefined)
      for (const fault of listQuorumObstacles(nodes, node.ID ?? '')) faults.add(name, fault)
  }
  const reached = await reachNodes(context, nodes.filter(isChosen), faults)
  const services = new ServiceCheck(restartsTasks)
  // The tasks of a host that has just returned get as much time as they would have had in the interrupted run.
  await services.begin(
    context,
    degradedRefs,
    underWay.length > 0 ? timeoutMs : Math.min(timeoutMs, settleTimeoutMs),
    faults,
  )
  const hosts: HostToReboot[] = []
  for (const one of sortManagersFirst(reached)) {
    const bootMs = (await faults.attempt(one.name, () => readBootTimeMs(api, one))) ?? 0
    hosts.push({ ...one, hasRebooted: bootMs > (interruptedAtMs ?? Infinity), isOwn: one.name === hostname() })
    if (bootMs > (interruptedAtMs ?? Infinity)) continue
    for (const wait of await services.listRebootWaits(api, one.id))
      if (!wait.IsCrowded || !movesVolumes) report(context, one.name, `its reboot will wait: ${describeHostWait(wait)}`)
  }
  faults.throwIfAny()

  const startedAtMs = interruptedAtMs ?? (await readTimeMs(api))
  for (const { name } of hosts.filter(({ hasRebooted }) => hasRebooted))
    report(context, name, `has rebooted since the interrupted run began at ${new Date(startedAtMs).toISOString()}`)
  const wasUnderWay = ({ id }: NodeHost): boolean => underWay.some(({ ID }) => ID === id)
  const rank = (one: HostToReboot): number => (wasUnderWay(one) ? -1 : Number(one.isOwn))
  const due = hosts.filter((one) => !one.hasRebooted || wasUnderWay(one) || markOf(one.node))
  return { hosts: due.sort((a, b) => rank(a) - rank(b)), startedAtMs, services }
}

/** An interrupted run may have left the host in the middle of its reboot. */
function waitForLogin(context: Context, node: Node, timeoutMs: number): Promise<void> {
  return waitForHost(context, nameOf(node), timeoutMs, async () => {
    const connectedId = (await context.api.system.info()).Swarm?.NodeID
    try {
      await reachNode(context, node, connectedId)
    } catch (thrown) {
      // A refused login is not repeated here. The checks that follow report it.
      if (!findLoginError(thrown)?.isRefused)
        throw unavailable(`it may still be rebooting, or need "skep swarm unlock": ${messageOf(thrown)}`, thrown)
    }
    return []
  })
}

/** The first Ctrl-C only aborts the signal of `work`, so that it can put a paused node back. The second ends the command. */
async function runInterruptibly<T>(context: Context, work: (context: Context) => Promise<T>): Promise<T> {
  const interrupted = new AbortController()
  const signals = context.takeSignals((signal) => {
    if (!['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'].includes(signal)) return
    signals[Symbol.dispose]()
    interrupted.abort(unavailable('interrupted'))
  })
  try {
    return await work({ ...context, signal: interrupted.signal })
  } finally {
    if (!interrupted.signal.aborted) signals[Symbol.dispose]()
  }
}
