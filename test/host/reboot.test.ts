import { strict as assert } from 'node:assert'
import { waitFor } from './guest.js'
import { fetchPublished, waitForBothTasks, waitForRoute } from './requests.js'
import { createService, first, onBoth, second, startFrom, waitForTask } from './states.js'

describe('a host that reboots', function () {
  startFrom(this, 'running')

  it('gives each container its time when it shuts down, and starts them again after the boot', async () => {
    const run = (name: string, exitCode: number, ...options: string[]): Promise<string> => {
      const loop = `trap "exit ${exitCode}" TERM; while :; do sleep 1; done`
      return first.skep('run', '-d', `--name=${name}`, ...options, 'busybox', 'sh', '-c', loop)
    }
    // The folder is on a memory file system: after the boot it is missing at first.
    await first.output('mkdir /run/late')
    const numbers = [1, 2, 3, 4, 5, 6]
    await Promise.all([
      ...numbers.map((number) => run(`c${number}`, number, '--restart=on-failure')),
      run('late', 0, '--restart=always', '-v=/run/late:/late'),
      run('once', 9),
    ])
    await first.shutDown()
    await first.power()

    const journal = await first.output('journalctl -b -1 -u skepd -o short-unix')
    const [begun = 0, ended = 0] = [...journal.matchAll(/^(\S+) .*(?:with the host and|Stopped skepd\.service)/gm)]
      .map(([, seconds]) => Number(seconds))
      .slice(-2)
    const tookSeconds = ended - begun
    // A busy machine only makes it longer.
    assert(tookSeconds >= 5, `a container has a stop time-out of 5 s, and skepd took ${tookSeconds} s`)
    assert.doesNotMatch(journal, /skepd\.service: .*(timed out|Failed with result)/)

    const names = async (): Promise<string> =>
      (await first.skep('ps', '--format', '{{.Names}}', '--filter=status=running')).split('\n').sort().join(' ')
    const back = ['deaf', 'web', ...numbers.map((number) => `c${number}`)].sort().join(' ')
    await waitFor('all are back', async () => (await names()) === back)
    assert.equal(await fetchPublished(first), 'hello\n')
    assert.equal(await first.inspect('once', '.State.ExitCode'), '9')
    const missing = 'bind source path does not exist: /run/late'
    await waitFor('its folder is missing', async () => (await first.inspect('late', '.State.Error')).includes(missing))
    await first.output('mkdir /run/late')
    await waitFor('its folder came', async () => (await first.inspect('late', '.State.Status')) === 'running')
  })
})

describe('a swarm whose hosts reboot', function () {
  startFrom(this, 'swarm')

  it('stops its tasks in good order, and comes back with its route, published port, secret and data', async () => {
    await first.output('echo hidden | skep secret create password -')
    const script = `trap 'echo stopped >> /data/log; exit' TERM; cat /run/secrets/password >> /data/log; sleep 1d & wait`
    await createService(
      'db',
      ['--constraint=node.role==worker', '--secret=password', '--mount=src=data,dst=/data'],
      script,
    )
    const waitForLog = (expected: string): Promise<boolean> =>
      waitFor('the task has written to its volume', async () => {
        assert.equal(await second.skep('exec', await waitForTask(second, 'db'), 'cat', '/data/log'), expected)
        return true
      })
    await waitForLog('hidden')
    await onBoth((guest) => waitForRoute(guest))

    await onBoth((guest) => guest.shutDown())
    await onBoth((guest) => guest.power())

    await waitForLog('hidden\nstopped\nhidden')
    await onBoth(async (guest) => {
      await waitForRoute(guest)
      await waitForBothTasks(`at the published port of ${guest.name}`, () => fetchPublished(guest))
      const shutdown = await guest.output('journalctl -b -1 -o cat _PID=1 | grep skep')
      assert.match(shutdown, /Stopped skepd\.service/)
      assert.doesNotMatch(shutdown, /timed out|Failed/)
    })
  })
})
