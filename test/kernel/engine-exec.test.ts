import { strict as assert } from 'node:assert'
import { readFileSync, statSync } from 'node:fs'
import { whyChecksDoNotStart } from '#engine/containers/life/unstarted-checks.js'
import { execProcess } from '#engine/containers/io/exec.js'
import { readCpuWaitMs } from '#engine/kernel/process.js'
import { spawnWithFds } from '#engine/kernel/spawn.js'
import { whileFrozen } from '#engine/containers/life/freeze.js'
import { parseTrafficCheck } from '#model/services/traffic-check.js'
import { eventually } from '../support/eventually.js'
import { collect, engineForSuite, type EngineHost } from '../support/engine/engine-host.js'

describe('execs on the real kernel', function () {
  this.timeout(60_000)
  let host: EngineHost
  engineForSuite((opened) => ({ host } = opened))

  it('runs more processes in a container: streams, stdin, user, directory, exit code, terminal', async () => {
    const { engine } = host
    const { Id: id = '' } = await engine.create('execs', {
      Image: 'busybox',
      Cmd: ['sleep', '1000'],
      Env: ['FROM=container'],
      HostConfig: { NetworkMode: 'none', Ulimits: [{ Name: 'nofile', Soft: 60, Hard: 70 }] },
    })
    await engine.start(id)
    const exec = async (
      request: Parameters<typeof engine.execs.create>[1],
      input?: string,
    ): Promise<{ stdout: string; stderr: string; code: number | null }> => {
      const execId = await engine.execs.create(id, { AttachStdout: true, AttachStderr: true, ...request })
      const session = await engine.execs.start(execId, {})
      const output = collect(session.output)
      if (input !== undefined) {
        session.input?.write(Buffer.from(input))
        session.input?.end()
      }
      const streams = await output
      return { ...streams, code: (await engine.execs.inspect(execId)).ExitCode }
    }
    assert.deepEqual(await exec({ Cmd: ['sh', '-c', 'echo out; echo err >&2; exit 5'] }), {
      stdout: 'out\n',
      stderr: 'err\n',
      code: 5,
    })
    assert.match((await exec({ Cmd: ['grep', 'Seccomp:', '/proc/self/status'] })).stdout, /Seccomp:\s+2/)
    const limits = await exec({ Cmd: ['sh', '-c', 'ulimit -Sn; ulimit -Hn'] })
    assert.equal(limits.stdout, '60\n70\n')
    assert.deepEqual(await exec({ Cmd: ['cat'], AttachStdin: true }, 'typed'), { stdout: 'typed', stderr: '', code: 0 })
    const other = await exec({
      Cmd: ['sh', '-c', 'id -un; pwd; echo $FROM $ALSO'],
      User: 'www',
      WorkingDir: '/tmp',
      Env: ['ALSO=exec'],
    })
    assert.equal(other.stdout, 'www\n/tmp\ncontainer exec\n')
    const why = 'OCI runtime exec failed: exec failed: unable to start container process'
    const failed = async (
      request: Parameters<typeof engine.execs.create>[1],
    ): Promise<[string, number | null | undefined]> => {
      const execId = await engine.execs.create(id, { AttachStdout: true, AttachStderr: true, ...request })
      const answer = await engine.execs.start(execId, {}).then(
        async ({ output }) => (await collect(output)).stdout,
        (thrown: Error) => thrown.message,
      )
      return [answer.trim(), (await engine.execs.inspect(execId)).ExitCode]
    }
    for (const Tty of [false, true]) {
      assert.deepEqual(await failed({ Cmd: ['nonesuch'], Tty }), [
        `${why}: exec: "nonesuch": executable file not found in $PATH: unknown`,
        127,
      ])
      assert.deepEqual(await failed({ Cmd: ['/etc/plain'], Tty }), [
        `${why}: exec: "/etc/plain": permission denied: unknown`,
        126,
      ])
      const elsewhere = { Cmd: ['true'], WorkingDir: '/none', Tty }
      assert.deepEqual(await failed(elsewhere), [
        `${why}: chdir to cwd ("/none") set in config.json failed: no such file or directory: unknown`,
        127,
      ])
    }
    // crun sets the size when the program has already started.
    const onTerminal = await exec({
      Cmd: ['sh', '-c', 'until stty size 2>/dev/null | grep "^12 34"; do :; done; exit 4'],
      Tty: true,
      ConsoleSize: [12, 34],
    })
    assert.match(onTerminal.stdout, /12 34\r\n/)
    assert.equal(onTerminal.code, 4)
    const detached = await engine.execs.create(id, { Cmd: ['sh', '-c', 'echo done > /tmp/detached'] })
    await engine.execs.startDetached(detached, {})
    await eventually('the detached exec ends', async () => !(await engine.execs.inspect(detached)).Running)
    assert.equal((await exec({ Cmd: ['cat', '/tmp/detached'] })).stdout, 'done\n')
    await assert.rejects(engine.execs.start(detached, {}), { kind: 'conflict' })
    for (const Tty of [false, true]) {
      const missing = await engine.execs.create(id, { Cmd: ['nonesuch'], Tty })
      await assert.rejects(engine.execs.startDetached(missing, {}), {
        kind: 'invalid',
        message: `${why}: exec: "nonesuch": executable file not found in $PATH: unknown`,
      })
      assert.equal((await engine.execs.inspect(missing)).ExitCode, 127)
    }
    await engine.remove(id, { force: true, volumes: true, link: false })
  })

  it('starts an exec once, in the run that it was created for, and reports its process id', async () => {
    const { engine } = host
    const { Id: id = '' } = await engine.create('once', {
      Image: 'busybox',
      Cmd: ['sleep', '1000'],
      HostConfig: { NetworkMode: 'none' },
    })
    await engine.start(id)
    const { execs } = engine
    await assert.rejects(execs.create(id, { Cmd: ['true'], User: 'nobody-here' }), {
      kind: 'invalid',
      message: 'unable to find user nobody-here: no matching entries in passwd file',
    })
    const quick = await execs.create(id, { Cmd: ['true'] })
    await execs.startDetached(quick, {})
    assert.ok((await execs.inspect(quick)).Pid > 1)
    await eventually('it ends', async () => !(await execs.inspect(quick)).Running)
    assert.ok((await execs.inspect(quick)).Pid > 1)
    await assert.rejects(execs.startDetached(quick, {}), { message: `exec command ${quick} has already run` })

    const paused = await execs.create(id, { Cmd: ['sleep', '1000'], Tty: true })
    await engine.pause(id)
    await assert.rejects(execs.create('once', { Cmd: ['true'] }), {
      message: 'Container once is paused, unpause the container before exec',
    })
    await assert.rejects(execs.assertStartable(paused), { kind: 'conflict' })
    await engine.unpause(id)
    // Clients set the size while the process starts.
    const resized = execs.resize(paused, { rows: 40, columns: 50 })
    await execs.startDetached(paused, {})
    await resized

    const unstarted = await execs.create(id, { Cmd: ['true'] })
    await engine.kill(id, 'KILL')
    await assert.rejects(execs.resize(paused, { rows: 40, columns: 40 }), {
      kind: 'conflict',
      message: /is not running/,
    })
    await assert.rejects(execs.startDetached(unstarted, {}), { kind: 'notFound' })
    await engine.remove(id, { force: true, volumes: true, link: false })
  })

  it('lists the processes of any user, with any options of ps', async () => {
    const { engine } = host
    const { Id: id = '' } = await engine.create(undefined, {
      Image: 'busybox',
      Cmd: ['sh', '-c', 'sleep 61 & exec sleep 62'],
      User: 'www',
      HostConfig: { NetworkMode: 'none' },
    })
    await engine.start(id)
    const commands = async (args: string): Promise<string[]> =>
      ((await engine.top(id, args)).Processes ?? []).map((fields) => fields.at(-1) ?? '').sort()
    await eventually('both run', async () => (await commands('')).join() === 'sleep 61,sleep 62')
    assert.deepEqual(await commands('-o pid,args'), ['sleep 61', 'sleep 62'])
    // Some processes cannot be listed as a tree.
    assert.equal((await commands('f -o pid,args')).length, 2)
    assert.equal((await commands('-m -o pid,args')).length, 4)
    assert.deepEqual(await commands('-C nonesuch'), [])
    await assert.rejects(engine.top(id, '--nonesuch'), { kind: 'invalid', message: /^ps: / })
    await engine.remove(id, { force: true, volumes: true, link: false })
  })

  it("gives more processes the container's place in the order in which memory is taken back", async () => {
    const { engine } = host
    const { Id: id = '' } = await engine.create(undefined, {
      Image: 'busybox',
      Cmd: ['sleep', '1000'],
      HostConfig: { NetworkMode: 'none', OomScoreAdj: 321 },
    })
    await engine.start(id)
    const own = readFileSync('/proc/self/oom_score_adj', 'utf8')
    for (const Tty of [false, true]) {
      // On a terminal, it follows directly after the start.
      const script = Tty
        ? 'until grep -q 321 /proc/$$/oom_score_adj; do :; done; cat /proc/self/oom_score_adj'
        : 'cat /proc/self/oom_score_adj'
      const execId = await engine.execs.create(id, { Cmd: ['sh', '-c', script], AttachStdout: true, Tty })
      const { stdout } = await collect((await engine.execs.start(execId, {})).output)
      assert.equal(stdout.trim(), '321', `terminal: ${String(Tty)}`)
    }
    assert.equal(readFileSync('/proc/self/oom_score_adj', 'utf8'), own)
    await engine.remove(id, { force: true, volumes: true, link: false })
  })

  it('counts a health check that takes too long as failed, also where it leaves something behind', async () => {
    const { engine } = host
    const { Id: id = '' } = await engine.create(undefined, {
      Image: 'busybox',
      Cmd: ['sleep', '1000'],
      Healthcheck: {
        Test: ['CMD-SHELL', 'echo so far; touch /tmp/said; sleep 1000; true'],
        Interval: 5e7,
        Timeout: 9e11,
        Retries: 2,
      },
      HostConfig: { NetworkMode: 'none' },
    })
    await engine.start(id)
    await eventually('the check has printed its line', () => engine.statPath(id, '/tmp/said'))
    for (let check = 0; check < 2; check++) await host.clock.expire(900_000)
    await eventually('it is unhealthy', () => engine.find(id).record.state.health?.status === 'unhealthy')
    const [result] = engine.find(id).record.state.health?.log ?? []
    assert.deepEqual([result?.ExitCode, result?.Output], [-1, 'Health check exceeded timeout (15m0s): so far\n'])
    await engine.remove(id, { force: true, volumes: true, link: false })
  })

  it('does not count the time in which a health check has waited for a CPU', async () => {
    const { engine } = host
    const { Id: id = '' } = await engine.create(undefined, {
      Image: 'busybox',
      Cmd: ['sleep', '1000'],
      Healthcheck: { Test: ['CMD-SHELL', '(while :; do :; done); true'], Interval: 5e7, Timeout: 9e11, Retries: 1 },
      HostConfig: { NetworkMode: 'none', NanoCpus: 5e7 },
    })
    await engine.start(id)
    const container = engine.find(id)
    await eventually('the child of the check has waited', () => {
      const check = container.execs
        .values()
        .map((session) => execProcess(engine.context, session))
        .find(Boolean)
      return check && readCpuWaitMs(check) > 300
    })
    await host.clock.expire(900_000)
    assert.ok(
      host.clock.pending.some((timer) => timer.includes('check-command')),
      'it gets that time again',
    )
    await engine.remove(id, { force: true, volumes: true, link: false })
  })

  it('counts no health check that the host could not start, but one whose program is missing', async () => {
    const { engine } = host
    const Healthcheck = { Test: ['CMD', 'missing'], Interval: 5e7, Retries: 2 }
    const request = { Image: 'busybox', Cmd: ['sleep', '1000'], Healthcheck, HostConfig: { NetworkMode: 'none' } }
    const { Id: id = '' } = await engine.create(undefined, request)
    const runtime = engine.context.runtimes.of('crun')
    const exec = runtime.exec.bind(runtime)
    runtime.exec = () => assert.fail('cannot start crun: EAGAIN')
    const health = (): ReturnType<typeof engine.find>['record']['state']['health'] =>
      engine.find(id).record.state.health
    try {
      await engine.start(id)
      await eventually('three checks have not started', () => whyChecksDoNotStart(health()) !== undefined)
      assert.deepEqual(whyChecksDoNotStart(health()), { kind: 'shortage', detail: 'EAGAIN' })
      assert.deepEqual([health()?.status, health()?.failingStreak], ['starting', 0])
    } finally {
      runtime.exec = exec
    }
    await eventually('it is unhealthy', () => health()?.status === 'unhealthy')
    await engine.remove(id, { force: true, volumes: true, link: false })
  })

  it("gives an exec none of the host's files as the streams that nobody is attached to", async () => {
    const { engine } = host
    const request = { Image: 'busybox', Cmd: ['sleep', '1000'], HostConfig: { NetworkMode: 'none' } }
    const { Id: id = '' } = await engine.create(undefined, request)
    await engine.start(id)
    const Cmd = ['sh', '-c', 'cat && echo unread && exec sleep 1000']
    const execId = await engine.execs.create(id, { Cmd })
    await engine.execs.startDetached(execId, {})
    const { Pid: pid } = await engine.execs.inspect(execId)
    await eventually('it has read and written', () => readFileSync(`/proc/${pid}/cmdline`, 'utf8').startsWith('sleep'))
    const identityOf = (path: string): string => `${statSync(path).dev}:${statSync(path).ino}`
    for (const fd of [0, 1, 2]) assert.notEqual(identityOf(`/proc/${pid}/fd/${fd}`), identityOf('/dev/null'), `${fd}`)
    // Some programs read a pipe instead of their usual input.
    assert.equal(statSync(`/proc/${pid}/fd/0`).rdev, statSync('/dev/null').rdev)
    await engine.remove(id, { force: true, volumes: true, link: false })
  })

  it('runs a traffic check, which says nothing while a snapshot freezes the container', async () => {
    const { engine } = host
    const request = { Image: 'busybox', Cmd: ['sleep', '1000'], HostConfig: { NetworkMode: 'none' } }
    const { Id: id = '' } = await engine.create(undefined, request)
    await engine.start(id)
    const reasonOf = async (text: string): Promise<string | undefined> => {
      const check = parseTrafficCheck(`timeout=1h,${text}`)
      const result = await engine.probeTraffic(id, check, '127.0.0.1', new AbortController().signal)
      return result?.away ? `no answer: ${result.reason}` : result?.reason
    }
    assert.equal(await reasonOf('test=echo secret; exit 3'), 'the command exits with code 3')
    assert.equal(await reasonOf('test=["CMD","missing"]'), 'no answer: the command cannot start')
    assert.equal(await reasonOf('test=missing'), 'no answer: the command exits with code 127')
    assert.equal(await reasonOf('http=80'), 'no answer: port 80 refuses connections')
    assert.equal(await reasonOf('tcp=80'), 'port 80 refuses connections')
    assert.equal(await whileFrozen(engine.context, engine.find(id), () => reasonOf('tcp=80')), undefined)
    await engine.pause(id)
    assert.equal(await reasonOf('tcp=80'), 'no answer: its container is paused')
    await engine.remove(id, { force: true, volumes: true, link: false })
  })

  it('limits the output of a runtime that starts no process, and notices its end', async () => {
    const { engine } = host
    const { Id: id = '' } = await engine.create(undefined, {
      Image: 'busybox',
      Cmd: ['sleep', '1000'],
      HostConfig: { NetworkMode: 'none' },
    })
    await engine.start(id)
    const { runtimes } = engine.context
    const runtime = runtimes.of('crun')
    const floodBytes = 32 * 1024 * 1024
    let read = 0
    let readAtPause = 0
    runtimes.of = () =>
      Object.assign(Object.create(runtime) as typeof runtime, {
        exec: () => {
          const spawned = spawnWithFds('/bin/sh', ['-c', `head -c ${floodBytes} /dev/zero >&2; exit 1`], {
            descriptors: ['ignore', 'output', 'output'],
            env: {},
          })
          const stream = spawned.reader(2)
          stream.on('data', (data: Buffer) => (read += data.length))
          stream.once('pause', () => (readAtPause = read))
          return spawned
        },
      })
    try {
      const execId = await engine.execs.create(id, { Cmd: ['true'], AttachStdout: true, AttachStderr: true })
      const { stdout, stderr } = await collect((await engine.execs.start(execId, {})).output)
      assert.match(stdout, /the runtime does not say why/)
      assert.equal(stderr, '')
      assert.equal(read, floodBytes)
      assert.ok(readAtPause > 0 && readAtPause < 2 * 1024 * 1024, `${readAtPause} bytes were held`)
      assert.equal((await engine.execs.inspect(execId)).Running, false)
    } finally {
      Reflect.deleteProperty(runtimes, 'of')
    }
    await engine.remove(id, { force: true, volumes: true, link: false })
  })
})
