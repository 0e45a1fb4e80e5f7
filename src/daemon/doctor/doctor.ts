import { unfinishedMoves } from '#api/volumes/moves.js'
import { must } from '#base/assert.js'
import type { Clock } from '#base/clock.js'
import { messageOf } from '#base/errors.js'
import { listSome } from '#base/list-some.js'
import { Semaphore } from '#base/semaphore.js'
import type { DoctorReport, Finding, HostReport } from '#model/doctor-report.js'
import type { Node } from '#model/node.js'
import type { ProblemsJson } from '#model/problem-json.js'
import { ask } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { Service } from '#model/service.js'
import { isAsleep } from '#model/sleep.js'
import type { NodeProxy } from '#agent/http/node-proxy.js'
import { containerMark } from '#engine/network/firewall/host-ruleset.js'
import { listProblems } from '#manager/monitoring/problems/list.js'
import type { SwarmNode } from '#node/swarm-node.js'
import type { StandbysBackend } from '#api/volumes/standbys-backend.js'
import { resolveHostName } from '#sys/host-lookup.js'
import type { DaemonBackupSchedules } from '../backends/backup-schedules.js'
import type { DaemonConfig } from '../config.js'
import type { HostTools } from '../host-check.js'
import type { HostParts } from '../host-parts.js'
import { swarmBackupFindings } from '../swarm-backups/reports.js'
import type { SwarmBackupSchedule } from '../swarm-backups/schedule.js'
import { backupFindings, scheduleHoldFinding } from './backup-findings.js'
import { betweenHosts, type NodeAnswer } from './between-hosts.js'
import { problem } from './finding.js'
import { certificateFinding, firewallFindings, startFindings } from './host-findings.js'
import { hostReport } from './host-report.js'
import { standbyFindings } from './standby-findings.js'
import { moveFinding, supersededFindings } from './move-findings.js'
import { routeFindings } from './route-findings.js'
import { networkFindings } from './network-findings.js'
import { serviceFindings } from './service-findings.js'

interface DoctorDeps {
  config: DaemonConfig
  parts: Pick<HostParts, 'networks' | 'networkTables' | 'engine' | 'managedPlugins' | 'volumes'>
  tools: HostTools
  swarm: Pick<SwarmNode, 'membership' | 'error' | 'locked' | 'control'>
  schedules: Pick<DaemonBackupSchedules, 'listHere' | 'listOfSwarm' | 'areHeld'>
  standbys: Pick<StandbysBackend, 'list'>
  swarmSchedule: Pick<SwarmBackupSchedule, 'status'>
  proxy: Pick<NodeProxy, 'problem'>
  clock: Clock
}

/** The most nodes to ask, or services to look at, at once. */
const askedAtOnce = 16

/** Looks for faults of this host, between the hosts of the swarm, and of its services. */
export class Doctor {
  constructor(private readonly deps: DoctorDeps) {}

  listProblems(): ProblemsJson {
    const { swarm } = this.deps
    // This throws the error that says why the host is no manager.
    swarm.control()
    const { store, hasLeader } = must(swarm.membership?.manager, 'a node with a control API is a manager')
    return listProblems(store.view(), hasLeader)
  }

  /** Asks every other node and looks at the services too, if this one is a manager. */
  async examineAll(signal: AbortSignal): Promise<DoctorReport> {
    const { swarm } = this.deps
    const own = await this.examine(swarm.membership?.manager ? 'services' : undefined)
    if (!swarm.membership?.manager) return { Hosts: [own], Between: [] }
    let nodes: Node[]
    try {
      nodes = await swarm.control().listNodes()
    } catch (thrown) {
      return { Hosts: [own], Between: [{ Check: 'managers', Level: 'problem', Message: messageOf(thrown) }] }
    }
    const answers = new Map<string, NodeAnswer | string>()
    const turns = new Semaphore(askedAtOnce)
    const others = nodes.filter(({ id, status }) => id !== own.NodeID && status.state === 'ready')
    answers.set(own.NodeID, { report: own, aheadMs: 0, errorMs: 0 })
    await Promise.all(
      others.map(({ id }) =>
        turns.run(async () => void answers.set(id, await this.askNode(id, signal).catch(messageOf)), signal),
      ),
    )
    const reports = others.flatMap(({ id }) => {
      const answer = answers.get(id)
      return answer === undefined || typeof answer === 'string' ? [] : [answer.report]
    })
    const services = await this.examineServices(nodes, signal).catch((thrown: unknown): Finding[] => [
      { Check: 'services', Level: 'problem', Message: `cannot list services and tasks: ${messageOf(thrown)}` },
    ])
    const view = swarm.membership?.manager?.store.view()
    if (view) services.push(...(await routeFindings({ lookUp: resolveHostName, clock: this.deps.clock }, view, signal)))
    return { Hosts: [own, ...reports], Between: betweenHosts(nodes, answers), Services: services }
  }

