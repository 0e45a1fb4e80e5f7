import { strict as assert } from 'node:assert'
import { nullLogger } from '#base/log.js'
import { LogStorage, type LogStorageOptions } from '#manager/raft/log-storage.js'
import { SimGroup } from './sim-group.js'

/** Bootstraps the first host, and joins the others one after another. */
async function formed(seed: number, size: number, sealed = false): Promise<SimGroup> {
  const group = new SimGroup(seed, sealed)
  await group.start('n1', { kind: 'bootstrap' })
  await group.until('the first leader', 5_000, () => group.leader() !== undefined)
  for (let i = 2; i <= size; i++) {
    group.join(`n${i}`)
    await group.until(
      `n${i} to vote`,
      10_000,
      () =>
        group
          .leader()
          ?.node?.members()
          .filter((m) => !m.learner).length === i,
    )
  }
  return group
}

/** Causes failures of every kind for a while. Then they end, and all members must agree. */
async function live(seed: number, turns: number): Promise<void> {
  const group = await formed(seed, 3 + 2 * (seed % 2))
  const { rng, network } = group
  const pick = <T>(items: readonly T[]): T | undefined => items[rng.below(Math.max(1, items.length))]
  let nextName = 10
  for (let turn = 0; turn < turns; turn++) {
    const dice = rng.below(100)
    const host = pick(group.live)
    const names = [...group.hosts.values()].filter((h) => !h.gone)
    if (dice < 42) {
      // Writes go to every member that believes to be the leader, and reads to all members, because former leaders are
      // the critical ones.
      for (const member of group.live) {
        if (member.node?.isLeader || rng.below(8) === 0) for (let i = rng.below(4); i >= 0; i--) group.write(member)
        group.read(member)
      }
    } else if (dice < 46) {
      // A leader that dies during a write.
      const leader = group.leader()
      const down = names.filter((h) => !h.node)
      if (leader && down.length < names.length / 2) {
        group.write(leader)
        await group.run(rng.below(12))
        if (leader.node) group.crash(leader.name)
      }
    } else if (dice < 52) {
      // A leader that is disconnected from all others, with clients on both sides.
      const leader = group.leader()
      for (const other of names) {
        if (!leader || other === leader) continue
        network.cut(leader.address, other.address)
        network.cut(other.address, leader.address)
      }
      for (let i = 0; i < 40; i++) {
        for (const member of group.live) {
          if (member.node?.isLeader) group.write(member)
          group.read(member)
        }
        await group.run(20 + rng.below(80))
      }
    } else if (dice < 60) {
      const down = names.filter((h) => !h.node)
      if (down.length < names.length / 2 && host) group.crash(host.name)
    } else if (dice < 72) {
      const down = pick(names.filter((h) => !h.node))
      if (down && (await down.disk.list('/raft/wal')).length > 0) await group.start(down.name)
    } else if (dice < 78) {
      const victim = pick(names)
      for (const other of names) {
        if (!victim || other === victim) continue
        network.cut(victim.address, other.address)
        // Half of the disconnections are in one direction only.
        if (rng.below(2) === 0) network.cut(other.address, victim.address)
      }
    } else if (dice < 88) network.heal()
    else if (dice < 92)
      network.weather = {
        drop: rng.below(20),
        duplicate: rng.below(10),
        delayMs: 5 + rng.below(rng.below(4) === 0 ? 500 : 60),
      }
    else if (dice < 95 && nextName < 14) group.join(`n${nextName++}`)
    else if (dice < 97) {
      const leader = group.leader()
      const member = leader?.node && pick(leader.node.members().filter((m) => m.raftId !== leader.node?.raftId))
      if (member && (leader.node?.members().length ?? 0) > 3)
        void leader.node?.removeMember(member.raftId).catch(() => undefined)
    } else
      void group
        .leader()
        ?.node?.transferLeadership()
        .catch(() => undefined)
    await group.run(20 + rng.below(250))
  }
  await group.converge()
  assert.ok(group.writes.some((w) => w.index !== undefined))
}

/** All values that a member finds on its disk: the values of a snapshot, then the values of the log. */
async function storedValues(
  options: Omit<LogStorageOptions, 'dir' | 'log' | 'entriesBehindSnapshot'>,
): Promise<string[]> {
  const storage = await LogStorage.open({ ...options, dir: '/raft', log: nullLogger, entriesBehindSnapshot: () => 10 })
  const values: string[] = []
  const { stored } = await storage.load(async (_index, chunks) => {
    const parts: Uint8Array[] = []
    for await (const chunk of chunks) parts.push(chunk)
    for (const [, , value] of JSON.parse(Buffer.concat(parts).toString()) as [number, number, string][])
      values.push(value)
  })
  for (const { index, kind, data } of stored.entries)
    if (index > stored.snapshot.index && kind === 0 && data.length > 0) values.push(Buffer.from(data).toString())
  await storage.close()
  return values
}

