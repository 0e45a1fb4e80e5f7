import { Client, credentials, Metadata, type ServiceError } from '@grpc/grpc-js'
import type { Clock, Timer } from '#base/clock.js'
import { errnoOf, internal, messageOf, StatusError, unavailable } from '#base/errors.js'
import { errorKinds } from '#base/grpc-status.js'
import { holdSocket } from '#engine/kernel/files.js'
import { answerBytesMax, type CsiMethod } from './messages.js'

/** Where a driver listens. */
export interface CsiAddress {
  path: string
  /** Others can write to its directory, so links are not followed. */
  foreign: boolean
}

/** The part of a driver's message that is passed on. */
const messageLengthMax = 1000

/** A connection to one storage driver for a few calls. A new one each time survives any restart of the driver. */
export class CsiConnection implements Disposable {
  private readonly held: Disposable | undefined
  private readonly client: Client

  /** `name` is for errors. Throws `unavailable` if there is no socket. */
  constructor(
    private readonly name: string,
    { path, foreign }: CsiAddress,
    private readonly clock: Clock,
  ) {
    let target = path
    try {
      const held = foreign ? holdSocket(path) : undefined
      this.held = held
      target = held?.path ?? path
    } catch (thrown) {
      if (!['ENOENT', 'ECONNREFUSED', 'ELOOP'].includes(errnoOf(thrown) ?? '')) throw thrown
      throw unavailable(`driver ${name} does not listen: ${messageOf(thrown)}`, thrown)
    }
    this.client = new Client(`unix:${target}`, credentials.createInsecure(), {
      'grpc.max_receive_message_length': answerBytesMax,
      'grpc.enable_http_proxy': 0,
      'grpc.enable_retries': 0,
      'grpc.use_local_subchannel_pool': 1,
      'grpc.default_authority': 'localhost',
    })
  }

  /**
   * Throws the driver's error with its kind. `unavailable` and `deadline` if there is no answer in time: the call may
   * have had an effect then, and has to be repeated.
   */
  async call<Request extends object, Answer extends object>(
    { path, request, answer }: CsiMethod<Request, Answer>,
    message: Request,
    timeoutMs: number,
  ): Promise<Answer> {
    const method = path.slice(path.lastIndexOf('/') + 1)
    let timer: Timer | undefined
    try {
      const data = await new Promise<Buffer>((resolve, reject) => {
        const sent = this.client.makeUnaryRequest<Request, Buffer>(
          path,
          (value) => Buffer.from(request.encode(value)),
          (bytes) => bytes,
          message,
          new Metadata(),
          {},
          (failure, bytes) => (failure ? reject(this.errorOf(method, failure)) : resolve(bytes ?? Buffer.alloc(0))),
        )
        timer = this.clock.setTimer(timeoutMs, () => {
          reject(new StatusError('deadline', `driver ${this.name} did not answer ${method} in ${timeoutMs / 1000} s`))
          sent.cancel()
        })
      })
      return this.read(method, () => answer.decode(data))
    } finally {
      timer?.cancel()
    }
  }

  [Symbol.dispose](): void {
    this.client.close()
    this.held?.[Symbol.dispose]()
  }

  private read<T>(method: string, decode: () => T): T {
    try {
      return decode()
    } catch (thrown) {
      throw internal(`driver ${this.name} answered ${method} with nonsense: ${messageOf(thrown)}`, thrown)
    }
  }

  private errorOf(method: string, { code, details }: ServiceError): StatusError {
    const said = details.slice(0, messageLengthMax)
    return new StatusError(
      errorKinds.get(code) ?? 'internal',
      `driver ${this.name}: ${method}: ${said === '' ? `failed with code ${code}` : said}`,
    )
  }
}
