import { kindOf } from '#base/errors.js'
import { shortId } from '#base/short-id.js'
import type { SwarmTask } from '#model/engine-api/extensions.js'
import type { Context } from '../context.js'
import { Names } from '../task-table.js'
import type { LogFlags } from './flags.js'
import { tasksOf, type LogSource } from './sources.js'

/** The attributes that say where a line comes from begin with this. */
export const swarmLabel = 'com.docker.swarm.'

/** The ids of a line's task, service and node. */
interface Origin {
  taskId: string
  serviceId: string | undefined
  nodeId: string | undefined
  /** Known only for a removed service. */
  serviceName?: string | undefined
  slot?: number | undefined
}

/** The attributes that `--details` shows, with a space after them. */
export function formatDetails(attributes: Readonly<Record<string, string>>): string {
  const extra = Object.entries(attributes).filter(([key]) => !key.startsWith(swarmLabel))
  return extra.length > 0 ? `${extra.map(([key, value]) => `${key}=${value}`).join(',')} ` : ''
}

/** `a=b,c=d`, with URL encoding. */
export function attributesOf(text: string): Record<string, string> {
  return Object.fromEntries(
    text
      .split(',')
      .filter((pair) => pair.includes('='))
      .map((pair) => {
        const at = pair.indexOf('=')
        return [decodeText(pair.slice(0, at)), decodeText(pair.slice(at + 1))]
      }),
  )
}

function decodeText(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}

/** `web.1.abcdefghijkl@host`. The tasks are requested together, and later ones once each. */
export class Prefixes {
  private readonly known = new Map<string, Promise<string>>()
  private readonly names: Names
  private present: Promise<ReadonlyMap<string, SwarmTask>> | undefined

  constructor(
    private readonly context: Context,
    private readonly sources: readonly LogSource[],
    private readonly flags: Pick<LogFlags, 'no-resolve' | 'no-task-ids' | 'no-trunc'>,
  ) {
    this.names = new Names(context.api, !flags['no-resolve'])
  }

  of(origin: Origin): Promise<string> {
    let prefix = this.known.get(origin.taskId)
    if (!prefix) {
      prefix = this.make(origin)
      this.known.set(origin.taskId, prefix)
    }
    return prefix
  }

  private async make({ taskId: id, ...origin }: Origin): Promise<string> {
    const [resolve, taskIds, trunc] = [!this.flags['no-resolve'], !this.flags['no-task-ids'], !this.flags['no-trunc']]
    const task = origin.serviceName === undefined ? await this.task(id) : undefined
    const slot = origin.slot ?? task?.Slot ?? 0
    const nodeId = origin.nodeId ?? task?.NodeID ?? ''
    const service =
      (resolve && origin.serviceName) || (await this.names.service(origin.serviceId ?? task?.ServiceID ?? ''))
    let name = `${service}.${slot || nodeId}`
    if (taskIds) name += `.${trunc ? shortId(id) : id}`
    const digits = Math.max(...this.sources.map((source) => source.digits))
    const padding = ' '.repeat(Math.max(0, digits - String(slot).length))
    const node = await this.names.node(nodeId)
    return `${name}@${resolve || !trunc ? node : shortId(node)}${padding}`
  }

  /** Undefined for a task that the daemon no longer knows. */
  private async task(id: string): Promise<SwarmTask | undefined> {
    this.present ??= tasksOf(this.context, this.sources).then(
      (tasks) => new Map(tasks.map((task) => [task.ID ?? '', task])),
    )
    const known = (await this.present).get(id)
    if (known) return known
    try {
      return await this.context.api.tasks.inspect(id)
    } catch (thrown) {
      if (kindOf(thrown) !== 'notFound') throw thrown
      return undefined
    }
  }
}
