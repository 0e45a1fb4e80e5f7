import { join } from 'node:path'
import { answerWithinMs } from '#agent/network/ask-port.js'
import { checkSocket } from '#agent/http/proxy-checks.js'
import type { NodeProxy } from '#agent/http/node-proxy.js'
import { proxyDirectoryOf } from '#agent/http/proxy-directory.js'
import type { Selection } from '#api/system/backend.js'
import type { Clock } from '#base/clock.js'
import { errnoOf, unavailable } from '#base/errors.js'
import { getOrCreate } from '#base/get-or-create.js'
import type { IdSource } from '#base/id.js'
import { Semaphore } from '#base/semaphore.js'
import type { Container } from '#engine/containers/container.js'
import { isDrillCopy } from '#manager/stacks/rules/seal.js'
import { compareSingleAnswer } from '#manager/stacks/rules/site-answers.js'
import type { ReadTx } from '#manager/store/store.js'
import type { FollowedSites } from '#model/monitoring/followed-sites.js'
import type { PortQuery, PortReply, Site } from '#model/monitoring/site.js'
import { ask, canAnswer } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { isJobMode, type Service } from '#model/service.js'
import type { Judged } from '#model/stacks/proof.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { SwarmNode } from '#node/swarm-node.js'
import { resolveHostName } from '#sys/host-lookup.js'
import type { DaemonConfig } from '../config.js'
import type { HostParts } from '../host-parts.js'
import { usualPorts } from '../http/visit.js'
import { unchecked } from './verdicts.js'
import { askContainerPort } from './container-port.js'
import { followSites } from './follow-sites.js'
import { listPortChecks } from './port-sites.js'
import { groupByProject, listProjectChecks } from './project-sites.js'
import { listRouteChecks } from './route-sites.js'
import { listSealedChecks } from './sealed-sites.js'
import type { SiteCheck } from './site-check.js'
import { excuseUnusedPorts, type CheckedSite } from './unused-ports.js'

interface SitesDeps {
  config: Pick<DaemonConfig, 'exec-root'>
  parts: Pick<HostParts, 'networks' | 'networkTables' | 'engine'>
  swarm: Pick<SwarmNode, 'membership' | 'control'>
  proxy: Pick<NodeProxy, 'openPorts'>
  clock: Clock
  ids: IdSource
}

const askedAtOnce = 32

export function selectsService(selection: Selection, service: Service | undefined): boolean {
  if (!service || !selection.seesService(service.id)) return false
  return selection.stack === undefined || service.spec.labels[stackLabel] === selection.stack
}

/** The Compose projects of this host that a selection has. */
export function selectProjects({ stack, seesProjects }: Selection, all: readonly Container[]): [string, Container[]][] {
  return seesProjects ? [...groupByProject(all)].filter(([name]) => name === (stack ?? name)) : []
}

/** Finds out whether routes and published ports answer. It needs no leader, except to ask other nodes. */
export class Sites {
  constructor(private readonly deps: SitesDeps) {}

  /** The sites of a stack whose last change has not worked yet are compared with their answers before it, as the judge does. */
  async check(signal: AbortSignal, selection: Selection): Promise<Site[]> {
    return this.compareWithEarlier(await this.askAll(signal, selection, false))
  }

  /** As `check`, again and again until the signal is aborted. */
  follow(signal: AbortSignal, selection: Selection): AsyncIterable<FollowedSites> {
    const watchChanges = (onChange: (key: string) => void): Disposable | undefined =>
      this.deps.swarm.membership?.manager?.store.watch((event) => {
        if (event.table === 'service') onChange(event.object.spec.labels[stackLabel] ?? event.object.id)
        if (event.table === 'task')
          onChange(event.object.serviceAnnotations.labels[stackLabel] ?? event.object.serviceId)
        return false
      })
    const listChecks = (): SiteCheck[] => this.listChecks(signal, selection, false)
    const judge = (checked: readonly CheckedSite[]): Site[] => this.compareWithEarlier(excuseUnusedPorts(checked))
    return followSites({ clock: this.deps.clock, listChecks, judge, watchChanges }, signal)
  }

  private compareWithEarlier(sites: Site[]): Site[] {
    const view = this.deps.swarm.membership?.manager?.store.view()
    if (!view) return sites
    const comparers = new Map<string, (site: Site) => Site>()
    const comparerOf = (stack: string) => getOrCreate(comparers, stack, () => compareSingleAnswer(view, stack))
    return sites.map((site) => (site.ServiceID && site.Stack ? comparerOf(site.Stack)(site) : site))
  }

