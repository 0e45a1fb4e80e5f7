import { stackLabel } from '#model/stacks/stack.js'
import { findService } from '../commands/container/meant-service.js'
import type { Context } from '../context.js'
import { serviceSource, type LogSource } from './sources.js'

export interface NamedLogs {
  sources: LogSource[]
  /** Set if the name is a stack's. */
  stack?: string
}

/** The services of the stack of this name, or else the service. Undefined also if the daemon cannot list services. */
export async function findNamedLogs(context: Context, name: string): Promise<NamedLogs | undefined> {
  const services = await context.api.services.list().catch(() => [])
  const members = services.filter(({ Spec }) => Spec?.Labels?.[stackLabel] === name)
  if (members.length > 0) return { sources: members.map(serviceSource), stack: name }
  const meant = await findService(context, name, services)
  return meant && { sources: [serviceSource(meant.service)] }
}
