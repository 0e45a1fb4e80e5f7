import { strict as assert } from 'node:assert'
import { chmodSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { BoundDirectoryGuard } from '#agent/data/bound-directory-guard.js'
import { UsedDirectories } from '#agent/data/used-directories.js'
import { userFilesHere } from '#engine/containers/files/user-files.js'
import { isMounted } from '#engine/kernel/mount.js'
import type { MountSpec } from '#model/containers/container-spec.js'
import { volumeUserOf } from '#model/data/local-volumes.js'
import type { ServiceId } from '#model/ids.js'
import { failureMessage } from '#model/monitoring/failure-message.js'
import { MemoryKeyValue } from '#test/support/cluster/memory-key-value.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'

describe("the guard of a task's bound directories", () => {
  let root: string
  let db: MemoryKeyValue
  let nowMs: number
  const at = (name: string): string => join(root, name)

  async function findObstacle(mount: Partial<MountSpec> = {}, labels: Record<string, string> = {}): Promise<string> {
    const guard = new BoundDirectoryGuard({
      files: { ...userFilesHere, isOnOwnDisk: async () => true },
      isMounted,
      boundPathOf: (volume) => (volume === 'bound' ? at('data') : undefined),
      used: new UsedDirectories(db),
      clock: { nowMs: () => nowMs },
    })
    const bind: MountSpec = { type: 'bind', source: at('data'), target: '/data', readOnly: false, consistency: '' }
    const task = taskSpec({ container: containerSpec({ mounts: [{ ...bind, ...mount }] }) })
    const failure = await guard.findObstacle(
      volumeUserOf({ id: 'db' as ServiceId, spec: serviceSpec('db', { labels, task }) }, 1),
      'host1',
    )
    return failure ? failureMessage(failure) : ''
  }

  function exchange(): void {
    renameSync(at('data'), at('away'))
    renameSync(at('other'), at('data'))
    renameSync(at('away'), at('other'))
  }

  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'skep-guard-'))
    db = new MemoryKeyValue()
    for (const name of ['data', 'other']) mkdirSync(at(name))
    nowMs = statSync(at('other')).birthtimeMs + 1
  })
  afterEach(() => rmSync(root, { recursive: true }))

  it('holds a task back while an older, empty directory is in the place of its own', async () => {
    assert.equal(await findObstacle(), '')
    writeFileSync(at('data/rows'), 'one')
    exchange()
    assert.match(await findObstacle(), /data has vanished, and an empty one is in its place.*Mount its disk/)
    const driver = { name: 'local', options: { type: 'none', o: 'bind', device: at('data') } }
    const volume = { noCopy: false, labels: {}, subpath: '', driver }
    assert.match(await findObstacle({ type: 'volume', source: 'bound', volume }), /has vanished/)
    exchange()
    assert.equal(await findObstacle(), '')
  })

  it('accepts an empty directory that was made since', async () => {
    nowMs -= 2
    await findObstacle()
    exchange()
    assert.equal(await findObstacle(), '')
  })

  it('accepts another directory that has files', async () => {
    await findObstacle()
    exchange()
    writeFileSync(at('data/rows'), 'one')
    assert.equal(await findObstacle(), '')
  })

  it('leaves a cache and a reader alone', async () => {
    await findObstacle()
    exchange()
    assert.equal(await findObstacle({}, { 'skep.volume-policy': 'fresh' }), '')
    assert.equal(await findObstacle({ readOnly: true }), '')
  })

  it('makes a directory again that a boot has cleared out of a temporary one, and no other', async () => {
    const source = at('tmp/app/runs')
    const isBackAfterBoot = async (): Promise<boolean> => {
      rmSync(at('tmp/app'), { recursive: true, force: true })
      assert.equal(await findObstacle({ source }), '')
      return existsSync(source)
    }
    mkdirSync(source, { recursive: true })
    chmodSync(at('tmp'), 0o1777)
    assert.equal(await isBackAfterBoot(), false, 'no task has had it')
    mkdirSync(source, { recursive: true })
    await findObstacle({ source })
    assert.equal(await isBackAfterBoot(), true)
    chmodSync(at('tmp'), 0o755)
    assert.equal(await isBackAfterBoot(), false)
  })
})
