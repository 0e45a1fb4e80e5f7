import { strict as assert } from 'node:assert'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { setScheduleHold } from '#manager/activities/rules/schedule-hold.js'
import { expiryLoop } from '#manager/changes/expiry-loop.js'
import { describeRisk } from '#manager/specs/access/grant-risks.js'
import type { Actor } from '#model/access/actor.js'
import type { AskNode } from '#model/questions/question.js'
import type { ChangeRequest } from '#model/stacks/change-plan.js'
import { formatLifetime, parseLifetime } from '#model/stacks/stack-lifetime.js'
import type { VolumeRemoval } from '#model/stacks/stack.js'
import { testNode } from '#test/support/cluster/manager-loops.js'
import { cluster, networkSpec } from '#test/support/cluster/objects.js'
import { follow } from '#test/support/cluster/followed-source.js'
import { refused } from '../control/fixture.js'
import { admin, changes, ci, fileOf, specOf, startTeam, volume } from '../specs/access/team.js'

const hourMs = 3_600_000
const dayMs = 24 * hourMs

/** A leader with only the loop for lifetimes, and three nodes that note which volumes they are to remove. */
async function startPreviews() {
  const team = await startTeam()
  const { control, store, clock, ids } = team
  await store.update((tx) => {
    tx.create('cluster', cluster())
    for (const name of ['n1', 'n2', 'n3']) tx.create('node', testNode(name))
  })
  const nodes = { asked: [] as string[], behindMs: 0, results: [] as VolumeRemoval[] }
  const askNode: AskNode = async (nodeId, kind, body) => {
    if (kind === 'clock') return Buffer.from(String(clock.nowMs() - (nodeId === 'n1' ? 0 : nodes.behindMs)))
    nodes.asked.push(`${nodeId} ${String(JSON.parse(Buffer.from(body).toString()))}`)
    return Buffer.from(JSON.stringify(nodes.results))
  }
  const images = { isComplete: true, holdersOf: () => [] }
  const lead = () => {
    const started = expiryLoop({ store, clock, ids, rng: seededRng(1), log: nullLogger, askNode, images })
    started.start()
    return started
  }
  let loop = lead()
  const deploy = (stack: string, lifetime?: string, actor: Actor = ci, more: Partial<ChangeRequest> = {}) =>
    control.apply(
      changes({
        stack,
        services: [specOf(volume(`${stack}_data`, {}, stack), stack)],
        ...(lifetime !== undefined && { lifetime: parseLifetime(lifetime) }),
        ...more,
      }),
      undefined,
      actor,
    )
  /** In steps, so that the loop's jobs end between its timers. */
  const pass = async (ms: number): Promise<void> => {
    await clock.advance(0)
    await clock.advance(ms)
    for (let turn = 0; turn < 10; turn++) await clock.advance(0)
  }
  return {
    ...team,
    nodes,
    deploy,
    pass,
    stacks: () =>
      store
        .view()
        .list('stack')
        .flatMap(({ id }) => (id === 'app_eu' ? [] : id)),
    faults: () => loop.listFaults().map(({ message }) => message),
    /** `meanwhile` happens while nobody leads. */
    async changeLeader(meanwhile = (): void => undefined) {
      await loop[Symbol.asyncDispose]()
      meanwhile()
      loop = lead()
    },
    setState: (id: string, state: 'ready' | 'down') =>
      store.update((tx) => {
        const node = tx.get('node', id) ?? assert.fail(id)
        tx.update('node', { ...node, status: { ...node.status, state } })
      }),
    [Symbol.asyncDispose]: () => loop[Symbol.asyncDispose](),
  }
}

