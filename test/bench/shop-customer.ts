import { randomUUID } from 'node:crypto'
import { setTimeout as wait } from 'node:timers/promises'
import type { Lab } from '../lab/lab.js'
import type { LabHost } from '../lab/lab-host.js'
import { eventually } from '../support/eventually.js'
import { LabClient } from '../support/http/lab-client.js'

/** An order that the shop has acknowledged, with the time of the answer by `Date.now()`. */
export interface Order {
  item: string
  atMs: number
}

const orderEveryMs = 200
/** A host without power does not close its connections. */
const timeoutMs = 2_000

/** Orders from examples/shop, with an attachment, through the published port of one host. */
export class ShopCustomer implements AsyncDisposable {
  readonly orders: Order[] = []
  private readonly browser: LabClient
  private readonly ended: Promise<void>
  private isStopped = false

  constructor(
    private readonly lab: Lab,
    private readonly entrance: LabHost,
  ) {
    this.browser = this.openBrowser()
    this.ended = this.run()
  }

  /** The acknowledged orders that the shop does not have. */
  async listMissing(): Promise<Order[]> {
    using browser = this.openBrowser()
    const acknowledged = [...this.orders]
    const { body } = await eventually('the shop lists its orders', () => browser.expect(200, '/orders.json'))
    const present = new Set((JSON.parse(body) as { orders: { item: string }[] }).orders.map(({ item }) => item))
    return acknowledged.filter(({ item }) => !present.has(item))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.isStopped = true
    await this.ended
    this.browser.disconnect()
  }

  private openBrowser(): LabClient {
    return new LabClient(this.lab.outside, 'http://localhost:8000', { address: this.entrance.publicAddress })
  }

  private async run(): Promise<void> {
    while (!this.isStopped) {
      const timer = setTimeout(() => this.browser.disconnect(), timeoutMs)
      await this.order().catch(() => undefined)
      clearTimeout(timer)
      await wait(orderEveryMs)
    }
  }

  private async order(): Promise<void> {
    const { browser } = this
    if (!browser.cookies.has('csrftoken')) await browser.expect(200, '/')
    const item = randomUUID()
    const parts = ['name="item"', `name="attachment"; filename="${item}.txt"`].map(
      (field) => `--part\r\nContent-Disposition: form-data; ${field}\r\n\r\n${item}\r\n`,
    )
    const headers = {
      'content-type': 'multipart/form-data; boundary=part',
      origin: browser.origin,
      'x-csrftoken': browser.cookies.get('csrftoken') ?? '',
    }
    await browser.expect(302, '/', { method: 'POST', headers, body: `${parts.join('')}--part--\r\n` })
    this.orders.push({ item, atMs: Date.now() })
  }
}
