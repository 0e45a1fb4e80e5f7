import { strict as assert } from 'node:assert'
import { Client } from '#client/client.js'
import { EngineApi } from '#client/engine.js'
import type { Network } from '#model/network.js'
import { attachabilityOf } from '#model/networks/attachable.js'
import { isBridged } from '#model/networks/bridged.js'
import { TaskState } from '#model/task-state.js'
import { startManagerDaemon, type ManagerDaemon } from '#test/support/api/manager-daemon.js'
import { runLine } from './support/run-line.js'

describe('a network whose settings change', function () {
  this.timeout(30_000)
  let daemon: ManagerDaemon
  beforeEach(async () => {
    daemon = await startManagerDaemon(1)
  })
  afterEach(() => daemon[Symbol.asyncDispose]())

  const view = () => daemon.manager.store.view()
  const network = (): Network => view().byName('network', 'shop_n') ?? assert.fail('no network')
  const running = () =>
    view()
      .list('task')
      .filter(({ status }) => status.state === TaskState.running)
  /** Each task that runs, with its image and whether it is on the present network. */
  const listTasks = (): string[] =>
    running()
      .map(({ serviceAnnotations, spec, networks }) => {
        const isOnIt = networks.some((one) => one.network.id === network().id)
        return `${serviceAnnotations.name} ${spec.container?.image} ${isOnIt}`
      })
      .sort()
  const web = 'web: {image: "x:1", networks: [n], deploy: {replicas: 2}}'
  const db = 'db: {image: "x:1", networks: [n], restart: "no"}'
  const all = ['shop_db x:1 true', 'shop_web x:1 true', 'shop_web x:1 true']

  async function run(line: string, stdin = '', code = 0): Promise<string> {
    const outcome = await runLine(line, { host: daemon.host, stdin })
    assert.equal(outcome.code, code, outcome.stdout + outcome.stderr)
    await daemon.manager.pass(30_000, 1_000)
    return outcome.stdout + outcome.stderr
  }
  const deploy = (settings: string, { services = `${web}, ${db}`, flags = '', code = 0 } = {}): Promise<string> =>
    run(
      `stack deploy --resolve-image never ${flags} -c - shop`,
      `{services: {${services}}, networks: {n: {${settings}}}}`,
      code,
    )
  const subnet = (text: string): string => `ipam: {config: [{subnet: ${text}}]}`

  for (const [settings, shown] of [
    ['internal: true', 'internal: true'],
    ['driver_opts: {com.docker.network.driver.mtu: 1400}', 'com.docker.network.driver.mtu: 1400'],
    [subnet('10.6.0.0/24'), 'subnet 10.6.0.0/24'],
  ] as const)
    it(`is replaced for ${shown}, with all of its tasks`, async () => {
      await deploy('')
      const { id } = network()
      const plan = await deploy(settings, { flags: '--plan', code: 2 })
      assert.ok(plan.includes(`network n: ${shown}, replaced\n`), plan)
      assert.match(plan, /^web: networks \(restarts 2 tasks, all at once\)$/m)
      await deploy(settings)
      assert.equal(view().get('network', id), undefined)
      assert.deepEqual(listTasks(), all)
      assert.equal(view().get('stack', 'shop')?.revisions.at(-1)?.outcome, 'completed')
      await deploy(settings, { flags: '--plan' })
    })

  it('is encrypted by default, which the option does not change, and gets encryption in place', async () => {
    await deploy('')
    await deploy('driver_opts: {encrypted: ""}', { flags: '--plan' })
    await run('stack rm shop')
    await deploy('driver_opts: {encrypted: "false"}')
    assert.match(await deploy('', { flags: '--plan', code: 2 }), /^network n: encrypted: true\n(?![^]*restarts)/)
  })

  it('passes its subnet on, with a fixed address', async () => {
    const services = `${web}, db: {image: "x:1", networks: {n: {ipv4_address: 10.5.0.9}}}`
    await deploy(subnet('10.5.0.0/24'), { services })
    const settings = `internal: true, ${subnet('10.5.0.0/24')}`
    assert.doesNotMatch(await deploy(settings, { services, flags: '--plan', code: 2 }), /cannot start/)
    await deploy(settings, { services })
    assert.deepEqual([network().spec.internal, listTasks()], [true, all])
    const refusal = await deploy(subnet('10.6.0.0/24'), { services: web, code: 1 })
    assert.match(refusal, /service shop_db: address 10.5.0.9 is not in the subnets/)
  })

  it('stays for a new fixed address, and for a file that no longer names its subnet', async () => {
    await deploy(subnet('10.5.0.0/24'))
    const { id } = network()
    const services = `${web}, db: {image: "x:1", networks: {n: {ipv4_address: 10.5.0.99}}}`
    await deploy(subnet('10.5.0.0/24'), { services })
    await deploy('')
    assert.equal(network().id, id)
  })

  it('takes along a service that the file lacks, and the version for the rollback of a service', async () => {
    await deploy('')
    await deploy('internal: true', { services: web.replace('x:1', 'x:2') })
    assert.deepEqual(listTasks(), ['shop_db x:1 true', 'shop_web x:2 true', 'shop_web x:2 true'])
    await run('service rollback -d shop_web')
    assert.deepEqual(listTasks(), all)
  })

  it('becomes attachable without a restart, also while others use it', async () => {
    await deploy('')
    await run('service create -d --no-resolve-image --name other --network shop_n x:1')
    const before = running().map(({ id }) => id)
    assert.match(await deploy('attachable: true', { flags: '--plan', code: 2 }), /^network n: attachable: true\nPlan/)
    await deploy('attachable: true')
    assert.deepEqual([network().spec.attachable, running().map(({ id }) => id)], [true, before])
    await run('stack rollback shop')
    assert.equal(network().spec.attachable, false)
  })

  it('closes for containers without a restart, and stays closed in a rollback', async () => {
    await deploy('')
    const before = running().map(({ id }) => id)
    assert.match(await deploy('attachable: false', { flags: '--plan', code: 2 }), /^network n: attachable: false\nPlan/)
    await deploy('attachable: false')
    assert.match(await run('stack rollback shop'), /network shop_n does not go back to "attachable: default"/)
    assert.deepEqual([attachabilityOf(network().spec), running().map(({ id }) => id)], [false, before])
    await deploy('')
    assert.equal(attachabilityOf(network().spec), 'default')
  })

  describe('with a fixed subnet', () => {
    const fixed = subnet('172.19.199.0/24')
    async function withDefaults(settings: string, flags = '--yes', code = 0): Promise<string> {
      if (!view().get('stack', 'shop')) {
        const changes = { Stack: 'shop', Defaults: true, Networks: [{ Name: 'shop_default', Driver: 'overlay' }] }
        await new EngineApi(new Client({ host: daemon.host })).plans.apply(changes)
      }
      return deploy(settings, { services: web, flags, code })
    }

    for (const [settings, isWanted] of [
      [`driver: bridge, ${fixed}`, true],
      [fixed, true],
      [`driver: overlay, ${fixed}`, false],
      [subnet('0.0.0.0/22'), false],
      ['driver: bridge', false],
    ] as const)
      it(`${isWanted ? 'has a' : 'has no'} bridge on the hosts for "${settings}"`, async () => {
        await withDefaults(settings)
        assert.equal(isBridged(network().spec), isWanted)
      })

    it('has no bridge under "stack deploy"', async () => {
      await deploy(fixed)
      assert.equal(isBridged(network().spec), false)
    })

    it('gains its bridge without a restart, and keeps it in a rollback and for a file without the subnet', async () => {
      await withDefaults(`driver: overlay, ${fixed}`)
      const before = running().map(({ id }) => id)
      assert.match(await withDefaults(fixed, '--plan', 2), /^network n: driver: bridge$/m)
      await withDefaults(fixed)
      assert.doesNotMatch(await run('stack rollback shop'), /does not go back/)
      await withDefaults('')
      assert.deepEqual([isBridged(network().spec), running().map(({ id }) => id)], [true, before])
    })

    it('is replaced to lose its bridge, and does not get it back in a rollback', async () => {
      await withDefaults(fixed)
      const overlay = `driver: overlay, ${fixed}`
      assert.match(await withDefaults(overlay, '--plan', 2), /^network n: driver: overlay, replaced$/m)
      await withDefaults(overlay)
      assert.match(await run('stack rollback shop'), /network shop_n does not go back to "driver: bridge"/)
      assert.equal(isBridged(network().spec), false)
    })
  })

  it('is refused while a service outside the stack uses it, or a job runs on it', async () => {
    await deploy('')
    await run('service create -d --no-resolve-image --name other --network shop_n x:1')
    const refusal = await deploy('internal: true', { code: 1 })
    assert.match(
      refusal,
      /network shop_n: its settings cannot change \(internal: true\), because it is used outside the stack, by other/,
    )
    await run('service update -d --network-rm shop_n other')
    const services = `${web}, job: {image: "x:1", networks: [n], deploy: {mode: replicated-job}}`
    await deploy('', { services })
    assert.match(await deploy('internal: true', { code: 1 }), /would interrupt shop_job/)
    await run('service rm shop_job')
    await deploy('internal: true')
    assert.equal(network().spec.internal, true)
  })

  it('needs consent before it is no longer internal or encrypted', async () => {
    await deploy('internal: true')
    assert.match(
      await deploy('driver_opts: {encrypted: "false"}', { flags: '--yes', code: 1 }),
      /no longer internal[^]*no longer encrypted/,
    )
    assert.equal(network().spec.internal, true)
  })

  it('stays as it is if the new one is refused', async () => {
    await deploy('')
    await run('network create --driver overlay --subnet 10.6.0.0/24 taken')
    const plan = await deploy(subnet('10.6.0.0/24'), { flags: '--plan', code: 1 })
    assert.deepEqual([plan.match(/^error: /gm)?.length, listTasks()], [1, all])
  })

  it('goes back with its stack, but does not open again', async () => {
    await deploy('')
    await deploy(`internal: true, ${subnet('10.6.0.0/24')}`)
    assert.match(await run('stack rollback shop'), /network shop_n does not go back to "internal: false"/)
    assert.deepEqual([network().spec.internal, network().spec.ipam, listTasks()], [true, undefined, all])
  })

  it('stays closed in the rollback of the deployment that it has broken, until a file opens it', async () => {
    daemon.manager.agent.behave = ({ networks }) => (networks.some((one) => one.network.spec.internal) ? 'fail' : 'run')
    await deploy('')
    await deploy('internal: true')
    assert.match(await run('stack rollback --detach shop'), /shop_n does not go back to "internal: false"/)
    assert.equal(network().spec.internal, true)
    const [, id] = /--if-plan (\w+)/.exec(await deploy('', { flags: '--plan', code: 2 })) ?? []
    await deploy('', { flags: `--if-plan ${id}` })
    assert.deepEqual([network().spec.internal, listTasks()], [false, all])
  })

  it('holds up no rollback while others use it', async () => {
    await deploy('')
    await deploy(subnet('10.6.0.0/24'), { services: `${web.replace('x:1', 'x:2')}, ${db}` })
    await run('service create -d --no-resolve-image --name other --network shop_n x:1')
    assert.match(await run('stack rollback shop'), /the settings of network shop_n cannot change \(no subnet\)/)
    assert.deepEqual(listTasks(), ['other x:1 true', ...all])
  })
})