  private listChecks(signal: AbortSignal, selection: Selection, passesMaintenance: boolean): SiteCheck[] {
    const { swarm, parts } = this.deps
    const view = swarm.membership?.manager?.store.view()
    const ofProjects = {
      networks: parts.networks,
      askContainer: (query: PortQuery) => this.askContainer(query, signal),
    }
    return [
      ...(view ? this.listServiceChecks(view, selection, passesMaintenance, signal) : []),
      ...selectProjects(selection, parts.engine.all()).flatMap(([name, containers]) =>
        containers.flatMap((container) => listProjectChecks(ofProjects, name, container)),
      ),
    ]
  }

  private async askAll(signal: AbortSignal, selection: Selection, passesMaintenance: boolean): Promise<Site[]> {
    const { clock } = this.deps
    const checks = this.listChecks(signal, selection, passesMaintenance)
    const turns = new Semaphore(askedAtOnce)
    // Sites that hang hold up the others, so none is begun after this time.
    const untilMs = clock.monotonicMs() + answerWithinMs
    const run = async (one: SiteCheck): Promise<CheckedSite> => ({
      ...one,
      verdict: clock.monotonicMs() < untilMs ? await one.run() : unchecked('other sites took too long'),
    })
    return excuseUnusedPorts(await Promise.all(checks.map((one) => turns.run(() => run(one), signal))))
  }

  /** The sites of a stack or a service, without those of a Compose project of the same name. */
  checkForVerdict(judged: Judged, signal: AbortSignal): Promise<Site[]> {
    if (!this.deps.swarm.membership?.manager) return Promise.reject(unavailable('this node is no manager yet'))
    const isStack = typeof judged === 'string'
    const seesService = (id: string): boolean => isStack || id === judged.serviceId
    const selection = { ...(isStack && { stack: judged }), seesService, seesStack: () => false, seesProjects: false }
    return this.askAll(signal, selection, true)
  }

  async askContainer(query: PortQuery, signal?: AbortSignal): Promise<PortReply> {
    const { parts, clock } = this.deps
    try {
      return await askContainerPort({ networks: parts.networks, clock, signal }, query)
    } catch (thrown) {
      // The container has just ended, and its namespace with it.
      if (['ENOENT', 'EINVAL'].includes(errnoOf(thrown) ?? '')) return { result: 'refused' }
      throw thrown
    }
  }

  private listServiceChecks(
    view: ReadTx,
    selection: Selection,
    passesMaintenance: boolean,
    signal: AbortSignal,
  ): SiteCheck[] {
    const { config, parts, proxy, clock, ids } = this.deps
    const deps = {
      view,
      clock,
      ids,
      signal,
      passesMaintenance,
      usualPorts,
      lookUp: resolveHostName,
      askOnNode: (nodeId: string, query: PortQuery) => this.askOnNode(view, nodeId, query, signal),
      proxy: { ports: proxy.openPorts, checkSocket: join(proxyDirectoryOf(config['exec-root']), checkSocket) },
      refusedPorts: parts.networkTables.refusedPorts().map(({ port }) => port),
    }
    // The test of a backup reports on its copy by itself.
    const isHidden = ({ spec }: Service): boolean =>
      selection.stack === undefined && isDrillCopy(view, spec.labels[stackLabel])
    const isSelected = (service: Service): boolean =>
      selectsService(selection, service) && !isJobMode(service.spec.mode) && !isHidden(service)
    const services = view.list('service').filter(isSelected)
    return [
      ...listRouteChecks(deps, isSelected),
      ...services.flatMap((service) => [...listPortChecks(deps, service), ...listSealedChecks(deps, service)]),
    ]
  }

  private async askOnNode(
    view: ReadTx,
    nodeId: string,
    query: PortQuery,
    signal: AbortSignal,
  ): Promise<PortReply | undefined> {
    const { swarm, clock } = this.deps
    const { membership } = swarm
    if (nodeId === membership?.identity.nodeId) return this.askContainer(query, signal)
    if (!membership?.manager?.hasLeader || !canAnswer(view.get('node', nodeId))) return undefined
    const asking = { askNode: swarm.control().askNode, clock }
    return ask(asking, nodeId, questions.containerPort, query, signal).catch(() => undefined)
  }
}
