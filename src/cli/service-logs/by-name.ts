import { stackLabel } from '#model/stacks/stack.js'
import type { Context } from '../context.js'
import { serviceSource, type LogSource } from './sources.js'

export interface NamedLogs {
  sources: LogSource[]
  /** Set if the name is a stack's. */
  stack?: string
}

/** The services of the stack of this name, or else the service. Undefined also if the daemon cannot list services. */
export async function findNamedLogs({ api }: Context, name: string): Promise<NamedLogs | undefined> {
  const services = await api.services.list().catch(() => [])
  const members = services.filter(({ Spec }) => Spec?.Labels?.[stackLabel] === name)
  if (members.length > 0) return { sources: members.map(serviceSource), stack: name }
  const service = services.find(({ Spec }) => Spec?.Name === name)
  return service && { sources: [serviceSource(service)] }
}
