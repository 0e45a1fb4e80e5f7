import { strict as assert } from 'node:assert'
import { mkdtemp, readdir, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { MemoryStore } from '#manager/store/memory-store.js'
import { wireChangeCodec } from '#manager/store/wire-codec.js'
import { readBackup, writeBackup } from '#manager/swarm-backup/backup-file.js'
import { currentRelease } from '#model/release.js'
import { FakeDaemon, fakeDeps } from '#test/support/api/fake-backends.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { cluster } from '#test/support/cluster/objects.js'
import { runLine } from './support/run-line.js'

/** The real routes and the real file, with a cheap key. */
describe('skep swarm backup and init --from', () => {
  let folder: string
  let path: string
  let daemon: FakeDaemon
  let swarm: { clusterId: string; isConfirmed: boolean; fault?: 'damages' | 'breaks off' }

  const run = (line: string, stdin = 'word\n') => runLine(line, { host: daemon.host, stdin })

  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'skep-cli-backup-'))
    path = join(folder, 'swarm.age')
    swarm = { clusterId: 'first', isConfirmed: true }
    const store = new MemoryStore(
      { propose: () => assert.fail('it is forked') },
      wireChangeCodec,
      new ManualClock(),
    ).fork()
    await store.update((tx) => tx.create('cluster', cluster()))
    const deps = fakeDeps()
    deps.swarmBackups.verify = async (file, passphrase) => (await readBackup(file, passphrase)).summary
    deps.swarmBackups.backUp = async function* (passphrase) {
      const header = { ...swarm, release: currentRelease, timeMs: 0, index: 1 }
      const file = await buffer(writeBackup(header, store.snapshot(), passphrase, 4))
      yield swarm.fault ? file.subarray(0, -1) : file
      if (swarm.fault === 'breaks off') throw new Error('the manager has stopped')
    }
    daemon = await FakeDaemon.start(deps)
  })
  afterEach(async () => {
    await daemon[Symbol.asyncDispose]()
    await rm(folder, { recursive: true })
  })

  it('writes a file that only its owner reads, replaces an earlier or empty one, and warns without a majority', async () => {
    await writeFile(path, '', { mode: 0o644 })
    swarm.isConfirmed = false
    assert.match((await run(`swarm backup ${path}`)).stdout, /^Backed up swarm first to .*: 0 services/)
    assert.equal((await stat(path)).mode & 0o777, 0o600)
    await writeFile(join(folder, 'passphrase'), '\uFEFFword\r\n')
    const { code, stderr } = await run(`swarm backup --passphrase-file ${folder}/passphrase ${path}`, '')
    assert.equal(code, 0)
    assert.match(stderr, /^WARNING.*no quorum/)
    assert.equal((await run(`swarm backup ${path}`, '\uFEFFword\n')).code, 0)
  })

  for (const [what, change, stdin, message] of [
    ['the new one does not read back', { fault: 'damages' }, 'word', /cut off or damaged/],
    ['the new one breaks off', { fault: 'breaks off' }, 'word', /connection|socket/],
    ['it is of another swarm', { clusterId: 'second' }, 'word', /another swarm \(first\), so it was not overwritten/],
    ['the manager has no majority', { isConfirmed: false }, 'word', /may be newer .*, so it was not overwritten/],
    ['it has another passphrase', {}, 'other', /has another passphrase, so it was not overwritten/],
    ['no passphrase is given', {}, '', /a passphrase is needed/],
    ['the passphrase has several lines', {}, 'one\ntwo\n', /one line/],
  ] as const)
    it(`keeps the earlier backup if ${what}`, async () => {
      await run(`swarm backup ${path}`)
      const earlier = await readFile(path)
      Object.assign(swarm, change)
      const { code, stderr } = await run(`swarm backup ${path}`, stdin)
      assert.equal(code, 1)
      assert.match(stderr, message)
      assert.deepEqual([await readdir(folder), await readFile(path)], [['swarm.age'], earlier])
    })

  it('replaces no other file, such as that of its passphrase', async () => {
    await writeFile(path, 'word')
    assert.match(
      (await run(`swarm backup --passphrase-file ${path} ${path}`)).stderr,
      /is not a swarm backup.*so it was not overwritten/,
    )
    assert.equal(await readFile(path, 'utf8'), 'word')
  })

  it('writes to the target of a link', async () => {
    const link = join(folder, 'link')
    await symlink(path, link)
    assert.match((await run(`swarm backup ${link}`)).stderr, /link to a file that does not exist/)
    await writeFile(path, '')
    await run(`swarm backup ${link}`)
    assert.match(await readFile(path, 'latin1'), /^age-encryption/)
  })

  it('names a path or flag that it cannot use', async () => {
    for (const [line, message] of [
      [`swarm backup ${folder}`, /is a directory/],
      [`swarm backup ${folder}/missing/file`, /cannot write the backup to .*missing\/file: ENOENT/],
      [`swarm backup --passphrase-file ${folder}/missing ${path}`, /cannot use the passphrase in .*missing/],
      [`swarm init --from ${path}`, /does not exist/],
      [`swarm init --from ${path} --data-path-port 5000`, /--data-path-port cannot be used with --from/],
      [`swarm init --passphrase-file ${path}`, /needs --from/],
    ] as const)
      assert.match((await run(line)).stderr, message)
  })
})
