import { strict as assert } from 'node:assert'
import { LoopbackProxy } from '#test/support/http/loopback-proxy.js'
import { withPrograms } from '#test/support/skip.js'

/** The password of ann is "secret". The hash of slow has the highest cost that is allowed. */
const staff = `ann:$2y$05$abcdefghijklmnopqrstuuOQiyCxlgf/oeuTqixKmWdcYUh4Hjl0a\nslow:$2y$12$${'e'.repeat(53)}\n`

withPrograms(describe, 'haproxy')('wrong passwords at the proxy', function () {
  // The hashes take seconds of CPU time.
  this.timeout(120_000)
  let proxy: LoopbackProxy

  before(async () => {
    proxy = await LoopbackProxy.create()
    const task = await proxy.startTask('one')
    await proxy.serve('a.test=PORT https=off basic-auth=staff, open.test=PORT https=off', [task], {
      users: new Map([['staff', staff]]),
    })
  })
  after(() => proxy.close())

  const logIn = (localAddress: string, auth: string): Promise<number> => proxy.status('a.test', { localAddress, auth })

  it('serves other routes while passwords are hashed', async () => {
    const guesses = ['a', 'b', 'c', 'd', 'e', 'f'].map((password) => logIn('127.0.0.2', `slow:${password}`))
    const askOften = async (): Promise<string> => {
      for (let count = 0; count < 10; count++) await proxy.echo('open.test')
      return 'other route'
    }
    assert.equal(await Promise.race([askOften(), Promise.all(guesses)]), 'other route')
    assert.deepEqual(new Set(await Promise.all(guesses)), new Set([401]))
  })

  it('counts an outdated password once, however often it is sent', async () => {
    const statuses = await Promise.all(Array.from({ length: 24 }, () => logIn('127.0.0.3', 'ann:old')))
    assert.deepEqual(new Set(statuses), new Set([401]))
    assert.equal(await logIn('127.0.0.3', 'ann:older'), 401)
  })

  it('hashes no more for a client after ten wrong passwords, and admits other clients and known logins', async () => {
    const statuses = await Promise.all(Array.from({ length: 20 }, (_, at) => logIn('127.0.0.4', `ann:${at}`)))
    assert.deepEqual(
      [401, 429].map((status) => statuses.filter((one) => one === status).length),
      [10, 10],
    )
    assert.deepEqual([await logIn('127.0.0.5', 'ann:secret'), await logIn('127.0.0.4', 'ann:secret')], [200, 200])
  })
})
