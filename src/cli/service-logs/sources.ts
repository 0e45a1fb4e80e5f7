import { kindOf, notFound } from '#base/errors.js'
import type { SwarmService, SwarmTask } from '#model/engine-api/extensions.js'
import type { Context } from '../context.js'

/** A service or task whose log is read. */
export interface LogSource {
  kind: 'service' | 'task' | 'removed'
  /** For a removed service, the name that the user gave. */
  id: string
  tty: boolean
  /** The number of digits of the highest slot, to which slots are padded. */
  digits: number
}

export function serviceSource({ ID: id = '', Spec: spec }: SwarmService): LogSource {
  const replicas = spec?.Mode?.Replicated?.Replicas ?? 1
  return { kind: 'service', id, tty: spec?.TaskTemplate?.ContainerSpec?.TTY ?? false, digits: String(replicas).length }
}

/** The service with this name or id, or else the task, or else a removed service. */
export async function findSource(context: Context, ref: string): Promise<LogSource> {
  const { api } = context
  try {
    return serviceSource(await api.services.inspect(ref))
  } catch (thrown) {
    if (kindOf(thrown) !== 'notFound') throw thrown
  }
  try {
    const task = await api.tasks.inspect(ref)
    return {
      kind: 'task',
      id: task.ID ?? ref,
      tty: task.Spec?.ContainerSpec?.TTY ?? false,
      digits: String(task.Slot ?? 1).length,
    }
  } catch (thrown) {
    if (kindOf(thrown) !== 'notFound') throw thrown
    if (await wasRemoved(context, ref)) return { kind: 'removed', id: ref, tty: false, digits: 1 }
    throw notFound(`no such task or service: ${ref}`, thrown)
  }
}

/** The daemon accepts a request for the logs only of a removed service that it knows. */
async function wasRemoved({ api }: Context, ref: string): Promise<boolean> {
  const query = { service: [], task: [], 'removed-service': [ref], stdout: true, tail: '0' }
  try {
    for await (const _ of await api.services.mergedLogs(query)) break
    return true
  } catch {
    return false
  }
}

export function idsOf(sources: readonly LogSource[], kind: LogSource['kind']): string[] {
  return sources.filter((source) => source.kind === kind).map(({ id }) => id)
}

export async function tasksOf({ api }: Context, sources: readonly LogSource[]): Promise<SwarmTask[]> {
  const list = async (filter: string, ids: string[]): Promise<SwarmTask[]> =>
    ids.length === 0 ? [] : api.tasks.list({ [filter]: ids })
  return (await Promise.all([list('service', idsOf(sources, 'service')), list('id', idsOf(sources, 'task'))])).flat()
}
