import type { ExecConfig, ExecInspect } from '#model/engine-api/exec.js'
import type { SpawnedProcess } from '../../kernel/spawn.js'
import type { ProcessIdentity } from '../../kernel/process.js'
import type { AttachHub } from './attach-hub.js'

/** A process in a running container, started or not. */
export class ExecSession {
  status: 'created' | 'running' | 'ended' = 'created'
  exitCode: number | null = null
  process: ProcessIdentity | undefined
  /** The process's id, also after its end. 0 until it is known. */
  pid = 0
  /** Resolves when the process runs, or could not be started. */
  readonly begun: Promise<void>
  markBegun: () => void = () => undefined
  /** Whether the engine runs it again and again, as a check. */
  isCheck = false
  /** Whether the runtime has ended without starting the process, and without a word. */
  isRuntimeSilent = false
  /** With a terminal. */
  hub: AttachHub | undefined
  /** Without a terminal: the runtime with its pipes. */
  spawned: SpawnedProcess | undefined

  constructor(
    readonly id: string,
    readonly containerId: string,
    readonly request: ExecConfig,
  ) {
    this.begun = new Promise((resolve) => (this.markBegun = resolve))
  }

  inspect(): ExecInspect {
    const { request } = this
    const [entrypoint = '', ...rest] = request.Cmd ?? []
    return {
      ID: this.id,
      Running: this.status === 'running',
      ExitCode: this.exitCode,
      ProcessConfig: {
        tty: request.Tty ?? false,
        entrypoint,
        arguments: rest,
        privileged: request.Privileged ?? false,
        ...(request.User && { user: request.User }),
      },
      OpenStdin: request.AttachStdin ?? false,
      OpenStderr: request.AttachStderr ?? false,
      OpenStdout: request.AttachStdout ?? false,
      CanRemove: false,
      ContainerID: this.containerId,
      DetachKeys: request.DetachKeys ?? '',
      Pid: this.pid,
    }
  }
}
