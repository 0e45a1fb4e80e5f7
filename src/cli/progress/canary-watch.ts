import { StatusError } from '#base/errors.js'
import { describeCanaryFigures } from '#model/services/canary-text.js'
import { canarySettingsOf } from '#model/services/canary.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { Context } from '../context.js'
import type { ProgressLines } from './lines.js'

/** How much longer than its time a command waits for the figures of a canary to decide. */
const overdueMaxMs = 60_000

/** Follows an update that has stopped at its canary. */
export class CanaryWatch {
  private sinceMs: number | undefined

  /** Without `awaitsVerdict`, a command does not wait for the figures: it has not started the canary. */
  constructor(
    private readonly context: Context,
    private readonly lines: ProgressLines,
    private readonly awaitsVerdict: boolean,
    private readonly namesService: boolean,
  ) {}

  /** Returns whether to wait on, for the figures. Otherwise it says what to do next. Throws if they are overdue. */
  shouldWait(service: SwarmService): boolean {
    const { Name: name = '', Labels: labels = {} } = service.Spec ?? {}
    const limits = canarySettingsOf({ labels })?.limits
    const remedy = `Use \`skep service promote ${name}\` to update all tasks, or \`skep service rollback ${name}\` to return to the stable version.`
    if (!limits || !this.awaitsVerdict) {
      this.context.stderr.write(`The update of ${name} has stopped at its canary.\n${remedy}\n`)
      return false
    }
    const nowMs = this.context.clock.monotonicMs()
    this.sinceMs ??= nowMs
    const figures = describeCanaryFigures(service)
    if (nowMs - this.sinceMs > limits.timeMs + overdueMaxMs)
      throw new StatusError('unavailable', `the canary of ${name} is still undecided: ${figures}\n${remedy}`)
    this.lines.show(this.namesService ? { id: name, text: `canary: ${figures}` } : { id: 'canary', text: figures })
    return true
  }
}