describe('the lifetime of a stack', () => {
  it('is a duration, with or without volumes', () => {
    const forms = ['2 weeks', '90m,volumes', '36h', 'none'].map((text) => formatLifetime(parseLifetime(text)))
    assert.deepEqual(forms, ['14d', '1h30m,volumes', '36h', 'none'])
    for (const text of ['', '7', '0', '-1h', '59s', '7d,volume', '1M', '99999d'])
      assert.throws(() => parseLifetime(text), /invalid --lifetime .*from 1m to 3650d/)
  })

  it('ends after the last deployment, without a write before, and leaves volumes and objects made by hand', async () => {
    await using swarm = await startPreviews()
    const { deploy, pass, stacks, store, control, nodes } = swarm
    await control.createSecret(fileOf('pr-1_manual', 'pr-1'), ci, false)
    const objects = { secrets: [fileOf('pr-1_key', 'pr-1')], networks: [networkSpec('pr-1_default')] }
    const { notes } = await deploy('pr-1', '1d', ci, objects)
    assert.deepEqual(notes, ['stack pr-1 expires 1d after its last deployment, without its volumes'])
    await deploy('app')
    await pass(20 * hourMs)
    await deploy('pr-1')
    const { index } = store.view()
    await pass(12 * hourMs)
    await swarm.changeLeader()
    await pass(12 * hourMs - 1_000)
    assert.deepEqual([stacks(), store.view().index], [['app', 'pr-1'], index])
    await pass(2_000)
    assert.deepEqual([stacks(), nodes.asked, store.view().get('stackGrants', 'pr-1')], [['app'], [], undefined])
    assert.deepEqual((await control.listSecrets()).map(({ spec }) => spec.name).sort(), ['app_eu_key', 'pr-1_manual'])
    assert.equal(store.view().byName('network', 'pr-1_default'), undefined)
  })

  it('removes volumes on each node, also on one that returns later, and says what is left', async () => {
    await using swarm = await startPreviews()
    const { deploy, pass, nodes, faults, setState, store } = swarm
    await deploy('pr-1', '1h,volumes')
    await setState('n3', 'down')
    nodes.results = [{ name: 'pr-1_data', error: 'volume is in use' }]
    await pass(hourMs + 60_000)
    assert.match(
      faults().join('\n'),
      /volumes on n1\. Volume pr-1_data cannot be removed.*\n.*\n.*n3\. The node is down/,
    )
    nodes.results = [{ name: 'pr-1_data', error: 'it stays', isNeeded: true }]
    await swarm.changeLeader()
    await pass(hourMs)
    assert.equal(faults().length, 1)
    nodes.asked.length = 0
    await setState('n3', 'ready')
    await pass(1_000)
    assert.deepEqual([nodes.asked, faults(), store.view().get('stackGrants', 'pr-1')], [['n3 pr-1'], [], undefined])
  })

  it('ends the following of a repository, and leaves a network that another stack uses', async () => {
    await using swarm = await startPreviews()
    const { deploy, pass, control, store } = swarm
    await deploy('pr-1', '1h', ci, { networks: [networkSpec('pr-1_default')] })
    await control.createService(specOf({ task: { Networks: [{ Target: 'pr-1_default' }] } }), admin)
    await follow(store, 'pr-1')
    await pass(2 * hourMs)
    const view = store.view()
    assert.deepEqual([view.byName('service', 'pr-1_web'), view.get('stackSource', 'pr-1')], [undefined, undefined])
    assert.equal(view.byName('network', 'pr-1_default')?.pendingDelete, false)
  })

  it('begins for a preview that follows a branch which never gets a commit, and deletes no volume', async () => {
    await using swarm = await startPreviews()
    const { grant, pass, store, control, nodes } = swarm
    const listSources = (): string[] =>
      store
        .view()
        .list('stackSource')
        .map(({ id }) => id)
        .sort()
    await grant('pr-*', '--lifetime 1h,volumes')
    for (const stack of ['pr-1', 'pr-2', 'wiki']) await follow(store, stack)
    await pass(hourMs / 2)
    await control.removeSource('pr-2', admin)
    await pass(1_000)
    await follow(store, 'pr-2')
    await swarm.changeLeader()
    await pass(hourMs / 2)
    assert.deepEqual(listSources(), ['pr-2', 'wiki'])
    await pass(hourMs / 2)
    assert.deepEqual([listSources(), nodes.asked, swarm.faults()], [['wiki'], [], []])
  })

  it('spares the volumes of a later stack with the same name', async () => {
    await using swarm = await startPreviews()
    const { deploy, pass, nodes, setState, control } = swarm
    await deploy('pr-1', '1h,volumes')
    await setState('n3', 'down')
    await pass(2 * hourMs)
    await deploy('pr-1')
    await control.removeService('pr-1_web', ci)
    await setState('n3', 'ready')
    await pass(2 * hourMs)
    assert.deepEqual(nodes.asked, ['n1 pr-1', 'n2 pr-1'])
  })

  it('is suspended by a hold, a protection and a restore, and then begins again', async () => {
    await using swarm = await startPreviews()
    const { deploy, pass, stacks, control, store, clock } = swarm
    const protect = (isProtected: boolean) =>
      control.changeGrants({ stack: 'pr-1', added: [], removed: [], isProtected }, admin)
    for (const [suspend, end] of [
      [() => control.holdStack('pr-1', 'demo', ci), () => control.holdStack('pr-1', undefined, ci)],
      [() => protect(true), () => protect(false)],
      [() => store.update((tx) => setScheduleHold(tx, true, clock.nowMs())), () => control.resumeSchedules()],
    ] as const) {
      await deploy('pr-1', '2d,volumes')
      await suspend()
      await pass(2 * dayMs + 60_000)
      assert.deepEqual((await control.getStack('pr-1')).expiry, { durationMs: 2 * dayMs, removesVolumes: true })
      await end()
      await pass(2 * dayMs - 1_000)
      assert.deepEqual(stacks(), ['pr-1'])
      await pass(2_000)
      assert.deepEqual(stacks(), [])
    }
  })

  it('is not shortened by a clock that jumps forward, nor endless after one that jumps back', async () => {
    await using swarm = await startPreviews()
    const { deploy, pass, stacks, clock } = swarm
    for (const jumpMs of [400 * dayMs, dayMs, -400 * dayMs]) {
      await deploy('pr-1', '2d')
      await pass(1_000)
      clock.setWall(jumpMs)
      await pass(2 * hourMs)
      await swarm.changeLeader()
      await pass(45 * hourMs)
      assert.deepEqual(stacks(), ['pr-1'], `after a jump of ${jumpMs} ms`)
      await pass(3 * hourMs)
      assert.deepEqual(stacks(), [], `after a jump of ${jumpMs} ms`)
    }
  })

  it("gets a day's grace from a leader that finds it long over, and does not end by that leader's clock alone", async () => {
    await using swarm = await startPreviews()
    const { deploy, pass, stacks, clock, nodes, faults } = swarm
    await deploy('pr-1', '7d')
    await swarm.changeLeader(() => clock.setWall(400 * dayMs))
    await pass(dayMs - 1_000)
    assert.deepEqual([stacks(), faults()], [['pr-1'], []])
    nodes.behindMs = 400 * dayMs
    await pass(hourMs)
    assert.deepEqual(stacks(), ['pr-1'])
    assert.match(faults().join(), /pr-1 has expired, but was not removed\. The leader's clock is ahead/)
    nodes.behindMs = 0
    await pass(hourMs)
    assert.deepEqual([stacks(), faults()], [[], []])
  })

  it('keeps volumes for all of it if the only clock is far ahead after a restart, whether or not that is corrected', async () => {
    await using swarm = await startPreviews()
    const { deploy, pass, stacks, clock, nodes } = swarm
    for (const correctionMs of [0, -400 * dayMs]) {
      await deploy('pr-1', '3d,volumes')
      await swarm.changeLeader(() => clock.setWall(400 * dayMs))
      await pass(hourMs)
      clock.setWall(correctionMs)
      await pass(70 * hourMs)
      assert.deepEqual([stacks(), nodes.asked], [['pr-1'], []])
      await pass(4 * hourMs)
      assert.deepEqual([stacks(), nodes.asked.splice(0).length], [[], 3])
    }
  })

  it('comes from a grant with the next deployment by any client, and a deployer cannot exceed it', async () => {
    await using swarm = await startPreviews()
    const { deploy, grant, revoke, control, store } = swarm
    const lifetimes = async (): Promise<string[]> =>
      (await control.listStacks()).flatMap(({ name, expiry }) => (expiry ? `${name} ${formatLifetime(expiry)}` : []))
    await deploy('pr-old')
    await grant('pr-*', '--lifetime 1d')
    await grant('pr-*', '--lifetime 2d,volumes')
    await grant('pr-main', '--lifetime none')
    assert.match(describeRisk(store.view(), 'pr-*', { kind: 'lifetime', value: '2d' }) ?? '', /makes pr-old expire/)
    await control.createService(specOf({}, 'pr-1'), ci, ['pr-1_web'])
    await deploy('pr-2', '1h')
    await deploy('pr-3', 'none', admin)
    for (const stack of ['pr-2', 'pr-3', 'pr-main']) await deploy(stack)
    for (const text of ['3d', 'none']) await refused('forbidden', 'limits its lifetime to 2d', deploy('pr-4', text))
    assert.deepEqual(await lifetimes(), ['pr-1 2d,volumes', 'pr-2 1h'])
    await grant('pr-*', '--lifetime 1h')
    assert.deepEqual(await lifetimes(), ['pr-1 2d', 'pr-2 1h'])
    await revoke('pr-*', '--lifetime 1h')
    assert.deepEqual(await lifetimes(), ['pr-2 1h'])
  })
})

describe('the number of stacks of a pattern', () => {
  it('includes those that follow a repository and have no services yet', async () => {
    await using swarm = await startPreviews()
    const { deploy, grant, control } = swarm
    const blank = { url: 'https://example.com/a.git', files: [], hostKeys: [], variables: {}, removedVariables: [] }
    const startFollowing = (stack: string) => control.changeSource({ stack, ...blank }, admin)
    await grant('pr-*', '--max-stacks 2')
    for (const stack of ['pr-1', 'pr-2', 'pr-2']) await startFollowing(stack)
    const full = /has reached its limit of 2 \(pr-1, pr-2\)/
    await refused('forbidden', full, startFollowing('pr-3'))
    assert.match((await deploy('pr-3')).errors.join(), full)
    assert.deepEqual((await deploy('pr-2')).errors, [])
  })

  it('refuses one more before anything is made, and none that exists', async () => {
    await using swarm = await startPreviews()
    const { deploy, grant, control } = swarm
    await refused('invalid', 'invalid --max-stacks "0"', grant('pr-*', '--max-stacks 0'))
    await grant('pr-*', '--max-stacks 2')
    const results = await Promise.all(['pr-1', 'pr-2', 'pr-3'].map((stack) => deploy(stack)))
    const full = /pr-\* has reached its limit of 2 \(pr-\d.*pr-\d\).* skep stack grant 'pr-\*' --max-stacks 3/
    assert.equal(results.filter(({ errors }) => full.test(errors.join())).length, 1)
    await refused('forbidden', full, control.createService(specOf({}, 'pr-4'), ci))
    await refused('forbidden', full, control.createSecret(fileOf('pr-4_key', 'pr-4'), ci, true))
    await control.createService(specOf({}, 'pr-1', 'more'), ci)
    assert.deepEqual((await deploy('app')).errors, [])
    await control.removeService('pr-2_web', ci)
    assert.deepEqual((await deploy('pr-4')).errors, [])
  })
})
