import { strict as assert } from 'node:assert'
import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { errorCodeOf, messageOf } from '#base/errors.js'
import type { BackupCatalog } from '#model/backups/backup-catalog.js'
import { backupToolOrSkip } from '../support/data/backup-tools.js'
import { noonOf, sampleDescription } from '../support/data/catalog-contract.js'
import { CatalogHost } from '../support/data/catalog-host.js'
import { Minio, policyOf } from '../support/data/minio.js'

describe('a key for S3 that lacks a right', function () {
  this.timeout(300_000)
  const list = { bucket: ['ListBucket', 'GetBucketLocation'] }
  const policies = {
    'may-do-all': { ...list, 'bucket/*': ['GetObject', 'PutObject', 'DeleteObject'] },
    'deletes-locks': { ...list, 'bucket/*': ['GetObject', 'PutObject'], 'bucket/*/locks/*': ['DeleteObject'] },
    'cannot-delete': { ...list, 'bucket/*': ['GetObject', 'PutObject'] },
    'cannot-write': { ...list, 'bucket/*': ['GetObject'] },
    'cannot-list': { bucket: ['GetBucketLocation'], 'bucket/*': ['GetObject', 'PutObject', 'DeleteObject'] },
    // Like a cap on downloads that is reached halfway.
    'cannot-read-data': {
      ...list,
      'bucket/*': ['PutObject', 'DeleteObject'],
      ...Object.fromEntries(
        ['config', 'keys', 'locks', 'index', 'snapshots'].map((name) => [`bucket/*/${name}*`, ['GetObject']]),
      ),
    },
  }
  let folder: string
  let minio: Minio

  before(async function () {
    Minio.skipIfMissing(this)
    folder = mkdtempSync(join(tmpdir(), 'skep-minio-'))
    minio = await Minio.start(folder)
    await minio.mc('mb', '--with-lock', 'test/bucket')
    await minio.mc('retention', 'set', '--default', 'compliance', '1d', 'test/bucket')
    for (const [id, actions] of Object.entries(policies)) await minio.addKey(id, policyOf(actions))
  })
  after(async () => {
    await minio?.[Symbol.asyncDispose]()
    if (folder) rmSync(folder, { recursive: true, force: true })
  })

  for (const version of ["the distribution's", 'a current'])
    describe(`with ${version} restic`, () => {
      const path = `bucket/${randomBytes(4).toString('hex')}`
      let host: CatalogHost
      const open = (id: keyof typeof policies): BackupCatalog =>
        host.open({
          repository: `s3:${minio.url}/${path}`,
          credentials: `RESTIC_PASSWORD=correct horse\nAWS_ACCESS_KEY_ID=${id}\nAWS_SECRET_ACCESS_KEY=${id}-secret`,
        })
      const isRefusal = (thrown: unknown): boolean => {
        assert.match(messageOf(thrown), /Access Denied/)
        assert.doesNotMatch(messageOf(thrown), /damage/)
        return errorCodeOf(thrown) === undefined
      }

      before(async function () {
        host = new CatalogHost(version === 'a current' ? backupToolOrSkip(this, 'restic') : undefined)
        await open('may-do-all').ensureRepository()
        await open('may-do-all').useCheapKey()
      })
      after(() => host?.[Symbol.dispose]())

      it('is refused if it cannot list, read or write, and no refusal is called damage', async () => {
        await assert.rejects(open('cannot-list').ensureRepository(), isRefusal)
        await assert.rejects(open('cannot-write').tryRights(), isRefusal)
        await assert.rejects(open('cannot-read-data').tryRights(), isRefusal)
        await assert.rejects(open('cannot-read-data').checkAndExpire([]), isRefusal)
      })

      it('goes on working if it may delete only locks, but lets nothing expire', async () => {
        const catalog = open('deletes-locks')
        assert.equal(await catalog.tryRights(), 'locks')
        for (const day of [0, 1])
          await catalog.saveStack(sampleDescription({ timeMs: noonOf(day), isScheduled: false }))
        const retention = { daily: 0, weekly: 0, monthly: 0, yearly: 0, manual: 1 }
        await assert.rejects(catalog.checkAndExpire([], { retention }), { errorCode: 'delete-refused' })
        await catalog.checkAndExpire([], { retention: 'all', isFull: true })
        assert.equal((await catalog.list()).stacks.length, 2)
      })

      it('is told from one with all rights, which removes every probe in spite of object lock', async () => {
        assert.equal(await open('may-do-all').tryRights(), 'all')
        assert.equal((await minio.mc('find', `test/${path}/snapshots`)).trim().split('\n').length, 2)
        assert.equal(await open('cannot-delete').tryRights(), 'none')
        assert.equal(await open('may-do-all').tryRights(), 'untried')
      })
    })
})
