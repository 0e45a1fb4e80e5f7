import type { WebSocket } from 'ws'
import { unlessAborted } from '#base/abort.js'
import { kindOf, messageOf, notFound, StatusError } from '#base/errors.js'
import { Queue } from '#base/queue.js'
import type { PageMessage, ServerMessage } from '../protocol.js'
import type { Operation, OperationContext } from './operation.js'
import { encodeRedacted } from './redact.js'

const runningMax = 256
/** The items of one stream that may be on their way to the page. */
const unconfirmedMax = 16
const sentQueueLengthMax = 4_096
/** RFC 6455, 7.4.1. */
const policyViolation = 1008

export interface PageConnectionDeps extends Omit<OperationContext, 'signal'> {
  operations: Readonly<Record<string, Operation>>
  readOnly: boolean
}

interface Running {
  controller: AbortController
  sent: Queue<unknown>
  unconfirmed: number
  onConfirmed?: () => void
}

/** Runs the calls and streams of one page, until its socket closes. */
export class PageConnection {
  private readonly running = new Map<number, Running>()

  constructor(
    private readonly deps: PageConnectionDeps,
    private readonly socket: WebSocket,
  ) {
    socket.on('message', (data: Buffer) => this.receive(data))
    // A `close` follows each error.
    socket.on('error', () => undefined)
    socket.on('close', () => this.running.forEach((running) => stop(running)))
  }

  private receive(data: Buffer): void {
    const message = parseMessage(data)
    if (!message) return this.socket.close(policyViolation, 'not a message of the dashboard')
    const running = this.running.get(message.id)
    if (message.type === 'start') {
      if (running) this.socket.close(policyViolation, 'the id is in use')
      else void this.run(message)
    } else if (!running) return
    else if (message.type === 'ack') {
      running.unconfirmed--
      running.onConfirmed?.()
    } else if (message.type === 'cancel') stop(running)
    else if (!running.sent.push(message.value))
      stop(running, new StatusError('exhausted', 'the input is not read as fast as it is sent'))
  }

  private async run({ id, name, input }: Extract<PageMessage, { type: 'start' }>): Promise<void> {
    const running: Running = { controller: new AbortController(), sent: new Queue(sentQueueLengthMax), unconfirmed: 0 }
    const { signal } = running.controller
    const { api, clock, environment, connectionFlags, removeStack } = this.deps
    const context = { api, clock, environment, connectionFlags, removeStack, signal }
    this.running.set(id, running)
    try {
      const operation = this.admit(name)
      if (operation.kind === 'call') return this.send({ type: 'end', id, value: await operation.run(context, input) })
      for await (const value of operation.run(context, input, running.sent)) {
        signal.throwIfAborted()
        this.send({ type: 'item', id, value })
        if (++running.unconfirmed >= unconfirmedMax)
          await unlessAborted(new Promise<void>((resolve) => (running.onConfirmed = resolve)), signal)
      }
      this.send({ type: 'end', id })
    } catch (thrown) {
      const cause: unknown = signal.aborted ? signal.reason : thrown
      this.send({ type: 'error', id, kind: kindOf(cause), message: messageOf(cause) })
    } finally {
      this.running.delete(id)
      stop(running)
    }
  }

  private admit(name: string): Operation {
    const { operations, readOnly } = this.deps
    const operation = Object.hasOwn(operations, name) ? operations[name] : undefined
    if (!operation) throw notFound(`the dashboard has no operation ${JSON.stringify(name)}`)
    if (readOnly && operation.access !== 'read')
      throw new StatusError('forbidden', 'this dashboard is read-only: start it without --read-only to make changes')
    if (this.running.size > runningMax) throw new StatusError('exhausted', 'this page runs too many operations at once')
    return operation
  }

  private send(message: ServerMessage): void {
    if (this.socket.readyState === this.socket.OPEN) this.socket.send(encodeRedacted(message))
  }
}

function stop({ controller, sent }: Running, reason = new StatusError('cancelled', 'cancelled')): void {
  controller.abort(reason)
  sent.close()
}

function parseMessage(data: Buffer): PageMessage | undefined {
  try {
    const message = JSON.parse(data.toString()) as PageMessage
    const isKnown =
      message.type === 'start' ? typeof message.name === 'string' : ['send', 'ack', 'cancel'].includes(message.type)
    return isKnown && Number.isSafeInteger(message.id) ? message : undefined
  } catch {
    return undefined
  }
}
