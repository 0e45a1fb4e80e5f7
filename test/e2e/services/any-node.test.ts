import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost, Outcome } from '../../lab/lab-host.js'
import { programsFolder } from '../../lab/lab-paths.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'
import { eventually } from '../../support/eventually.js'
import { postgresImage } from '../../support/images/postgres-image.js'
import { converged, printLogs, startSwarm, tasks, type TaskJson } from '../../lab/swarm.js'

const containerOf = (task: TaskJson): string => task.Status.ContainerStatus?.ContainerID ?? ''

async function assertFails(outcome: Promise<Outcome>, pattern: RegExp): Promise<void> {
  const { code, stderr } = await outcome
  assert.match(stderr, pattern)
  assert.notEqual(code, 0)
}

describe('tasks on other nodes, through a manager', function () {
  let lab: Lab
  let leader: LabHost
  let follower: LabHost
  let worker: LabHost
  let box: TaskJson

  const clientWords = (client: 'docker' | 'skep', host: LabHost): string[] => [
    ...(client === 'skep' ? [process.execPath, join(programsFolder, 'skep')] : ['docker']),
    ...['-H', `unix://${host.socketPath}`],
  ]
  /** Runs a line of the shell on the follower, in which `$D` is docker and `$S` is skep. */
  const shell = (line: string): Promise<string> =>
    follower.runOk('bash', ['-o', 'pipefail', '-ec', line], {
      env: { D: clientWords('docker', follower).join(' '), S: clientWords('skep', follower).join(' ') },
    })
  /** The input never ends. At its end, `script` would type Ctrl-D, which the container may echo or not. */
  const inTerminal = (file: string): Promise<string> =>
    shell(`cd ${lab.folder}; [ -p keys ] || mkfifo keys; script -qec "sh ${file}" /dev/null <>keys`)
  const createService = (name: string, host: LabHost, ...rest: string[]): Promise<string> =>
    leader.docker(
      ...['service', 'create', '-d', '--no-resolve-image', '--name', name, '--restart-delay', '100ms'],
      ...['--stop-grace-period', '1s', '--constraint', `node.hostname==${host.name}`, ...rest],
    )
  const spawnClient = (client: 'docker' | 'skep', ...args: string[]) => {
    const [program = '', ...words] = clientWords(client, follower)
    const child = follower.spawn(program, [...words, ...args], { timeout: 60_000 })
    const seen = { text: '' }
    for (const stream of [child.stdout, child.stderr]) stream?.on('data', (chunk: Buffer) => (seen.text += chunk))
    const waitFor = (pattern: RegExp) =>
      eventually(`${client} prints ${pattern}`, () => pattern.exec(seen.text) ?? false)
    return { child, waitFor, closed: once(child, 'close') as Promise<[number]> }
  }

  before(async () => {
    lab = await startSwarm({ hosts: 3, managers: 2, heartbeat: '10s' })
    ;[leader, follower, worker] = [lab.host(1), lab.host(2), lab.host(3)]
    // As behind NAT, nobody can connect to the worker.
    await worker.runOk('nft', ['-f', '-'], {
      input: `table inet nat-like { chain input { type filter hook input priority -10; iifname != lo tcp flags syn / syn,ack drop; }; }\n`,
    })
    const archive = join(lab.folder, 'postgres.tar')
    writeFileSync(archive, await busyboxArchive([postgresImage('postgres')]))
    await worker.docker('load', '-q', '-i', archive)
    await createService(
      'db',
      worker,
      '--stop-signal',
      'INT',
      '--health-interval',
      '5s',
      '-e',
      'PGHOST=/tmp',
      'postgres',
    )
    const script = 'trap "echo signalled" USR1; echo ready; while :; do sleep 0.1; done'
    await createService('box', worker, '-p', 'mode=host,published=8080,target=80', 'busybox', 'sh', '-c', script)
    await createService('near', follower, 'busybox', 'sleep', '1000')
    ;[box] = (await converged(leader, 'box', 1)) as [TaskJson]
    await converged(leader, 'near', 1)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 20)
  })
  after(async () => {
    await worker?.run('nft', ['delete', 'table', 'inet', 'nat-like'])
    await lab?.close()
  })

  it('run on a schedule and on request, with their output and exit code', async () => {
    const file = join(lab.folder, 'jobs.yml')
    const job = { image: 'busybox', command: 'echo tick', triggers: { schedule: ['@every 1s'] } }
    writeFileSync(file, JSON.stringify({ jobs: { tick: job } }))
    const deployed = await follower.skep(
      'stack',
      'deploy',
      '--detach=false',
      '--resolve-image',
      'never',
      '-c',
      file,
      'cron',
    )
    assert.match(deployed, /cron_tick runs on its schedule/)
    await follower.skep(
      ...['service', 'create', '--no-resolve-image', '--name', 'report', '--mode', 'global-job'],
      ...['--schedule', '0 3 29 2 *', '--schedule-zone', 'Europe/Berlin', '--restart-condition', 'none'],
      ...[
        '--constraint',
        `node.hostname==${worker.name}`,
        'busybox',
        'sh',
        '-c',
        'echo one; sleep 0.5; echo two; exit 3',
      ],
    )
    assert.match(await follower.skep('service', 'ls'), /LAST RUN +NEXT RUN[^]*report .* never +in \d+ /)
    const { code, stdout, stderr } = await follower.trySkep('service', 'run', 'report')
    assert.deepEqual([code, stdout.trim()], [3, 'one\ntwo'], stderr)
    assert.match(await follower.skep('service', 'runs', 'report'), /^1 +on request .* failed +3 /m)
    assert.match(await follower.skep('service', 'runs', '--logs', 'report', '1'), /report\..* \| two/)
    assert.match(
      (await follower.trySkep('service', 'ps', 'report')).stderr,
      /report, .* ago: run 1 failed: .*exit \(3\)/,
    )
    await eventually('a run of the stack is complete', async () =>
      /complete +0/.test(await follower.skep('service', 'runs', 'cron_tick')),
    )
    await follower.skep('swarm', 'update', '--cronjob-labels')
    await leader.docker('swarm', 'update', '--task-history-limit', '4')
    assert.match(JSON.stringify(await leader.api('GET', '/swarm')), /ReadLabels\W+true/)
    await follower.skep('stack', 'rm', '--detach=false', 'cron')
    await follower.skep('service', 'rm', 'report')
  })

  it('are found by slot, task id, and name and id of the container, and are not listed', async () => {
    const id = containerOf(box)
    for (const ref of ['box.1', `box.1.${box.ID}`, id, id.slice(0, 12)])
      assert.equal(await leader.docker('exec', ref, 'hostname'), id.slice(0, 12), ref)
    for (const ref of [box.ID, box.ID.slice(0, 12)]) assert.match(await leader.docker('top', ref), /echo ready/)
    await assertFails(leader.tryDocker('exec', box.ID, 'true'), new RegExp(`Use its name, box\\.1\\.${box.ID}`))
    assert.equal(await leader.skep('exec', box.ID, 'hostname'), id.slice(0, 12))
    assert.match(await leader.skep('logs', box.ID.slice(0, 12)), /^ready/)
    assert.match(await leader.skep('port', box.ID), /:8080/)
    assert.equal(await leader.docker('ps', '-aq'), '')
    assert.equal(await follower.docker('exec', 'near.1', 'echo', 'own node'), 'own node')
    const unknown = await follower.api('GET', '/containers/box.2/json')
    assert.deepEqual([unknown.status, JSON.parse(unknown.body)], [404, { message: 'No such container: box.2' }])

    await leader.docker('create', '--name', 'box.1', 'busybox')
    assert.equal(await leader.docker('inspect', '-f', '{{.Name}}', 'box.1'), '/box.1')
    await leader.docker('rm', 'box.1')
  })

  for (const client of ['docker', 'skep'] as const) {
    const run = (...args: string[]): Promise<string> => follower[client](...args)

    it(`answer the commands of ${client}`, async () => {
      const [program = '', ...words] = clientWords(client, follower)
      const exec = [...words, 'exec', '-i', 'box.1', 'sh', '-c', 'cat; echo oops >&2; exit 7']
      const { code, stdout, stderr } = await follower.run(program, exec, { input: 'typed' })
      assert.deepEqual({ code, stdout, stderr }, { code: 7, stdout: 'typed', stderr: 'oops\n' })

      const file = join(lab.folder, client)
      writeFileSync(file, 'x'.repeat(3_000_000))
      await run('cp', file, 'box.1:/')
      await run('cp', `box.1:/${client}`, `${file}.back`)
      assert.ok(readFileSync(file).equals(readFileSync(`${file}.back`)))
      assert.match(await run('diff', 'box.1'), new RegExp(`^A /${client}$`, 'm'))
      assert.match(await run('logs', 'box.1'), /^ready/)
      assert.match(await run('top', 'box.1'), /echo ready/)
      assert.match(await run('port', 'box.1'), /80\/tcp -> .*:8080/)
      assert.equal(await run('stats', '--no-stream', '--format', '{{.Name}}', 'box.1'), `box.1.${box.ID}`)
      // Scripts read the fields of the task.
      const format = '{{.Status.ContainerStatus.ContainerID}} {{.NodeID}}'
      assert.equal(await run('inspect', '-f', format, box.ID), `${containerOf(box)} ${box.NodeID}`)
      assert.equal(await run('inspect', '-f', '{{.ID}}', box.ID), box.ID)
      assert.equal(await run('inspect', '-f', '{{.State.Status}}', 'box.1'), 'running')

      const ref = client === 'skep' ? box.ID : 'box.1'
      const attached = spawnClient(client, 'attach', '--no-stdin', '--sig-proxy=false', ref)
      await eventually('the signal is seen', async () => {
        await run('kill', '-s', 'USR1', 'box.1')
        return attached.child.stdout?.readableDidRead
      })
      await attached.waitFor(/signalled/)
      attached.child.kill('SIGKILL')
      await attached.closed
    })

    it(`have a terminal whose size follows that of ${client}`, async () => {
      const inside = 'until [ "$(stty size)" = "31 97" ]; do sleep 0.1; done; tty; exit 5'
      // The terminal gets its size once the command runs.
      const resize = `until $D top box.1 | grep -q "stty size"; do sleep 0.1; done; stty -F /dev/tty rows 31 cols 97`
      const line = `(${resize}) & $${client === 'skep' ? 'S' : 'D'} exec -it box.1 sh -c '${inside}'; echo code $?; stty -a | grep -o ' *-*opost'`
      writeFileSync(join(lab.folder, 'terminal.sh'), line)
      assert.match(await inTerminal('terminal.sh'), /\/dev\/pts\/\d+\r\ncode 5\r\nopost/)
    })
  }

  it('run a one-off command with a terminal, with the code of a missing program, and until it is interrupted', async () => {
    writeFileSync(join(lab.folder, 'console.sh'), `$S service run -it box sh -c 'tty; exit 5'; echo code $?`)
    assert.match(await inTerminal('console.sh'), /\/dev\/pts\/\d+\r\ncode 5/)
    assert.equal((await follower.trySkep('service', 'run', 'box', 'no-such-program')).code, 127)
    const running = spawnClient('skep', 'service', 'run', 'box', 'sh', '-c', 'echo begun; sleep 1d')
    await running.waitFor(/begun/)
    running.child.kill('SIGINT')
    assert.equal((await running.closed)[0], 130)
    assert.doesNotMatch(await follower.skep('service', 'ls'), /box_run/)
    await eventually(
      'its container is gone',
      async () => (await worker.docker('ps', '-aq', '-f', 'name=box_run')) === '',
    )
  })

  it('include a database: psql by service exec and port-forward, and a dump of 100 MB', async () => {
    await converged(leader, 'db', 1, 60_000)
    const fill = 'create unlogged table t as select i, repeat(md5(i::text), 32) as v from generate_series(1, 100000) i'
    assert.equal(await follower.skep('service', 'exec', 'db', 'psql', '-c', fill), 'SELECT 100000')

    const forwarding = spawnClient('skep', 'port-forward', 'db', '0:5432')
    try {
      const [, port = ''] = await forwarding.waitFor(/127\.0\.0\.1:(\d+)/)
      const psql = `/usr/lib/postgresql/${readdirSync('/usr/lib/postgresql').sort().at(-1)}/bin/psql`
      const query = ['-h', '127.0.0.1', '-p', port, '-U', 'postgres', '-Atc', 'select count(*) from t']
      assert.equal(await follower.runOk(psql, query), '100000')
    } finally {
      forwarding.child.kill()
      await forwarding.closed
    }

    // Two dumps differ in a random key, so the task keeps the one that it sends.
    const dump = join(lab.folder, 'dump')
    await shell(`$D exec db.1 sh -c 'pg_dump | tee /tmp/dump' > ${dump}`)
    const [sum, size] = (await shell(`sha256sum < ${dump}; wc -c < ${dump}`)).split('\n')
    assert.ok(Number(size) > 100_000_000)
    assert.equal(
      await worker.docker(
        'exec',
        containerOf((await tasks(leader, 'db'))[0] as TaskJson),
        'sh',
        '-c',
        'sha256sum < /tmp/dump',
      ),
      sum,
    )
    assert.equal(await shell(`$S exec -i db.1 sha256sum < ${dump}`), sum)

    const closed = await follower.api('POST', '/skep/v1/containers/db.1/connect?port=81')
    assert.match(closed.body, /127.0.0.1:81 in container .*db.1.*: nothing listens there/)
    await assertFails(follower.trySkep('port-forward', 'db', '70000'), /invalid port "70000"/)
  })

  it('run any command of a host with --node', async () => {
    const onWorker = (...args: string[]) => follower.skep('--node', worker.name, ...args)
    assert.equal(await onWorker('ps', '-q'), await worker.docker('ps', '-q'))
    await onWorker('volume', 'create', 'there')
    assert.equal(await worker.docker('volume', 'ls', '-q'), 'there')
    assert.equal(await shell(`echo piped | $S --node ${worker.name} run --rm -i busybox cat`), 'piped')
    await shell(`echo 'FROM busybox' | $S --node ${worker.name} build -q -t built -`)
    await worker.docker('image', 'inspect', 'built')
    assert.equal(await follower.skep('--node', follower.name, 'info', '-f', '{{.Name}}'), follower.name)
    await assertFails(follower.trySkep('--node', 'nowhere', 'rm', '-f', 'x'), /node nowhere not found/)
  })

  it('are listed, followed and pruned with --all-nodes', async () => {
    const lines = async (...args: string[]) => (await follower.skep(...args, '--all-nodes')).split('\n')
    const following = spawnClient('skep', 'events', '--all-nodes', '--since', '1m', '-f', 'event=create')
    try {
      for (const host of lab.hosts) await host.docker('create', '--name', 'idle', '-l', 'spare', 'busybox')
      await leader.docker('network', 'create', '-d', 'overlay', '--label', 'spare', 'unused')
      for (const { name } of lab.hosts) await following.waitFor(new RegExp(`Z ${name} container create .*name=idle`))
      await following.waitFor(/Z - network create .*name=unused/)
    } finally {
      following.child.kill()
      await following.closed
    }
    const past = ['--until', '0s', '-f', 'network=unused', '--format', '{{.Node}}:{{.Action}}']
    assert.deepEqual(
      (await lines('events', ...past)).filter((line) => line.endsWith('create')),
      [':create'],
    )

    const names = lab.hosts.map(({ name }) => name)
    assert.deepEqual(await lines('container', 'ls', '-a', '-f', 'name=idle', '--format', '{{.Node}}'), names)
    assert.match(
      (await lines('ps')).join('\n'),
      new RegExp(`^NODE +CONTAINER ID[^]*^${worker.name} .* box\\.1\\.`, 'm'),
    )
    assert.deepEqual(await lines('images', 'postgres', '--format', '{{.Node}}'), [worker.name])
    assert.deepEqual(await lines('volume', 'ls', '--format', '{{.Node}} {{.Name}}'), [`${worker.name} there`])
    assert.ok(
      (await lines('system', 'df', '--format', '{{.Node}} {{.Type}} {{.TotalCount}}')).includes(
        `${worker.name} Local Volumes 1`,
      ),
    )
    await assertFails(follower.trySkep('ps', '--all-nodes', '-f', 'color=red'), /^[^\n]*invalid filter 'color'\n$/)
    await assertFails(follower.trySkep('--node', worker.name, 'ps', '--all-nodes'), /either --node or --all-nodes/)

    const prune = '$S system prune --all-nodes --filter label=spare'
    assert.match(await shell(`echo n | ${prune}`), /on ALL NODES of the swarm \(3\)[^]*\[y\/N\] $/)
    const pruned = await shell(`echo y | ${prune}`)
    for (const name of names) assert.ok(pruned.includes(`Node ${name}:\nDeleted Containers:`), pruned)
    assert.match(pruned, /^unused$[^]*on 3 of 3 nodes/m)
    assert.deepEqual(await lines('ps', '-aq', '-f', 'name=idle'), [''])
  })

  it('are refused to a worker', async () => {
    await assertFails(worker.trySkep('ps', '--all-nodes'), /not a swarm manager/)
    await assertFails(worker.tryDocker('exec', 'near.1', 'true'), /No such container: near.1/)
    await assertFails(worker.trySkep('--node', follower.name, 'ps'), /not a swarm manager/)
  })

  it('say where a task is that has ended or not started', async () => {
    await follower.docker('restart', '-t', '0', 'box.1')
    await eventually('it starts again', async () => (await follower.docker('logs', 'box.1')).endsWith('\nready'))
    await follower.skep('kill', 'box.1')
    await eventually('the task is replaced', async () => (await converged(follower, 'box', 1))[0]?.ID !== box.ID)
    const ended = new RegExp(`has ended: it is \\w+ on node ${worker.name}.* Use box.1, which is now running on node`)
    await assertFails(follower.tryDocker('exec', `box.1.${box.ID}`, 'true'), ended)
    assert.match(await follower.docker('logs', `box.1.${box.ID}`), /^ready/)

    await createService('stuck', worker, '--constraint', 'node.labels.none==1', 'busybox')
    const stuck = await eventually('it is pending', async () =>
      (await tasks(leader, 'stuck')).find((one) => one.Status.Err),
    )
    await assertFails(leader.trySkep('logs', 'stuck.1'), /has not started: it is pending \(no suitable node/)
    await assertFails(leader.trySkep('cp', lab.folder, 'stuck.1:/'), /has not started: it is pending/)
    await assertFails(leader.trySkep('service', 'exec', 'stuck', 'true'), /service stuck has no running task/)
    assert.equal(await leader.docker('inspect', '-f', '{{.Status.State}}', stuck.ID), 'pending')
  })

  it('fail with the name of a node that is away or has switched it off', async () => {
    worker.freeze()
    try {
      const listed = follower.trySkep('ps', '--all-nodes')
      await assertFails(follower.tryDocker('logs', 'box.1'), new RegExp(`node ${worker.name} did not answer`))
      const { code, stdout, stderr } = await listed
      assert.match(stdout, / near\.1\./)
      assert.match(stderr, new RegExp(`node ${worker.name} did not answer`))
      assert.equal(code, 1)
    } finally {
      worker.thaw()
    }
    const exec = spawnClient('docker', 'exec', 'box.1', 'sh', '-c', 'echo begun; sleep 100')
    await exec.waitFor(/begun/)
    const server = spawnClient(
      'skep',
      'exec',
      'box.1',
      'nc',
      '-ll',
      '-p',
      '81',
      '-e',
      'sh',
      '-c',
      'echo part; sleep 100',
    )
    const forwarding = spawnClient('skep', 'port-forward', 'box', '0:81')
    try {
      const [, port = ''] = await forwarding.waitFor(/127\.0\.0\.1:(\d+)/)
      await eventually('it listens', async () => /:81 /.test(await follower.docker('exec', 'box.1', 'netstat', '-ltn')))
      const begun = join(lab.folder, 'download')
      const download = shell(`! cat 2>&1 </dev/tcp/127.0.0.1/${port} >${begun}`)
      await eventually('the download has begun', () => existsSync(begun) && readFileSync(begun, 'utf8') === 'part\n')
      await worker.kill9()
      assert.match(await download, /Connection reset by peer/)
      await forwarding.waitFor(new RegExp(`port 81 of box was reset: the connection to node ${worker.name} was lost`))
    } finally {
      forwarding.child.kill()
      await Promise.all([forwarding.closed, server.child.kill() && server.closed])
    }
    await exec.waitFor(new RegExp(`the connection to node ${worker.name} was lost`))
    assert.notEqual((await exec.closed)[0], 0)

    await worker.startDaemon(['--manager-access=false'])
    await eventually('the node refuses', async () =>
      /"manager-access" is off/.test((await leader.tryDocker('logs', 'box.1')).stderr),
    )
    await assertFails(
      leader.trySkep('images', '--all-nodes'),
      new RegExp(`node ${worker.name}.*"manager-access" is off`),
    )
  })

  it('leave unknown names a 404 on a manager without quorum', async () => {
    // Neither of two managers has a quorum alone, so it does not matter whether an election has swapped their roles.
    leader.freeze()
    try {
      assert.equal((await follower.api('GET', '/containers/nobody/json')).status, 404)
      assert.equal(await follower.docker('exec', 'near.1', 'echo', 'here'), 'here')
    } finally {
      leader.thaw()
    }
  })
})
