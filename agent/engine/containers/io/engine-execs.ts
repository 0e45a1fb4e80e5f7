import type { AttachSession } from '#model/engine-api/attach.js'
import type { ExecConfig, ExecInspect } from '#model/engine-api/exec.js'
import type { EngineContext } from '../context.js'
import { assertRuns, createExec, execPid, findExec, resizeExec, startExec, userOf } from './exec.js'
import type { TerminalSize } from '../types.js'

/** The exec operations of the Engine API: processes in running containers. */
export class EngineExecs {
  constructor(private readonly context: EngineContext) {}

  /**
   * Returns the exec's id. Throws `notFound`, `conflict` if the container does not run, `invalid` for an unknown user.
   */
  async create(ref: string, request: ExecConfig): Promise<string> {
    const container = this.context.store.find(ref)
    assertRuns(container, ref)
    if (request.User) await userOf(this.context, container, request)
    const { id } = createExec(this.context, container, request, ref)
    // Most execs are started right after their creation.
    this.context.migrationWarmer.expectMove()
    return id
  }

  /** Throws `notFound` for the exec, `conflict` if its container is paused or does not run. */
  async assertStartable(id: string): Promise<void> {
    assertRuns(findExec(this.context, id).container)
  }

  /** Runs it and returns its streams. Throws `conflict` if it already ran. */
  async start(id: string, options: { tty?: boolean; size?: TerminalSize }): Promise<AttachSession> {
    const { container, session } = findExec(this.context, id)
    return startExec(this.context, container, session, { ...options, detached: false })
  }

  /** Runs it without an attached client. */
  async startDetached(id: string, options: { tty?: boolean; size?: TerminalSize }): Promise<void> {
    const { container, session } = findExec(this.context, id)
    const attached = await startExec(this.context, container, session, { ...options, detached: true })
    attached.close()
  }

  async inspect(id: string): Promise<ExecInspect> {
    const { session } = findExec(this.context, id)
    session.pid = execPid(this.context, session)
    return session.inspect()
  }

  async resize(id: string, size: TerminalSize): Promise<void> {
    const { container, session } = findExec(this.context, id)
    await resizeExec(this.context, container, session, size)
  }
}
