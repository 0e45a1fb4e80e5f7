import { strict as assert } from 'node:assert'
import { containerProcesses } from '../../lab/faults.js'
import type { LabHost } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'
import { eventually } from '../../support/eventually.js'
import { converged, nodes, startSwarm } from '../../lab/swarm.js'

/** Notes when it opens and closes its files. It closes them only once the test allows it. */
const database =
  'echo open >>/data/log; trap "until [ -e /data/may-close ]; do sleep 0.1; done; echo close >>/data/log; exit" TERM; sleep 1d & wait'

describe('a worker that is cut off', function () {
  this.timeout(120_000)
  let lab: Lab
  let manager: LabHost
  let worker: LabHost
  before(async () => {
    lab = await startSwarm({ hosts: 2, managers: 1, heartbeat: '2s' })
    ;[manager, worker] = [lab.host(1), lab.host(2)]
    await manager.docker('network', 'create', '-d', 'overlay', 'back')
  })
  after(() => lab?.close())

  const create = async (name: string, flags: string[], script: string): Promise<void> => {
    const common = ['-d', '--no-resolve-image', '--init', '--network', 'back', '--constraint', 'node.role==worker']
    await manager.skep('service', 'create', '--name', name, ...common, ...flags, 'busybox:latest', 'sh', '-c', script)
    await converged(manager, name, 1)
  }
  const containerOf = async (service: string): Promise<string> =>
    (await worker.docker('ps', '-q', '--filter', `label=com.docker.swarm.service.name=${service}`)).trim()

  it('lets members of a service find each other before they are healthy', async () => {
    const check = [
      '--health-cmd',
      'ping -c 1 tasks.members',
      '--health-start-interval=200ms',
      '--health-start-period=1m',
    ]
    await create('members', ['--dns-starting-tasks', ...check], 'sleep 1d')
  })

  it('kills a fenced task while its daemon is frozen, and starts it again afterwards', async () => {
    await create('fenced', ['--stop-on-disconnect', '1s', '--stop-grace-period', '1s'], 'sleep 1d')
    const pid = Number(await worker.docker('inspect', '-f', '{{.State.Pid}}', await containerOf('fenced')))
    assert.ok(containerProcesses(lab, worker).includes(pid))
    worker.freeze()
    try {
      await eventually('it is killed', () => !containerProcesses(lab, worker).includes(pid), { timeoutMs: 60_000 })
    } finally {
      worker.thaw()
    }
    const listPids = async (): Promise<string> =>
      worker.docker('inspect', '-f', '{{.State.Pid}}', await containerOf('fenced'))
    await eventually('another one runs', async () => ![0, pid].includes(Number(await listPids())), {
      timeoutMs: 60_000,
    })
    await manager.skep('service', 'rm', 'fenced')
  })

  it('restarts what crashes, stops what asks for it, keeps what ran on, and opens no volume twice when it returns', async () => {
    await create('db', ['--mount', 'src=db,dst=/data', '--stop-grace-period', '2m'], database)
    await create('web', ['--restart-delay', '1s'], 'sleep 1d')
    await create('single', ['--stop-on-disconnect', '1s'], 'sleep 1d')
    await create('kept', ['--mount', 'src=kept,dst=/data'], 'httpd -f -h /etc')
    const [db, web, kept] = [await containerOf('db'), await containerOf('web'), await containerOf('kept')]
    const wait = { timeoutMs: 60_000 }

    worker.cutOff()
    await worker.docker('kill', web)
    await eventually('the same container runs again', async () => (await containerOf('web')) === web, wait)
    await eventually('the task is stopped', async () => (await containerOf('single')) === '', wait)
    await eventually(
      'the node is down',
      async () => (await nodes(manager)).some(({ status }) => status === 'Down'),
      wait,
    )

    await manager.skep('service', 'update', '-d', '--force', 'db')
    const replicas = (): Promise<string> =>
      manager.skep('service', 'ls', '-f', 'name=kept', '--format', '{{.Replicas}}')
    assert.equal(await replicas(), '0/1')

    worker.heal()
    for (const name of ['web', 'single', 'kept']) await converged(manager, name, 1, wait.timeoutMs)
    assert.doesNotMatch(await containerOf('web'), /\n/)
    assert.equal(await containerOf('kept'), kept)
    await eventually('it gets connections again', () => worker.docker('exec', kept, 'wget', '-qO-', 'kept/hostname'))
    assert.equal(await worker.docker('exec', db, 'cat', '/data/log').then((log) => log.trim()), 'open')
    await worker.tryDocker('exec', db, 'touch', '/data/may-close')
    await converged(manager, 'db', 1)
    const log = async (): Promise<string> => worker.docker('exec', await containerOf('db'), 'cat', '/data/log')
    await eventually(
      'the volume is opened after it was closed',
      async () => (await log()).trim() === 'open\nclose\nopen',
    )
  })
})
