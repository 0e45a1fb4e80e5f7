import { Duplex, type Writable } from 'node:stream'

/** A writable stream as a duplex, which connections can be piped into. Nothing can be read from it. */
export function inputStream(sink: {
  write: (chunk: Buffer, done: (failure?: Error | null) => void) => void
  end: (done: () => void) => void
}): Duplex {
  return new Duplex({
    read: () => undefined,
    write: (chunk: Buffer, _encoding, done) => sink.write(chunk, done),
    final: (done) => sink.end(done),
  })
}

/** A pipe to a process as a duplex, like `inputStream`. */
export function inputTo(pipe: Writable): Duplex {
  return inputStream({
    write: (chunk, done) => {
      // Drop what a process no longer reads.
      if (pipe.destroyed) done()
      else pipe.write(chunk, () => done())
    },
    end: (done) => {
      pipe.end()
      done()
    },
  })
}
