import { strict as assert } from 'node:assert'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { joinSwarm, nodes, printLogs, startLab } from '../../lab/swarm.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { eventually } from '../../support/eventually.js'
import { createRoutedService, readSerial, waitForRoute } from '../../support/http/http-lab.js'
import { NameServer } from '../../support/networks/name-server.js'
import { isCurrentPebble, Pebble } from '../../support/http/pebble.js'
import { skipWithout } from '../../support/skip.js'

const slowly = { timeoutMs: 90_000, everyMs: 1_000 }

describe('certificates by ACME on three hosts', function () {
  this.timeout(240_000)
  const addresses = new Map<string, string[]>()
  let onValidation = (_name: string): void => undefined
  const namesOfDaemons = new NameServer((name) => addresses.get(name) ?? [])
  const namesOfPebble = new NameServer((name) => {
    onValidation(name)
    return addresses.get(name) ?? []
  })
  let nameServer: string
  let lab: Lab
  let h1: LabHost
  let h2: LabHost
  let h3: LabHost
  let pebble: Pebble
  let caFile: string

  const addRoute = (name: string): Promise<string> =>
    h1.skep('service', 'update', '-d', '--http-add', `${name}=80`, 'web')
  const waitForHttps = (name: string, hosts = lab.hosts): Promise<unknown> =>
    Promise.all(hosts.map((host) => waitForRoute(lab, host, `https://${name}/`, { caFile })))
  const waitForStatus = (pattern: RegExp): Promise<unknown> =>
    eventually(
      '"http ls" shows the error',
      async () => assert.match(await h1.skep('http', 'ls'), pattern) ?? true,
      slowly,
    )

  const serialAt = (host: LabHost, name: string): Promise<string> => readSerial(lab, host, name)

  before(async () => {
    lab = await startLab(3)
    ;[h1, h2, h3] = [lab.host(1), lab.host(2), lab.host(3)]
    await namesOfDaemons.serveDaemons(lab.hosts)
    nameServer = await namesOfPebble.serveHost(lab.outside)
    pebble = await Pebble.start({ host: lab.outside, nameServer, blockedNames: ['refused.test'] })
    caFile = await pebble.saveIssuingRoot()
    await h1.skep('swarm', 'init', '--dispatcher-heartbeat', '1s', ...pebble.swarmFlags)
    await joinSwarm(h2, h1, 'manager')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 25)
  })
  after(async () => {
    await pebble?.[Symbol.asyncDispose]()
    for (const server of [namesOfDaemons, namesOfPebble]) server[Symbol.dispose]()
    await lab?.close()
  })

  it('orders for a name and its www, whichever node the authority asks, also by IPv6', async () => {
    addresses.set('app.test', [h2.ipv4]).set('www.app.test', [h1.ipv6])
    await createRoutedService(h1, 'web', 'app.test=80 redirect-www, plain.test=80 https=off, own.internal=80', 'web:1')
    await waitForHttps('app.test', [h1, h2])
    await waitForRoute(lab, h2, 'https://www.app.test/', {
      caFile,
      curlArgs: ['--location', '--output', '/dev/null', '--write-out', 'HTTP %{http_code}'],
    })
    assert.equal(pebble.orderCount, 2)
  })

  it('gives the certificate to a node that joins later', async () => {
    await joinSwarm(h3, h1, 'manager')
    await waitForHttps('app.test')
    assert.equal(await serialAt(h3, 'app.test'), await serialAt(h1, 'app.test'))
    assert.equal(pebble.orderCount, 2)
  })

  it('says what is wrong with a name without ordering, and orders once it is right', async () => {
    const before = pebble.orderCount
    await addRoute('wrong.test')
    await waitForStatus(/wrong.test has no DNS record/)
    addresses.set('wrong.test', [lab.outside.ipv4])
    await waitForStatus(/points to 10.77.0.200, which is no node's address, and its port 80 is closed/)
    addresses.set('wrong.test', [h1.ipv4, lab.outside.ipv6])
    await waitForStatus(/points to fd77::c8.*correct the AAAA record/)
    assert.equal(pebble.orderCount, before)
    addresses.set('wrong.test', [h1.ipv4, h3.ipv6])
    await waitForHttps('wrong.test')
  })

  it('shows why the authority refuses a name', async () => {
    addresses.set('refused.test', [h1.ipv4])
    await addRoute('refused.test')
    await waitForStatus(/the authority refuses: .*\(rejectedIdentifier\)/)
    await h1.skep('service', 'update', '-d', '--http-rm', 'refused.test', 'web')
  })

  it('gets certificates for bare addresses', async () => {
    await addRoute(h2.ipv4)
    await addRoute(`[${h3.ipv6}]`)
    await waitForHttps(h2.ipv4, [h2])
    const askByIpv6 = (): Promise<string> =>
      lab.outside.runOk('curl', ['-fsS', '--cacert', caFile, `https://[${h3.ipv6}]/`])
    await eventually('h3 has a certificate for its IPv6 address', askByIpv6, slowly)
  })

  it('finishes the order of a leader that is killed while the authority validates', async () => {
    const before = pebble.orderCount
    const leaderName = (await nodes(h1)).find(({ manager }) => manager === 'Leader')?.hostname
    const leader = lab.hosts.find(({ name }) => name === leaderName) ?? assert.fail('no leader')
    onValidation = (name) => {
      if (name === 'kill.test') leader.daemon?.signal('SIGKILL')
    }
    addresses.set('kill.test', [leader.ipv4])
    await addRoute('kill.test').catch((thrown: unknown) => assert.ok(!leader.running, String(thrown)))
    await waitForHttps(
      'kill.test',
      lab.hosts.filter((host) => host !== leader),
    )
    assert.equal(leader.running, false)
    onValidation = () => undefined
    await leader.restart()
    await waitForHttps('kill.test')
    assert.equal(pebble.orderCount, before + 1)
  })

  it('keeps account and certificates in a swarm that is restored from a backup', async () => {
    const [serial, before] = [await serialAt(h1, 'app.test'), pebble.orderCount]
    const [file, passphrase] = [join(lab.folder, 'swarm.backup'), join(lab.folder, 'passphrase')]
    writeFileSync(passphrase, 'a long passphrase')
    await h1.skep('swarm', 'backup', '--passphrase-file', passphrase, file)
    for (const host of [h3, h2, h1]) await host.skep('swarm', 'leave', '--force')
    await h1.skep('swarm', 'init', '--from', file, '--passphrase-file', passphrase)
    for (const host of [h2, h3]) await joinSwarm(host, h1, 'manager')
    addresses.set('later.test', [h3.ipv4])
    await addRoute('later.test')
    await waitForHttps('later.test')
    assert.equal(await serialAt(h2, 'app.test'), serial)
    assert.equal(pebble.orderCount, before + 1)
    assert.match(pebble.log, /There are now 1 accounts/)
    assert.doesNotMatch(pebble.log, /There are now 2 accounts/)
  })

  it('renews, and keeps the old certificate and warns while the authority is away', async function () {
    if (!isCurrentPebble) skipWithout(this, 'a current pebble', 'install Go and run scripts/setup.sh --long')
    await h1.skep('service', 'update', '-d', '--http', 'app.test=80', 'web')
    await pebble[Symbol.asyncDispose]()
    pebble = await Pebble.start({ host: lab.outside, nameServer, lifetimeSeconds: 45 })
    caFile = await pebble.saveIssuingRoot()
    await h1.skep('swarm', 'update', ...pebble.swarmFlags)
    await waitForHttps('app.test')
    const first = await serialAt(h3, 'app.test')
    await eventually('h3 serves a renewed certificate', async () => (await serialAt(h3, 'app.test')) !== first, slowly)
    assert.match(pebble.log, /is a replacement of/)

    await pebble.stop()
    const renewed = await serialAt(h3, 'app.test')
    await waitForStatus(/cannot reach the authority/)
    const logs = (): string => lab.hosts.map(({ logPath }) => readFileSync(logPath, 'utf8')).join('')
    await eventually('the leader warns', () => /ends soon/.test(logs()), slowly)
    assert.equal(await serialAt(h3, 'app.test'), renewed)
    // The authority comes back without the account.
    await pebble.restart()
    caFile = await pebble.saveIssuingRoot()
    await waitForHttps('app.test')
  })
})
