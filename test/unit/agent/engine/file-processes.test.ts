import { strict as assert } from 'node:assert'
import { PassThrough } from 'node:stream'
import { encodeFrame, readFrames } from '#engine/file-processes/frames.js'
import { FileProcessPool } from '#engine/file-processes/pool.js'
import type { Answer, Request } from '#engine/file-processes/protocol.js'
import { resolveInRoot } from '#engine/snapshot/resolve-in-root.js'
import type { SpawnedProcess } from '#engine/kernel/spawn.js'
import { ManualClock, settle } from '../../../support/clocks/manual-clock.js'

/** A process whose answers and exit the test controls. */
class FakeProcess implements SpawnedProcess {
  readonly ended: Promise<{ code: null; signal: 'SIGKILL' }>
  readonly requests: Request[] = []
  isKilled = false
  private readonly pipes = [new PassThrough(), new PassThrough(), new PassThrough()] as const
  private end: () => void = () => undefined

  constructor(
    readonly pid: number,
    /** Whether it is blocked in the kernel, where no signal reaches it. */
    private readonly hangs: () => boolean,
  ) {
    this.ended = new Promise((resolve) => (this.end = () => resolve({ code: null, signal: 'SIGKILL' })))
    void this.listen()
  }

  reader = (descriptor: number): PassThrough => this.pipes[descriptor] as PassThrough
  writer = this.reader

  kill(): void {
    this.isKilled = true
    if (!this.hangs()) this.exit()
  }

  exit(): void {
    this.pipes[1].end()
    this.end()
  }

  async answer(...answers: Answer[]): Promise<void> {
    for (const answer of answers) this.pipes[1].write(encodeFrame(answer))
    await settle()
  }

  private async listen(): Promise<void> {
    for await (const request of readFrames(this.pipes[0])) this.requests.push(request as Request)
  }
}

