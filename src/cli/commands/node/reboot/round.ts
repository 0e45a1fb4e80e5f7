import { delay, withTimeout, type Timer } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import type { Node } from '#model/engine-api/swarm.js'
import type { DockerContents } from '#model/hosts/docker-contents.js'
import { rebootGraceMs } from '#model/hosts/reboot.js'
import type { Context } from '../../../context.js'
import { errorText } from '../../../errors.js'
import { nameOf, type NodeHost } from '../../../hosts/node-hosts.js'
import { ensureUnlocked, keepsQuorumWithout, report, waitForHost, type Round } from '../../../hosts/one-at-a-time.js'
import { describeHostWait, type ServiceCheck } from '../../../hosts/service-check.js'
import { describeDocker, listDockerObstacles } from './docker.js'
import { listUnfinishedWork, moveReplicas, moveVolumes, reportRemainingTasks } from './evacuate.js'
import { beginTurn, cancelTurn, changeNode, hasTurn, markOf, readBootTimeMs, setSilences } from './marks.js'

const answerTimeoutMs = 30_000
/** The leader needs a moment to see that a problem has ended, and would send it if its silence ended at once. */
const silenceAfterFailureMs = 30_000
/** How much longer a command stands back for each node with a lower id that has tried to take the turn too. */
const backoffMs = 5_000

export interface HostToReboot extends NodeHost {
  /** Whether an interrupted run has rebooted it, so that it only has to return to the swarm. */
  hasRebooted: boolean
  /** Whether this command runs on it. */
  isOwn: boolean
}

export interface RebootOptions {
  timeoutMs: number
  services: ServiceCheck
  movesVolumes: boolean
  unlockKey: string | undefined
}

/** With one or two managers, no waiting can keep the quorum. */
export function listQuorumObstacles(nodes: readonly Node[], id: string): string[] {
  const managers = nodes.filter((node) => node.ManagerStatus)
  if (managers.length <= 2 || keepsQuorumWithout(nodes, id)) return []
  const missing = managers.filter((node) => node.ManagerStatus?.Reachability !== 'reachable').map(nameOf)
  return [`rebooting it would lose the quorum. First bring back or demote ${missing.join(', ')}`]
}

/** The steps for each host. All of them may be repeated. */
export class RebootRound implements Round<HostToReboot> {
  readonly timeoutMs: number
  readonly services: ServiceCheck
  /** The names of the nodes whose label was gone at their turn. */
  readonly skipped: string[] = []
  /** The nodes that this command has paused, or found paused. */
  private readonly turns = new Set<string>()
  /** The nodes whose hosts may have begun to shut down. */
  private readonly ordered = new Set<string>()
  /** The targets of silences, by the node for which they were set. */
  private readonly silenced = new Map<string, string[]>()
  /** Docker's state on each node's host before the reboot. */
  private readonly inDocker = new Map<string, DockerContents>()

  constructor(
    private readonly context: Context,
    private readonly options: RebootOptions,
  ) {
    this.timeoutMs = options.timeoutMs
    this.services = options.services
  }

  async work(target: HostToReboot): Promise<void> {
    const { context } = this
    const isDue = async (): Promise<boolean> => markOf(await context.api.nodes.inspect(target.id)) !== undefined
    if (target.hasRebooted) this.ordered.add(target.id)
    else {
      if (await isDue()) await this.prepare(target)
      if (await this.needsReboot(target)) await this.orderReboot(target)
      else {
        this.skipped.push(target.name)
        report(context, target.name, 'skipped: it has rebooted meanwhile, or its reboot was cancelled')
      }
    }
    await waitForHost(context, target.name, this.timeoutMs, async () => {
      const obstacle = 'it has not returned from its reboot'
      try {
        // This fails until the host is back, and only a locked manager needs it.
        if (target.node.ManagerStatus) await ensureUnlocked(target, this.options.unlockKey)
      } catch (thrown) {
        if (await isDue().catch(() => true)) throw unavailable(`${obstacle}; ${errorText(thrown)}`, thrown)
      }
      if (await isDue()) return [obstacle]
      const before = this.inDocker.get(target.id)
      return before ? listDockerObstacles(before, await target.host.api.system.readDocker()) : []
    })
  }

  async advise({ id, name, isOwn }: HostToReboot, remaining: readonly HostToReboot[]): Promise<string> {
    const { api, clock, signal } = this.context
    // The signal comes from the shutdown, so nothing has failed, and the alerts stay silent.
    if (isOwn && this.ordered.has(id) && signal.aborted)
      return `${name} is shutting down. Once it is back, "skep doctor" shows whether anything is left to do.`
    const cleanUp = async (): Promise<string> => {
      const targets = this.silenced.get(id) ?? []
      if (this.turns.has(id) && !this.ordered.has(id)) await changeNode(api, id, cancelTurn)
      await setSilences(api, targets, silenceAfterFailureMs)
      const node = await api.nodes.inspect(id)
      const state = hasTurn(node)
        ? 'takes no tasks until it has rebooted'
        : `has the availability ${node.Spec?.Availability}`
      return `${name} ${state}${targets.length > 0 ? `, and its alerts resume in ${silenceAfterFailureMs / 1000} s` : ''}.`
    }
    const state = await withTimeout(clock, answerTimeoutMs, cleanUp(), () => unavailable('no answer')).catch(
      () =>
        `${name} may take no tasks until it has rebooted, and its alerts resume within ${rebootGraceMs / 60_000} minutes.`,
    )
    // The last label goes when this host is back, and then nothing tells a repeated command of this one.
    if (remaining.length === 0 && this.ordered.has(id))
      return `${state}\nNo other host is left. Once ${name} is back, the same command would start over: check with "skep doctor" instead.`
    const untouched = remaining.length > 0 ? ` Still to reboot: ${remaining.map((one) => one.name).join(', ')}.` : ''
    return `${state}${untouched}\nRun the same command again to continue. "skep doctor" says how to cancel instead.`
  }

