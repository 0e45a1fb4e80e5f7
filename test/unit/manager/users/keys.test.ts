import { strict as assert } from 'node:assert'
import { keyFaults } from '#manager/monitoring/problems/key-faults.js'
import { UserSessions } from '#manager/users/user-sessions.js'
import type { KeyRef } from '#model/access/user.js'
import { settle } from '#test/support/clocks/manual-clock.js'
import { refused } from '../control/fixture.js'
import { hourMs, newUser, socket, usersFixture, type UsersFixture } from './fixture.js'

const dayMs = 24 * hourMs

describe('looking after keys', () => {
  let swarm: UsersFixture
  let key: KeyRef

  const stored = () => swarm.store.view().get('user', 'ci')?.keys[0]
  const faults = (): string[] =>
    keyFaults(swarm.store.view(), swarm.clock.nowMs()).map(
      ({ level, message, remedy }) => `${level}: ${message} ${remedy}`,
    )

  beforeEach(async () => {
    swarm = await usersFixture()
    const invitation = await swarm.create({ keyLifetimeMs: 365 * dayMs })
    await refused('invalid', 'invalid key name', swarm.redeem(invitation, 'P-256', 'a\nb'))
    key = { user: 'ci', keyId: await swarm.redeem(invitation, 'P-256', 'runner') }
  })

  it('stores the last use once an hour, however many requests the managers get', async () => {
    const managers = [1, 2, 3].map(
      () => new UserSessions({ ...swarm, noteKeyUse: swarm.control.noteKeyUse, barrier: async () => undefined }),
    )
    const [startMs, { index }] = [swarm.clock.nowMs(), swarm.store.view()]
    for (let minute = 0; minute < 150; minute++) {
      for (const sessions of managers) {
        using session = sessions.open({ kind: 'key', name: 'ci', keyId: key.keyId }, () => undefined)
        session.user()
      }
      await settle()
      swarm.clock.jump(60_000)
    }
    assert.deepEqual([swarm.store.view().index - index, stored()?.lastUsedAtMs], [3, startMs + 2 * hourMs])
  })

  it('warns before a key in use expires, until its user renews it', async () => {
    swarm.clock.jump(350 * dayMs)
    await swarm.control.noteKeyUse(key)
    assert.deepEqual(faults(), [])
    swarm.clock.jump(2 * dayMs)
    assert.match(
      faults().join(),
      /^warning: The key \w{12} \(runner\) of user ci is in use, and expires at .*user renew/,
    )
    swarm.clock.jump(12.5 * dayMs)
    assert.match(faults().join(), /^problem: /)
    const { expiresAtMs } = await swarm.control.renewKey(key)
    assert.deepEqual([expiresAtMs, stored()?.expiresAtMs], Array(2).fill(swarm.clock.nowMs() + 365 * dayMs))
    assert.deepEqual(faults(), [])
  })

  it('is silent about a key that nobody uses, and does not call an expiry resolved', async () => {
    swarm.clock.jump(364 * dayMs)
    assert.deepEqual(faults(), [])
    await swarm.control.noteKeyUse(key)
    swarm.clock.jump(2 * dayMs)
    assert.match(faults().join(), /expired at .*skep user invite ci/)
    await refused('unauthorized', 'has expired', swarm.control.renewKey(key))
  })

  it('renews a key again and again for its lifetime, which may be any if its invitation says so', async () => {
    const invitation = await swarm.control.inviteUser({ ...newUser, keyLifetimeMs: dayMs, isRenewable: true }, socket)
    const short = { user: 'ci', keyId: await swarm.redeem(invitation) }
    const renew = async (one: KeyRef) => ((await swarm.control.renewKey(one)).expiresAtMs ?? 0) - swarm.clock.nowMs()
    for (let round = 0; round < 2; round++) {
      swarm.clock.jump(hourMs)
      assert.deepEqual([await renew(key), await renew(short)], [365 * dayMs, dayMs])
    }
  })

  it('does not renew a key that was meant to end', async () => {
    const keyId = await swarm.redeem(await swarm.control.inviteUser({ ...newUser, keyLifetimeMs: dayMs }, socket))
    await refused('conflict', 'cannot be renewed', swarm.control.renewKey({ user: 'ci', keyId }))
  })
})
