import { strict as assert } from 'node:assert'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { printLogs, removeContainers, startLab } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'

describe('the main path of containers', function () {
  this.timeout(180_000)
  let lab: Lab
  let host: LabHost

  before(async () => {
    lab = await startLab(1)
    host = lab.host(1)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
    await removeContainers(host)
  })
  after(() => lab?.close())

  it('runs a command, gives its output and its exit code', async () => {
    assert.equal(await host.docker('run', '--rm', 'busybox', 'echo', 'hello'), 'hello')
    assert.equal((await host.tryDocker('run', '--rm', 'busybox', 'sh', '-c', 'exit 42')).code, 42)
    const both = await host.run('docker', [
      '-H',
      `unix://${host.socketPath}`,
      'run',
      '--rm',
      'busybox',
      'sh',
      '-c',
      'echo out; echo err >&2',
    ])
    assert.deepEqual([both.stdout, both.stderr], ['out\n', 'err\n'])
    const piped = await host.run(
      'docker',
      ['-H', `unix://${host.socketPath}`, 'run', '--rm', '-i', 'busybox', 'wc', '-c'],
      { input: 'x'.repeat(200_000) },
    )
    assert.equal(piped.stdout.trim(), '200000')
    assert.equal(await host.docker('ps', '-aq'), '')
  })

  it('publishes ports to other machines, to the host itself and to containers', async () => {
    await host.docker('run', '-d', '--name', 'web', '-p', '8080:80', 'web:1')
    await eventually(
      'the server listens',
      async () => (await lab.outside.http(`http://${host.ipv4}:8080/`)).status === 200,
    )
    assert.match((await host.http(`http://${host.ipv4}:8080/`)).body, /^version 1/)
    assert.match((await host.http('http://127.0.0.1:8080/')).body, /^version 1/)
    const inside = await host.docker('run', '--rm', 'busybox', 'wget', '-qO-', `http://${host.ipv4}:8080/`)
    assert.match(inside, /^version 1/)
    assert.match(await host.docker('port', 'web'), /80\/tcp -> 0\.0\.0\.0:8080/)
  })

  it('shows logs with tail, since and times, and follows them', async () => {
    await host.docker(
      'run',
      '-d',
      '--name',
      'talker',
      'busybox',
      'sh',
      '-c',
      'for i in 1 2 3 4 5; do echo line $i; done; sleep 1; echo last',
    )
    const followed = await host.docker('logs', '-f', 'talker')
    assert.deepEqual(followed.split('\n'), ['line 1', 'line 2', 'line 3', 'line 4', 'line 5', 'last'])
    assert.deepEqual((await host.docker('logs', '--tail', '2', 'talker')).split('\n'), ['line 5', 'last'])
    const stamped = await host.docker('logs', '-t', '--tail', '1', 'talker')
    assert.match(stamped, /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{9}Z last$/)
    assert.equal(await host.docker('logs', '--since', stamped.split(' ')[0] as string, 'talker'), 'last')
    assert.equal(await host.docker('wait', 'talker'), '0')
  })

  it('executes commands in a running container', async () => {
    await host.docker('run', '-d', '--name', 'box', 'busybox', 'sleep', '1000')
    assert.equal(
      await host.docker('exec', '-e', 'A=1', '-w', '/etc', 'box', 'sh', '-c', 'echo $A $(pwd) $(id -u)'),
      '1 /etc 0',
    )
    assert.equal((await host.tryDocker('exec', 'box', 'sh', '-c', 'exit 9')).code, 9)
    assert.equal((await host.tryDocker('exec', 'box', 'nosuch')).code, 127)
  })

  it("keeps a container's files through a stop and a start, with skep's command line", async () => {
    await host.skep('run', '-d', '--name', 'web', 'web:1')
    await eventually('it serves', async () => (await host.skep('logs', 'web')).includes('serving version 1'))
    await host.skep('exec', 'web', 'sh', '-c', 'echo kept > /note')
    await host.skep('stop', 'web')
    assert.equal(await host.skep('ps', '-a', '--format', '{{.Names}} {{.State}}'), 'web exited')
    await host.skep('start', 'web')
    assert.equal(await host.skep('exec', 'web', 'cat', '/note'), 'kept')
  })
})
