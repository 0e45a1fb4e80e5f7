import { strict as assert } from 'node:assert'
import { ContainerExecutor } from '#agent/executor/container-executor.js'
import type { Controller } from '#agent/executor/controller.js'
import { nullLogger } from '#base/log.js'
import { Semaphore } from '#base/semaphore.js'
import type { ContainerSpec } from '#model/containers/container-spec.js'
import { stackLabel } from '#model/stacks/stack.js'
import { settle } from '#test/support/clocks/manual-clock.js'
import { taskOf } from '#test/support/cluster/agent-task.js'
import { FakeEngine } from '#test/support/cluster/fake-engine.js'

const never = new AbortController().signal
const unchanged = (): void => undefined
const check = { test: ['CMD', 'true'], intervalNs: 0, timeoutNs: 0, startPeriodNs: 0, startIntervalNs: 0, retries: 0 }
const ended = { failure: { kind: 'namespace-ended' } }

describe("a task that joins another service's namespaces", () => {
  let engine: FakeEngine
  let executor: ContainerExecutor
  const startDaemon = (): void => {
    const done = () => Promise.resolve()
    executor = new ContainerExecutor(
      {
        engine,
        execs: engine.execs,
        log: nullLogger,
        events: engine.events,
        images: { has: () => true },
        files: { write: () => Promise.resolve([]), remove: done, keepOnly: done },
        fileSource: { secret: () => undefined, config: () => undefined },
        limit: new Semaphore(4),
        node: () => ({ id: 'node-id', hostname: 'h', platform: { os: 'linux', architecture: 'x86_64' } }),
      },
      nullLogger,
    )
  }
  async function prepare(name: string, container: Partial<ContainerSpec> = {}, stack = 'app', slot = 1) {
    const labels = { [stackLabel]: stack }
    const task = taskOf(`t${slot}`, { serviceAnnotations: { name, labels }, slot }, { labels, ...container })
    const controller = executor.controller(task)
    await controller.prepare(never)
    return controller
  }
  const run = async (prepared: Promise<Controller>): Promise<Controller> => {
    const controller = await prepared
    await controller.start(never, unchanged)
    return controller
  }
  const joiner = (awaitsHealth = false, slot = 1) => {
    const sharedNamespaces = { network: 'my_vpn', pid: 'my_vpn', ipc: '', awaitsHealth }
    return prepare('app_web', { sharedNamespaces }, 'app', slot)
  }
  const [vpn, web] = ['app_my_vpn.1.t1', 'app_web.1.t1']

  beforeEach(() => {
    engine = new FakeEngine()
    startDaemon()
  })

  it('waits until that runs and is healthy, and never has a network of its own', async () => {
    const controller = await joiner(true)
    assert.equal(engine.find(web).body.HostConfig?.NetworkMode, 'container:app_my_vpn')
    const started = controller.start(never, unchanged)
    await settle()
    assert.match((await controller.observe()).err ?? '', /waiting for my_vpn to run on this node/)
    const owner = run(prepare('app_my_vpn', { healthCheck: check }))
    await settle()
    assert.match((await controller.observe()).err ?? '', /waiting for my_vpn to be healthy/)
    engine.health(vpn, 'healthy')
    await Promise.all([started, owner])
    const { NetworkMode, PidMode } = engine.find(web).body.HostConfig ?? {}
    assert.deepEqual([NetworkMode, PidMode], Array(2).fill(`container:${engine.find(vpn).id}`))
    assert.equal((await controller.observe()).err, '')
  })

  it("does not take another stack's service of the same full name", async () => {
    await run(prepare('app_my_vpn', {}, 'app_my'))
    const stop = new AbortController()
    const started = (await joiner()).start(stop.signal, unchanged)
    await settle()
    stop.abort(new Error('over'))
    await assert.rejects(started, /over/)
    assert.equal(engine.find(web).state.Running, false)
  })

  it('takes the replica with its own slot', async () => {
    for (const slot of [1, 2]) await run(prepare('app_my_vpn', {}, 'app', slot))
    await run(joiner(false, 2))
    const mode = engine.find('app_web.2.t2').body.HostConfig?.NetworkMode
    assert.equal(mode, `container:${engine.find('app_my_vpn.2.t2').id}`)
  })

  it('is stopped before its owner', async () => {
    const owner = await run(prepare('app_my_vpn'))
    const end = assert.rejects((await run(joiner())).wait(never, unchanged), ended)
    await settle()
    await owner.shutdown(never)
    await end
    assert.deepEqual(engine.calls.slice(-2), [`stop ${web} 10`, `stop ${vpn} 10`])
  })

  it('ends when its owner crashes, and joins it again if the node restarts both', async () => {
    const owner = await run(prepare('app_my_vpn'))
    const controller = await run(joiner())
    const end = assert.rejects(controller.wait(never, unchanged), ended)
    await settle()
    engine.exit(vpn, 1)
    await end
    assert.equal(engine.find(web).state.Running, false)
    await assert.rejects(controller.restart(never), /waiting for my_vpn/)
    assert.ok((await owner.restart(never)) && (await controller.restart(never)))
    await controller.start(never, unchanged)
  })

  it('ends if its owner was started again while the daemon was away', async () => {
    await run(prepare('app_my_vpn'))
    await run(joiner())
    engine.find(vpn).state.StartedAt = '2024-01-02T00:00:00Z'
    startDaemon()
    await assert.rejects((await joiner()).wait(never, unchanged), ended)
    assert.equal(engine.find(web).state.Running, false)
  })

  it('is left to the managers after a reboot, instead of using up its attempts on a missing owner', async () => {
    await run(prepare('app_my_vpn'))
    await run(joiner())
    startDaemon()
    for (const name of [web, vpn]) {
      engine.find(name).stoppedWithHost = true
      engine.exit(name, 0)
    }
    const controller = await joiner()
    await assert.rejects(controller.wait(never, unchanged), { failure: { kind: 'host-shut-down' } })
    assert.equal(await controller.restart(never), false)
  })

  it('keeps its own exit code', async () => {
    await run(prepare('app_my_vpn'))
    const end = (await run(joiner())).wait(never, unchanged)
    await settle()
    engine.exit(web, 3)
    await assert.rejects(end, { exitCode: 3 })
  })
})
