import { strict as assert } from 'node:assert'
import { spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, existsSync, linkSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { request } from 'node:http'
import { connect } from 'node:net'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { nullLogger } from '#base/log.js'
import { openApiSockets, type ApiSockets } from '#daemon/api-sockets/api-sockets.js'
import { readHolderRecord } from '#daemon/api-sockets/holder-record.js'
import { HiddenCommand } from '#sys/own-command.js'
import { childrenOf, isAlive, sendSignal, type ProcessIdentity } from '#engine/kernel/process.js'
import { systemClock } from '#sys/system-clock.js'
import { eventually } from '#test/support/eventually.js'
import { loadTypeScript } from '../support/typescript-loader.js'

const daemon = join(import.meta.dirname, '../../src/daemon/main.ts')

describe('the sockets of a daemon that stays away', function () {
  this.timeout(60_000)
  let folder: string
  const holders: ProcessIdentity[] = []
  let container: ChildProcess | undefined

  beforeEach(() => (folder = mkdtempSync('/tmp/skep-away-')))
  afterEach(() => {
    container?.kill('SIGKILL')
    for (const holder of holders.splice(0)) for (const one of [...childrenOf(holder), holder]) sendSignal(one, 9)
    rmSync(folder, { recursive: true, force: true })
  })

  /** Starts and stops a daemon. */
  const comeAndGo = async (
    path: string,
    whileOpen?: (sockets: ApiSockets) => Promise<unknown>,
    nextDaemonSeconds = 0,
    execRoot = folder,
  ): Promise<ProcessIdentity> => {
    const sockets = await openApiSockets({
      paths: [path],
      group: '',
      execRoot,
      nextDaemonSeconds,
      command: [process.execPath, loadTypeScript, daemon, HiddenCommand.holdSockets],
      clock: systemClock,
      log: nullLogger,
    })
    const record = must(await readHolderRecord(join(execRoot, 'api-sockets.json')), 'there is a record')
    holders.push(record.holder)
    await whileOpen?.(sockets)
    for (const fd of sockets.descriptors.values()) closeSync(fd)
    sockets[Symbol.dispose]()
    return record.holder
  }
  const untilItSleeps = (waiting: ProcessIdentity): Promise<ProcessIdentity> =>
    eventually('it waits for the next daemon', () => {
      const [child] = childrenOf(waiting)
      return child && readFileSync(`/proc/${child.pid}/comm`, 'utf8') === 'sleep\n' && child
    })
  const ask = (path: string): Promise<string> =>
    new Promise((resolve, reject) => {
      const asked = request({ socketPath: path, path: '/_ping', agent: false }, (response) => {
        let text = ''
        response.on('data', (data: Buffer) => (text += data.toString()))
        response.on('end', () => resolve(`${response.statusCode}: ${text}`))
      })
      asked.on('error', reject).end()
    })

  /** The threads of a process that has ended may close its sockets a moment later. */
  const refuses = (path: string): Promise<unknown> =>
    eventually('clients are refused', () =>
      ask(path).then(
        () => false,
        (thrown: unknown) => String(thrown).includes('ECONNREFUSED'),
      ),
    )

  it('refuse clients when no container has one mounted', async () => {
    const path = join(folder, 'api.sock')
    const ended = await comeAndGo(path)
    await eventually('nobody holds them', () => !isAlive(ended), { timeoutMs: 30_000 })
    await refuses(path)
  })

  it('go to a daemon that follows later, with the containers that have one mounted', async () => {
    const path = join(folder, 'api.sock')
    const mounted = join(folder, 'mounted')
    // As with a mount, the other link leads to the same socket.
    const first = await comeAndGo(path, async () => Promise.resolve(linkSync(path, mounted)), 60)
    const sleeper = await untilItSleeps(first)
    await untilItSleeps(await comeAndGo(path, undefined, 60))
    await eventually('the first one has ended, with what it had started', () => !isAlive(first) && !isAlive(sleeper))
    const client = connect({ path: mounted })
    await once(client, 'connect')
    client.destroy()
  })

  it('are free for the next daemon as soon as the process that holds them is killed', async () => {
    const path = join(folder, 'api.sock')
    const killed = await comeAndGo(path, undefined, 60)
    const sleeper = await untilItSleeps(killed)
    sendSignal(killed, 9)
    try {
      await eventually('it has ended', () => !isAlive(killed))
      await refuses(path)
    } finally {
      sendSignal(sleeper, 9)
    }
  })

  /** Mounts the socket's file in another namespace, as a container has it. */
  const mount = (path: string): Promise<unknown> => {
    const seen = join(folder, 'seen')
    writeFileSync(seen, '')
    const mounting = ['--mount', 'sh', '-c', 'mount --bind "$0" "$1" && exec sleep 60', path, seen]
    const { pid } = (container = spawn('unshare', mounting, { stdio: 'ignore' }))
    return eventually('it is mounted', () => readFileSync(`/proc/${pid}/mountinfo`, 'utf8').includes(seen))
  }

  it('say so to clients while a container needs them for the next one', async () => {
    const path = join(folder, 'a socket')
    const holder = await comeAndGo(path, async (sockets) => {
      await mount(path)
      await sockets.removeUnlessMounted()
    })
    assert.match(await ask(path), /^503: \{"message":"skepd does not run on this host: start it/)
    assert.equal(isAlive(holder), true)
  })

  it('are removed by a daemon that stops while no container has one mounted', async () => {
    const path = join(folder, 'api.sock')
    const holder = await comeAndGo(path, (sockets) => sockets.removeUnlessMounted(), 60)
    assert.deepEqual([existsSync(path), isAlive(holder)], [false, false])
  })

  for (const isMounted of [false, true])
    it(`give way to a daemon with another exec root, ${isMounted ? 'mounted' : 'not mounted'}`, async () => {
      const path = join(folder, 'api.sock')
      await comeAndGo(path, isMounted ? () => mount(path) : undefined, 1)
      await untilItSleeps(await comeAndGo(path, undefined, 60, mkdtempSync(join(folder, 'exec'))))
      const client = connect({ path })
      await once(client, 'connect')
      client.destroy()
    })
})
