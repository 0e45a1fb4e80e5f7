import { onAbort } from '#base/abort.js'
import { invalid } from '#base/errors.js'
import { StringDecoder } from 'node:string_decoder'
import type { Engine } from '../../containers/engine.js'
import type { Emit } from '../build-options.js'
import { stepEvent } from '../stages/stage-steps.js'
import type { HostConfig } from '#model/engine-api/container.js'
import type { CreateRequest } from '#model/engine-api/create.js'

const killedExitCode = 137

export interface CommandEnd {
  exitCode: number
  /** Set if it has run out of memory or processes. */
  reason?: string
}

/** Runs a container of a build until it exits, with its output as progress. Cancelling the build stops it. */
export async function runToEnd(engine: Engine, id: string, emit: Emit, signal: AbortSignal): Promise<CommandEnd> {
  const container = engine.find(id)
  const { CgroupParent: parent = '', Memory: memoryBytes = 0 } = container.record.hostConfig
  await using member = await engine.context.builds.join({ id, parent, memoryBytes })
  container.build = member
  try {
    const exitCode = await runAttached(engine, id, emit, signal)
    const shortage = member.findShortage(exitCode === killedExitCode)
    if (!shortage) return { exitCode }
    return { exitCode: exitCode === 0 && shortage.isFatal ? killedExitCode : exitCode, reason: shortage.reason }
  } catch (thrown) {
    const shortage = signal.aborted ? undefined : member.findShortage(false)
    throw shortage ? invalid(`the command cannot start: ${shortage.reason}`, thrown) : thrown
  } finally {
    container.build = undefined
  }
}

async function runAttached(engine: Engine, containerId: string, emit: Emit, signal: AbortSignal): Promise<number> {
  signal.throwIfAborted()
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