  /** Takes a few services at a time, because all tasks of a large swarm would need much memory. */
  private async examineServices(list: readonly Node[], signal: AbortSignal): Promise<Finding[]> {
    const { swarm, clock } = this.deps
    const nodes = new Map(list.map((node) => [node.id as string, node]))
    const services = [...(await swarm.control().listServices())].sort((a, b) => (a.spec.name < b.spec.name ? -1 : 1))
    const turns = new Semaphore(askedAtOnce)
    const examine = async (service: Service): Promise<Finding[]> => {
      const tasks = await swarm.control().listTasks({ serviceId: service.id })
      return serviceFindings({ service, nodes, nowMs: clock.nowMs() }, tasks)
    }
    const found = (await Promise.all(services.map((service) => turns.run(() => examine(service), signal)))).flat()
    found.push(...(await unfinishedMoves(swarm.control())).map(moveFinding))
    found.push(...backupFindings(this.deps.schedules.listOfSwarm()))
    found.push(...standbyFindings(this.deps.standbys.list()))
    if (found.length > 0 || services.length === 0) return found
    const asleep = services.filter(({ spec }) => isAsleep(spec)).map(({ spec }) => spec.name)
    const note = asleep.length > 0 ? `, or is asleep: ${listSome(asleep)}` : ''
    return [{ Check: 'tasks', Level: 'ok', Message: `every service runs as it should${note}` }]
  }

  private async askNode(nodeId: string, signal: AbortSignal): Promise<NodeAnswer> {
    const { swarm, clock } = this.deps
    const asking = { askNode: swarm.control().askNode, clock }
    const report = await ask(asking, nodeId, questions.doctor, undefined, signal)
    // A question of its own, because the time that its answer takes is the error.
    const askedMs = clock.monotonicMs()
    const time = await ask(asking, nodeId, questions.clock, undefined, signal)
    const errorMs = (clock.monotonicMs() - askedMs) / 2
    return { report, aheadMs: time + errorMs - clock.nowMs(), errorMs }
  }

  /** `except` leaves out the backups of services' volumes and the proxy, which a manager reports with the services. */
  async examine(except?: 'services'): Promise<HostReport> {
    const { config, parts, tools, swarm, clock } = this.deps
    const report = await hostReport(config, clock, tools)
    const { firewall, kernel } = parts.networks
    const { names, droppingChains } = firewall.others
    const unstarted = parts.engine
      .all()
      .flatMap(({ name, status, record: { state } }) =>
        status === 'restarting' && state.error !== '' ? [{ name, reason: state.error }] : [],
      )
    const findings = [
      ...report.Findings,
      ...firewallFindings(names, droppingChains, containerMark),
      ...networkFindings(
        parts.networkTables,
        await parts.networks.encryption.listNodesWithoutHandshake().catch(() => []),
      ),
      ...startFindings('plugin', parts.managedPlugins.startFailures()),
      ...startFindings('container', unstarted),
      ...supersededFindings(parts.volumes.listLabels()),
      ...backupFindings(this.deps.schedules.listHere(except)),
      ...swarmBackupFindings(this.deps.swarmSchedule.status()),
    ]
    if (this.deps.schedules.areHeld()) findings.push(scheduleHoldFinding)
    const proxyProblem = except ? undefined : this.deps.proxy.problem
    if (proxyProblem !== undefined) findings.push({ Check: 'proxy', Level: 'problem', Message: proxyProblem })
    const { membership } = swarm
    if (swarm.locked) findings.push(problem('swarm', 'this manager is locked after its restart', 'skep swarm unlock'))
    else if (swarm.error !== '')
      findings.push(problem('swarm', `this node cannot take part in its swarm: ${swarm.error}`))
    if (membership) {
      const remedy = 'let the node leave the swarm and join again: docs/operate/failover.md has the steps for managers'
      const { certPem } = membership.identity.current()
      findings.push(
        certificateFinding("this node's certificate", certPem, clock.nowMs(), { renewed: true, remedy }),
        ...(membership.managerFailure === '' ? [] : [problem('swarm', membership.managerFailure)]),
      )
      const { state } = membership.session
      if (!state.connected)
        findings.push(
          problem(
            'swarm',
            `this node reaches no leading manager: ${state.error}`,
            'start the managers. If addresses have changed, run "skep swarm join [--advertise-addr OWN] MANAGER" here: the node keeps its id and its tasks',
          ),
        )
    }
    return {
      ...report,
      NodeID: membership?.identity.nodeId ?? '',
      DataPathMtu: membership ? kernel.underlayMtu(membership.state.dataPathAddress) : 0,
      Findings: findings,
    }
  }
}
