import { strict as assert } from 'node:assert'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Engine } from '#engine/containers/engine.js'
import { collect, engineForSuite, type EngineHost } from '../support/engine/engine-host.js'
import { eventually } from '../support/eventually.js'

/** More than the daemon, the socket and the pipes hold together. */
const floodBytes = 8_000_000

interface Started {
  session: Pick<Awaited<ReturnType<Engine['attach']>>, 'input' | 'output' | 'close'>
  isRunning: () => Promise<boolean | undefined>
}

describe('a flood through the streams of a process', function () {
  this.timeout(60_000)
  let host: EngineHost
  engineForSuite((opened) => ({ host } = opened))
  afterEach(() => host.engine.remove('flood', { force: true, volumes: true, link: false }))

  const create = (script: string): Promise<unknown> =>
    host.engine.create('flood', {
      Image: 'busybox',
      Cmd: ['sh', '-c', script],
      OpenStdin: true,
      StdinOnce: true,
      HostConfig: { NetworkMode: 'none', LogConfig: { Type: 'none' } },
    })

  const ways: Record<string, (script: string) => Promise<Started>> = {
    attach: async (script) => {
      const { engine } = host
      await create(script)
      const streams = { stdin: true, stdout: true, stderr: true, logs: false, stream: true }
      const session = await engine.attach('flood', streams)
      await engine.start('flood')
      return { session, isRunning: async () => (await engine.inspect('flood', { size: false })).State?.Running }
    },
    exec: async (script) => {
      const { engine } = host
      await create('sleep 1000')
      await engine.start('flood')
      const id = await engine.execs.create('flood', {
        Cmd: ['sh', '-c', script],
        AttachStdin: true,
        AttachStdout: true,
      })
      const session = await engine.execs.start(id, {})
      return { session, isRunning: async () => (await engine.execs.inspect(id)).Running }
    },
  }

  for (const [way, start] of Object.entries(ways)) {
    it(`reaches a slow client of ${way} whole`, async () => {
      const { session } = await start(`head -c ${floodBytes} /dev/zero`)
      await sleep(300)
      assert.equal((await collect(session.output)).stdout.length, floodBytes)
    })

    it(`ends after the client of ${way} has vanished`, async () => {
      const { session, isRunning } = await start(`head -c ${floodBytes} /dev/zero`)
      await sleep(300)
      session.close()
      await eventually('the process ends', async () => !(await isRunning()))
    })

    it(`reaches a slow process whole, from a client of ${way}`, async () => {
      const { session } = await start('sleep 0.3; wc -c')
      session.input?.write(Buffer.alloc(floodBytes))
      session.input?.end()
      assert.equal((await collect(session.output)).stdout, `${floodBytes}\n`)
    })

    it(`does not cost a client of ${way} the last words of a process that never read it`, async () => {
      const { session } = await start('sleep 0.3; echo last words')
      session.input?.write(Buffer.alloc(floodBytes))
      session.input?.end()
      assert.equal((await collect(session.output)).stdout, 'last words\n')
    })
  }
})
