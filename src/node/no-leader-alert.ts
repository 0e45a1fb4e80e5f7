import { noLeaderLoop, type NoLeaderDeps } from '#manager/monitoring/alerts/no-leader-loop.js'
import type { OpenReports } from '#manager/monitoring/alerts/open-reports.js'
import type { Store } from '#manager/store/store.js'

/** Runs the alert `no-leader` on the store of this node's last manager, also after a bad disk has stopped that manager. */
export class NoLeaderAlert {
  private kept: Pick<NoLeaderDeps, 'outage' | 'openReports'> | undefined
  private loop: ReturnType<typeof noLeaderLoop> | undefined

  constructor(
    private readonly deps: Omit<NoLeaderDeps, 'store' | 'nodeId' | 'outage' | 'openReports'>,
    private readonly readReports: () => OpenReports,
  ) {}

  follow(store: Store, nodeId: string): void {
    void this.loop?.[Symbol.asyncDispose]()
    this.kept ??= { outage: {}, openReports: this.readReports() }
    this.loop = noLeaderLoop({ ...this.deps, ...this.kept, store, nodeId })
    this.loop.start()
  }

  async stop(): Promise<void> {
    await this.loop?.[Symbol.asyncDispose]()
    await this.kept?.openReports.unmarkLeader()
    this.loop = this.kept = undefined
  }
}
