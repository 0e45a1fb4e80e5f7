import type { Socket } from 'node:net'

/** A TCP connection that is read piece by piece. A read throws once the connection has ended. */
export class Connection implements Disposable {
  private received = Buffer.alloc(0)
  private failure = new Error('the connection was closed')
  private wake = (): void => undefined

  constructor(private readonly socket: Socket) {
    socket.setNoDelay()
    socket.on('data', (chunk: Buffer) => {
      this.received = Buffer.concat([this.received, chunk])
      this.wake()
    })
    socket.on('error', (error) => (this.failure = error))
    socket.on('close', () => this.wake())
  }

  get isOpen(): boolean {
    return !this.socket.destroyed
  }

  send(data: string | Buffer): void {
    this.socket.write(data)
  }

  async read(length: number): Promise<Buffer> {
    await this.waitUntil(() => this.received.length >= length)
    const bytes = this.received.subarray(0, length)
    this.received = this.received.subarray(length)
    return bytes
  }

  /** Reads up to CR LF, and leaves that out. */
  async readLine(): Promise<string> {
    await this.waitUntil(() => this.received.includes('\r\n'))
    return (await this.read(this.received.indexOf('\r\n') + 2)).toString().slice(0, -2)
  }

  async readToEnd(): Promise<string> {
    await this.waitUntil(() => this.socket.readableEnded)
    return this.received.toString()
  }

  [Symbol.dispose](): void {
    this.socket.destroy()
  }

  private async waitUntil(isMet: () => boolean): Promise<void> {
    while (!isMet()) {
      if (!this.isOpen) throw this.failure
      await new Promise<void>((resolve) => (this.wake = resolve))
    }
  }
}
