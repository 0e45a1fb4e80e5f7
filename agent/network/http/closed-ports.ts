import { alignedDelayMs, type Clock, type Timer } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import { TimeSlice } from '#base/time-slice.js'
import { acceptsConnection, listListeningPorts } from '#engine/kernel/tcp-sockets.js'
import type { NetworkController } from '#engine/network/controller.js'
import { parseHttpRoutes } from '#model/http/http-route.js'
import { portOfTask } from '#model/http/task-routes.js'
import type { ClosedPort, ClusterTables } from '../tables/cluster-tables.js'

interface ClosedPortsDeps {
  controller: NetworkController
  tables: ClusterTables
  clock: Clock
  log: Logger
}

const checkPeriodMs = 25_000
/** A program may close its port for a moment, so a port counts only if it is still closed after this time. */
const confirmAfterMs = 5_000

/** Finds this node's tasks that get HTTP requests at a port on which their program no longer listens. */
export class ClosedPorts implements Disposable {
  confirmed: readonly ClosedPort[] = []
  /** What the last check has found, by task and port. */
  private last = new Map<string, ClosedPort>()
  private timer: Timer | undefined

  constructor(private readonly deps: ClosedPortsDeps) {
    this.scheduleCheck(checkPeriodMs)
  }

  [Symbol.dispose](): void {
    this.timer?.cancel()
    this.timer = undefined
  }

  private scheduleCheck(afterMs: number): void {
    this.timer = this.deps.clock.setTimer(afterMs, () => void this.check())
  }

  private async check(): Promise<void> {
    const found = await this.findAll()
    this.confirmed = [...found].flatMap(([key, closed]) => (this.last.has(key) ? [closed] : []))
    this.last = found
    const hasNew = found.size > this.confirmed.length
    if (this.timer) this.scheduleCheck(hasNew ? confirmAfterMs : alignedDelayMs(this.deps.clock, checkPeriodMs))
  }

  private async findAll(): Promise<Map<string, ClosedPort>> {
    const { controller, tables, clock, log } = this.deps
    const found = new Map<string, ClosedPort>()
    const table = tables.http
    if (!table || !controller.networks.getUnlessLeaving(table.network.id)) return found
    const members = Object.entries(controller.inspect(table.network.id).containers)
    const containerIds = new Map(members.map(([id, { name }]) => [name, id]))
    const slice = new TimeSlice()
    for (const { taskName, serviceId, serving, addresses, ownPorts } of table.endpoints.values()) {
      const netns = controller.sandbox(containerIds.get(taskName) ?? '')?.path
      const service = table.services.get(serviceId)
      if (netns === undefined || !serving || !service?.http) continue
      try {
        const listening = listListeningPorts(netns)
        for (const route of parseHttpRoutes(service.http.label)) {
          const port = portOfTask(ownPorts, route.port)
          // A healthy program sees no connection, unless the kernel cannot list its sockets.
          if (listening.has(port) || (await acceptsConnection(clock, netns, addresses[0] ?? '', port))) continue
          found.set(`${taskName} ${port}`, { serviceId, serviceName: service.name, port })
        }
      } catch (err) {
        log.debug('cannot check the ports of a task, which may just have ended', { task: taskName, err })
      }
      await slice.pause()
    }
    return found
  }
}
