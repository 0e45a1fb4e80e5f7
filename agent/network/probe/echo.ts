import { createSocket, type Socket } from 'node:dgram'
import type { Clock } from '#base/clock.js'
import { familyOf } from '#base/ip-family.js'

/** Something on another node that answers a datagram with one of the same length. */
export interface EchoTarget {
  address: string
  port: number
  /** Opens a datagram socket for it. Throws the kernel's error. */
  openSocket(): number
  /** The length of the shortest request. */
  bytesMin: number
  request(number: number, bytes: number): Buffer
  /** The number of the request that a datagram answers. Undefined for any other datagram. */
  numberOf(answer: Buffer): number | undefined
}

/** `lost`: only the smaller datagram has come back. `silent`: neither has, which says nothing about sizes. */
export type EchoOutcome = 'passed' | 'lost' | 'silent'

const answerTimeoutMs = 1_000
/** Fragments may take another route than whole packets. */
const reorderMaxMs = 50

/** Sends datagrams of chosen lengths to another node and back. */
export class Echo implements Disposable {
  private readonly socket: Socket
  /** An answer that comes too late for its own try still shows that its length passes. */
  private readonly passed = new Set<number>()
  private sent = 0
  private onAnswer: (number: number) => void = () => undefined

  /** Throws the kernel's error. */
  constructor(
    private readonly target: EchoTarget,
    private readonly clock: Clock,
  ) {
    const fd = target.openSocket()
    this.socket = createSocket(`udp${familyOf(target.address)}`)
    // A datagram that cannot be sent counts as one without an answer.
    this.socket.on('error', () => undefined).bind({ fd })
    this.socket.on('message', (answer) => {
      const number = target.numberOf(answer)
      if (number === undefined) return
      this.passed.add(answer.length)
      this.onAnswer(number)
    })
  }

  /**
   * Sends a datagram, and a smaller one right behind it. Both wait in the same queues, so a busy host delays or drops the
   * second too, and only a narrow path lets it overtake the first. One call at a time.
   */
  tryLength(bytes: number, smallerBytes: number): Promise<EchoOutcome> {
    const { clock } = this
    this.send(bytes)
    const smaller = this.send(smallerBytes)
    return new Promise((resolve) => {
      const finish = (outcome: EchoOutcome): void => {
        timer.cancel()
        this.onAnswer = () => undefined
        resolve(outcome)
      }
      let timer = clock.setTimer(answerTimeoutMs, () => finish('silent'))
      this.onAnswer = (number) => {
        if (this.passed.has(bytes)) return finish('passed')
        if (number !== smaller) return
        timer.cancel()
        timer = clock.setTimer(reorderMaxMs, () => finish('lost'))
      }
    })
  }

  [Symbol.dispose](): void {
    this.socket.close()
  }

  private send(bytes: number): number {
    const { target } = this
    this.socket.send(target.request(++this.sent, bytes), target.port, target.address, () => undefined)
    return this.sent
  }
}
