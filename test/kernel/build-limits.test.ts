import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { runInSandbox } from '#daemon/sources/sandbox.js'
import { createRequest, runToEnd, type CommandEnd } from '#engine/build/run/run-command.js'
import { memoryLimitFiles, readGroupFile, readHeldBytes } from '#engine/runtime/cgroup/build-limits.js'
import type { HostConfig } from '#model/engine-api/container.js'
import { eventually } from '../support/eventually.js'
import { engineForSuite, type EngineHost } from '../support/engine/engine-host.js'

const mib = 1024 ** 2
/** The buffer of dd stays in memory while it waits for a reader. */
const hold = (size: number): string => `busybox mkfifo /pipe; exec dd if=/dev/zero bs=${size}M count=1 1<>/pipe`
const touch = (size: number): string => `dd if=/dev/zero of=/dev/null bs=${size}M count=1`

/** The "host" is the engine's parent cgroup, with 150 MiB and 200 processes. */
describe('builds beside tasks on the real kernel', function () {
  this.timeout(60_000)
  let folder: string
  let host: EngineHost
  engineForSuite((opened) => ({ folder, host } = opened))
  const { signal } = new AbortController()
  const folderOf = (controller: string, path = ''): string => {
    const { cgroups, paths } = host.engine.context
    return must(cgroups.folderOf(controller, `${paths.cgroupParent}/${path}`), 'the host has the controller')
  }
  const heldBy = (path: string): number =>
    readHeldBytes(host.engine.context.cgroups.mode.version, folderOf('memory', path)) / mib

  const start = async (script: string, Labels: Record<string, string>): Promise<string> => {
    const request = { Image: 'busybox', Cmd: ['sh', '-c', script], Labels, HostConfig: { NetworkMode: 'none' } }
    const { Id: id = '' } = await host.engine.create(undefined, request)
    await host.engine.start(id)
    return id
  }
  const startTask = (script: string): Promise<string> => start(script, { 'com.docker.swarm.task.id': 'a' })
  const build = async (script: string, more: HostConfig = {}): Promise<CommandEnd & { output: string }> => {
    const request = { Image: 'busybox', Cmd: ['sh', '-c', script], HostConfig: { NetworkMode: 'none', ...more } }
    const { Id: id = '' } = await host.engine.create(undefined, createRequest(request), undefined, { temporary: true })
    let output = ''
    const end = await runToEnd(host.engine, id, async ({ stream = '' }) => void (output += stream), signal)
    return { ...end, output }
  }
  const killsIn = (id: string): string | undefined =>
    /^oom_kill (\d+)/m.exec(
      ['memory.events', 'memory.oom_control'].map((file) => readGroupFile(folderOf('memory', id), file)).join(''),
    )?.[1]

  before(async () => {
    await start('sleep 600', {})
    const { version } = host.engine.context.cgroups.mode
    writeFileSync(join(folderOf('memory'), memoryLimitFiles[version]), String(150 * mib))
    const [swapFile, noSwap] = version === 2 ? ['memory.swap.max', '0'] : ['memory.swappiness', '0']
    if (readGroupFile(folderOf('memory'), swapFile) !== '') writeFileSync(join(folderOf('memory'), swapFile), noSwap)
    writeFileSync(join(folderOf('pids'), 'pids.max'), '200')
  })
  afterEach(async () => {
    const { engine } = host
    for (const { id } of engine.all().slice(1)) await engine.remove(id, { force: true, volumes: true, link: false })
    await eventually(
      'the cgroup of builds is gone',
      () => !engine.context.cgroups.children(engine.context.paths.cgroupParent).includes('skep-builds'),
    )
  })

  it('leaves a build alone on a node without tasks, and keeps to its own limit', async () => {
    const { exitCode, output } = await build(`${touch(140)} 2>/dev/null && cat /proc/self/oom_score_adj`)
    assert.deepEqual([exitCode, output], [0, '0\n'])
    const own = await build(touch(40), { Memory: 32 * mib, MemorySwap: 32 * mib })
    assert.equal(own.reason, "it has run out of memory. The build's own limit is 32MiB. Raise --memory")
  })

  it('fails a build that needs the memory of a task, even if its shell ignores that', async () => {
    const task = await startTask(hold(75))
    // The limit comes from the statistics of the "host", which can lag behind the task's.
    await eventually('the memory is taken', () => heldBy(task) >= 74 && heldBy('') >= 74)
    assert.deepEqual(await build(`${touch(20)} 2>/dev/null && cat /proc/self/oom_score_adj`), {
      exitCode: 0,
      output: '1000\n',
    })
    const { exitCode, reason = '' } = await build(`${touch(68)} | cat`)
    assert.equal(exitCode, 137)
    assert.match(
      reason,
      /^it has run out of memory\. All builds on this node may use [56]\d(\.\d)?MiB together, .* Add memory/,
    )
    assert.equal(killsIn(task), '0')
  })

  it('ends a running build when a new task grows into the reserve', async () => {
    const building = build(hold(70))
    await eventually('the memory is taken', () => heldBy('skep-builds') >= 69)
    const task = await startTask(hold(70))
    assert.match((await building).reason ?? '', /^it has run out of memory\. All builds/)
    assert.equal(killsIn(task), '0')
  })

  it('has the OOM killer pick a small build before a large task, and gives the build a low weight', async () => {
    // The OOM killer stops waiting for a victim before it has freed its last batch of up to 39 MiB (exit_mmap in mm/mmap.c,
    // and MAX_GATHER_BATCH_COUNT). So the build has more than a batch, and the task needs less than that of it.
    const task = await startTask(`trap '${touch(98)}; exit $?' USR1; sleep 600 & wait`)
    const building = build(hold(60))
    await eventually('the memory is taken', () => heldBy('skep-builds') >= 59)
    const weights = ['cpu.weight', 'cpu.shares'].map((file) => readGroupFile(folderOf('cpu', 'skep-builds'), file))
    assert.match(weights.join(''), /^(10|102)\n$/)
    const ended = host.engine.wait(task, 'next-exit', () => undefined, signal)
    // This blocks the engine, whose own check of the limit would sometimes end the build before the kernel does.
    const growAndWait = 'kill -USR1 "$0"; while kill -0 "$0"; do sleep 0.05; done'
    const pid = String(must(host.engine.find(task).record.state.process, 'the task runs').pid)
    execFileSync('sh', ['-c', growAndWait, pid], { stdio: 'ignore', timeout: 50_000 })
    assert.match((await building).reason ?? '', /^it has run out of memory/)
    await ended
    assert.equal(host.engine.find(task).record.state.exitCode, 0)
  })

  it('leaves half of the free process ids to the tasks', async () => {
    await startTask('sleep 600')
    const { exitCode, reason = '' } = await build('for n in $(seq 150); do sleep 600 & done')
    assert.notEqual(exitCode, 0)
    assert.match(
      reason,
      /^it has started too many processes\. All builds on this node may use 9\d processes and threads/,
    )
  })

  it('counts the sandbox of a followed commit and a step together', async () => {
    await startTask('sleep 600')
    const mountPoint = join(folder, 'sandbox')
    mkdirSync(mountPoint)
    const { builds } = host.engine.context
    const run = (script: string): ReturnType<typeof runInSandbox> => {
      const limits = { hasNetwork: false, fileBytesMax: 0, outputBytesMax: 1000 }
      const mounts = { '/dev/zero': '/dev/zero', '/proc': '/proc' }
      return runInSandbox({ mountPoint, builds, mounts, command: ['sh', '-c', script], ...limits }, signal)
    }
    assert.equal((await run(`${touch(92)} && cat /proc/self/oom_score_adj`)).stdout, '800\n')
    const step = build(hold(75))
    await eventually('the memory is taken', () => heldBy('skep-builds') >= 74)
    assert.equal((await run(touch(75))).code, 0)
    assert.match((await step).reason ?? '', /^it has run out of memory/)
    await assert.rejects(run(touch(145)), { kind: 'unavailable', message: /it has run out of memory\. All builds/ })
  })
})
