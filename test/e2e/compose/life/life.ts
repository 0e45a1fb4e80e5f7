import { must } from '#base/assert.js'
import type { Application } from './application.js'
import { Blog } from './blog.js'
import { checkDoctor, checkRequests, checkRows, checkUploads, checkVersions } from './judge.js'
import type { Servers } from './servers.js'
import { Shop } from './shop.js'
import { Traffic } from './traffic.js'

/** The two applications on their servers, with their visitors and writers. */
export class Life {
  readonly shop: Shop
  readonly blog: Blog
  private readonly traffic = new Map<Application, Traffic>()

  constructor(readonly servers: Servers) {
    this.shop = new Shop(servers)
    this.blog = new Blog(servers)
  }

  get applications(): Application[] {
    return [this.shop, this.blog]
  }

  /** A request costs WordPress ten times as much CPU time as the shop. */
  startTraffic(): void {
    this.traffic.set(this.shop, new Traffic(this.shop, { visitEveryMs: 250, writeEveryMs: 500 }))
    this.traffic.set(this.blog, new Traffic(this.blog, { visitEveryMs: 1_500, writeEveryMs: 2_000 }))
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
    await checkDoctor(this.servers, [])
  }

  async stopTraffic(): Promise<void> {
    await Promise.all([...this.traffic.values()].map((traffic) => traffic.stop()))
  }
}
