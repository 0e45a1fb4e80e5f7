import type { SpawnedProcess } from '../kernel/spawn.js'
import { encodeFrame, readFrames } from './frames.js'
import type { Answer, Request } from './protocol.js'

/** How much of its standard error is kept. */
const wordsCharactersMax = 500

/** The daemon's side of one process that works on files. */
export class FileProcess {
  /** Resolves when the kernel has ended it. */
  readonly ended: Promise<void>
  /** The last path that it used. */
  mountPoint = ''
  isKilled = false
  private readonly answers: AsyncGenerator<unknown, void, undefined>
  /** Always wait for a message, so that its end is noticed even without work. */
  private pending: Promise<IteratorResult<unknown, void>>
  private said = ''

  constructor(private readonly child: SpawnedProcess) {
    this.answers = readFrames(child.reader(1))
    this.pending = this.nextAnswer()
    child
      .reader(2)
      .on('data', (data: Buffer) => (this.said = `${this.said}${data.toString()}`.slice(-wordsCharactersMax)))
    this.ended = child.ended.then(() => void (this.isKilled = true))
  }

  get pid(): number {
    return this.child.pid
  }

  /** The reason for its end, if it reported one. */
  get lastWords(): string {
    return this.said.replace(/\s+/g, ' ').trim() || 'its process was ended'
  }

  send(request: Request): void {
    this.mountPoint = ''
    this.child.writer(0).write(encodeFrame(request))
  }

  /** The next answer. Undefined if it has ended. */
  async next(): Promise<Answer | undefined> {
    const { value } = await this.pending
    if (value === undefined) return undefined
    this.pending = this.nextAnswer()
    const answer = value as Answer
    if (answer.kind === 'at') this.mountPoint = answer.place
    return answer
  }

  /** It gets no more jobs. If it hangs in the kernel, it ends when the call returns. */
  kill(): void {
    this.isKilled = true
    this.child.kill('SIGKILL')
    // Nobody reads its remaining output, which would keep the pipe open.
    void this.answers.return()
  }

  private nextAnswer(): Promise<IteratorResult<unknown, void>> {
    // A broken pipe ends like a closed one.
    return this.answers.next().catch(() => ({ done: true, value: undefined }))
  }
}
