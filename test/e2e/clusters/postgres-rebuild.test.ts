import { strict as assert } from 'node:assert'
import { execFileSync, type ChildProcess } from 'node:child_process'
import { existsSync, readdirSync, rmSync, statfsSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Lab } from '../../lab/lab.js'
import { PatroniMember } from '../../support/clusters/patroni-members.js'
import { patroni } from '../../support/clusters/patroni.js'
import { eventually } from '../../support/eventually.js'
import { skipWithout } from '../../support/skip.js'

const patience = { timeoutMs: 60_000, everyMs: 1_000 }
const segmentIsGone = /requested WAL segment \w+ has already been removed/

/** The tests share one cluster, and each leaves it whole for the next. */
describe('a member of examples/postgres-ha', function () {
  this.timeout(300_000)
  this.bail(true)
  let lab: Lab
  let etcd: ChildProcess | undefined
  let members: PatroniMember[] = []
  let rows = 0

  const etcdctl = (...words: string[]): Promise<string> =>
    lab.outside.runOk('etcdctl', ['--endpoints', `${lab.outside.ipv4}:2379`, ...words])
  const waitForLog = (member: PatroniMember, line: RegExp): Promise<boolean> =>
    eventually(`${member.name} logs ${line}`, () => line.test(member.log), { timeoutMs: patience.timeoutMs })
  const directoriesOf = ({ volume }: PatroniMember): string[] =>
    readdirSync(volume, { withFileTypes: true }).flatMap((entry) => (entry.isDirectory() ? entry.name : []))
  /** A rebuild gives the member a new directory. */
  const directoryId = ({ volume }: PatroniMember): number => statSync(join(volume, 'postgres')).ino
  const diagnose = (member: PatroniMember): Promise<string> =>
    member.exec('python3', '-c', 'import rebuild; print(rebuild.diagnose())')

  /** Waits until all members that run take part, and have all rows. Returns the primary, the synchronous replica and the other. */
  function waitUntilWhole(): Promise<[PatroniMember, PatroniMember, PatroniMember]> {
    const running = members.filter(({ isRunning }) => isRunning)
    const findRoles = async (): Promise<[PatroniMember, PatroniMember, PatroniMember]> => {
      const { leader, sync_standby: standby } = JSON.parse(
        await etcdctl('get', '--print-value-only', '/service/db/sync'),
      ) as Record<string, string>
      const [primary, sync] = [leader, standby].map((name) => running.find((member) => member.name === name))
      assert.ok(primary && sync, 'there is no synchronous replica')
      const streaming = await primary.sql("SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'")
      assert.equal(Number(streaming), running.length - 1)
      if (rows > 0) for (const one of running) assert.equal(Number(await one.sql('SELECT count(*) FROM orders')), rows)
      return [primary, sync, members.find((member) => member !== primary && member !== sync) as PatroniMember]
    }
    return eventually('the cluster is whole', findRoles, patience)
  }

  async function addRow(primary: PatroniMember, text = 'order'): Promise<void> {
    await primary.sql('CREATE TABLE IF NOT EXISTS orders (item text)', `INSERT INTO orders VALUES ('${text}')`)
    rows++
  }

  /** Writes that much WAL, and lets the primary remove what it does not have to keep. */
  function writeWal(primary: PatroniMember, megabytes: number): Promise<string> {
    const write = `SELECT count(pg_logical_emit_message(true, '', repeat('x', 1 << 20))) FROM generate_series(1, 4)`
    const steps = Array.from({ length: megabytes / 4 }, () => [write, 'CHECKPOINT'])
    return primary.sql('SET synchronous_commit = local', ...steps.flat())
  }

  async function leaveBehind(
    member: PatroniMember,
    primary: PatroniMember,
    signal: 'SIGTERM' | 'SIGKILL',
  ): Promise<void> {
    await member.stop(signal)
    await addRow(primary)
    await writeWal(primary, 32)
  }

  /** rebuild.py waits for these lines. It checks five times as often as in the example, and could overtake a slow Patroni. */
  async function startUntilStuck(member: PatroniMember, ...lines: RegExp[]): Promise<void> {
    const marker = join(member.home, 'unwatched')
    writeFileSync(marker, '')
    member.start()
    for (const line of lines) await waitForLog(member, line)
    rmSync(marker)
  }

  async function assertRebuilt(member: PatroniMember): Promise<void> {
    await waitForLog(member, /this member has a new copy/)
    await waitUntilWhole()
    await eventually('the old data is removed', () => directoriesOf(member).join() === 'postgres')
  }

  async function waitUntilKept(member: PatroniMember): Promise<string> {
    await waitForLog(member, /It stays in \S+ until you remove it/)
    await waitUntilWhole()
    return /It stays in (\S+)/.exec(member.log)?.[1] ?? ''
  }

  /** Patroni would wait 20 s for the lock of a dead primary to expire. */
  async function failOver(): Promise<PatroniMember> {
    await etcdctl('del', '/service/db/leader')
    return (await waitUntilWhole())[0]
  }

  async function stopAndForgetCluster(): Promise<void> {
    await Promise.all(members.map((member) => member.stop('SIGKILL')))
    await etcdctl('del', '--prefix', '/service/db')
  }

  function startAsPrimary(member: PatroniMember): Promise<boolean> {
    member.start()
    return waitForLog(member, /promoted self to leader/)
  }

  before(async function () {
    const missing = patroni.needs.find((path) => !existsSync(path))
    if (missing !== undefined) skipWithout(this, missing, 'run scripts/setup.sh --long')
    lab = await Lab.create({ hosts: 3 })
    const url = `http://${lab.outside.ipv4}:2379`
    const flags = ['--listen-client-urls', url, '--advertise-client-urls', url, '--data-dir', join(lab.folder, 'etcd')]
    etcd = lab.outside.spawn('etcd', flags, { stdio: 'ignore' })
    await eventually('etcd answers', () => etcdctl('endpoint', 'health'), patience)
    members = lab.hosts.map((host) => new PatroniMember(lab, host))
    for (const member of members) member.start()
    await addRow((await waitUntilWhole())[0])
  })
  afterEach(function () {
    if (this.currentTest?.state !== 'failed') return
    for (const { name, log } of members)
      console.log(`---- ${name}\n${log.replace(/.*(no action|checkpoint |connections).*\n/g, '').slice(-6_000)}`)
  })
  after(async () => {
    for (const member of members) await member.stop('SIGKILL')
    etcd?.kill('SIGKILL')
    await lab?.close()
  })

  it('rejoins without a copy within the limit, and adds a parameter that its cluster lacks', async () => {
    const [primary, , replica] = await waitUntilWhole()
    const showLimits = (): Promise<string> => primary.sql('SHOW wal_keep_size', 'SHOW max_slot_wal_keep_size')
    const id = directoryId(replica)
    await replica.stop('SIGTERM')
    await writeWal(primary, 8)
    const change = { wal_keep_size: null, max_slot_wal_keep_size: '20MB' }
    const patch = `ask_patroni('config', 'PATCH', json.loads('${JSON.stringify({ postgresql: { parameters: change } })}'))`
    await primary.exec('python3', '-c', `from rebuild import *; ${patch}`)
    replica.start()
    await waitForLog(replica, /added to the settings of the cluster: {"wal_keep_size": "16MB"}/)
    await eventually('the limits apply', async () => (await showLimits()) === '16MB\n20MB', patience)
    await waitUntilWhole()
    assert.equal(directoryId(replica), id)
  })

  it('keeps its data while a copy breaks off, and is rebuilt by the next one', async () => {
    const [primary, , replica] = await waitUntilWhole()
    const id = directoryId(replica)
    const isCopying = (): boolean => existsSync(join(replica.volume, 'copy.partial/backup_label'))
    await leaveBehind(replica, primary, 'SIGKILL')
    const walBytes = Number(
      await primary.sql('SELECT sum(size) FROM pg_ls_waldir() WHERE name <= pg_walfile_name(pg_current_wal_lsn())'),
    )
    assert.ok(walBytes < 28 * 2 ** 20, `the primary keeps ${walBytes} bytes of WAL`)
    writeFileSync(join(replica.home, 'slow'), '')
    await startUntilStuck(replica, segmentIsGone)
    await eventually('it copies', isCopying, patience)
    await primary.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_replication WHERE state = 'backup'")
    await waitForLog(replica, /cannot copy/)
    await eventually('it copies again', isCopying, patience)
    await replica.stop('SIGKILL')
    assert.equal(directoryId(replica), id)

    rmSync(join(replica.home, 'slow'))
    replica.start()
    await assertRebuilt(replica)
  })

  it('deletes its data before it copies only on a full disk, and while two other members have all of it', async () => {
    const [primary, sync, replica] = await waitUntilWhole()
    const id = directoryId(replica)
    await leaveBehind(replica, primary, 'SIGTERM')
    await sync.stop('SIGTERM')
    const { bavail, bsize } = statfsSync(replica.volume)
    const ballast = join(replica.volume, 'ballast')
    execFileSync('fallocate', ['-l', String(bavail * bsize - 15 * 2 ** 20), ballast])
    replica.start()
    await waitForLog(replica, /there is no room for a second copy, and the old data may be needed/)

    await primary.stop('SIGKILL')
    await assert.rejects(diagnose(replica), /Connection refused/, 'the primary is unreachable')
    await etcdctl('del', '/service/db/leader')
    await eventually('there is no primary to copy', async () => (await diagnose(replica)) === 'None', patience)
    assert.equal(directoryId(replica), id)

    for (const member of [primary, sync]) member.start()
    await waitForLog(replica, /Deleting the old data first/)
    await assertRebuilt(replica)
    rmSync(ballast)
  })

  it('is rebuilt as a former primary that was rewound, but lacks the WAL since then', async () => {
    const [former] = await waitUntilWhole()
    await former.stop('SIGKILL')
    await leaveBehind(former, await failOver(), 'SIGKILL')
    await startUntilStuck(former, /pg_rewind exit code=0/, segmentIsGone)
    await assertRebuilt(former)
  })

  it('is rebuilt as a former primary whose rewind fails, and keeps its old data', async () => {
    const [former, sync, other] = await waitUntilWhole()
    // It goes on alone, and removes the WAL that pg_rewind would have to read.
    for (const replica of [other, sync]) await replica.stop('SIGKILL')
    await writeWal(former, 32)
    await stopAndForgetCluster()
    await startAsPrimary(sync)
    other.start()
    const id = directoryId(former)
    await startUntilStuck(former, /pg_rewind: error: could not (open file|find previous WAL record)/)
    const kept = await waitUntilKept(former)
    assert.equal(statSync(kept).ino, id)
    rmSync(kept, { recursive: true })
  })

  it('keeps its note of acknowledged commits when it seems to stream from a primary that lacks them', async () => {
    const [primary, , replica] = await waitUntilWhole()
    // The real moment lasts only a few milliseconds. The script has a note of its own, beside the member's.
    const script = `import member, rebuild
member.ACKNOWLEDGED = member.ACKNOWLEDGED.with_name('test.json')
ahead = rebuild.ask_member()[0].at(1 << 50)
member.write_acknowledged(ahead)
rebuild.ask_member = lambda: (ahead, True, '${primary.host.ipv4}')
rebuild.Watch().check()
print(member.read_acknowledged() == ahead)`
    assert.equal(await replica.exec('python3', '-c', script), 'True')
  })

  it('is not rewound to a primary that lacks acknowledged commits, and keeps them', async () => {
    const [primary, , outdated] = await waitUntilWhole()
    await outdated.stop('SIGTERM')
    await addRow(primary, 'acknowledged')
    const isNoted = `from member import *
with connect() as own: print(read_acknowledged().includes(own.position().at(parse_lsn('${await primary.sql('SELECT pg_current_wal_flush_lsn()')}'))))`
    await eventually('it is noted', async () => (await primary.exec('python3', '-c', isNoted)) === 'True', patience)
    const table = await primary.sql("SELECT pg_relation_filepath('orders')")
    await stopAndForgetCluster()
    rows--
    await startAsPrimary(outdated)
    await startUntilStuck(primary, /lacks commits that were acknowledged/)
    execFileSync('grep', ['-q', 'acknowledged', join(await waitUntilKept(primary), table)])
  })

  it('keeps its data beside a primary that has started empty', async () => {
    const [empty, member] = await waitUntilWhole()
    const id = directoryId(member)
    await stopAndForgetCluster()
    rmSync(join(empty.volume, 'postgres'), { recursive: true })
    empty.start()
    await waitForLog(empty, /initialized a new cluster/)
    member.start()
    await waitForLog(member, /system ID mismatch/)
    await eventually('it has ended', () => !member.isRunning)
    assert.equal(directoryId(member), id)
  })
})
