import { strict as assert } from 'node:assert'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readdirSync, readFileSync, statfsSync, writeFileSync } from 'node:fs'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import type { Clock } from '#base/clock.js'
import { nullLogger } from '#base/log.js'
import type { Engine } from '#engine/containers/engine.js'
import { cgroupPath } from '#engine/containers/life/set-up.js'
import { VolumeMoments } from '#engine/volume/volume-moments.js'
import type { VolumeStore } from '#engine/volume/volume-store.js'
import type { CreateRequest } from '#model/engine-api/create.js'
import { systemClock } from '#sys/system-clock.js'
import { mountDisk, type LabDisk } from '../lab/lab-disk.js'
import {
  collect,
  dataName,
  endEngine,
  makeEngineFolder,
  openEngine,
  type EngineHost,
} from '../support/engine/engine-host.js'
import { eventually } from '../support/eventually.js'
import { settleFiles } from '../support/data/settled-files.js'
import { describeTree, runShell, writeVariedTree } from '../support/data/tree-facts.js'
import { loadTypeScript } from '../support/typescript-loader.js'

const never = new AbortController().signal
/** Appends to both volumes in turn, so at any one moment the first has as many lines as the second, or one more. */
const writer = ['sh', '-c', 'while :; do echo >> /first/count; echo >> /second/count; done']
/** Writes each line of its input through one mapping, and answers. */
const mapper = `import mmap, sys
file = open(sys.argv[1], 'r+b'); memory = mmap.mmap(file.fileno(), 0)
for line in sys.stdin: memory[:3] = line[:3].encode(); print(flush=True)`

