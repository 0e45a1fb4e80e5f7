import type { Socket } from 'node:net'
import { ChannelCredentials, type experimental } from '@grpc/grpc-js'
import { withTimeout, type Clock } from '#base/clock.js'
import { StatusError } from '#base/errors.js'

type SecureConnector = experimental.SecureConnector
type SecureConnectResult = experimental.SecureConnectResult

/**
 * Credentials with a time limit for the handshake. The library waits forever, and the system of a frozen peer still
 * accepts connections.
 */
export class BoundedCredentials extends ChannelCredentials {
  private readonly sockets = new Set<Socket>()

  constructor(
    private readonly inner: ChannelCredentials,
    private readonly clock: Clock,
    private readonly handshakeMs: number,
    /** Gets the error of each handshake, or undefined after a success. */
    private readonly onHandshake: (thrown?: unknown) => void = () => undefined,
  ) {
    super()
  }

  /** Destroys the sockets that were secured with these credentials. The library only closes them after their calls. */
  breakConnections(): void {
    for (const socket of this.sockets) socket.destroy()
  }

  override _isSecure(): boolean {
    return this.inner._isSecure()
  }

  override _equals(other: ChannelCredentials): boolean {
    return this === other
  }

  override _createSecureConnector(...args: Parameters<ChannelCredentials['_createSecureConnector']>): SecureConnector {
    const connector = this.inner._createSecureConnector(...args)
    return {
      connect: (socket) => this.bound(socket, connector.connect(socket)),
      waitForReady: () => connector.waitForReady(),
      getCallCredentials: () => connector.getCallCredentials(),
      destroy: () => connector.destroy(),
    }
  }

  private bound(socket: Socket, connecting: Promise<SecureConnectResult>): Promise<SecureConnectResult> {
    this.sockets.add(socket)
    socket.once('close', () => this.sockets.delete(socket))
    connecting.then(() => this.onHandshake(), this.onHandshake)
    return withTimeout(this.clock, this.handshakeMs, connecting, () => {
      socket.destroy()
      return new StatusError('deadline', `no TLS handshake within ${this.handshakeMs} ms`)
    })
  }
}
