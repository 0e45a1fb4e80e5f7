import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { decodeNetworkSpec } from '#api/networks/encode.js'
import { withFeatureChecks } from '#manager/control/features.js'
import type { Control } from '#model/control.js'
import { httpConfig } from '#model/http/http-settings.js'
import type { NodeRole } from '#model/node.js'
import { testNode } from '#test/support/cluster/manager-loops.js'
import { cluster, containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { controlFixture, refused } from './control/fixture.js'

const withFeature = serviceSpec('db', { labels: { 'skep.volume-policy': 'stay' } })

/** A swarm with the nodes `n1`, `n2`, ... */
async function swarmOf(...nodes: [role: NodeRole, release: string][]) {
  const fixture = controlFixture()
  await fixture.store.update((tx) => {
    tx.create('cluster', cluster())
    for (const [at, [role, engineVersion]] of nodes.entries()) {
      const made = testNode(`n${at + 1}`)
      const description = { ...must(made.description, 'it is described'), engineVersion }
      tx.create('node', { ...made, description, spec: { ...made.spec, role } })
    }
  })
  const upgrade = (id: string): Promise<void> =>
    fixture.store.update((tx) => {
      const node = must(tx.get('node', id), 'the node exists')
      tx.update('node', { ...node, description: { ...must(node.description, 'described'), engineVersion: '0.2.0' } })
    })
  const promote = async (id: string): Promise<unknown> => {
    const { meta, spec } = await fixture.control.getNode(id)
    return fixture.control.updateNode(id, meta.version, { ...spec, role: 'manager' })
  }
  return { ...fixture, upgrade, promote }
}

describe('a swarm with nodes of several releases', () => {
  it('refuses a new feature until all managers have it, and names those that lack it', async () => {
    const { control, upgrade } = await swarmOf(
      ['manager', '0.2.0'],
      ['manager', '0.1.0'],
      ['manager', '0.1.0'],
      ['worker', '0.1.0'],
    )
    const message = '--volume-policy stay needs skep 0.2.0 on all managers: first upgrade n2 (0.1.0), n3 (0.1.0)'
    await refused('conflict', message, control.createService(withFeature))
    const { id, meta } = await control.createService(serviceSpec('db'))
    await upgrade('n2')
    await refused(
      'conflict',
      /first upgrade n3 \(0.1.0\)$/,
      control.updateService(id, meta.version, withFeature, false),
    )
    await upgrade('n3')
    await control.updateService(id, meta.version, withFeature, false)
  })

  it('holds for --stop-on-disconnect and --dns-starting-tasks, whose labels are checked', async () => {
    const { control, upgrade } = await swarmOf(['manager', '0.2.0'], ['manager', '0.1.0'])
    const stopAfter = (text: string) =>
      control.createService(
        serviceSpec('a', {
          task: taskSpec({ container: containerSpec({ labels: { 'skep.stop-on-disconnect': text } }) }),
        }),
      )
    const labelled = (label: string, value: string) =>
      control.createService(serviceSpec('b', { labels: { [label]: value } }))
    await refused('conflict', /^--stop-on-disconnect needs skep 0.2.0/, stopAfter('30s'))
    await refused('conflict', /^--dns-starting-tasks needs skep 0.2.0/, labelled('skep.dns.starting-tasks', 'true'))
    await upgrade('n2')
    for (const text of ['30', '-1s', '', '999h'])
      await refused('invalid', /use a duration such as 30s/, stopAfter(text))
    await refused('invalid', /is a label of containers, not of services/, labelled('skep.stop-on-disconnect', '30s'))
    await refused('invalid', /use true or false/, labelled('skep.dns.starting-tasks', 'please'))
    await stopAfter('30s')
    await labelled('skep.dns.starting-tasks', 'true')
  })

  it('takes log options without a driver once all managers know them', async () => {
    const { control, upgrade } = await swarmOf(['manager', '0.2.0'], ['manager', '0.1.0'])
    const spec = serviceSpec('a', { task: taskSpec({ logDriver: { name: '', options: { 'max-size': '1m' } } }) })
    await refused('conflict', /^--log-opt without --log-driver needs skep 0.2.0/, control.createService(spec))
    await upgrade('n2')
    assert.deepEqual((await control.createService(spec)).spec.task.logDriver, spec.task.logDriver)
  })

  it('refuses the feature before an older leader can accept and ignore it', async () => {
    const { control, store } = await swarmOf(['manager', '0.2.0'], ['manager', '0.1.0'])
    const oldLeader = { ...control, createService: () => assert.fail('the leader was asked') }
    await refused('conflict', 'first upgrade n2', withFeatureChecks(oldLeader, store).createService(withFeature))
  })

  it('holds for HTTP routes and their settings', async () => {
    const { control, store, upgrade } = await swarmOf(['manager', '0.2.0'], ['manager', '0.1.0'])
    const routed = serviceSpec('web', { labels: { 'skep.http': 'a.test=80' } })
    await refused('conflict', 'an HTTP route needs skep 0.2.0', control.createService(routed))
    const { meta, spec } = await control.getCluster()
    const rotate = { workerToken: false, managerToken: false, managerUnlockKey: false }
    const configure = (leader: Control) =>
      leader.updateCluster(meta.version, { ...spec, http: httpConfig.zero() }, rotate)
    const oldLeader = { ...control, updateCluster: () => assert.fail('the leader was asked') }
    for (const leader of [control, withFeatureChecks(oldLeader, store)])
      await refused('conflict', 'first upgrade n2', configure(leader))
    await upgrade('n2')
    assert.equal((await configure(control)).managerReleaseMin, '0.2.0')
  })

  it('refuses a subnet that only names a size while an older manager would take it literally', async () => {
    const { control, store, upgrade } = await swarmOf(['manager', '0.2.0'], ['manager', '0.1.0'])
    const spec = decodeNetworkSpec({ Name: 'sized', IPAM: { Config: [{ Subnet: '0.0.0.0/24' }] } })
    await refused('conflict', 'first upgrade n2', withFeatureChecks(control, store).createNetwork(spec))
    await upgrade('n2')
    await withFeatureChecks(control, store).createNetwork(spec)
    await withFeatureChecks(control, store).createNetwork({ ...spec, name: 'another' })
  })

  it('promotes an older node only while the swarm uses nothing that it lacks', async () => {
    const { control, promote, upgrade } = await swarmOf(['manager', '0.2.0'], ['worker', '0.1.0'], ['worker', '0.1.0'])
    await promote('n2')
    await refused('conflict', 'first upgrade n2', control.createService(withFeature))
    await upgrade('n2')
    await control.createService(withFeature)
    await refused('conflict', 'node n3 runs skep 0.1.0 and cannot be a manager', promote('n3'))
    await upgrade('n3')
    await promote('n3')
  })
})