describe('raft simulation', () => {
  it('a group forms, and replaces a leader that dies within 2 s', async () => {
    for (let seed = 100; seed < 103; seed++) {
      const group = await formed(seed, 3)
      const leader = group.leader()
      assert.ok(leader)
      const sinceMs = group.clock.nowMs()
      group.crash(leader.name)
      await group.until('a new leader', 4_000, () => group.leader() !== undefined)
      assert.ok(group.clock.nowMs() - sinceMs < 2_500, `took ${group.clock.nowMs() - sinceMs} ms`)
      await group.converge()
    }
  })

  it('a write that a failed sync left in memory only is not acknowledged before it is on disk', async () => {
    for (let seed = 200; seed < 205; seed++) {
      const group = await formed(seed, 3)
      const leader = group.leader()
      const [flawed, absent] = group.live.filter((host) => host !== leader)
      assert.ok(leader && flawed && absent)
      group.crash(absent.name)
      group.failing.add(flawed.name)
      group.onDisk = (host, operation, path) => {
        if (host === flawed.name && operation === 'sync' && path.endsWith('.wal')) throw new Error('EIO')
      }
      for (let i = 0; i < 8; i++) group.write(leader)
      await group.until('the disk to fail', 5_000, () => flawed.node === undefined)
      group.onDisk = () => undefined
      // The host did not lose power, so its member finds everything in memory, and the leader counts it.
      await group.start(flawed.name)
      await group.until('the writes', 10_000, () => group.writes.every((write) => write.index !== undefined))
      for (const { name } of group.live) group.crash(name)
      await group.start(flawed.name)
      await group.start(absent.name)
      await group.until('a leader without the first', 20_000, () => group.leader() !== undefined)
      await group.converge()
    }
  })

  it('one flipped bit anywhere in a member’s log or snapshots loses nothing', async () => {
    const group = await formed(300, 1, true)
    const member = group.leader()
    assert.ok(member)
    for (let i = 0; i < 100; i++) {
      group.write(member)
      await group.run(10)
    }
    await group.until('the writes', 10_000, () => group.writes.every((write) => write.index !== undefined))
    await group.run(1_000)
    const { disk, machine, lock } = member
    const dataKeys = lock?.dataKeys ?? []
    const expected = machine?.values.map(([, , value]) => value)
    assert.equal(expected?.length, 100)
    for (const folder of ['/raft/wal', '/raft/snap']) {
      for (const name of await disk.list(folder)) {
        const file = `${folder}/${name}`
        for (let at = group.rng.below(20); at < disk.sizeOf(file); at += 1 + group.rng.below(200)) {
          const copy = disk.clone()
          copy.damage(file, at, 1 << group.rng.below(8))
          assert.deepEqual(await storedValues({ disk: copy, dataKeys }), expected, `${file} at ${at}`)
        }
      }
    }
  })

  it('a member that is removed while its promotion waits gets no vote', async () => {
    const group = await formed(302, 1)
    const leader = group.leader()
    assert.ok(leader?.node)
    const { node } = leader
    group.join('n2')
    const learner = (): number | undefined => node.members().find((member) => member.learner)?.raftId
    await group.until('a learner', 5_000, () => learner() !== undefined)
    const raftId = learner() as number
    const removal = node.removeMember(raftId)
    await assert.rejects(Promise.all([removal, node['changes'].promote(raftId)]), /no manager with Raft id/)
    await group.run(5_000)
    assert.equal(group.leader()?.name, leader.name)
    await group.converge()
  })

  it('a snapshot that cannot be read any more is replaced, so that others can join', async () => {
    const group = await formed(301, 1, true)
    const member = group.leader()
    assert.ok(member)
    for (let i = 0; i < 60; i++) {
      group.write(member)
      await group.run(10)
    }
    await group.run(1_000)
    const files = (await member.disk.list('/raft/snap')).map((name) => `/raft/snap/${name}`)
    assert.ok(files.length > 0)
    for (const file of files) for (const at of [200, 300, 400]) member.disk.damage(file, member.disk.sizeOf(file) - at)
    group.join('n2')
    await group.until('the second member to vote', 30_000, () => {
      const members = group.leader()?.node?.members() ?? []
      return members.length === 2 && members.every(({ learner }) => !learner)
    })
    await group.converge()
  })

  // Seeds that once found a bug are tested for ever.
  const seeds = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 1088, 1144]
  const extra = Number(process.env['SIM_SEEDS'] ?? 0)
  const first = Number(process.env['SIM_FIRST'] ?? 1000)
  for (let i = 0; i < extra; i++) seeds.push(first + i)
  for (const seed of seeds) {
    it(`seed ${seed}: stays safe in trouble and comes together after it`, () => live(seed, 80))
  }
})