describe('the pool of processes that work on files', () => {
  let clock: ManualClock
  let pool: FileProcessPool
  let processes: FakeProcess[]
  let hanging: Set<number>

  beforeEach(() => {
    clock = new ManualClock()
    processes = []
    hanging = new Set()
    const start = (): FakeProcess => {
      const pid = processes.length
      const child = new FakeProcess(pid, () => hanging.has(pid))
      processes.push(child)
      return child
    }
    // Processes that do not hang always show activity.
    const activity = (pid: number): number => (hanging.has(pid) ? 0 : clock.monotonicMs())
    pool = new FileProcessPool(clock, { silenceMs: 10_000, start, activity })
  })
  afterEach(async () => {
    for (const child of processes) child.exit()
    await pool[Symbol.asyncDispose]()
    await settle()
    assert.equal(clock.pendingTimers, 0)
  })

  const process = (n: number): FakeProcess => processes[n] as FakeProcess
  const ask = async (path: string): Promise<{ result: Promise<unknown> }> => {
    const result = pool.run({ path }, 'find', [path])
    result.catch(() => undefined)
    await settle()
    return { result }
  }
  const hang = async (path: string): Promise<{ result: Promise<unknown> }> => {
    hanging.add(processes.length)
    const asked = await ask(path)
    await processes.at(-1)?.answer({ kind: 'at', place: path })
    return asked
  }

  it('runs jobs one after another in the same process, and starts more while jobs keep waiting', async () => {
    for (const n of [1, 2]) {
      const { result } = await ask('/a')
      await process(0).answer({ kind: 'at', place: '/a' }, { kind: 'done', result: n })
      assert.equal(await result, n)
    }
    const all = await Promise.all(Array.from({ length: 6 }, (_, n) => ask(`/${n}`)))
    for (const count of [1, 2, 3, 4, 4]) {
      assert.equal(processes.length, count)
      await clock.advance(250)
    }
    for (const at of [0, 1, 2, 3, 0, 1]) await process(at).answer({ kind: 'done', result: 'done' })
    assert.deepEqual(await Promise.all(all.map(({ result }) => result)), Array(6).fill('done'))
    await clock.advance(5_000)
    assert.equal(processes.filter(({ isKilled }) => !isKilled).length, 1)
  })

  it('starts no second process for many short jobs', async () => {
    const all = await Promise.all(Array.from({ length: 20 }, (_, n) => ask(`/${n}`)))
    for (const { result } of all) {
      await clock.advance(10)
      await process(0).answer({ kind: 'done', result: 'done' })
      assert.equal(await result, 'done')
    }
    await clock.advance(1_000)
    assert.equal(processes.length, 1)
  })

  it('passes on errors with their kind, and continues', async () => {
    const { result } = await ask('/a')
    const failure = { message: 'no such file', tar: false, errorKind: 'notFound' as const }
    await process(0).answer({ kind: 'failed', failure })
    await assert.rejects(result, { kind: 'notFound', message: 'no such file' })
    const second = await ask('/a')
    process(0).exit()
    await assert.rejects(second.result, /work on \/a ended early/)
    await ask('/a')
    assert.equal(processes.length, 2)
  })

  it('gives up on a silent process, and sends no other job to the same path', async () => {
    const first = await hang('/dead')
    await clock.advance(2_000)
    // It is not known yet whether this path answers, so other jobs for it wait.
    const second = await ask('/dead/x')
    assert.deepEqual(process(1).requests[0]?.silent, ['/dead'])
    await process(1).answer({ kind: 'turned back', place: '/dead' })
    await clock.advance(9_000)
    await assert.rejects(first.result, {
      kind: 'deadline',
      message: '/dead does not answer (waited 10 s): bring its disk or file server back, or unmount it (umount -f -l)',
    })
    assert.ok(process(0).isKilled)
    await process(1).answer({ kind: 'turned back', place: '/dead' })
    await assert.rejects(second.result, { kind: 'deadline', message: /^\/dead\/x: \/dead does not answer: / })
    // The server is back, so the kernel lets the process exit.
    process(0).exit()
    await settle()
    await ask('/dead')
    assert.deepEqual(process(1).requests.at(-1)?.silent, [])
  })

  it('retries jobs as soon as a slow server answers', async () => {
    const first = await hang('/slow')
    await clock.advance(2_000)
    const second = await ask('/slow')
    await process(1).answer({ kind: 'turned back', place: '/slow' })
    await process(0).answer({ kind: 'done', result: 1 })
    assert.equal(await first.result, 1)
    const again = processes.find(({ requests }) => requests.length === 2)
    await again?.answer({ kind: 'done', result: 2 })
    assert.equal(await second.result, 2)
  })

  it('starts more processes while some hang, up to a limit', async () => {
    for (let n = 0; n < 32; n++) {
      await hang(`/${n}`)
      await clock.advance(2_000)
    }
    const { result } = await ask('/other')
    await assert.rejects(result, { kind: 'exhausted', message: /too many places do not answer: .*: \/0, \/1, / })
  })

  it('ends a process whose remaining output is not needed', async () => {
    const stream = pool.stream({ path: '/a' }, 'pack', [])
    const chunk = stream.next()
    await settle()
    await process(0).answer({ kind: 'piece', piece: 'x' })
    assert.equal((await chunk).value, 'x')
    await stream.return(undefined)
    assert.ok(process(0).isKilled)
    const controller = new AbortController()
    const result = pool.run({ path: '/a', signal: controller.signal }, 'find', [])
    await settle()
    controller.abort(new Error('the client went away'))
    await assert.rejects(result, /the client went away/)
  })

  it('keeps a process free for urgent jobs', async () => {
    const reserved = pool.reserve(async (run) => {
      await Promise.all(Array.from({ length: 4 }, (_, n) => ask(`/${n}`)))
      const result = run({ path: '/a' }, 'unpack', [])
      await settle()
      await process(0).answer({ kind: 'done', result: 'unpacked' })
      return result
    })
    assert.equal(await reserved, 'unpacked')
    assert.equal(process(0).requests[0]?.job, 'unpack')
  })
})

describe('the resolution of a host path', () => {
  it('is reported step by step, including links', () => {
    const seen: string[] = []
    assert.equal(
      resolveInRoot('/', '/proc/self/fd/../task//./none/x', (place) => seen.push(place)),
      `/proc/${globalThis.process.pid}/task/none/x`,
    )
    assert.deepEqual(seen.slice(0, 2), ['/proc', '/proc/self'])
    assert.ok(seen.includes(`/proc/${globalThis.process.pid}/task/none`))
  })
})

describe('messages through a pipe', () => {
  it('arrive complete, however they are split', async () => {
    const messages = [{ a: 1 }, { b: Buffer.from('bytes') }, 'text', { a: 'x'.repeat(100_000) }]
    const bytes = Buffer.concat(messages.map(encodeFrame))
    for (const cut of [1, 3, 4, 5, 64, 70_000, bytes.length]) {
      const pipe = new PassThrough()
      if (cut > 3) for (let at = 0; at < bytes.length; at += cut) pipe.write(bytes.subarray(at, at + cut))
      else {
        pipe.write(bytes.subarray(0, cut))
        pipe.write(bytes.subarray(cut))
      }
      pipe.end()
      const read: unknown[] = []
      for await (const message of readFrames(pipe)) read.push(message)
      assert.deepEqual(read, messages)
    }
  })
})
