import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Clock } from '#base/clock.js'
import { messageOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { adminSocket } from './proxy-config.js'
import { ProxyFiles } from './proxy-files.js'
import { planProxy, type ProxyPlan } from './proxy-plan.js'
import type { ProxyState } from './proxy-state.js'
import { ProxyWorker } from './proxy-worker.js'

export interface ProxyConfiguratorDeps {
  /** HAProxy's working directory, in which it may write to `run`. */
  directory: string
  /** Starts or reloads HAProxy. Resolves when the new worker serves, and rejects with HAProxy's alerts. */
  load(): Promise<void>
  clock: Clock
  log: Logger
  /** By default, all addresses of the host. */
  listenAddresses?: readonly string[]
}

const spareSlotsMin = 64
/** How long a worker is spared another reload with a configuration that was just rejected. */
const retryRejectedAfterMs = 10_000

/** Makes HAProxy match a state: first its files, then through the runtime API, and by a reload where nothing else serves. */
export class ProxyConfigurator {
  private files: ProxyFiles
  private readonly listenAddresses: readonly string[]
  private readonly rejectedCertificates = new Map<string, string>()
  private plan: ProxyPlan | undefined
  /** The service of each task and slot of a plan. */
  private owners: { plan: ProxyPlan; services: Map<string | number, string> } | undefined
  private worker: ProxyWorker | undefined
  private rejection: { mainId: string; atMs: number; thrown: unknown } | undefined

  constructor(private readonly deps: ProxyConfiguratorDeps) {
    this.files = new ProxyFiles(deps.directory)
    this.listenAddresses = deps.listenAddresses ?? (existsSync('/proc/net/if_inet6') ? ['0.0.0.0', '::'] : ['0.0.0.0'])
  }

  /** A sentence for each route, certificate and list of users that the last state had and the proxy cannot use. */
  get problems(): string[] {
    const { plan } = this
    return plan ? [...plan.routing.problems, ...plan.certificates.problems, ...plan.users.problems] : []
  }

  /** The service of an open request at a slot's backend. A task decides, because a slot may have been given away. */
  findService(slot: number, taskId: string): string | undefined {
    const { plan } = this
    if (!plan) return undefined
    if (this.owners?.plan !== plan) {
      const services = new Map<string | number, string>()
      for (const pool of plan.routing.pools.values()) services.set(pool.slot, pool.serviceId)
      for (const [serviceId, tasks] of plan.state.tasks) for (const { id } of tasks) services.set(id, serviceId)
      this.owners = { plan, services }
    }
    return this.owners.services.get(taskId) ?? this.owners.services.get(slot)
  }

  /**
   * Resolves when new requests follow the state. Calls must not overlap. If HAProxy rejects the configuration, the last
   * good one stays and still gets the routes, tasks and certificates; then the call rejects.
   */
  async apply(state: ProxyState): Promise<void> {
    this.worker ??= await this.readWorker()
    await this.worker?.deleteRetiredServers().catch(() => undefined)
    const plan = this.makePlan(state)
    const { worker, rejection } = this
    if (worker?.mainId === plan.main.id && plan.routing.slotsNeeded <= worker.slotCount) {
      this.files.writeMain(plan.main.text)
      this.files.writeLastGood(plan)
      if (await this.updateWorker(plan)) return
    } else if (
      rejection?.mainId === plan.main.id &&
      this.deps.clock.monotonicMs() - rejection.atMs < retryRejectedAfterMs &&
      (await this.updateWorker(plan))
    )
      throw rejection.thrown
    await this.reload(plan)
  }

  /** Asks the running worker, and describes its first difference from the last state that was applied. */
  async findDrift(): Promise<string | undefined> {
    const { plan } = this
    if (!plan) return undefined
    const worker = await this.readWorker()
    return worker ? worker.findDrift(plan) : 'its worker does not answer'
  }

  /** Writes all files again and loads them, which undoes every change of a worker. Open requests go on. */
  async restore(): Promise<void> {
    this.files = new ProxyFiles(this.deps.directory)
    if (this.plan) await this.reload(this.plan)
  }

  private makePlan(state: ProxyState): ProxyPlan {
    const context = {
      nowMs: this.deps.clock.nowMs(),
      listenAddresses: this.listenAddresses,
      slots: this.worker?.slots ?? this.plan?.maps.slots ?? new Map<string, string>(),
      occupiedSlots: [...(this.worker?.occupiedSlots() ?? [])],
      readCertificates: () => this.files.readCertificates(),
      rejectedCertificates: this.rejectedCertificates,
    }
    this.plan = planProxy(state, context, this.plan)
    return this.plan
  }

  private readWorker(): Promise<ProxyWorker | undefined> {
    const { directory, clock } = this.deps
    return ProxyWorker.read({ socketPath: join(directory, adminSocket), clock }).catch(() => undefined)
  }

  /** Resolves to whether a worker runs and took all changes. */
  private async updateWorker(plan: ProxyPlan): Promise<boolean> {
    if (!this.worker) return false
    this.files.writeData(plan, this.worker.slotCount)
    try {
      await this.worker.update(plan)
      return true
    } catch (err) {
      this.deps.log.warn('cannot change the proxy through its runtime API', { err })
      this.worker = undefined
      return false
    }
  }

  private async reload(plan: ProxyPlan): Promise<void> {
    const { slotsNeeded } = plan.routing
    this.worker = undefined
    this.files.writeData(plan, slotsNeeded + Math.max(spareSlotsMin, Math.ceil(slotsNeeded / 4)))
    this.files.writeMain(plan.main.text)
    try {
      await this.deps.load()
    } catch (thrown) {
      this.files.restoreLastGood()
      const { state } = plan
      // A new list makes the plan look at the certificates again.
      if (this.noteRejectedCertificate(plan, messageOf(thrown)))
        return this.apply({ ...state, certificates: [...state.certificates] })
      this.rejection = { mainId: plan.main.id, atMs: this.deps.clock.monotonicMs(), thrown }
      this.worker = await this.readWorker()
      await this.updateWorker(plan)
      throw thrown
    }
    this.rejection = undefined
    this.files.writeLastGood(plan)
  }

  /** Returns whether the alerts name a certificate. HAProxy's OpenSSL refuses some that Node.js takes, such as weak keys. */
  private noteRejectedCertificate(plan: ProxyPlan, alerts: string): boolean {
    for (const [path, { id }] of plan.certificates.files) {
      const alert = alerts.split('\n').find((line) => line.includes(path))
      if (alert === undefined) continue
      this.rejectedCertificates.set(id, `HAProxy rejects it: ${alert}`)
      return true
    }
    return false
  }
}
