import { asSentence } from '#base/sentence.js'
import { messageOf } from '#base/errors.js'
import { describeBuildResult, type BuildJson } from '#model/stacks/source-build.js'
import type { SourceJson } from '#model/stacks/source-requests.js'
import type { Context } from '../context.js'
import { escapeInLines } from '../terminal-text.js'

/** Shows the builds that a command waits for: their output, and the result of one that the command will not report. */
export class BuildWatcher {
  private readonly done: Set<string>
  private readonly offsets = new Map<string, number>()
  private lastError = ''

  constructor(
    private readonly context: Context,
    private readonly stack: string,
    asked: SourceJson,
    private readonly quiet: boolean,
  ) {
    this.done = new Set(asked.Builds.filter(({ Result }) => Result !== 'running').map(({ ID }) => ID))
  }

  /** Call it with each new state of the source. */
  async show({ Builds: builds, NewestCommit: newest }: SourceJson): Promise<void> {
    for (const build of builds) {
      if (this.done.has(build.ID)) continue
      if (!this.quiet) await this.showOutput(build)
      if (build.Result === 'running') continue
      if (build.Result !== 'cancelled' && build.Commit === newest) continue
      this.done.add(build.ID)
      this.context.stderr.write(`${escapeInLines(describeBuildResult(build))}\n`)
    }
  }

  /** The deployment goes on without its log. */
  private async showOutput({ ID: id }: BuildJson): Promise<void> {
    const { api, stderr } = this.context
    try {
      const { Output: output, Offset: offset } = await api.stacks.readBuildLog(this.stack, id, this.offsets.get(id))
      this.offsets.set(id, offset)
      stderr.write(escapeInLines(output))
    } catch (thrown) {
      const error = asSentence(messageOf(thrown))
      if (error !== this.lastError) stderr.write(`${escapeInLines(error)}\n`)
      this.lastError = error
    }
  }
}
