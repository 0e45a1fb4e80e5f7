import { Duplex, PassThrough } from 'node:stream'
import { unavailable } from '#base/errors.js'

/** Two ends of a connection. Destroying one before it has ended fails the other with `unavailable`. */
export function connectedStreams(): [Duplex, Duplex] {
  const [there, back] = [new PassThrough(), new PassThrough()]
  const createEnd = (input: PassThrough, output: PassThrough, other: () => Duplex): Duplex => {
    const end: Duplex = new Duplex({
      read: () => void input.resume(),
      // As with a socket, the writer may use the chunk again after the callback.
      write: (chunk: Buffer, _encoding, done) => void output.write(Buffer.from(chunk), () => done()),
      final: (done) => void output.end(() => done()),
      destroy: (cause, done) => {
        if (!end.writableFinished || !end.readableEnded) other().destroy(unavailable('the stream was cut'))
        done(cause)
      },
    })
    input.on('data', (chunk: Buffer) => end.push(chunk) || input.pause()).on('end', () => end.push(null))
    return end.on('error', () => undefined)
  }
  const ends: [Duplex, Duplex] = [createEnd(back, there, () => ends[1]), createEnd(there, back, () => ends[0])]
  return ends
}
