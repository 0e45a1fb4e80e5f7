import { strict as assert } from 'node:assert'
import { existsSync, readFileSync } from 'node:fs'
import type { ContainerRecord } from '#engine/containers/container-record.js'
import { execProcess } from '#engine/containers/io/exec.js'
import { isAlive } from '#engine/kernel/process.js'
import type { CreateRequest } from '#model/engine-api/create.js'
import { eventually } from '../support/eventually.js'
import { endEngine, makeEngineFolder, openEngine, type EngineHost } from '../support/engine/engine-host.js'

/** Every test that closes an engine checks that no timer is left. */
describe('an engine that is closed', function () {
  this.timeout(60_000)
  let folder: string
  let host: EngineHost | undefined
  beforeEach(async () => {
    folder = makeEngineFolder()
    host = await openEngine(folder)
  })
  afterEach(async () => {
    const last = host
    host = undefined
    await endEngine(folder, last)
  })

  const engineOf = () => (host as EngineHost).engine
  const start = async (request: CreateRequest): Promise<string> => {
    const { Id: id = '' } = await engineOf().create(undefined, {
      Image: 'busybox',
      Cmd: ['sleep', '1000'],
      ...request,
      HostConfig: { NetworkMode: 'none', ...request.HostConfig },
    })
    await engineOf().start(id)
    return id
  }
  /** A program that prints a line once its signal handlers are installed. */
  const startReady = async (request: CreateRequest): Promise<string> => {
    const id = await start(request)
    const session = await engineOf().attach(id, { stdin: false, stdout: true, stderr: true, logs: true, stream: true })
    for await (const _ of session.output) break
    session.close()
    return id
  }
  const restarted: CreateRequest = {
    Cmd: ['sh', '-c', 'trap "exit 3" USR1; echo ready; while :; do sleep 0.02; done'],
    HostConfig: { RestartPolicy: { Name: 'always' } },
  }
  const rootOf = (id: string): string => `/proc/${engineOf().find(id).record.state.process?.pid ?? 0}/root`
  const close = async (): Promise<void> => {
    const closing = host
    host = undefined
    await closing?.close()
  }

  for (const [what, command] of [
    ['', 'sleep 1000'],
    [', also where it leaves something behind', 'sleep 1000; true'],
  ] as const) {
    it(`ends the health check that is under way, and begins no other${what}`, async () => {
      const id = await start({
        Healthcheck: { Test: ['CMD-SHELL', `echo $$ > /tmp/probe; ${command}`], Interval: 1e7, Timeout: 100e9 },
      })
      const root = rootOf(id)
      await eventually(
        'it is checked',
        () => existsSync(`${root}/tmp/probe`) && readFileSync(`${root}/tmp/probe`, 'utf8') !== '',
      )
      const { execs, record } = engineOf().find(id)
      const [session] = [...execs.values()]
      // The runtime writes the pid only after it has started the program.
      const check = await eventually('its pid is known', () => session && execProcess(engineOf().context, session))
      await close()
      await eventually('its program is gone', () => !isAlive(check))
      assert.deepEqual([execs.size, record.state.health], [0, { status: 'starting', failingStreak: 0, log: [] }])
      host = await openEngine(folder)
      const { process } = engineOf().find(id).record.state
      assert.ok(process && isAlive(process))
    })
  }

  it('begins no restart by policy: the next one does', async () => {
    const id = await startReady(restarted)
    const { events, context } = engineOf()
    // The exit has been reported, and the engine is closed before the following steps.
    const died = new Promise<void>((resolve) =>
      engineOf()
        .find(id)
        .onExit(() => resolve()),
    )
    await engineOf().kill(id, 'USR1')
    await died
    await close()
    assert.equal(context.store.find(id).status, 'restarting')
    assert.equal(events.since(0).filter(({ Action }) => Action === 'start').length, 1)
    host = await openEngine(folder)
    await eventually('it runs again', () => engineOf().find(id).status === 'running')
  })

  it('stops trying to restart a container whose record cannot be written', async () => {
    const id = await startReady(restarted)
    ;(host as EngineHost).db.bucket<ContainerRecord>('containers').put = () =>
      Promise.reject(new Error('no space left on device'))
    await engineOf().kill(id, 'USR1')
    const { record } = engineOf().find(id)
    await eventually('it was tried', () => record.restartCount > 0)
    await close()
    host = await openEngine(folder)
    await eventually('it runs again', () => engineOf().find(id).status === 'running')
  })

  it('does not wait for containers: requests to stop one are answered, and followed logs end', async () => {
    const id = await startReady({
      Cmd: ['sh', '-c', 'trap "" TERM; echo ready; while :; do sleep 0.02; done'],
      StopTimeout: 10_000,
    })
    const following = new AbortController()
    const { chunks } = await engineOf().logs(
      id,
      { stdout: true, stderr: true, follow: true, timestamps: false },
      following.signal,
    )
    const lines = chunks[Symbol.asyncIterator]()
    assert.equal(String((await lines.next()).value?.data), 'ready\n')
    const stopped = assert.rejects(engineOf().stop(id), /the daemon is shutting down/)
    await eventually('it was sent the signal', () =>
      engineOf()
        .events.since(0)
        .some(({ Action }) => Action === 'kill'),
    )
    await close()
    await stopped
    assert.equal((await lines.next()).done, true)
    host = await openEngine(folder)
    assert.deepEqual([engineOf().find(id).status, engineOf().find(id).record.state.stoppedByHand], ['running', true])
  })

  it('stops its containers with the host, all at once, and the next one starts those with a restart policy', async () => {
    const ready = (trap: string): CreateRequest => ({
      Cmd: ['sh', '-c', `trap "${trap}" TERM QUIT; echo ready; while :; do sleep 0.02; done`],
    })
    const withPolicy = (name: 'on-failure' | 'unless-stopped') => ({ HostConfig: { RestartPolicy: { Name: name } } })
    const ended = await startReady({ ...ready('exit 7'), ...withPolicy('unless-stopped') })
    const bySignal = await startReady({ ...ready('exit 0'), StopSignal: 'SIGQUIT', ...withPolicy('on-failure') })
    const deaf = await startReady({ ...ready(''), StopTimeout: 1 })
    const stubborn = await startReady({ ...ready(''), StopTimeout: 1, ...withPolicy('unless-stopped') })
    const byHand = await startReady({ ...ready('exit 5'), ...withPolicy('unless-stopped') })
    await engineOf().stop(byHand)
    assert.equal(engineOf().longestStopSeconds(), 10)

    const since = engineOf().events.since(0).length
    await engineOf().stopWithHost()
    const signals = engineOf()
      .events.since(0)
      .slice(since)
      .flatMap(({ Action, Actor }) => (Action === 'kill' ? [Actor?.Attributes?.['signal']] : []))
    // None waits for another.
    assert.deepEqual(
      [signals.slice(0, 4).sort(), signals.slice(4)],
      [
        ['15', '15', '15', '3'],
        ['9', '9'],
      ],
    )
    const stateOf = (id: string): unknown[] => {
      const { status, record } = engineOf().find(id)
      return [status, record.state.exitCode]
    }
    assert.deepEqual([ended, bySignal, deaf, stubborn, byHand].map(stateOf), [
      ['restarting', 7],
      ['restarting', 0],
      ['exited', 137],
      ['restarting', 137],
      ['exited', 5],
    ])
    await close()
    host = await openEngine(folder)
    assert.deepEqual(
      [ended, bySignal, deaf, stubborn, byHand].map((id) => engineOf().find(id).status),
      ['running', 'running', 'exited', 'running', 'exited'],
    )
    // The next engine still knows which runs the shutdown ended.
    assert.deepEqual(
      [ended, deaf, byHand].map((id) => engineOf().find(id).exitNotice().stoppedWithHost),
      [undefined, true, undefined],
    )
  })
})
