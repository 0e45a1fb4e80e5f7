import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { splitWords } from '#base/words.js'
import { Client } from '#client/client.js'
import { EngineApi } from '#client/engine.js'
import { commandOf } from '#dashboard/page/services/action-command.js'
import type { OperationContext } from '#dashboard/server/operation.js'
import { operations } from '#dashboard/server/operations.js'
import type { ActionPlan, ServiceAction } from '#dashboard/server/operations/service-actions.js'
import type { ServiceSpec } from '#model/service.js'
import { systemClock } from '#sys/system-clock.js'
import { PageSocket, startDashboardServer } from '../../support/dashboard/dashboard-socket.js'
import { startManagerDaemon, type ManagerDaemon } from '../../support/api/manager-daemon.js'
import { runLine } from '../cli/support/run-line.js'

describe("the dashboard's actions on a service", () => {
  let daemon: ManagerDaemon
  let context: OperationContext
  let configDirectory: string

  const skep = async (line: string): Promise<string> => {
    const { code, stdout, stderr } = await runLine(line, { host: daemon.host })
    assert.notEqual(code, 1, stderr)
    await daemon.manager.pass(1_000, 500)
    return stdout
  }
  const plan = (action: ServiceAction): Promise<ActionPlan> =>
    operations['service.plan'].run(context, { id: 'web', action })
  const apply = (action: ServiceAction, planId: string): Promise<string[]> =>
    operations['service.apply'].run(context, { id: 'web', action, planId })
  const readSpec = (): ServiceSpec | undefined => daemon.manager.store.view().byName('service', 'web')?.spec
  const newImage = { kind: 'image', image: 'registry.test/x:2', sendsCredentials: false } as const

  beforeEach(async () => {
    daemon = await startManagerDaemon(1)
    daemon.backends.images.add(newImage.image)
    configDirectory = mkdtempSync(join(tmpdir(), 'skep-config-'))
    const api = new EngineApi(new Client({ host: daemon.host }))
    const { signal } = new AbortController()
    context = {
      api,
      clock: systemClock,
      environment: { DOCKER_CONFIG: configDirectory },
      connectionFlags: [],
      removeStack: () => Promise.resolve(),
      signal,
    }
    await skep('service create -d --no-resolve-image --name web --replicas 2 -e TOKEN=hunter2 x:1')
  })
  afterEach(async () => {
    rmSync(configDirectory, { recursive: true })
    await daemon[Symbol.asyncDispose]()
  })

  it('has the plan of the command that it shows', async () => {
    for (const action of [newImage, { kind: 'restart' } as const]) {
      const printed = await skep(`${commandOf(action, 'web').replace('skep ', '')} --plan`)
      assert.match(printed, new RegExp(`Plan ${(await plan(action)).Id}:`))
    }
  })

  it("pins the image's digest, keeps the variables, and sends credentials only on request", async () => {
    const auths = { 'registry.test': { auth: Buffer.from('me:letmein').toString('base64') } }
    writeFileSync(join(configDirectory, 'config.json'), JSON.stringify({ auths }))
    for (const sendsCredentials of [false, true]) {
      const action = { ...newImage, sendsCredentials }
      await apply(action, (await plan(action)).Id)
      const { image, env, registryAuth } = readSpec()?.task.container ?? {}
      assert.deepEqual([image, env], [`${newImage.image}@sha256:${'4'.repeat(64)}`, ['TOKEN=hunter2']])
      assert.equal(Boolean(registryAuth), sendsCredentials)
    }
  })

  it('changes nothing if the service has changed since the plan', async () => {
    const actions: ServiceAction[] = [{ kind: 'scale', replicas: '0' }, { kind: 'rollback' }, { kind: 'promote' }]
    await skep('service update -d --env-add TOKEN=second web')
    const plans = await Promise.all(actions.map(plan))
    await skep('service update -d --env-add TOKEN=third web')
    const spec = readSpec()
    for (const [index, action] of actions.entries())
      await assert.rejects(apply(action, plans[index]?.Id ?? ''), /has changed since the plan/)
    assert.deepEqual(readSpec(), spec)
  })

  it('refuses what the commands refuse', async () => {
    await assert.rejects(plan({ kind: 'scale', replicas: '-1' }), /invalid replicas value -1/)
    await assert.rejects(apply({ kind: 'rollback' }, (await plan({ kind: 'rollback' })).Id), /previous spec/)
    await skep('service update -d --reserve-cpu 0.1 --autoscale min=2,max=4,cpu=70% web')
    await assert.rejects(plan({ kind: 'scale', replicas: '3' }), /autoscale/)
  })

  it("names a changed variable in a plan and a diff, but not the variable's value", async () => {
    await skep('service update -d --env-add TOKEN=hunter3 web')
    const changes = await operations['service.changes'].run(context, 'web')
    assert.deepEqual(changes, [{ field: 'Variable TOKEN', before: '(hidden)', after: '(hidden)' }])
    const rollback = await plan({ kind: 'rollback' })
    assert.deepEqual(rollback.Changes[0]?.Differences, ['env TOKEN'])
    assert.doesNotMatch(JSON.stringify(rollback), /hunter/)
    assert.deepEqual(await operations['service.variables'].run(context, 'web'), [{ name: 'TOKEN', value: 'hunter3' }])
  })

  it('is refused by a read-only server', async () => {
    await using server = await startDashboardServer(daemon.host, { readOnly: true })
    const socket = await PageSocket.open(server)
    const action = { kind: 'restart' } as const
    const request = { id: 'web', action, planId: (await plan(action)).Id }
    const writes = ['service.plan', 'service.apply', 'stack.rollback', 'restore.start', 'restore.cancel']
    for (const [id, name] of writes.entries())
      assert.match(JSON.stringify(await socket.start(id, name, request)), /read-only/)
  })
})

describe("an action's command line", () => {
  it('is quoted for a shell', () => {
    const image = "x:1; it's $(here)"
    const command = commandOf({ kind: 'image', image, sendsCredentials: true }, 'web')
    assert.equal(command, "skep service update --image 'x:1; it'\\''s $(here)' --with-registry-auth web")
    assert.equal(splitWords(command)[4], image)
  })
})