  private async prepare(target: HostToReboot): Promise<void> {
    const { context, timeoutMs } = this
    const { api } = context
    const { id, name, node } = target
    // The pause comes first, so that doctor shows whatever a killed command has left.
    await waitForHost(context, name, timeoutMs, () => this.tryToTakeTurn(id))
    if (!this.turns.has(id)) return
    const keepsQuorum = keepsQuorumWithout(await api.nodes.list(), id)
    const targets = [`node/${node.Spec?.Name || name}`, ...(keepsQuorum ? [] : ['no-leader'])]
    this.silenced.set(id, targets)
    await setSilences(api, targets, rebootGraceMs)
    using _renewal = this.renewSilences(targets)
    report(context, name, 'takes no new tasks, and its alerts are silenced')
    await moveReplicas(context, target, timeoutMs)
    if (this.options.movesVolumes) await moveVolumes(context, target)
    await waitForHost(context, name, timeoutMs, async () => [
      ...(await listUnfinishedWork(context, target)),
      // Managers may have failed while the tasks moved.
      ...listQuorumObstacles(await api.nodes.list(), id),
      // The members on a paused node count as away, so from here on no update or drain stops another one.
      ...(await this.services.listRebootWaits(api, id)).map(describeHostWait),
    ])
    await reportRemainingTasks(context, target)
    const docker = await target.host.api.system.readDocker()
    if (docker.State === 'running') this.inDocker.set(id, docker)
    for (const sentence of describeDocker(docker)) report(context, name, sentence)
    if (!keepsQuorum) report(context, name, 'the swarm has no quorum until it is back. Other hosts keep their tasks')
    if (hasTurn(await api.nodes.inspect(id))) await setSilences(api, targets, rebootGraceMs)
  }

  /**
   * Pauses the node, or returns why not. Another user may run this command too. Each pauses its node first and then looks
   * for others, so at least one of two sees the other, and stands back.
   */
  private async tryToTakeTurn(id: string): Promise<string[]> {
    const { api, clock, signal } = this.context
    const isRival = (node: Node): boolean => node.ID !== id && hasTurn(node)
    const describe = (rival: Node): string => `${nameOf(rival)} is being rebooted`
    const nodes = await api.nodes.list()
    const own = nodes.find(({ ID }) => ID === id)
    if (!own || !markOf(own)) return []
    if (!hasTurn(own)) {
      const obstacles = [
        ...nodes.filter(isRival).map(describe),
        ...listQuorumObstacles(nodes, id),
        ...(await this.services.listObstacles(api)),
      ]
      if (obstacles.length > 0) return obstacles
    }
    this.turns.add(id)
    await changeNode(api, id, (spec) => beginTurn(spec, 'pause'))
    const rivals = (await api.nodes.list()).filter(isRival)
    if (rivals.length === 0) return []
    await changeNode(api, id, cancelTurn)
    this.turns.delete(id)
    await delay(clock, backoffMs * rivals.filter(({ ID = '' }) => ID < id).length, signal)
    return rivals.map(describe)
  }

  /**
   * Another run of the command may have rebooted the host, whose label stays until skepd has started. This also proves the
   * login: later, a failed one could not be told from a connection that the shutdown has closed.
   */
  private async needsReboot(target: HostToReboot): Promise<boolean> {
    const { context } = this
    let isNeeded = false
    await waitForHost(context, target.name, this.timeoutMs, async () => {
      const mark = markOf(await context.api.nodes.inspect(target.id))
      isNeeded = mark !== undefined && (await readBootTimeMs(context.api, target)) <= mark.startedAtMs
      return []
    })
    return isNeeded
  }

  private renewSilences(targets: readonly string[]): Disposable {
    const { api, clock } = this.context
    const schedule = (): Timer =>
      clock.setTimer(rebootGraceMs / 3, () => {
        timer = schedule()
        // The silences outlast the next attempt.
        setSilences(api, targets, rebootGraceMs).catch(() => undefined)
      })
    let timer = schedule()
    return { [Symbol.dispose]: () => timer.cancel() }
  }

  private async orderReboot({ id, name, host, isOwn }: HostToReboot): Promise<void> {
    const { context } = this
    if (!hasTurn(await context.api.nodes.inspect(id)))
      throw unavailable('it was made active meanwhile and may have new tasks, so it was not rebooted')
    context.signal.throwIfAborted()
    const afterwards = this.options.unlockKey ? 'Run "skep swarm unlock" there afterwards' : 'It returns by itself'
    report(context, name, isOwn ? `rebooting, which ends this command. ${afterwards}` : 'rebooting')
    this.ordered.add(id)
    // An exit code above 128 means that the shutdown has killed the program.
    const running = host.run('said=$(reboot 2>&1) || [ $? -gt 128 ] || printf "failure=%s" "$said"')
    const output = await withTimeout(context.clock, answerTimeoutMs, running, () => unavailable('no answer')).catch(
      (thrown: unknown) => report(context, name, `the connection has ended: ${errorText(thrown)}`),
    )
    const [, said] = /failure=(.*)/s.exec(output ?? '') ?? []
    if (said === undefined) return
    this.ordered.delete(id)
    throw unavailable(`reboot failed: ${said}`)
  }
}
