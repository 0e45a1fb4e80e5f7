import { strict as assert } from 'node:assert'
import { EventEmitter } from 'node:events'
import type { ClientHttp2Session } from 'node:http2'
import { BuildSession } from '#engine/build/context/session.js'

describe('the session of a build', () => {
  /** A client that answers every call with this status. */
  const session = (status: string): BuildSession => {
    const request = (): EventEmitter => {
      const stream = new EventEmitter()
      const end = (): void =>
        queueMicrotask(() => {
          stream.emit('response', { 'grpc-status': status, 'grpc-message': 'no' })
          stream.emit('close')
        })
      return Object.assign(stream, { setTimeout: () => undefined, end })
    }
    return new BuildSession({ destroyed: false, closed: false, request } as unknown as ClientHttp2Session)
  }

  it('has no secret if the client lacks it, or serves none at all', async () => {
    for (const status of ['5', '12']) assert.equal(await session(status).secret('word'), undefined)
    await assert.rejects(session('7').secret('word'), { kind: 'forbidden' })
  })
})
