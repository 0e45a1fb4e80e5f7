import { strict as assert } from 'node:assert'
import type { LabHost } from '../../lab/lab-host.js'
import { converged, printLogs, spread, startSwarm } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { HttpLoad, KeptConnection } from '../../support/http/http-load.js'
import { createEchoService, waitUntilServed } from '../../support/http/requests-through-changes.js'

const name = 'app.internal'

/** Takes three members with a volume each through a drain by Docker's client, a move onto one host, and a rebalance. */
async function assertMembersStayApart(manager: LabHost): Promise<void> {
  const countMembers = async (): Promise<Record<string, number>> =>
    spread(manager, await converged(manager, 'db', 3, 120_000))
  const listProblems = async (): Promise<string> => (await manager.api('GET', '/skep/v1/problems')).body
  await manager.skep('swarm', 'update', '--rebalance', 'off')
  await manager.skep(
    ...[
      'service',
      'create',
      '-d',
      '--no-resolve-image',
      '--name',
      'db',
      '--replicas',
      '3',
      '--cluster',
      'true',
      '--init',
    ],
    ...['--mount', 'src=data-{{.Task.Slot}},dst=/data', '--env', 'SLOT={{.Task.Slot}}', 'busybox', 'sh', '-c'],
    'echo started >>/data/log; echo slot $SLOT, start $(wc -l </data/log); exec sleep 1d',
  )
  assert.deepEqual(await countMembers(), { h1: 1, h2: 1, h3: 1 })
  const slot = (await manager.skep('service', 'ps', '-f', 'node=h3', '--format', '{{.Name}}', 'db')).replace('db.', '')

  await manager.docker('node', 'update', '--availability', 'drain', 'h3')
  const listErrors = (): Promise<string> => manager.skep('service', 'ps', '--no-trunc', '--format', '{{.Error}}', 'db')
  await eventually('the member waits for h3', async () => /another member of its cluster/.test(await listErrors()))
  await manager.skep('volume', 'move', `data-${slot}`, 'h2')
  await manager.docker('node', 'update', '--availability', 'active', 'h3')
  await eventually('h2 is a problem', async () => /db loses its quorum if h2 fails/.test(await listProblems()))

  const moved = /^Moved db\.(\d) to h3\.$/m.exec(await manager.skep('swarm', 'rebalance'))?.[1]
  assert.deepEqual(await countMembers(), { h1: 1, h2: 1, h3: 1 })
  const kept = `slot ${moved}, start ${moved === slot ? 3 : 2}`
  await eventually('the member has its data', async () => (await manager.skep('service', 'logs', 'db')).includes(kept))
}

describe('a node that was drained and is active again', function () {
  this.timeout(400_000)

  it('gets tasks again, on request and by itself, with no failed request, and a cluster gets its member back', async () => {
    await using lab = await startSwarm({ hosts: 3, managers: 1 })
    const manager = lab.host(1)
    const setAvailability = (word: string): Promise<string> =>
      manager.skep('node', 'update', '--availability', word, 'h3')
    const countTasks = async (): Promise<Record<string, number>> =>
      spread(manager, await converged(manager, 'app', 3, 60_000))
    const inspect = (): Promise<string> =>
      manager.skep('service', 'inspect', '-f', '{{json .Spec}} {{json .PreviousSpec}} {{json .UpdateStatus}}', 'app')
    const even = { h1: 1, h2: 1, h3: 1 }
    let load: HttpLoad | undefined
    try {
      await setAvailability('drain')
      await createEchoService(manager, 'app', `${name}=3000`, '--replicas', '3')
      await countTasks()
      await waitUntilServed(lab, name)
      const before = await inspect()
      load = new HttpLoad(lab.hosts.map((host) => new KeptConnection(lab.outside, host, name)))

      await setAvailability('active')
      const move = String.raw`app\.\d from h[12] to h3: h[12] runs 2 tasks of app and h3 runs 0\.`
      assert.match(await manager.skep('swarm', 'rebalance', '--plan'), new RegExp(`^Move ${move}$`))
      assert.match(
        await manager.skep('swarm', 'rebalance'),
        new RegExp(String.raw`^Moving ${move}\nMoved app\.\d to h3\.\nMoved 1 task\.$`),
      )
      assert.deepEqual(await countTasks(), even)
      assert.equal(await manager.skep('swarm', 'rebalance', '--plan'), 'No task would move.')

      await manager.skep('swarm', 'update', '--rebalance', 'auto')
      await manager.runOk('docker', [
        '-H',
        `unix://${manager.socketPath}`,
        'swarm',
        'update',
        '--task-history-limit',
        '4',
      ])
      await setAvailability('drain')
      await eventually('h3 is empty', async () => !(await countTasks())['h3'], { timeoutMs: 60_000 })
      await setAvailability('active')
      await eventually('h3 has a task', async () => (await countTasks())['h3'], { timeoutMs: 180_000, everyMs: 1_000 })
      assert.deepEqual(await countTasks(), even)
      await load.stop()
      assert.deepEqual([load.failures, load.answered > 0], [[], true])
      assert.equal(await inspect(), before)
      await manager.skep('service', 'rm', 'app')
      await assertMembersStayApart(manager)
    } catch (thrown) {
      await printLogs(lab)
      throw thrown
    } finally {
      await load?.stop()
    }
  })
})
