import { strict as assert } from 'node:assert'
import { clusterScope } from '#agent/network/tables/cluster-scope.js'
import { ClusterTables, type TableRow } from '#agent/network/tables/cluster-tables.js'
import { Attachments } from '#manager/dispatcher/attachments.js'
import { endpointsOf, servicesOf } from '#manager/dispatcher/network-rows.js'
import type { ServiceSpec } from '#model/service.js'
import type { ChangeRequest } from '#model/stacks/change-plan.js'
import { containerNameLabel } from '#model/stacks/container-name.js'
import { containerSpec, networkSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { request, startShop } from './fixture.js'

const admin = { kind: 'socket' } as const

/** The service `web` of a file. Docker's client sends no label. */
function copyOf(stack: string, name = 'shop-web', { isLabelled = true } = {}): Partial<ChangeRequest> {
  const networks = [{ target: 'proxy', aliases: [...new Set([name, 'web'])], driverOptions: {}, addresses: [] }]
  const task = taskSpec({ container: containerSpec({ image: 'web:1' }), networks })
  const labels: ServiceSpec['labels'] = isLabelled ? { [containerNameLabel]: name } : {}
  return { stack, services: [serviceSpec(`${stack}_web`, { task, labels })] }
}

async function start() {
  const shop = await startShop()
  await shop.control.createNetwork({ ...networkSpec('proxy'), attachable: true }, admin)
  await shop.manager.quiet()
  const find = (stack: string) => shop.store.view().byName('service', `${stack}_web`) ?? assert.fail(`no ${stack}`)
  return {
    ...shop,
    find,
    aliases: (stack: string) => find(stack).spec.task.networks[0]?.aliases.join(),
    taskIds: () => ['shop', 'staging'].flatMap((stack) => shop.manager.running(find(stack).id).map(({ id }) => id)),
  }
}

const warningsOf = ({ changes }: { changes: { warnings: string[] }[] }): string =>
  changes.flatMap(({ warnings }) => warnings).join('\n')

describe('two copies of a file on a shared network', function () {
  this.timeout(60_000)

  it('leave a container name with its first holder, and deploy again without a restart', async () => {
    await using shop = await start()
    assert.equal(warningsOf(await shop.deploy(copyOf('shop'))), '')
    const plan = warningsOf(await shop.control.plan(request(copyOf('staging')), admin))
    assert.match(plan, /staging_web does not get the name shop-web on network proxy, because service shop_web has it/)
    assert.match(plan, /staging_web and service shop_web both have the name web on network proxy/)
    await shop.deploy(copyOf('staging'))
    const tasks = shop.taskIds()
    for (const stack of ['staging', 'shop']) {
      const result = await shop.deploy(copyOf(stack))
      assert.deepEqual([result.changes[0]?.action, warningsOf(result)], ['unchanged', ''])
    }
    assert.deepEqual([shop.aliases('shop'), shop.aliases('staging'), shop.taskIds()], ['shop-web,web', 'web', tasks])
  })

  it('give the name once if they are deployed at once, also if it is the key of the service', async () => {
    await using shop = await start()
    await Promise.all(
      ['shop', 'staging'].map((one) => shop.control.apply(request(copyOf(one, 'web')), undefined, admin)),
    )
    assert.deepEqual(['shop', 'staging'].map(shop.aliases).sort(), ['', 'web'])
  })

  it('each reach their own service by that name, and by its key', async () => {
    await using shop = await start()
    for (const stack of ['shop', 'staging']) await shop.deploy(copyOf(stack))
    const network = shop.store.view().byName('network', 'proxy') ?? assert.fail('no network')
    const services = ['shop', 'staging'].flatMap((stack) => servicesOf(shop.find(stack)))
    const endpoints = services
      .flatMap(({ serviceId }) => shop.manager.running(serviceId))
      .flatMap((task) => endpointsOf(task, ''))
    const tables = new ClusterTables()
    tables.apply('complete', [
      { action: 'update', network },
      ...services.map((service): TableRow => ({ action: 'update', service })),
      ...endpoints.map((endpoint): TableRow => ({ action: 'update', endpoint })),
    ])
    const table = tables.networks.get(network.id) ?? assert.fail('no table')
    const askers = [...endpoints.map(({ addresses }) => addresses[0]), 'a container']
    const [ofShop, ofStaging] = services.map(({ virtualIp }) => [virtualIp])
    assert.deepEqual(
      askers.map((asker) => clusterScope(table, asker).lookup('shop-web')?.addresses),
      [ofShop, ofStaging, ofShop],
    )
    assert.deepEqual(
      askers.map((asker) => clusterScope(table, asker).lookup('web')?.addresses),
      [ofShop, ofStaging, [ofShop, ofStaging].flat()],
    )
  })

  it('do not take the name back by a rollback', async () => {
    await using shop = await start()
    await shop.deploy(copyOf('shop', 'shop-web', { isLabelled: false }))
    await shop.deploy(copyOf('shop', 'store'))
    await shop.deploy(copyOf('staging'))
    assert.match(warningsOf(await shop.rollBack()), /shop_web does not get the name shop-web/)
    assert.deepEqual(['shop', 'staging'].map(shop.aliases), ['web', 'shop-web,web'])
  })

  it('both keep a name that they have, with their tasks and a warning', async () => {
    await using shop = await start()
    for (const stack of ['shop', 'staging']) await shop.deploy(copyOf(stack, 'shop-web', { isLabelled: false }))
    const tasks = shop.taskIds()
    const result = await shop.deploy(copyOf('staging'))
    assert.match(warningsOf(result), /staging_web and service shop_web both have the name shop-web/)
    assert.deepEqual(
      [shop.find('staging').spec.labels[containerNameLabel], shop.aliases('staging'), shop.taskIds()],
      ['shop-web', 'shop-web,web', tasks],
    )
  })

  it("leave a project's container its name, unless the stack takes its place", async () => {
    await using shop = await start()
    const nodeId = shop.store.view().list('node')[0]?.id ?? assert.fail('no node')
    const { store, clock, ids } = shop.manager
    const container = {
      network: 'proxy',
      containerId: 'c'.repeat(64),
      containerName: 'shop-web',
      aliases: [],
      addresses: [],
    }
    void new Attachments({ store, clock, ids })
      .attach(nodeId, container, new AbortController().signal)
      .catch(() => undefined)
    await shop.manager.quiet()
    const plan = async (more: Partial<ChangeRequest>) =>
      warningsOf(await shop.control.plan(request({ ...copyOf('shop'), ...more }), admin))
    assert.match(await plan({}), /because a container outside the stack has it/)
    assert.equal(await plan({ firstTasks: [{ service: 'shop_web', slot: 1, nodeId, isComplete: false }] }), '')
  })
})
