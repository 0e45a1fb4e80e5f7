import { must } from '#base/assert.js'
import type { PublishedPort } from './access.js'
import type { Application } from './application.js'
import { Blog } from './blog.js'
import { checkRequests, checkRows, checkUploads, checkVersions } from './judge.js'
import { Office } from './office.js'
import { Outsider } from './outsider.js'
import type { Servers } from './servers.js'
import { Shop } from './shop.js'
import { checkDoctor, checkStatus } from './status-judge.js'
import { Traffic } from './traffic.js'
import { Ways } from './ways.js'

/** The two applications on their servers, with their visitors and writers. */
export class Life {
  readonly shop: Shop
  /** The same shop in a stack that follows its repository. */
  readonly pushed: Shop
  readonly blog: Blog
  readonly ways: Ways
  readonly office: Office
  readonly outsider: Outsider
  /** Those of the step `private-ports`. */
  privatePorts: readonly PublishedPort[] = []
  private readonly traffic = new Map<Application, Traffic>()

  /** A short life has only the shop, which is deployed by the command. */
  constructor(
    readonly servers: Servers,
    readonly isShort: boolean,
  ) {
    this.shop = new Shop(servers, 'shop')
    this.pushed = new Shop(servers, 'pushed')
    this.ways = new Ways(servers, this.shop, isShort ? undefined : this.pushed)
    this.office = new Office(servers)
    this.outsider = new Outsider(servers, this.office, () => [
      ...this.applications.map(({ access }) => access),
      { ports: this.privatePorts, routes: [] },
    ])
    this.blog = new Blog(servers)
  }

  get applications(): Application[] {
    return this.isShort ? this.shops : [...this.shops, this.blog]
  }

  get shops(): Shop[] {
    return this.isShort ? [this.shop] : [this.shop, this.pushed]
  }

  /** A request costs WordPress ten times as much CPU time as the shop. */
  startTraffic(): void {
    const { wallClock } = this.servers.first
    this.traffic.set(this.shop, new Traffic(this.shop, wallClock, { visitEveryMs: 250, writeEveryMs: 500 }))
    if (this.isShort) return
    this.traffic.set(this.pushed, new Traffic(this.pushed, wallClock, { visitEveryMs: 1_000, writeEveryMs: 2_000 }))
    this.traffic.set(this.blog, new Traffic(this.blog, wallClock, { visitEveryMs: 2_000, writeEveryMs: 3_000 }))
  }

  trafficOf(application: Application): Traffic {
    return must(this.traffic.get(application), 'the traffic has started')
  }

  /** Judges the state after a step. A step takes the failed requests that it accounts for, and no other may have failed. */
  async judge(): Promise<void> {
    await Promise.all(
      this.applications.map(async (application) => {
        const traffic = this.trafficOf(application)
        await checkVersions(application)
        await checkRows(application, traffic)
        await checkUploads(application, traffic)
        await checkRequests(application, traffic)
      }),
    )
    await this.withLessTraffic(async () => {
      await this.ways.checkCode()
      await this.ways.checkCommits(await checkStatus(this.servers, this.applications))
      await checkDoctor(this.servers, this.applications)
      this.servers.checkProjectsAreHidden()
      await this.outsider.check()
    })
  }

  async stop(): Promise<void> {
    this.ways[Symbol.dispose]()
    await Promise.all([...this.traffic.values()].map((traffic) => traffic.stop()))
  }

  /** Slows the visitors and writers during a check, because their requests cost more CPU time than the check itself. */
  private async withLessTraffic(check: () => Promise<void>): Promise<void> {
    for (const traffic of this.traffic.values()) traffic.isSlow = true
    try {
      await check()
    } finally {
      for (const traffic of this.traffic.values()) traffic.isSlow = false
    }
  }
}
