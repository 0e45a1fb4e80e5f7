import { strict as assert } from 'node:assert'
import { setTimeout as pause } from 'node:timers/promises'
import { withTimeout } from '#base/clock.js'
import { messageOf } from '#base/errors.js'
import { systemClock } from '#sys/system-clock.js'
import { eventually, stretchByLoad } from '../../../support/eventually.js'
import type { LabClient } from '../../../support/http/lab-client.js'
import { marks } from './access.js'
import type { Servers } from './servers.js'
import type { Shop } from './shop.js'
import type { Write } from './traffic.js'

interface Order {
  item: string
  confirmed_by: number | null
}

const orderEveryMs = 500
const requestTimeoutMs = 4_000
const contentOf = (name: string): string => name.repeat(100)

/** Places orders with an upload each, and tries the next host when one does not answer. */
export class RoamingCustomer {
  private acknowledged: Write[] = []
  private readonly browsers: LabClient[]
  private at = 0
  private lastError = 'no request has ended'
  private isStopped = false
  private readonly loop: Promise<void>

  constructor(
    servers: Servers,
    private readonly shop: Shop,
  ) {
    this.browsers = servers.hosts.map((host) => servers.openBrowserAt(host, `https://${shop.name}.localhost`))
    this.loop = this.keepOrdering()
  }

  async waitForOrder(): Promise<Write> {
    const sinceMs = Date.now()
    const find = (): Write => this.acknowledged.find(({ beganMs }) => beganMs > sinceMs) ?? assert.fail(this.lastError)
    return eventually('the shop takes an order', find, { timeoutMs: 240_000, everyMs: 200 })
  }

  /** The worker gets its orders through Redis. */
  async waitForConfirmation(): Promise<void> {
    const sinceMs = Date.now()
    const isNew = ({ item }: Order): boolean =>
      this.acknowledged.some(({ name, beganMs }) => name === item && beganMs > sinceMs)
    const hasConfirmed = async (): Promise<boolean> =>
      (await this.listOrders()).some((order) => order.confirmed_by !== null && isNew(order))
    await eventually('the worker confirms an order', hasConfirmed, { timeoutMs: 180_000, everyMs: 1_000 })
  }

  /** Checks that each row has its upload, and that only orders from within `mayLose` are missing. */
  async checkOrders(mayLose?: { fromMs: number; untilMs: number }): Promise<void> {
    const expected = [...this.acknowledged]
    const orders = await eventually('the shop lists its orders', () => this.listOrders())
    const lost = expected.filter(({ name }) => !orders.some(({ item }) => item === name))
    const isAllowed = ({ beganMs, endedMs }: Write): boolean =>
      mayLose !== undefined && endedMs >= mayLose.fromMs && beganMs <= mayLose.untilMs
    assert.deepEqual(
      lost.filter((write) => !isAllowed(write)),
      [],
    )
    this.acknowledged = this.acknowledged.filter((write) => !lost.includes(write))
    for (const { item } of orders) {
      const fetchUpload = () => this.ask((browser) => browser.expect(200, `/uploads/${item}`))
      assert.equal((await eventually(`${item} has its upload`, fetchUpload)).body, contentOf(item))
    }
  }

  async stop(): Promise<void> {
    this.isStopped = true
    await this.loop
    for (const browser of this.browsers) browser[Symbol.dispose]()
  }

  private async listOrders(): Promise<Order[]> {
    const { body } = await this.ask((browser) => browser.expect(200, '/orders.json'))
    return (JSON.parse(body) as { orders: Order[] }).orders
  }

  private async keepOrdering(): Promise<void> {
    for (let count = 1; !this.isStopped; count++) {
      const [name, beganMs] = [`${marks.row}${count}.txt`, Date.now()]
      try {
        await this.ask(async (browser) => {
          if (!browser.cookies.has('csrftoken')) await browser.expect(200, '/')
          await this.shop.addUpload(name, contentOf(name), browser)
        })
        this.acknowledged.push({ name, beganMs, endedMs: Date.now() })
      } catch (thrown) {
        this.lastError = messageOf(thrown)
      }
      await pause(orderEveryMs)
    }
  }

  private async ask<T>(request: (browser: LabClient) => Promise<T>): Promise<T> {
    const { at } = this
    const browser = this.browsers[at] as LabClient
    try {
      return await withTimeout(
        systemClock,
        stretchByLoad(requestTimeoutMs),
        request(browser),
        () => new Error('no answer'),
      )
    } catch (thrown) {
      this.at = (at + 1) % this.browsers.length
      throw thrown
    }
  }
}
