import { strict as assert } from 'node:assert'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'
import { earlierDaemon, isInHistory } from '../../support/releases/earlier-release.js'
import { eventually } from '../../support/eventually.js'
import { postgresImage } from '../../support/images/postgres-image.js'
import { allWell, leaderOf, powerCut } from '../../lab/faults.js'
import { converged, hostnames, nodes, printLogs, startSwarm, tasks, updateState } from '../../lab/swarm.js'
import { skipBecause } from '../../support/skip.js'

/** Connects by name for each row, and writes down what the database has answered. */
const clientScript = `trap exit TERM
n=0
while :; do
  n=$((n + 1))
  if said=$(timeout 10 psql -h db -qc "insert into rows values ('$HOSTNAME-$n')" 2>&1)
  then echo "stored $HOSTNAME-$n"
  else echo failed $said
  fi >> /answers/$NODE
  usleep 600000
done`

/** Each test goes on with the swarm and the rows of the one before. */
describe('PostgreSQL in a swarm of three managers, with a client on each', function () {
  this.timeout(180_000)
  let lab: Lab
  /** The host with the database's volume, and one without. */
  let home: LabHost
  let other: LabHost

  before(async () => {
    const daemon = isInHistory('0.6.0') ? await earlierDaemon('0.6.0') : undefined
    lab = await startSwarm({ hosts: 3, managers: 3, heartbeat: '1s', daemon })
    const first = lab.host(1)
    const archive = join(lab.folder, 'postgres.tar')
    writeFileSync(archive, await busyboxArchive([postgresImage('postgres')]))
    await Promise.all(lab.hosts.map((host) => host.docker('load', '-q', '-i', archive)))
    await first.docker('network', 'create', '-d', 'overlay', 'back')
    const create = ['service', 'create', '-d', '--no-resolve-image', '--network', 'back', '--restart-delay', '1s']
    await first.docker(...create, '--name', 'db', '--mount', 'src=rows,dst=/data', '--stop-signal', 'INT', 'postgres')
    await findHome()
    await query('create table rows (id text primary key)')

    mkdirSync(join(lab.folder, 'answers'))
    for (const host of lab.hosts) writeFileSync(answersPath(host), '')
    await first.docker(
      ...[...create, '--name', 'client', '--mode', 'global', '--no-healthcheck', '--env', 'NODE={{.Node.Hostname}}'],
      ...['--mount', `type=bind,src=${join(lab.folder, 'answers')},dst=/answers`, 'postgres', 'sh', '-c', clientScript],
    )
    await moreRows(lab.hosts)
  })
  afterEach(async function () {
    if (this.currentTest?.state !== 'failed') return
    await printLogs(lab)
    for (const host of lab.hosts) console.log(`the last failures on ${host.name}:`, answers('failed', [host]).slice(-3))
  })
  after(async () => {
    await lab?.close()
  })

  const findHome = async (): Promise<LabHost> => {
    const first = lab.host(1)
    const [task] = await converged(first, 'db', 1, 60_000)
    const name = (await hostnames(first)).get(task?.NodeID ?? '')
    home = lab.hosts.find((host) => host.name === name) ?? assert.fail('the database has no host')
    other = lab.host(home === first ? 2 : 1)
    return home
  }
  const answersPath = ({ name }: LabHost): string => join(lab.folder, 'answers', name)
  const answers = (kind: 'stored' | 'failed', hosts = lab.hosts): string[] =>
    hosts
      .flatMap((host) => readFileSync(answersPath(host), 'utf8').split('\n').slice(0, -1))
      .flatMap((line) => (line.startsWith(kind) ? [line.slice(kind.length + 1)] : []))
  const moreRows = async (hosts: LabHost[], count = 2): Promise<void> => {
    await Promise.all(
      hosts.map((host) => {
        const wanted = answers('stored', [host]).length + count
        const check = (): boolean => answers('stored', [host]).length >= wanted
        return eventually(`the client on ${host.name} stores rows`, check, { timeoutMs: 60_000, everyMs: 100 })
      }),
    )
  }
  const database = (): Promise<string> => home.docker('ps', '-q', '--filter', 'name=db.1')
  const query = async (sql: string): Promise<string> =>
    home.docker('exec', await database(), 'psql', '-h', '127.0.0.1', '-qtAc', sql)

  const assertNoRowIsLost = async (): Promise<void> => {
    await converged(other, 'db', 1, 60_000)
    await moreRows(lab.hosts)
    const acknowledged = answers('stored')
    const present = new Set((await query('select id from rows')).split('\n'))
    assert.deepEqual(
      acknowledged.filter((id) => !present.has(id)),
      [],
    )
    for (const host of lab.hosts) assert.equal(await host.docker('volume', 'ls', '-q'), host === home ? 'rows' : '')
  }
  const waitsForItsVolume = (): Promise<unknown> =>
    eventually(
      'the next task waits for the host with the volume',
      async () =>
        (await tasks(other, 'db', { 'desired-state': ['ready', 'running'] })).some(
          ({ Status: { State, Err = '' } }) => State === 'pending' && Err.includes('rows') && Err.includes(home.name),
        ),
      { timeoutMs: 60_000 },
    )

  it('keeps running through an upgrade from 0.6.0, host by host', async function () {
    if (!isInHistory('0.6.0')) skipBecause(this, 'the upgrade from 0.6.0 needs the git history: git fetch --unshallow')
    const before = await database()
    const leader = await leaderOf(lab, home)
    for (const host of [...lab.hosts.filter((one) => one !== leader), leader]) {
      await host.upgrade()
      await allWell(host, 60_000)
      await moreRows(lab.hosts)
    }
    assert.equal(await database(), before)
    await assertNoRowIsLost()
  })

  it('fails no request while skepd restarts on each host, however long that takes', async () => {
    await other.docker('swarm', 'update', '--dispatcher-heartbeat', '1s')
    const [before, failed] = [await tasks(other, 'db'), answers('failed')]
    for (const host of lab.hosts) {
      const isLeader = host === (await leaderOf(lab, host))
      await host.stop()
      // 11 rows take more than 6 s: a silent node is down after 3 s, and after 5 s under a new leader.
      await moreRows(lab.hosts, host === home || isLeader ? 11 : 2)
      const asked = lab.host((host.n % 3) + 1)
      assert.equal((await nodes(asked)).find(({ hostname }) => hostname === host.name)?.status, 'Disconnected')
      await host.startDaemon()
      await allWell(host)
      await moreRows(lab.hosts)
    }
    assert.deepEqual(answers('failed'), failed)
    assert.deepEqual(
      (await tasks(other, 'db')).map(({ ID }) => ID),
      before.map(({ ID }) => ID),
    )
    await assertNoRowIsLost()
  })

  it('loses no row in an update', async () => {
    const before = await database()
    // The database's host is now the busiest, so the scheduler would prefer another.
    const onHome = ['--constraint', `node.hostname==${home.name}`]
    await other.docker('service', 'create', '-d', '--no-resolve-image', '--name', 'web', ...onHome, 'web:1')
    await converged(other, 'web', 1)
    await other.docker('service', 'update', '-d', '--env-add', 'RELEASE=2', '--update-monitor', '1s', 'db')
    await updateState(other, 'db', 'completed')
    await assertNoRowIsLost()
    assert.notEqual(await database(), before)
  })

  it('loses no row when its host is cut off', async () => {
    home.cutOff()
    await waitsForItsVolume()
    // The client beside it still reaches it, and these rows count too.
    await moreRows([home])
    home.heal()
    await allWell(other, 60_000)
    await assertNoRowIsLost()
  })

  it('loses no row when its host loses power and boots again', async () => {
    await powerCut(lab, home)
    await waitsForItsVolume()
    await home.startDaemon()
    await allWell(other, 60_000)
    await assertNoRowIsLost()
  })
})
