import { strict as assert } from 'node:assert'
import { backupPolicyOf } from '#manager/stack-copies/rules/policy.js'
import { applyChanges } from '#manager/changes/apply.js'
import { listRoutes } from '#manager/http/status.js'
import { sealOf, sealStack } from '#manager/stacks/rules/seal.js'
import { sealedSettings } from '#manager/stacks/rules/seal/labels.js'
import { unavailable } from '#base/errors.js'
import { matchesStack } from '#model/access/user.js'
import { withBridged } from '#model/networks/bridged.js'
import type { ServiceSpec } from '#model/service.js'
import { settings } from '#model/settings/settings.js'
import { emptyChangeRequest, type ChangeRequest } from '#model/stacks/change-plan.js'
import { stackLabel } from '#model/stacks/stack.js'
import { drillCopyNameOf } from '#model/stacks/stack-seal.js'
import { TestManager } from '../../../support/cluster/manager-loops.js'
import { network, networkSpec } from '../../../support/cluster/objects.js'
import { stackService, type ServiceParts } from '../../../support/data/copied-stack.js'

describe('the seal of a stack', () => {
  let manager: TestManager
  beforeEach(async () => {
    manager = await TestManager.lead(1)
    await manager.store.update((tx) => {
      tx.create('network', network('proxy', { spec: networkSpec('proxy') }))
      sealStack(tx, 'copy', { original: 'shop', isDrill: false })
    })
  })
  afterEach(() => manager[Symbol.asyncDispose]())

  const apply = (request: Partial<ChangeRequest>) => {
    const askNode = () => Promise.reject(unavailable('it has no session'))
    const deps = { ...manager.deps, askNode, images: { isComplete: false, holdersOf: () => [] } }
    return applyChanges(deps, { ...emptyChangeRequest(), ...request }, undefined, { kind: 'socket' })
  }
  const stored = () => manager.store.view().byName('service', 'copy_web') ?? assert.fail('there is no service')

  async function deploy(parts: ServiceParts = {}): Promise<{ spec: ServiceSpec; warnings: string }> {
    const networks = [networkSpec('copy_default', { driver: { name: 'macvlan', options: {} }, attachable: true })]
    const { errors, changes } = await apply({ stack: 'copy', networks, services: [stackService('web', parts, 'copy')] })
    assert.deepEqual(errors, [])
    return { spec: stored().spec, warnings: changes.flatMap(({ warnings }) => warnings).join('\n') }
  }

  it('has no bridge on the hosts, whatever its file says', async () => {
    const spec = networkSpec('copy_default')
    const { errors } = await apply({
      stack: 'copy',
      networks: [withBridged(spec, true)],
      services: [stackService('web', {}, 'copy')],
    })
    assert.deepEqual(
      [errors, manager.store.view().byName('network', 'copy_default')?.spec.labels],
      [[], { [stackLabel]: 'copy' }],
    )
  })

  it('has a decision for every setting', () => {
    assert.deepEqual(Object.keys(sealedSettings).sort(), settings.map(({ label }) => label).sort())
  })

  const ways: Record<string, ServiceParts> = {
    'new images of its tag': { labels: { 'skep.follow': 'deploy' } },
    'labels for other programs': { container: { Labels: { 'traefik.enable': 'true' } } },
    'the log driver gelf': { task: { LogDriver: { Name: 'gelf' } } },
    'the network proxy': { task: { Networks: [{ Target: 'copy_default', Aliases: ['web'] }, { Target: 'proxy' }] } },
    "the host's /srv/app": {
      container: { Mounts: [{ Type: 'bind', Source: '/srv/app', Target: '/a', ReadOnly: true }] },
    },
    'the capability NET_ADMIN': { container: { CapabilityAdd: ['NET_ADMIN'] } },
    privileges: { container: { Skep: { Privileged: true } } },
    'shared namespaces': { container: { Skep: { PidMode: 'host' } } },
    devices: { container: { Skep: { DeviceCgroupRules: ['a *:* rwm'] } } },
  }
  for (const [what, parts] of Object.entries(ways))
    it(`takes ${what} out of an admin's later deployment, and says so`, async () => {
      const plain = await deploy()
      const { spec, warnings } = await deploy(parts)
      assert.deepEqual(spec, plain.spec)
      assert.equal(warnings, `service copy_web runs without ${what}, because copy is a sealed copy`)
    })

  it('keeps routes and ports only as targets for its own tasks, through edits, until the file drops them', async () => {
    const plain = await deploy()
    const { spec, warnings } = await deploy({
      labels: { 'skep.http': 'shop.example.com/api=80 strip-prefix hsts, old.example.com=80 redirect-to=example.com' },
      service: {
        EndpointSpec: {
          Ports: [
            { TargetPort: 80, PublishedPort: 8080 },
            { TargetPort: 53, Protocol: 'udp' },
          ],
        },
      },
    })
    const targets = { 'skep.sealed.http': 'shop.example.com/api=80 strip-prefix', 'skep.sealed.ports': '8080:80' }
    assert.deepEqual([spec.labels, spec.task], [{ ...plain.spec.labels, ...targets }, plain.spec.task])
    assert.deepEqual([spec.endpoint?.ports, listRoutes(manager.store.view())], [[], []])
    assert.equal(warnings, 'service copy_web runs without routes, published ports, because copy is a sealed copy')

    await apply({ services: [{ ...spec, labels: { ...spec.labels, 'skep.http': 'b.example.com=81' } }] })
    assert.deepEqual(stored().spec.labels, {
      ...spec.labels,
      'skep.sealed.http': 'shop.example.com/api=80 strip-prefix, b.example.com=81',
    })
    assert.deepEqual((await deploy()).spec.labels, plain.spec.labels)
  })

  it('puts a service without networks on an internal overlay network, without its ports', async () => {
    const { spec } = await deploy({
      task: { Networks: [] },
      service: { EndpointSpec: { Ports: [{ TargetPort: 80 }] } },
    })
    const own = manager.store.view().get('network', spec.task.networks[0]?.target ?? '')?.spec
    assert.deepEqual(
      [own?.driver.name, own?.internal, own?.attachable, spec.endpoint?.ports],
      ['overlay', true, false, []],
    )
  })

  it("replaces the original's and remote volumes, has nodes check their owner, and makes no backups", async () => {
    const VolumeOptions = {
      Labels: { 'skep.copies': '2' },
      DriverConfig: { Options: { type: 'nfs', device: ':/data' } },
    }
    const { spec } = await deploy({ container: { Mounts: [{ Source: 'shop_data', Target: '/data', VolumeOptions }] } })
    const { source, volume } = spec.task.container?.mounts[0] ?? assert.fail()
    assert.deepEqual([source, volume?.driver, Object.values(volume?.labels ?? {})], ['copy_data', undefined, ['copy']])
    assert.deepEqual(stored().confinement?.exemptVolumes, [])
    assert.equal(backupPolicyOf(manager.store.view(), 'copy').offBy, 'seal')
  })

  it('does not inherit x-failover', async () => {
    const { spec, warnings } = await deploy({ labels: { 'skep.failover': 'auto' } })
    assert.equal(spec.labels['skep.failover'], undefined)
    assert.doesNotMatch(warnings, /runs without/)
  })

  it("keeps the restored volumes of a cluster when the original's file is deployed", async () => {
    const mounting = (Source: string): ServiceParts => ({ container: { Mounts: [{ Source, Target: '/data' }] } })
    await deploy(mounting('copy_web-{{.Task.Slot}}'))
    await manager.pass(3_000, 500)
    const { spec, warnings } = await deploy(mounting('{{.Service.Name}}-{{.Task.Slot}}'))
    assert.deepEqual([spec.task.container?.mounts[0]?.source, warnings], ['{{.Service.Name}}-{{.Task.Slot}}', ''])
  })

  it('never runs a scheduled job', async () => {
    await deploy({ labels: { 'skep.schedule': '* * * * *' }, service: { Mode: { ReplicatedJob: {} } } })
    await manager.pass(180_000, 30_000)
    assert.deepEqual(manager.tasks(stored().id), [])
  })

  it('lets no service leave the stack, and no other join its network', async () => {
    const { spec } = await deploy()
    assert.match((await apply({ services: [{ ...spec, labels: {} }] })).errors.join(), /cannot join or leave/)
    const other = stackService('mail', { task: { Networks: [{ Target: 'copy_default' }] } })
    assert.match((await apply({ services: [other] })).errors.join(), /cannot join a network of a sealed copy/)
  })

  it('ends when the stack is removed', async () => {
    await deploy()
    await apply({ stack: 'copy', prune: true })
    assert.equal(sealOf(manager.store.view(), 'copy'), undefined)
  })

  it("keeps deployments and the patterns of deployers away from a drill's copy", async () => {
    const stack = drillCopyNameOf(manager.ids.objectId())
    await manager.store.update((tx) => sealStack(tx, stack, { original: 'shop', isDrill: true }))
    assert.match((await apply({ stack, services: [stackService('web', {}, stack)] })).errors.join(), /tests a backup/)
    assert.equal(matchesStack('skep-*', stack), false)
  })

  it("gives no new stack the name of a drill's copy, whose data no node would keep", async () => {
    const stack = 'skep-backup-test-postgres'
    assert.match((await apply({ stack, services: [stackService('web', {}, stack)] })).errors.join(), /is reserved/)
  })
})
