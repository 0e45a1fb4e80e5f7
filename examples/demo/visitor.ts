import { strict as assert } from 'node:assert'
import { setTimeout as sleep } from 'node:timers/promises'
import { messageOf } from '#base/errors.js'
import type { LabHost } from '#test/lab/lab-host.js'
import { eventually } from '#test/support/eventually.js'
import { LabClient } from '#test/support/http/lab-client.js'

export const shopUrl = 'https://shop.localhost'
const reloadPauseMs = 100

/** A customer of the shop outside of the swarm, who connects to one host and trusts only the root certificate `ca`. */
export class Visitor {
  private readonly browser: LabClient

  constructor(from: LabHost, host: LabHost, ca: string) {
    this.browser = new LabClient(from, shopUrl, { address: host.ipv4, ca })
  }

  async waitForShop(): Promise<void> {
    await eventually('the shop answers', () => this.browser.expect(200, '/'), { timeoutMs: 60_000 })
  }

  /** Sends the order form, and waits until the shop's worker has confirmed the order. */
  async order(item: string): Promise<void> {
    const headers = {
      'content-type': 'application/x-www-form-urlencoded',
      origin: shopUrl,
      'x-csrftoken': this.browser.cookies.get('csrftoken') ?? '',
    }
    await this.browser.expect(302, '/', { method: 'POST', headers, body: String(new URLSearchParams({ item })) })
    const isConfirmed = async (): Promise<boolean> =>
      (await this.browser.expect(200, '/')).body.includes(`${item}: confirmed`)
    await eventually(`the worker confirms the order of ${item}`, isConfirmed, { timeoutMs: 60_000 })
  }

  /** Throws unless the shop has exactly these orders. */
  async expectOrders(items: readonly string[]): Promise<void> {
    const { body } = await this.browser.expect(200, '/orders.json')
    const { orders } = JSON.parse(body) as { orders: { item: string }[] }
    assert.deepEqual(orders.map(({ item }) => item).sort(), [...items].sort())
  }

  /** Reloads the shop's page until `work` ends, and returns the number of requests. Throws if one has failed. */
  async reloadDuring(work: Promise<void>): Promise<number> {
    const ended = Promise.allSettled([work])
    const failures: string[] = []
    let requests = 0
    do {
      requests++
      await this.browser.expect(200, '/').catch((thrown: unknown) => failures.push(messageOf(thrown)))
    } while (!(await Promise.race([ended, sleep(reloadPauseMs, false)])))
    await work
    if (failures.length > 0) throw new Error(`${failures.length} of ${requests} requests failed, first ${failures[0]}`)
    return requests
  }
}
