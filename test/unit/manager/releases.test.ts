import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { withFeatureChecks } from '#manager/control/features.js'
import type { Node, NodeRole } from '#model/node.js'
import { currentRelease, oldestRelease } from '#model/release.js'
import { findSetting } from '#model/settings/settings.js'
import { recordOldestRelease } from '#manager/store/releases.js'
import { TestManager, testNode } from '#test/support/cluster/manager-loops.js'
import { cluster, containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { controlFixture, refused } from './control/fixture.js'

const withFeature = serviceSpec('db', { labels: { 'skep.volume-policy': 'stay' } })

function withRelease(node: Node, engineVersion: string): Node {
  return { ...node, description: { ...must(node.description, 'it is described'), engineVersion } }
}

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
      tx.update('node', {
        ...node,
        description: { ...must(node.description, 'described'), engineVersion: currentRelease },
      })
    })
  const promote = async (id: string): Promise<unknown> => {
    const { meta, spec } = await fixture.control.getNode(id)
    return fixture.control.updateNode(id, meta.version, { ...spec, role: 'manager' })
  }
  return { ...fixture, upgrade, promote }
}

describe('a swarm with nodes of several releases', () => {
  // These settings stand for features of the current release.
  const settings = ['skep.volume-policy', 'skep.stop-on-disconnect', 'skep.dns.starting-tasks'].map((label) =>
    must(findSetting(label), 'it is declared'),
  )
  const releases = settings.map(({ since }) => since)
  before(() => settings.forEach((setting) => (setting.since = currentRelease)))
  after(() => settings.forEach((setting, at) => Object.assign(setting, { since: releases[at] })))

  it('gives a task with a new feature for agents only to nodes that have it', async () => {
    await using manager = await TestManager.lead(1)
    const setRelease = (engineVersion: string): Promise<void> =>
      manager.setNode('n1', (node) => withRelease(node, engineVersion))
    await setRelease(oldestRelease)
    await manager.create('db', { labels: { 'skep.dns.starting-tasks': 'true' } })
    assert.match(manager.tasks('db')[0]?.status.err ?? '', /does not know --dns-starting-tasks: upgrade n1\)/)
    await setRelease(currentRelease)
    await manager.pass(1_000)
    assert.equal(manager.running('db').length, 1)
    await setRelease(oldestRelease)
    await manager.pass(10_000, 1_000)
    assert.deepEqual(manager.running('db'), [])
    assert.ok(manager.tasks('db').some(({ status }) => /upgrade n1/.test(status.err ?? '')))
  })

  it('names only the older nodes that the task could use', async () => {
    await using manager = await TestManager.lead(2)
    for (const id of ['n1', 'n2']) await manager.setNode(id, (node) => withRelease(node, oldestRelease))
    const placement = { constraints: ['node.hostname==n2'], preferences: [], platforms: [], maxReplicas: 0 }
    await manager.create('db', { labels: { 'skep.dns.starting-tasks': 'true' }, task: taskSpec({ placement }) })
    assert.match(manager.tasks('db')[0]?.status.err ?? '', /: upgrade n2[;)]/)
  })

  it('refuses a feature for agents while it would stop a task that cannot leave an older node', async () => {
    await using manager = await TestManager.lead(2)
    const { store, raft, clock, ids } = manager
    const { control } = controlFixture({ store, cluster: raft, clock, ids })
    await manager.setNode('n2', (node) =>
      withRelease({ ...node, spec: { ...node.spec, role: 'worker' } }, oldestRelease),
    )
    await manager.create('agent', { mode: { kind: 'global' } })
    await manager.create('web', { mode: { kind: 'replicated', replicas: 2 } })
    const addFeature = (name: string): Promise<unknown> => {
      const { meta, spec } = manager.service(name)
      return control.updateService(
        name,
        meta.version,
        { ...spec, labels: { 'skep.dns.starting-tasks': 'true' } },
        false,
      )
    }
    await refused('conflict', /needs skep 0.6.0 on the nodes of its tasks: first upgrade n2$/, addFeature('agent'))
    await addFeature('web')
    await manager.setNode('n2', (node) => withRelease(node, currentRelease))
    await addFeature('agent')
  })

  it('needs no upgrade of an outdated manager for features of the oldest release, and never promotes its like', async () => {
    const { control, promote } = await swarmOf(['manager', currentRelease], ['manager', '0.1.0'], ['worker', '0.4.0'])
    await control.createService(serviceSpec('web', { labels: { 'skep.http': 'a.test=80' } }))
    await refused('conflict', 'node n3 runs skep 0.4.0, but this swarm needs 0.5.0 or later', promote('n3'))
  })

  it('records the oldest release for its managers, and never lowers the record', async () => {
    const { control, store } = await swarmOf(['manager', currentRelease])
    await store.update(recordOldestRelease)
    assert.equal((await control.getCluster()).managerReleaseMin, oldestRelease)
    await control.createService(withFeature)
    await store.update(recordOldestRelease)
    assert.equal((await control.getCluster()).managerReleaseMin, currentRelease)
    await control.createService(serviceSpec('web', { labels: { 'skep.dns.starting-tasks': 'true' } }))
    assert.equal((await control.getCluster()).managerReleaseFeature, '--volume-policy stay')
  })

  it('refuses a new feature until all managers have it, and names those that lack it', async () => {
    const { control, upgrade } = await swarmOf(
      ['manager', currentRelease],
      ['manager', oldestRelease],
      ['manager', oldestRelease],
      ['worker', oldestRelease],
    )
    const message = '--volume-policy stay needs skep 0.6.0 on all managers: first upgrade n2 (0.5.0), n3 (0.5.0)'
    await refused('conflict', message, control.createService(withFeature))
    const { id, meta } = await control.createService(serviceSpec('db'))
    await upgrade('n2')
    await refused(
      'conflict',
      /first upgrade n3 \(0.5.0\)$/,
      control.updateService(id, meta.version, withFeature, false),
    )
    await upgrade('n3')
    await control.updateService(id, meta.version, withFeature, false)
  })

  it('holds for --stop-on-disconnect and --dns-starting-tasks, whose labels are checked', async () => {
    const { control, upgrade } = await swarmOf(['manager', currentRelease], ['manager', oldestRelease])
    const stopAfter = (text: string) =>
      control.createService(
        serviceSpec('a', {
          task: taskSpec({ container: containerSpec({ labels: { 'skep.stop-on-disconnect': text } }) }),
        }),
      )
    const labelled = (label: string, value: string) =>
      control.createService(serviceSpec('b', { labels: { [label]: value } }))
    await refused('conflict', /^--stop-on-disconnect needs skep 0.6.0/, stopAfter('30s'))
    await refused('conflict', /^--dns-starting-tasks needs skep 0.6.0/, labelled('skep.dns.starting-tasks', 'true'))
    await upgrade('n2')
    for (const text of ['30', '-1s', '', '999h'])
      await refused('invalid', /use a duration such as 30s/, stopAfter(text))
    await refused('invalid', /is a label of containers, not of services/, labelled('skep.stop-on-disconnect', '30s'))
    await refused('invalid', /use true or false/, labelled('skep.dns.starting-tasks', 'please'))
    await stopAfter('30s')
    await labelled('skep.dns.starting-tasks', 'true')
  })

  it('refuses the feature before an older leader can accept and ignore it', async () => {
    const { control, store } = await swarmOf(['manager', currentRelease], ['manager', oldestRelease])
    const oldLeader = { ...control, createService: () => assert.fail('the leader was asked') }
    await refused('conflict', 'first upgrade n2', withFeatureChecks(oldLeader, store).createService(withFeature))
    const deployment = { secrets: [], configs: [], networks: [], services: [withFeature], removedServices: [] }
    const applying = withFeatureChecks({ ...control, apply: () => assert.fail('the leader was asked') }, store)
    await refused('conflict', 'first upgrade n2', applying.apply(deployment, undefined, { kind: 'socket' }))
  })

  it("keeps the swarm's MTU until it is set to 0", async () => {
    const { control } = await swarmOf(['manager', currentRelease], ['manager', oldestRelease])
    const update = async (change: { dataPathMtu?: number }): Promise<number | undefined> => {
      const { meta, spec } = await control.getCluster()
      const { dataPathMtu: _, ...others } = spec
      const rotate = { workerToken: false, managerToken: false, managerUnlockKey: false }
      return (await control.updateCluster(meta.version, { ...others, ...change }, rotate)).spec.dataPathMtu
    }
    assert.equal(await update({ dataPathMtu: 1400 }), 1400)
    assert.equal(await update({}), 1400)
    assert.equal(await update({ dataPathMtu: 0 }), undefined)
  })

  it('promotes an older node only while the swarm uses nothing that it lacks', async () => {
    const { control, promote, upgrade } = await swarmOf(
      ['manager', currentRelease],
      ['worker', oldestRelease],
      ['worker', oldestRelease],
    )
    await promote('n2')
    await refused('conflict', 'first upgrade n2', control.createService(withFeature))
    await upgrade('n2')
    await control.createService(withFeature)
    await refused('conflict', 'node n3 runs skep 0.5.0 and cannot be a manager', promote('n3'))
    await upgrade('n3')
    await promote('n3')
  })
})
