import type { SwarmService } from '#model/engine-api/extensions.js'
import { isHelperJob } from '#model/jobs/helper-job.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { Context } from '../context.js'

/** The label with the image's name in the file, before its digest was added. */
export const imageLabel = 'com.docker.stack.image'

/** `network_mode` of these values is one of the networks that every node has. */
export const nodeNetworks: readonly string[] = ['host', 'none', 'bridge']

/** Filters for the objects of a stack. */
export function ofStack(stack: string): { label: string[] } {
  return { label: [`${stackLabel}=${stack}`] }
}

/** The services of a stack. Its label also finds skep's helper jobs, which no user deploys or awaits. */
export async function listStackServices(api: Context['api'], stack: string, status = false): Promise<SwarmService[]> {
  const services = await api.services.list({ filters: ofStack(stack), ...(status && { status }) })
  return services.filter(({ Spec }) => !isHelperJob({ labels: Spec?.Labels ?? {} }))
}

/** The name of a stack's object in the cluster. */
export function scopedName(stack: string, name: string): string {
  return `${stack}_${name}`
}

/** The labels of a stack's object. */
export function stackLabels(stack: string, labels: Readonly<Record<string, string>> = {}): Record<string, string> {
  return { ...labels, [stackLabel]: stack }
}

/** The name of an external object (`external: true`, or the older `external: {name}`). Undefined for one of the stack. */
export function externalName(
  thing: { name?: string; external?: boolean | { name?: string } } | null,
  key: string,
): string | undefined {
  const { name, external } = thing ?? {}
  if (typeof external === 'object') return external.name ?? name ?? key
  return external === true ? (name ?? key) : undefined
}
