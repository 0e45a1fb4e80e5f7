import { onAbort } from '#base/abort.js'
import { StringDecoder } from 'node:string_decoder'
import type { Engine } from '../../containers/engine.js'
import type { Emit } from '../build-options.js'
import { stepEvent } from '../stages/stage-steps.js'
import type { HostConfig } from '#model/engine-api/container.js'
import type { CreateRequest } from '#model/engine-api/create.js'

/**
 * Runs a container until it exits, with its output as progress. Returns its exit code. Cancelling the build stops it.
 */
export async function runToEnd(engine: Engine, containerId: string, emit: Emit, signal: AbortSignal): Promise<number> {
  const session = await engine.attach(containerId, {
    stdin: false,
    stdout: true,
    stderr: true,
    logs: false,
    stream: true,
  })
  using _listener = onAbort(signal, () => {
    session.close()
    engine.kill(containerId, 'SIGKILL').catch(() => undefined)
  })
  try {
    const ended = engine.wait(containerId, 'next-exit', () => undefined, signal)
    // Handled below. A failed start must not leave it unhandled.
    ended.catch(() => undefined)
    await engine.start(containerId)
    const decoders = { stdout: new StringDecoder('utf8'), stderr: new StringDecoder('utf8') }
    for await (const { stream, data } of session.output) {
      const text = decoders[stream].write(Buffer.from(data))
      // Errors in red, as Docker's builder sends them, because clients recognize them by it.
      if (text !== '')
        await emit({
          stream: stream === 'stderr' ? `\u001b[91m${text}\u001b[0m` : text,
          ...stepEvent({ output: stream }),
        })
    }
    return (await ended).exitCode
  } finally {
    session.close()
  }
}

/** The request for a container without health checks. An empty command (`RUN []`) means the image's own. */
export function createRequest({ Cmd, ...given }: CreateRequest): CreateRequest {
  const command = Cmd && Cmd.length > 0 ? { Cmd, Entrypoint: [''] } : {}
  return { ...given, ...command, Healthcheck: { Test: ['NONE'] } }
}

/** The options of a build that decide what a command finds, for its key. Limits of CPU and memory do not count. */
export function hostInputs({ NetworkMode, ExtraHosts, Ulimits, ShmSize, SecurityOpt }: HostConfig): object {
  const network = NetworkMode === 'default' ? undefined : NetworkMode
  const ulimits = Ulimits?.map(({ Name, Soft, Hard }) => [Name, Soft, Hard])
  return { network, ulimits, ExtraHosts, ShmSize, SecurityOpt }
}
