import type { SwarmService, SwarmTask } from '#model/engine-api/extensions.js'
import { PreStartLabel } from '#model/settings/own-labels.js'
import { shortName } from '#model/stacks/stack.js'
import type { Context } from '../../context.js'
import { isTerminal, stateNumber } from '../../progress/task-states.js'
import { awaitedNamesOf } from '../../stack/follow-rollback.js'
import { ofStack } from '../../stack/names.js'

/**
 * Measures the migrations of a stack by sampling its tasks. A task keeps only the time of its last state, and the job of a
 * `pre_start` is removed as soon as it ends. Each time reaches from the last sample before the run to the first one after it.
 */
export class MigrationTimes {
  private readonly services = new Map<string | undefined, SwarmService>()
  private readonly runs = new Map<
    string | undefined,
    { serviceId: string | undefined; fromMs: number; toMs?: number }
  >()
  /** The tasks of the first sample, which are from before the deployment. */
  private earlier: ReadonlySet<string | undefined> | undefined
  private sampledAtMs = 0

  constructor(
    private readonly context: Pick<Context, 'api' | 'clock'>,
    private readonly stack: string,
  ) {}

  async sample(): Promise<void> {
    const { api, clock } = this.context
    const tasks = await api.tasks.list(ofStack(this.stack))
    const nowMs = clock.monotonicMs()
    const earlier = (this.earlier ??= new Set(tasks.map(({ ID }) => ID)))
    const begun = tasks.filter((task) => hasBegun(task) && !earlier.has(task.ID) && !this.runs.has(task.ID))
    for (const { ID, ServiceID } of begun) this.runs.set(ID, { serviceId: ServiceID, fromMs: this.sampledAtMs })
    for (const [id, run] of this.runs)
      if (!tasks.some(({ ID, Status }) => ID === id && !isTerminal(Status?.State))) run.toMs ??= nowMs
    this.sampledAtMs = nowMs
    if (begun.length > 0 || tasks.some(({ ServiceID }) => !this.services.has(ServiceID)))
      for (const service of await api.services.list({ filters: ofStack(this.stack) }))
        this.services.set(service.ID, service)
  }

  /** Returns a sentence for each migration that has ended. */
  describe(): string[] {
    return [...this.runs.values()].flatMap(({ serviceId, fromMs, toMs }) => {
      const name = this.nameMigration(serviceId)
      if (name === undefined || toMs === undefined) return []
      return `The ${name} took ${((toMs - fromMs) / 1000).toFixed(1)}s.`
    })
  }

  private nameMigration(serviceId: string | undefined): string | undefined {
    const { Name: name = '', Labels: labels } = this.services.get(serviceId)?.Spec ?? {}
    const owner = this.services.get(labels?.[PreStartLabel.owner])?.Spec?.Name
    if (owner !== undefined) return `pre_start of ${shortName(this.stack, owner)}`
    const isAwaited = [...this.services.values()].some((service) => awaitedNamesOf(service).includes(name))
    return isAwaited ? `migration ${shortName(this.stack, name)}` : undefined
  }
}

const hasBegun = ({ Status: status }: SwarmTask): boolean => stateNumber(status?.State) >= stateNumber('starting')
