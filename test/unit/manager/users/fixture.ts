import { generateKeyPairSync } from 'node:crypto'
import { wireChangeCodec } from '#manager/store/wire-codec.js'
import type { Actor } from '#model/access/actor.js'
import { parseInvitation } from '#model/access/invitation.js'
import type { NewUser, UserChange } from '#model/access/user.js'
import { parseCertificate } from '#pki/root-ca.js'
import { fingerprintOf } from '#pki/user-certificate.js'
import { createTestStore } from '#test/support/cluster/memory-cluster.js'
import { cluster } from '#test/support/cluster/objects.js'
import { controlFixture } from '../control/fixture.js'

export const socket: Actor = { kind: 'socket' }
export const hourMs = 3_600_000
export const newUser: NewUser = { name: 'ci', role: 'deployer', stacks: ['shop'], lifetimeMs: hourMs, keyLifetimeMs: 0 }

export type UsersFixture = Awaited<ReturnType<typeof usersFixture>>

/** A swarm with an open API port. Its `control` does not wait for leases to end. */
export async function usersFixture(port = 2378) {
  const test = createTestStore({ codec: wireChangeCodec })
  const { control } = controlFixture(test, {
    clock: {
      nowMs: () => test.clock.nowMs(),
      monotonicMs: () => test.clock.monotonicMs(),
      setTimer(_delayMs, callback) {
        const timer = setImmediate(callback)
        return { cancel: () => clearImmediate(timer) }
      },
    },
  })
  const setPort = async (next: number, addresses = ['127.0.0.1']) => {
    const { meta, spec } = await control.getCluster()
    const rotate = { workerToken: false, managerToken: false, managerUnlockKey: false }
    return control.updateCluster(meta.version, { ...spec, api: { port: next, addresses } }, rotate)
  }
  // TLS checks certificates against the real time.
  test.clock.setWall(Date.now() - test.clock.nowMs())
  await test.store.update((tx) => tx.create('cluster', cluster()))
  await setPort(port)
  return {
    ...test,
    control,
    setPort,
    create: (over: Partial<NewUser> = {}) => control.createUser({ ...newUser, ...over }, socket),
    update: (over: Partial<UserChange>) =>
      control.updateUser({ name: 'ci', addStacks: [], removeStacks: [], removeKeys: [], ...over }, socket),
    /** Returns the id of the key. */
    redeem: async (invitation: string, namedCurve = 'P-256', keyName = '') => {
      const publicKeyPem = generateKeyPairSync('ec', { namedCurve })
        .publicKey.export({ type: 'spki', format: 'pem' })
        .toString()
      return fingerprintOf(
        parseCertificate(await control.redeemInvitation({ ...parseInvitation(invitation), publicKeyPem, keyName })),
      )
    },
  }
}