describe('a moment of volumes', function () {
  this.timeout(60_000)
  let folder: string
  let host: EngineHost
  let engine: Engine
  let volumes: VolumeStore

  async function open(): Promise<void> {
    host = await openEngine(folder)
    engine = host.engine
    volumes = engine.context.volumes as VolumeStore
  }

  function useDisk(fileSystem: LabDisk['fileSystem']): void {
    before(async () => {
      folder = makeEngineFolder()
      mountDisk(join(folder, 'disk'), join(folder, dataName, 'volumes'), { fileSystem, bytes: 320 * 2 ** 20 })
      await open()
    })
    afterEach(async () => {
      for (const { id } of engine.all()) await engine.remove(id, { force: true, volumes: true, link: false })
      for (const { Name = '' } of await volumes.list({ usage: false })) await volumes.remove(Name, false)
    })
    after(() => endEngine(folder, host))
  }

  /** `beforePause` runs before each freeze, and `inPause` at its start. */
  function openMoments(
    hooks: { beforePause?: () => unknown; inPause?: () => unknown; save?: () => Promise<boolean>; clock?: Clock } = {},
  ): VolumeMoments {
    return new VolumeMoments({
      volumes,
      environment: process.env,
      clock: hooks.clock ?? systemClock,
      ids: engine.context.ids,
      log: nullLogger,
      ...(hooks.save && { saveWriters: hooks.save }),
      engine: {
        findVolumesBeside: (name) => engine.findVolumesBeside(name),
        async whileWritersFrozen(names, signal, work, pauseMaxMs) {
          await hooks.beforePause?.()
          const hookedWork: typeof work = async (freeze) => {
            await hooks.inPause?.()
            return work(freeze)
          }
          return engine.whileWritersFrozen(names, signal, hookedWork, pauseMaxMs)
        },
      },
    })
  }

  async function create(name: string, binds: string[], more: CreateRequest = {}): Promise<void> {
    await engine.create(name, {
      Image: 'busybox',
      Cmd: ['sleep', '1000'],
      ...more,
      HostConfig: { NetworkMode: 'none', Binds: binds },
    })
  }
  async function run(name: string, binds: string[], more: CreateRequest = {}): Promise<void> {
    await create(name, binds, more)
    await engine.start(name)
  }
  const switchOf = (name: string) => engine.context.cgroups.thawSwitch(cgroupPath(engine.context, engine.find(name)))
  const isFrozen = (name: string): boolean => readFileSync(switchOf(name).file, 'utf8').trim() !== switchOf(name).value
  const freezeByHand = (name: string): Promise<unknown> =>
    eventually('it is frozen', () => engine.context.cgroups.tryFreeze(cgroupPath(engine.context, engine.find(name))))
  const leftovers = (): string[] => readdirSync(join(volumes.root, '.moments'))

  for (const [fileSystem, method] of [
    ['ext4', 'copy'],
    ['xfs', 'reflink'],
    ['btrfs', 'snapshot'],
  ] as const)
    describe(`on ${fileSystem}`, () => {
      useDisk(fileSystem)

      it('has what a database saves for a standby copy, and counts from before that save', async () => {
        await run('queue', ['queue:/data'])
        let askedMs = 0
        const save = async (): Promise<boolean> => {
          askedMs = systemClock.nowMs()
          await writeFile(join(volumes.folder('queue'), 'dump'), 'honey')
          return true
        }
        const moments = openMoments({ save })
        try {
          await using moment = await moments.capture('queue', never, [], 'standby')
          assert.equal(readFileSync(join(moment.volumes[0]?.folder ?? '', 'dump'), 'utf8'), 'honey')
          assert.ok(
            moment.dataMs <= askedMs && askedMs <= moment.timeMs,
            `${moment.dataMs} ${askedMs} ${moment.timeMs}`,
          )
        } finally {
          await moments.kept.forget('standby')
        }
      })

      it('shows two volumes of a writer as they were together', async () => {
        await run('writer', ['first:/first', 'second:/second', 'read:/read:ro'], { Cmd: writer })
        let earlier = 0
        for (let round = 0; round < 2; round++) {
          await eventually('it writes', () => readFileSync(join(volumes.folder('second'), 'count')).length > earlier)
          await using moment = await openMoments().capture('second', never)
          assert.deepEqual([moment.method, moment.volumes.map(({ name }) => name)], [method, ['second', 'first']])
          const [second = 0, first = 0] = moment.volumes.map((one) => readFileSync(join(one.folder, 'count')).length)
          assert.ok(second > earlier && (first === second || first === second + 1), `${first} and ${second}`)
          earlier = second
        }
        assert.deepEqual(leftovers(), [])
      })

      it('keeps all attributes, and has the changes between the passes, also those through mmap', async () => {
        await volumes.ensure({ name: 'data' })
        const source = volumes.folder('data')
        writeVariedTree(source)
        runShell(
          source,
          'mkdir a b; echo a > a/x; echo b > b/x; touch -r a/x b/x; echo old > mapped; echo 1 > p; ln p q',
        )
        const child = spawn('python3', ['-c', mapper, join(source, 'mapped')])
        const writeMapped = (text: string): Promise<unknown> => {
          child.stdin.write(`${text}\n`)
          return once(child.stdout, 'data')
        }
        try {
          await writeMapped('one')
          let freezes = 0
          const beforePause = async (): Promise<void> => {
            // The first pass of a copy begins with a freeze for an instant.
            if (++freezes === 1 && method !== 'snapshot') return
            await writeMapped('two')
            runShell(source, 'mv a c; mv b a; mv c b; rm sub/plain q; echo 2 > q; ln holes third; chmod 600 only-hole')
          }
          await using moment = await openMoments({ beforePause, clock: await settleFiles() }).capture('data', never)
          assert.deepEqual([moment.method, moment.pauseMs], [method, 0])
          assert.equal(describeTree(moment.volumes[0]?.folder ?? ''), describeTree(source))
          await writeMapped('new')
          assert.equal(readFileSync(join(moment.volumes[0]?.folder ?? '', 'mapped'), 'utf8'), 'two\n')
        } finally {
          child.kill()
          await once(child, 'exit')
        }
      })

      if (fileSystem === 'btrfs')
        it('copies a nested subvolume, and files that cannot be reflinked', async () => {
          await volumes.ensure({ name: 'data' })
          runShell(volumes.folder('data'), 'btrfs subvolume create nested; chattr +C nested; seq 300000 > nested/file')
          await using moment = await openMoments().capture('data', never)
          assert.equal(moment.method, 'reflink')
          assert.equal(describeTree(moment.volumes[0]?.folder ?? ''), describeTree(volumes.folder('data')))
        })
    })

  describe('and containers', () => {
    useDisk('ext4')

    it('freezes every writer and no reader, and leaves a paused one paused', async () => {
      await run('both', ['first:/first', 'second:/second'])
      await run('other', ['second:/second'])
      await run('reader', ['first:/first:ro'])
      await run('paused', ['first:/first'])
      await engine.pause('paused')
      const frozen = (): string[] => ['both', 'other', 'reader', 'paused'].filter(isFrozen)
      const inPause = (): void => {
        assert.deepEqual(frozen(), ['both', 'other', 'paused'])
        assert.equal(engine.find('both').status, 'running')
      }
      await using moment = await openMoments({ inPause }).capture('first', never)
      assert.ok(moment.pauseMs > 0)
      assert.deepEqual(frozen(), ['paused'])
    })

    it('freezes the writers of a bound directory together with those of a volume', async () => {
      const path = join(folder, 'bound')
      runShell(folder, 'mkdir bound')
      await volumes.ensure({ name: 'behind', options: { type: 'none', o: 'bind', device: path } })
      const binds = { direct: `${path}:/d`, indirect: 'behind:/d', volume: 'data:/d', reader: `${path}:/d:ro` }
      for (const [name, bind] of Object.entries(binds)) await run(name, [bind])
      let frozen: string[] = []
      const moments = openMoments({ inPause: () => (frozen = Object.keys(binds).filter(isFrozen)) })
      const bound = new Map([['_bound', { folder: path, mountedAs: [path] }]])
      await using _moment = await moments.captureExactly(['data'], bound, never)
      assert.deepEqual(frozen, ['direct', 'indirect', 'volume'])
    })

    it('lets a start, a kill and an exec wait for the end of the pause', async () => {
      await run('killed', ['data:/data'])
      await run('entered', ['data:/data'])
      let waiting: Promise<unknown>[] = []
      await engine.whileWritersFrozen(['data'], never, async () => {
        await create('late', ['data:/data'])
        const id = await engine.execs.create('entered', { Cmd: ['echo', 'in'], AttachStdout: true })
        const entered = engine.execs.start(id, {}).then(({ output }) => collect(output))
        waiting = [entered, engine.start('late'), engine.kill('killed', 'KILL')]
        await run('unrelated', ['else:/data'])
        assert.deepEqual([engine.find('late').isOver, engine.find('killed').status], [true, 'running'])
      })
      assert.deepEqual((await Promise.all(waiting))[0], { stdout: 'in\n', stderr: '' })
      assert.deepEqual([engine.find('late').status, engine.find('killed').status], ['running', 'exited'])
    })

    it('lets an exec begin that the pause meets in its start', async () => {
      await run('entered', ['data:/data'])
      for (let n = 0; n < 20; n++) {
        const id = await engine.execs.create('entered', { Cmd: ['true'], AttachStdout: true })
        const ended = engine.execs.start(id, {}).then(({ output }) => collect(output))
        await engine.whileWritersFrozen(['data'], never, async () =>
          assert.notEqual((await engine.execs.inspect(id)).Pid, 0),
        )
        await ended
        assert.equal((await engine.execs.inspect(id)).ExitCode, 0)
      }
    })

    it('does not count the pause for health checks', async () => {
      const Test = ['CMD-SHELL', 'touch /data/checking; until test -e /data/go; do sleep 0.01; done']
      await run('checked', ['data:/data'], { Healthcheck: { Test, Interval: 1e7, Timeout: 1e12, Retries: 1 } })
      const health = () => engine.find('checked').record.state.health
      await eventually('a check runs', () => existsSync(join(volumes.folder('data'), 'checking')))
      await engine.whileWritersFrozen(['data'], never, async () => {
        await host.clock.expire(1_000_000)
        writeFileSync(join(volumes.folder('data'), 'go'), '')
      })
      await eventually('it has a result', () => health()?.status !== 'starting')
      assert.deepEqual([health()?.status, health()?.log[0]?.ExitCode], ['healthy', 0])
    })

    it('does not count the pause for the grace period of a stop', async () => {
      const script =
        'trap "touch /data/asked; until test -e /data/go; do sleep 0.01; done; exit 0" TERM; touch /data/up; sleep 1000 & wait'
      await run('slow', ['data:/data'], { Cmd: ['sh', '-c', script] })
      await eventually('it is up', () => existsSync(join(volumes.folder('data'), 'up')))
      const stopped = engine.stop('slow', { timeoutSeconds: 1_000 })
      await eventually('it has the signal', () => existsSync(join(volumes.folder('data'), 'asked')))
      await engine.whileWritersFrozen(['data'], never, async () => {
        await host.clock.expire(1_000_000)
        writeFileSync(join(volumes.folder('data'), 'go'), '')
      })
      await stopped
      assert.equal(engine.find('slow').record.state.exitCode, 0)
    })

    it('thaws and cleans up when it is cancelled, takes too long, or meets a move', async () => {
      await volumes.ensure({ name: 'brief', labels: { 'skep.max-pause-seconds': '0.001' } })
      await run('db', ['data:/data', 'brief:/brief'])
      const cancel = new AbortController()
      await assert.rejects(
        openMoments({ inPause: () => cancel.abort(new Error('cancelled')) }).capture('data', cancel.signal),
        /cancelled/,
      )
      const inPause = (): void => writeFileSync(join(volumes.folder('brief'), 'file'), Buffer.alloc(20 * 2 ** 20, 1))
      await assert.rejects(openMoments({ inPause }).capture('brief', never), {
        errorCode: 'pause-limit',
        message: /given up after a pause of 1ms|and may take 1ms/,
      })
      await volumes.ensure({ name: 'brief', labels: { 'skep.max-pause-seconds': '60', other: 'ignored' } })
      assert.deepEqual(volumes.labelsOf('brief'), { 'skep.max-pause-seconds': '60' })
      const beforePause = (): Promise<void> => volumes.lock('brief', { owner: 'move', reason: 'is being moved' })
      await assert.rejects(openMoments({ beforePause }).capture('data', never), /volume brief is being moved/)
      await volumes.unlock('brief', 'move')
      assert.deepEqual([isFrozen('db'), leftovers(), volumes.holdersOf('data')], [false, [], [engine.find('db').id]])
    })

    it('sends the changes of a move although the limit of the pause is not a number', async () => {
      await volumes.ensure({ name: 'data', labels: { 'skep.max-pause-seconds': '2m' } })
      await run('db', ['data:/data'])
      writeFileSync(join(volumes.folder('data'), 'file'), 'content')
      await using move = openMoments({ clock: await settleFiles() }).beginMove()
      const wanted = { form: 'changes', version: 'a', base: '' } as const
      await move.send('data', false, { wanted, accept: () => new PassThrough(), signal: never })
      assert.equal(engine.find('db').freezes, 1)
    })

    it('refuses a copy that does not fit, and gives one up when the disk becomes full', async () => {
      await volumes.ensure({ name: 'data' })
      const freeBytes = (): number => statfsSync(volumes.root).bavail * statfsSync(volumes.root).bsize
      {
        await using moment = await openMoments().capture('data', never)
        runShell(volumes.folder('data'), `fallocate -l ${freeBytes() - 2 ** 20} large`)
        await eventually('it is given up', () => moment.signal.aborted)
      }
      await assert.rejects(openMoments().capture('data', never), /no room for the copy/)
      assert.deepEqual(leftovers(), [])
    })

    it('thaws when the daemon is killed', async () => {
      await run('db', ['data:/data'])
      const script = `import { startThawGuard } from '#engine/kernel/thaw-guard.js'
        await startThawGuard([JSON.parse(process.argv[1])]); process.kill(process.pid, 'SIGKILL')`
      await freezeByHand('db')
      const flags = [loadTypeScript, '--input-type=module', '-e', script]
      await once(spawn(process.execPath, [...flags, JSON.stringify(switchOf('db'))], { stdio: 'inherit' }), 'exit')
      await eventually('it is thawed', () => !isFrozen('db'))
    })

    it("lets the process that thaws leave the daemon's cgroup before it freezes", async () => {
      await run('db', ['data:/data'])
      const { onProcess } = engine.context
      const seen: { isGuard: boolean; wasFrozen: boolean }[] = []
      engine.context.onProcess = async (pid) => {
        // The kernel lets the parent go on before it has set up the new program's arguments.
        const readCommand = async (): Promise<string | undefined> =>
          (await readFile(`/proc/${pid}/cmdline`, 'utf8')) || undefined
        const command = await eventually('it has a command line', readCommand)
        seen.push({ isGuard: command.includes('skep-thaw'), wasFrozen: isFrozen('db') })
      }
      try {
        await using _moment = await openMoments().capture('data', never)
      } finally {
        engine.context.onProcess = onProcess
      }
      assert.deepEqual(seen, [{ isGuard: true, wasFrozen: false }])
    })

    it('thaws and removes copies at the next start', async () => {
      await run('db', ['data:/data'])
      const abandoned = await openMoments().capture('data', never)
      await freezeByHand('db')
      await host.close()
      await open()
      await openMoments().recover()
      assert.deepEqual([isFrozen('db'), leftovers()], [false, []])
      await abandoned[Symbol.asyncDispose]()
    })
  })
})
