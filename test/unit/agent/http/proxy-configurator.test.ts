import { strict as assert } from 'node:assert'
import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { createServer, type AddressInfo } from 'node:net'
import { join } from 'node:path'
import { connect } from 'node:tls'
import type { ProxyCertificate, ProxyKeyPair, ProxyTask } from '#agent/http/proxy-state.js'
import { sendCommands } from '#agent/http/runtime-api.js'
import { execOk } from '#sys/exec.js'
import { keyPairFor, LoopbackProxy } from '#test/support/http/loopback-proxy.js'
import { withPrograms } from '#test/support/skip.js'

withPrograms(describe, 'haproxy')('the configurator of the proxy', () => {
  let proxy: LoopbackProxy
  let one: ProxyTask
  let two: ProxyTask
  const route = 'a.test=PORT https=optional'

  beforeEach(async () => {
    proxy = await LoopbackProxy.create()
    one = await proxy.startTask('one')
    two = await proxy.startTask('two')
    await proxy.serve(route, [one])
  })
  afterEach(() => proxy.close())

  const taskOf = async (name: string): Promise<string> => (await proxy.echo(name)).task
  const certificateFor = async (name: string): Promise<ProxyCertificate> => ({
    names: [name],
    ...(await keyPairFor(name)),
  })
  const assertServed = async (servername: string, { chainPem }: ProxyKeyPair): Promise<void> => {
    const socket = connect({
      host: '127.0.0.1',
      port: proxy.state.settings.httpsPort,
      servername,
      rejectUnauthorized: false,
    })
    await once(socket, 'secureConnect')
    const { fingerprint } = socket.getPeerCertificate()
    socket.destroy()
    assert.equal(fingerprint, new X509Certificate(chainPem).fingerprint, servername)
  }
  const serveMany = (count: number): Promise<void> => {
    const ids = Array.from({ length: count }, (_, index) => `s${index}`)
    return proxy.apply({
      routes: ids.flatMap((id) => proxy.routes(id, `${id}.test=PORT https=off`)),
      tasks: new Map(ids.map((id) => [id, [one]])),
    })
  }

  it('finds no drift after its own changes, and undoes those of others', async () => {
    const { configurator } = proxy
    await proxy.serve(route, [two], { certificates: [await certificateFor('a.test')] })
    assert.equal(await configurator.findDrift(), undefined)
    const ofServer = ['state maint', 'state drain', 'weight 1', 'addr 127.0.3.99'].map(
      (change) => `set server k0/two ${change}`,
    )
    for (const line of [...ofServer, 'disable server k0/relay.1', 'clear map routes.map']) {
      await proxy.command(line)
      assert.match((await configurator.findDrift()) ?? '', /backend k0|routes\.map/, line)
      await configurator.restore()
      assert.equal(await configurator.findDrift(), undefined, line)
      assert.equal(await taskOf('a.test'), 'two')
    }
  })

  it('changes routes, tasks and certificates without a reload, and a restart forgets none of it', async () => {
    const [exact, wildcard, defaultCertificate] = await Promise.all(['x.b.test', '*.b.test', 'new'].map(certificateFor))
    assert.ok(exact && wildcard && defaultCertificate)
    await proxy.apply({ certificates: [await certificateFor('x.b.test'), await certificateFor('gone.test')] })
    await proxy.apply({
      routes: proxy.routes('other', 'b.test=PORT https=off'),
      tasks: new Map([['other', [{ ...one, isServing: false }, two]]]),
      certificates: [wildcard, exact],
      defaultCertificate,
    })
    assert.equal(proxy.loads, 1)
    for (let round = 0; round < 2; round++) {
      assert.deepEqual(
        [await taskOf('b.test'), await taskOf('b.test'), await proxy.status('a.test')],
        ['two', 'two', 404],
      )
      await assertServed('x.b.test', exact)
      await assertServed('y.b.test', wildcard)
      for (const name of ['', 'gone.test']) await assertServed(name, defaultCertificate)
      await proxy.stopHaproxy()
      await proxy.load()
    }
    assert.equal(readdirSync(join(proxy.directory, 'certificates')).length, 3)
  })

  it('takes a task back that serves again, and deletes the servers of tasks that are gone', async () => {
    await proxy.serve(route, [two])
    await proxy.serve(route, [one])
    await proxy.clock.advance(60_000)
    await proxy.apply()
    assert.equal(await taskOf('a.test'), 'one')
    assert.doesNotMatch(await proxy.command('show servers state'), / two /)
    assert.equal(proxy.loads, 1)
  })

  it('keeps connections to a task that was added without a reload', async () => {
    const clientPorts: unknown[] = []
    const added = await proxy.startTask('added', (request, response) => {
      clientPorts.push(request.socket.remotePort)
      response.end()
    })
    await proxy.serve(route, [added])
    for (let n = 0; n < 20; n++) await proxy.request('a.test')
    assert.equal(proxy.loads, 1)
    assert.ok(new Set(clientPorts).size < clientPorts.length, 'each request had a connection of its own')
  })

  it('writes the file of one slot when one task changes', async () => {
    await serveMany(50)
    const inodes = () =>
      readdirSync(proxy.directory, { recursive: true, encoding: 'utf8' })
        .filter((name) => !['held.map', 'turns.map'].includes(name))
        .map((name) => `${name} ${statSync(join(proxy.directory, name)).ino}`)
    const before = new Set(inodes())
    await proxy.apply({ tasks: new Map([...proxy.state.tasks, ['s7', [two]]]) })
    assert.equal(inodes().filter((file) => !before.has(file)).length, 1)
    assert.deepEqual([await taskOf('s7.test'), await taskOf('s8.test')], ['two', 'one'])
  })

  it('reloads when the spare backends run out, and uses freed ones again', async () => {
    await serveMany(100)
    assert.deepEqual([await taskOf('s99.test'), proxy.loads], ['one', 2])
    await serveMany(1)
    await proxy.clock.advance(60_000)
    await serveMany(160)
    assert.deepEqual([await taskOf('s159.test'), proxy.loads], ['one', 2])
  })

  it('goes on without a reload after a restart of the daemon', async () => {
    const certificates = [await certificateFor('a.test')]
    await proxy.serve(`first.test=1, h2.test=2 http2, ${route} allow=127.0.0.1`, [one, two], { certificates })
    await proxy.serve(`h2.test=2 http2, ${route} allow=127.0.0.1`, [two])
    proxy.configurator = proxy.newConfigurator()
    await proxy.apply()
    assert.equal(await taskOf('a.test'), 'two')
    proxy.configurator = proxy.newConfigurator()
    await proxy.serve(route, [one], { certificates: [] })
    assert.deepEqual([await taskOf('a.test'), await taskOf('a.test'), proxy.loads], ['one', 'one', 1])
  })

  it('takes over the files of certificates after a restart of the daemon', async () => {
    const [kept, gone] = [await certificateFor('kept.test'), await certificateFor('gone.test')]
    await proxy.apply({ certificates: [kept, gone] })
    const directory = join(proxy.directory, 'certificates')
    const inodes = (): number[] =>
      readdirSync(directory).flatMap((name) => (name === 'default.pem' ? [] : statSync(join(directory, name)).ino))
    const before = inodes()
    proxy.configurator = proxy.newConfigurator()
    await proxy.apply({ certificates: [{ ...kept }] })
    assert.deepEqual(
      inodes().map((inode) => before.includes(inode)),
      [true],
    )
    await proxy.stopHaproxy()
    await proxy.load()
    await assertServed('kept.test', kept)
  })

  it('reloads when a command fails, and starts a proxy that is gone', async () => {
    await proxy.command('add server k0/two 127.0.0.1:1')
    await proxy.serve(route, [two])
    assert.deepEqual([await taskOf('a.test'), proxy.loads], ['two', 2])
    await proxy.apply()
    await proxy.stopHaproxy()
    await proxy.serve(route, [one])
    assert.equal(await taskOf('a.test'), 'one')
  })

  it('keeps the last good configuration when HAProxy rejects one, and still follows the tasks', async () => {
    const holder = createServer().listen(0, '127.0.0.1')
    await once(holder, 'listening')
    const good = proxy.state.settings
    const main = readFileSync(join(proxy.directory, 'haproxy.cfg'), 'utf8')
    const settings = { ...good, httpsPort: (holder.address() as AddressInfo).port }
    try {
      await assert.rejects(proxy.serve(route, [two], { settings }), /cannot bind/)
      assert.equal(await taskOf('a.test'), 'two')
      await assert.rejects(proxy.serve(route, [one]), /cannot bind/)
      assert.deepEqual([await taskOf('a.test'), proxy.loads], ['one', 2])
      assert.equal(readFileSync(join(proxy.directory, 'haproxy.cfg'), 'utf8'), main)
    } finally {
      await once(holder.close(), 'close')
    }
    await proxy.clock.advance(60_000)
    await proxy.apply()
    assert.equal(await proxy.status('a.test', { tls: true }), 200)
  })

  it('serves the other certificates beside bad ones', async () => {
    const good = await certificateFor('good.test')
    const weakPem = await execOk('openssl', 'req -x509 -newkey rsa:512 -nodes -subj /CN=weak -keyout -'.split(' '))
    await proxy.apply({
      certificates: [
        { names: ['garbage.test'], chainPem: 'x', keyPem: 'y' },
        { ...(await certificateFor('mixed.test')), keyPem: good.keyPem },
        { names: ['weak.test'], chainPem: weakPem, keyPem: weakPem },
        { ...good, chainPem: `a comment\r\n\r\n${good.chainPem}\n\ndisable frontend http\n` },
      ],
    })
    await assertServed('good.test', good)
    const named = proxy.configurator.problems.map((problem) => /certificate for (\S+):/.exec(problem)?.[1])
    assert.deepEqual(named, ['garbage.test', 'mixed.test', 'weak.test'])
  })

  it("prefers a name's own RSA certificate to a wildcard, for as long as it has a usable one", async () => {
    const pem = await execOk('openssl', 'req -x509 -newkey rsa:2048 -nodes -subj /CN=shop -keyout -'.split(' '))
    const own = { names: ['shop.b.test'], chainPem: pem, keyPem: pem }
    const wildcard = await certificateFor('*.b.test')
    await proxy.apply({ certificates: [wildcard] })
    await proxy.apply({ certificates: [wildcard, own, { ...own, names: ['bad.b.test'], chainPem: 'x' }] })
    await assertServed('shop.b.test', own)
    for (const name of ['other.b.test', 'bad.b.test']) await assertServed(name, wildcard)
    await proxy.apply({ certificates: [wildcard] })
    await assertServed('shop.b.test', wildcard)
    assert.equal(proxy.loads, 1)

    const namesOf = (prefix: string): string[] => Array.from({ length: 700 }, (_, at) => `${prefix}${at}.b.test`)
    await proxy.apply({
      certificates: [wildcard, ...['x', 'y', 'z'].map((prefix) => ({ ...own, names: namesOf(prefix) }))],
    })
    await assertServed('y1.b.test', own)
    assert.match(proxy.configurator.problems.join(), /^too many names below \*.b.test have RSA/)
  })

  it('serves certificates by name without a default one', async () => {
    await proxy.apply({ defaultCertificate: undefined })
    const certificate = await certificateFor('a.test')
    await proxy.apply({ certificates: [certificate] })
    await assertServed('a.test', certificate)
  })

  it('lets no text of a route or secret become a command or configuration', async () => {
    const [served] = proxy.state.routes
    assert.ok(served)
    const texts = ['a b', 'a;clear map routes.map', 'a\nb', 'a"b', "a'b", '%[src]', 'a|b', '${HOME}', '#']
    const bad = texts.flatMap((text) => [{ name: text }, { path: `/${text}` }])
    await proxy.apply({
      routes: [...bad.map((change) => ({ ...served, route: { ...served.route, ...change } })), served],
    })
    assert.deepEqual([proxy.configurator.problems.length, proxy.loads], [bad.length, 1])
    await proxy.apply({ routes: [served], users: new Map(texts.map((text) => [text, `${text}:${text}`])) })
    assert.equal(await taskOf('a.test'), 'one')
    assert.doesNotMatch(readFileSync(join(proxy.directory, 'haproxy.cfg'), 'utf8'), /^ +user /m)
    const socket = join(proxy.directory, 'run/admin.sock')
    for (const command of [{ line: 'help;help' }, { line: 'help\nhelp' }, { line: 'help', payload: 'a\n\nhelp' }])
      await assert.rejects(sendCommands(socket, [command]), /as one command/)
  })
})
