import { strict as assert } from 'node:assert'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import type { BackupCatalog } from '#model/backups/backup-catalog.js'
import type { BackupPlace } from '#model/backups/backup-place.js'
import { dayMs } from '#model/backups/retention.js'
import type { StackDescription } from '#model/backups/stack-backup.js'
import { configSpec, secretSpec } from '#model/secret.js'
import { serviceSpec } from '#model/service.js'

export const samplePlace: BackupPlace = {
  repository: '/backups',
  credentials: 'RESTIC_PASSWORD=correct horse',
  clusterId: 'one',
  key: Buffer.alloc(32, 1).toString('base64'),
}
export const otherKey = Buffer.alloc(32, 2).toString('base64')

/** Noon on a day of 2020. */
export const noonOf = (day: number): number => Date.UTC(2020, 0, 1, 12) + day * dayMs

export function sampleDescription(given: Partial<StackDescription> = {}): StackDescription {
  const ContainerSpec = { Image: 'web:1', Env: ['GREETING=grüß dich'] }
  return {
    ...{ stack: 'shop', clusterId: 'one', timeMs: noonOf(0), revision: 3, bytes: 7, isScheduled: true },
    objects: {
      services: [serviceSpec.fromJson({ Name: 'shop_web', TaskTemplate: { ContainerSpec } }, '')],
      secrets: [{ ...secretSpec.zero(), name: 'shop_key', data: Uint8Array.of(0, 255, 13, 10) }],
      configs: [{ ...configSpec.zero(), name: 'shop_site', data: Uint8Array.of(1) }],
      ...{ networks: [], external: ['shop_key'], completed: [], hasDefaults: true },
    },
    ...{ data: [], images: [], leftOut: [] },
    ...given,
  }
}

/** What every catalog does. In each test, `open` opens the same repository, which is empty at first. */
export function itIsACatalog(open: (changed?: Partial<BackupPlace>) => BackupCatalog): void {
  it('returns descriptions and states as they were saved, and lists the oldest first', async () => {
    const catalog = open()
    const description = sampleDescription({ timeMs: noonOf(1) })
    const later = await catalog.saveStack(description)
    const earlier = await catalog.saveStack(sampleDescription({ stack: 'blog' }))
    const state = Buffer.alloc(300_000, '\xff\n{', 'latin1')
    const swarm = await catalog.saveSwarm(Readable.from([state]), noonOf(2), [])
    await catalog.ensureRepository()
    assert.deepEqual(await catalog.list(), { stacks: [earlier, later], swarms: [swarm], imageIds: [] })
    assert.deepEqual(await catalog.readStack(later.id), description)
    assert.deepEqual(await buffer(catalog.readSwarm(swarm.id)), state)
  })

  it('keeps nothing of a state that breaks off', async () => {
    async function* breakOff(): AsyncGenerator<Uint8Array> {
      yield Buffer.alloc(100_000)
      throw new Error('no longer the leader')
    }
    await assert.rejects(open().saveSwarm(breakOff(), noonOf(0), []), /no longer the leader/)
    assert.deepEqual((await open().list()).swarms, [])
  })

  it('shows nothing to another swarm or key', async () => {
    const { id } = await open().saveStack(sampleDescription())
    for (const other of [open({ clusterId: 'two' }), open({ key: otherKey })])
      assert.deepEqual((await other.list()).stacks, [])
    await assert.rejects(open({ clusterId: 'two' }).readStack(id), { kind: 'notFound' })
    await assert.rejects(open({ key: otherKey }).readStack(id))
    await assert.rejects(open().listFiles('0'.repeat(64), '/', 1), { kind: 'notFound' })
  })

  it('expires a backup unless it is held', async () => {
    const catalog = open()
    const ids: string[] = []
    for (const day of [0, 0.1, 0.2, 1, 2, 3])
      ids.push((await catalog.saveStack(sampleDescription({ timeMs: noonOf(day) }))).id)
    await catalog.checkAndExpire(ids.slice(1, 2))
    assert.deepEqual(
      (await catalog.list()).stacks.map(({ id }) => id),
      ids.slice(1),
    )
  })
}
