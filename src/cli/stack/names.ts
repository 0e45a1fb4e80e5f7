import { invalid } from '#base/errors.js'

/** The label of everything that belongs to a stack. */
export const stackLabel = 'com.docker.stack.namespace'
/** The label with the image's name in the file, before its digest was added. */
export const imageLabel = 'com.docker.stack.image'

/** `network_mode` of these values is one of the networks that every node has. */
export const nodeNetworks: readonly string[] = ['host', 'none', 'bridge']

/** Filters for the objects of a stack. */
export function ofStack(stack: string): { label: string[] } {
  return { label: [`${stackLabel}=${stack}`] }
}

/** The name of a stack's object in the cluster. */
export function scopedName(stack: string, name: string): string {
  return `${stack}_${name}`
}

/** The labels of a stack's object. */
export function stackLabels(stack: string, labels: Readonly<Record<string, string>> = {}): Record<string, string> {
  return { ...labels, [stackLabel]: stack }
}

/** Throws `invalid` for an empty name, or one of spaces and quotes. */
export function checkStackName(stack: string): void {
  if (!/[^\s'"]/.test(stack)) throw invalid(`invalid stack name: ${JSON.stringify(stack)}`)
  if (!/^[a-zA-Z0-9][a-zA-Z0-9_.-]*$/.test(stack))
    throw invalid(`invalid stack name: ${JSON.stringify(stack)}: letters, digits, "_", "." and "-" are allowed`)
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
