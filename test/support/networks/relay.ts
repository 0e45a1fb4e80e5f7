import { once } from 'node:events'
import { createServer, type AddressInfo, type ListenOptions, type Server, type Socket } from 'node:net'

/** Passes connections on as a proxy does, each direction until its own end, and can cut them. */
export class Relay {
  private readonly server: Server
  private readonly sockets = new Set<Socket>()

  private constructor(connect: () => Socket) {
    this.server = createServer({ allowHalfOpen: true, noDelay: true }, (client) => {
      const server = connect()
      this.forward(client, server)
      this.forward(server, client)
    })
  }

  /** `connect` returns a socket with `allowHalfOpen`. */
  static async start(address: ListenOptions, connect: () => Socket): Promise<Relay> {
    const relay = new Relay(connect)
    await once(relay.server.listen(address), 'listening')
    return relay
  }

  get port(): number {
    return (this.server.address() as AddressInfo).port
  }

  /** Closes the present connections, which looks to both sides like an orderly end. New ones are passed on. */
  cut(): void {
    for (const socket of this.sockets) socket.destroy()
  }

  close(): void {
    this.server.close()
    this.cut()
  }

  private forward(from: Socket, to: Socket): void {
    this.sockets.add(from)
    from.once('close', () => this.sockets.delete(from))
    from.on('error', () => to.end())
    from.pipe(to)
  }
}
