import { strict as assert } from 'node:assert'
import {
  appendFileSync,
  chmodSync,
  closeSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  statfsSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { AccessLog, accessLogFile } from '#agent/http/access-log.js'
import { RequestMeter } from '#agent/http/request-meter.js'
import { ProxyProcess } from '#agent/http/proxy-process.js'
import { findHaproxy } from '#agent/http/proxy-program.js'
import { stopProxyWithHost } from '#agent/http/proxy-shutdown.js'
import { proxyUid } from '#agent/http/proxy-user.js'
import { sampleWorkers } from '#agent/http/worker-samples.js'
import { nullLogger } from '#base/log.js'
import { bindMount } from '#engine/kernel/mount.js'
import { inNetns } from '#engine/kernel/netns.js'
import { openSocket, PortSocket } from '#engine/kernel/socket.js'
import type { PortHolders } from '#model/hosts/port-holder.js'
import { systemClock } from '#sys/system-clock.js'
import { Lab } from '../lab/lab.js'
import type { LabHost } from '../lab/lab-host.js'
import { mountsOf, processesOf } from '../lab/lab-paths.js'
import { eventually } from '../support/eventually.js'
import { copyHaproxy, haproxyDirectory } from '../support/http/haproxy.js'
import { skipBecause, skipWithout } from '../support/skip.js'

const ports = { httpPort: 80, httpsPort: 443 }
const answering = (text: string): string => `global
  maxconn 100
defaults
  mode http
  timeout client 10s
frontend http
  bind :80
  bind :443
  http-request return status 200 content-type text/plain string ${text}
`

describe('the process of the HTTP proxy', function () {
  this.timeout(30_000)
  let lab: Lab
  let host: LabHost
  let directory: string
  let usualEnvironment = process.env
  const other = process.env['TEST_HAPROXY']

  const open = (environment = usualEnvironment, holders?: PortHolders): ProxyProcess =>
    new ProxyProcess({
      directory,
      environment,
      ...(holders && { holders }),
      onProcess: () => Promise.resolve(),
      onHost: (act) => inNetns(host.netns, act),
      clock: systemClock,
    })
  const load = async (proxy: ProxyProcess, configuration: string): Promise<void> => {
    await proxy.prepare(ports)
    mkdirSync(join(directory, 'backends'), { recursive: true, mode: 0o750 })
    writeFileSync(join(directory, 'haproxy.cfg'), configuration, { mode: 0o640 })
    await proxy.load(ports)
  }
  const answer = async (): Promise<string> => (await lab.outside.http(`http://${host.ipv4}/`)).body
  const pids = (): number[] => processesOf(host.folder).map(({ pid }) => pid)

  before(function () {
    if (other && !existsSync(haproxyDirectory(other))) skipWithout(this, other)
  })
  beforeEach(async () => {
    lab = await Lab.create({ hosts: 1 })
    host = lab.host(1)
    mkdirSync(host.execRoot, { mode: 0o711 })
    directory = join(host.execRoot, 'http')
    if (other) usualEnvironment = { PATH: copyHaproxy(other, host.folder) }
  })
  afterEach(() => lab.close())

  it('serves and reloads while its access log is full, and the next daemon marks the gap', async () => {
    const logging = (text: string): string => `${answering(text)}  log stdout format raw local0\n`
    const proxy = open()
    await load(proxy, logging('one'))
    assert.throws(
      () => appendFileSync(join(directory, accessLogFile), Buffer.alloc(65 * 2 ** 20, 'line\n'.padStart(99))),
      /ENOSPC/,
    )
    assert.equal(await answer(), 'one')
    await load(proxy, logging('two'))
    assert.equal(await answer(), 'two')
    const accessLog = new AccessLog(directory)
    const unused = { isProxyRunning: () => false, findService: () => undefined, newId: () => '' }
    const meter = new RequestMeter({ directory, accessLog, clock: systemClock, ...unused })
    while (accessLog.isFull) meter.readLog()
    assert.match((await accessLog.readPage({})).Warnings.join(), /dropped because the log was full/)
    await proxy.remove()
  })

  it('closes its ports before the containers stop with the host, and leaves no process or mount', async () => {
    await load(open(), answering('one'))
    assert.equal(await answer(), 'one')
    await stopProxyWithHost({ execRoot: host.execRoot, clock: systemClock, log: nullLogger }, async () => {
      await eventually('the port is closed', async () => (await answer().catch(() => undefined)) === undefined)
    })
    assert.deepEqual([pids(), existsSync(directory)], [[], false])
  })

  it('serves port 80 without root, from files in memory that it cannot change', async () => {
    await load(open(), answering('one'))
    assert.equal(await answer(), 'one')
    assert.equal(pids().length, 2)
    for (const pid of pids()) {
      const status = readFileSync(`/proc/${pid}/status`, 'utf8')
      assert.match(status, new RegExp(`^Uid:(\\t${proxyUid}){4}\\nGid:(\\t${proxyUid}){4}$`, 'm'))
      assert.match(status, /^CapPrm:\t0+400$[^]*^CapBnd:\t0+400$[^]*^NoNewPrivs:\t1$/m)
    }
    const { mode, uid, gid } = statSync(directory)
    assert.deepEqual([mode & 0o7777, uid, gid, statfsSync(directory).type], [0o2750, 0, proxyUid, 0x01021994])
  })

  it('serves on while its program is gone, and changes to one that is installed elsewhere', async () => {
    const [first, second] = [join(host.folder, 'first'), join(host.folder, 'second')]
    for (const folder of [first, second]) mkdirSync(folder)
    symlinkSync(await findHaproxy(usualEnvironment), join(first, 'haproxy'))
    writeFileSync(join(second, 'haproxy'), '#!/bin/sh\necho HAProxy version 1.8.0\n', { mode: 0o755 })
    const proxy = open({ PATH: `${first}:${second}:${usualEnvironment['PATH']}` })
    await load(proxy, answering('one'))
    rmSync(first, { recursive: true })
    await assert.rejects(load(proxy, answering('two')), /install HAProxy/)
    assert.equal(await answer(), 'one')
    rmSync(second, { recursive: true })
    await load(proxy, answering('two'))
    assert.equal(await answer(), 'two')
    await proxy.remove()
  })

  it('is adopted and reloaded by the next daemon, and keeps the last configuration that it accepted', async () => {
    await load(open(), answering('one'))
    // Process ids wrap around, so the worker may have the lower one.
    const parentOf = (pid: number): number =>
      Number(/^PPid:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1])
    const master = pids().find((pid) => !pids().includes(parentOf(pid)))
    const next = open()
    assert.deepEqual([next.isRunning, next.ports], [true, ports])
    await load(next, answering('two'))
    await assert.rejects(load(next, 'global\n  nonsense\n'), /rejects its new configuration: .*'nonsense'/)
    assert.equal(await answer(), 'two')
    await load(next, answering('three'))
    await eventually('the new worker answers', async () => (await answer()) === 'three')
    assert.ok(pids().includes(master ?? 0))
  })

  it('ends a load only when the new worker has read its files, also while the workers are sampled', async () => {
    const proxy = open()
    const backends = Array.from(
      { length: 500 },
      (_, at) => `backend b${at}\n  timeout connect 1s\n  timeout server 1s\n`,
    )
    const slow = (text: string): string => answering(text) + backends.join('')
    await load(proxy, slow('one'))
    assert.equal(await answer(), 'one')
    const sampling = setInterval(() => void sampleWorkers(directory, systemClock).catch(() => undefined), 20)
    try {
      await assert.rejects(load(proxy, `${slow('two')}  nonsense\n`), /'nonsense'/)
      for (const text of ['three', 'four', 'five']) {
        await load(proxy, slow(text))
        await eventually('the new worker answers', async () => (await answer()) === text)
      }
    } finally {
      clearInterval(sampling)
    }
  })

  it('reports the alerts of a start that fails', async () => {
    await assert.rejects(load(open(), 'global\n  nonsense\n'), /HAProxy has ended: .*'nonsense'/)
  })

  it('ends when it is stopped, and leaves nothing when it is removed', async () => {
    const proxy = open()
    await load(proxy, answering('one'))
    proxy.stop()
    assert.equal(open().isStopping, true)
    await eventually('it ends', () => !proxy.isRunning)
    await load(proxy, answering('two'))
    await proxy.remove()
    assert.deepEqual([pids(), mountsOf(host.folder), existsSync(directory)], [[], [], false])
  })

  it('names the port that a program or a container has', async () => {
    const bind = { address: '127.0.0.1', port: 80, reuseAddress: true }
    const program = inNetns(host.netns, () => openSocket({ protocol: 'tcp', family: 4, bind, backlog: 1 }))
    await assert.rejects(open().prepare(ports), /port 80 is in use: .*--http-port/)
    closeSync(program)
    using _container = inNetns(host.netns, () => PortSocket.hold('tcp', '::', 443))
    await assert.rejects(open().prepare(ports), /port 443 is in use: .*--https-port/)
  })

  it('withdraws its claim to a port that it no longer wants', async () => {
    const withdrawn = new Set<number>()
    const proxy = open(usualEnvironment, { waitFor: () => undefined, withdraw: ({ port }) => void withdrawn.add(port) })
    await proxy.prepare(ports)
    await proxy.prepare({ ...ports, httpPort: 18_080 })
    assert.deepEqual([...withdrawn], [80])
  })

  it('refuses a version before 2.6', async () => {
    writeFileSync(join(host.folder, 'haproxy'), '#!/bin/sh\necho HAProxy version 2.4.24\n', { mode: 0o755 })
    await assert.rejects(open({ PATH: host.folder }).prepare(ports), /has version 2\.4: install HAProxy 2\.6 or later/)
  })

  it('names a directory that its user cannot pass', async () => {
    chmodSync(host.execRoot, 0o700)
    await assert.rejects(load(open(), answering('one')), /run `chmod o\+x \S+\/exec`/)
  })

  it('refuses a directory on a disk', async function () {
    if (statfsSync(host.folder).type === 0x01021994) skipBecause(this, 'the temporary directory is not on a disk')
    mkdirSync(directory)
    bindMount(directory, directory)
    await assert.rejects(open().prepare(ports), /is not a tmpfs/)
  })
})
