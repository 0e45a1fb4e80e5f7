import type { AttachOptions, AttachSession, OutputChunk } from '#model/engine-api/attach.js'
import type { Duplex } from 'node:stream'
import { detachKeysDefault, DetachScanner, parseDetachKeys } from '#base/detach-keys.js'
import { conflict } from '#base/errors.js'
import { sendSignal } from '../../kernel/process.js'
import { AttachHub } from './attach-hub.js'
import type { Container } from '../container.js'
import type { EngineContext } from '../context.js'
import { inputStream } from './input-stream.js'
import { readLogs } from './logs.js'
import { signalNumber } from '../signals.js'

/**
 * Attaches a client. If the container does not run yet, waits for its start. Throws `conflict` for a paused container,
 * `invalid` for bad detach keys.
 */
export async function attachContainer(
  context: EngineContext,
  container: Container,
  ref: string,
  options: AttachOptions,
): Promise<AttachSession> {
  const { config } = container.record
  const tty = config.Tty ?? false
  const keys = parseDetachKeys(options.detachKeys || detachKeysDefault)
  if (container.status === 'paused') throw conflict(`container ${ref} is paused, unpause the container before attach`)
  if (container.status === 'restarting')
    throw conflict(`container ${ref} is restarting, wait until the container is running`)
  const live = options.stream ? await hubOf(context, container) : undefined
  context.events.publish('container', 'attach', container.id, container.eventAttributes())
  const wants = { stdout: options.stdout, stderr: options.stderr }
  const queue = live?.read(wants)
  // The live stream provides the output from now on.
  const attachedMs = context.clock.nowMs()
  const wasUp = container.isUp
  const aborted = new AbortController()
  // A terminal stays open when its client leaves: clients that handle the detach keys themselves just disconnect.
  const closesStdin = (config.StdinOnce ?? false) && !config.Tty

  async function* output(): AsyncGenerator<OutputChunk, void, undefined> {
    if (options.logs) {
      const past = { ...wants, follow: false, timestamps: false, untilMs: attachedMs }
      // As in Docker, a running program's line appears in the log when it is complete.
      yield* readLogs(context.logs.source(container), past, aborted.signal, !wasUp)
    }
    if (queue) yield* queue
  }
  const detach = (): void => {
    aborted.abort()
    if (queue) live?.removeReader(queue)
  }
  let detached = false
  const onDetach = (): void => {
    detached = true
    context.events.publish('container', 'detach', container.id, container.eventAttributes())
    detach()
  }
  const wantsInput = options.stdin && config.OpenStdin && live
  const stdin = wantsInput ? live.input(closesStdin) : undefined
  // Detach keys only apply to terminals. Other input may be any bytes.
  const input = stdin && tty ? withDetachKeys(stdin, keys, onDetach) : stdin
  return {
    tty,
    output: output(),
    ...(input && { input }),
    close: () => {
      // The client left: the process reads the end of input, unless the client only detached.
      if (input && closesStdin && !detached) live?.endInput()
      detach()
    },
  }
}

/** Forwards everything until the detach keys appear. */
export function withDetachKeys(target: Duplex, keys: Uint8Array, onDetach: () => void): Duplex {
  const scanner = new DetachScanner(keys)
  let detached = false
  return inputStream({
    write: (chunk, done) => {
      if (detached) {
        done()
        return
      }
      const { pass, detached: found } = scanner.scan(chunk)
      if (found) {
        detached = true
        onDetach()
      }
      if (pass.length === 0) done()
      else target.write(Buffer.from(pass), (failure) => done(failure))
    },
    end: (done) => {
      if (detached) done()
      else target.end(() => done())
    },
  })
}

/** The container's connection to its supervisor, which all clients share. */
async function hubOf(context: EngineContext, container: Container): Promise<AttachHub> {
  if (container.hub) return container.hub
  const hub = new AttachHub((held) => {
    const { conmon } = container.record.state
    try {
      if (conmon) sendSignal(conmon, signalNumber(held ? 'STOP' : 'CONT'))
      return true
    } catch (err) {
      context.log.warn('cannot pause a container whose output is not read', { container: container.id, err })
      return false
    }
  })
  container.hub = hub
  if (container.isUp) {
    try {
      await hub.connect(context.paths.bundle(container.id))
    } catch (thrown) {
      // The container is just ending: there is no more output.
      hub.end()
      if (container.hub === hub) container.hub = undefined
      if (container.isUp) throw thrown
    }
  }
  return hub
}
