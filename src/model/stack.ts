import { invalid } from '#base/errors.js'

/** The label of everything that belongs to a stack. */
export const stackLabel = 'com.docker.stack.namespace'

/** The leader decides about all services of a deployment without a pause. */
export const deployedServicesMax = 500

/** Throws `invalid` for an empty name, or one of spaces and quotes. */
export function checkStackName(stack: string): void {
  if (!/[^\s'"]/.test(stack)) throw invalid(`invalid stack name: ${JSON.stringify(stack)}`)
  if (!/^[a-zA-Z0-9][a-zA-Z0-9_.-]*$/.test(stack))
    throw invalid(`invalid stack name: ${JSON.stringify(stack)}: letters, digits, "_", "." and "-" are allowed`)
}

/** Throws `invalid` if that many services are too many for one deployment. */
export function checkServiceCount(count: number): void {
  if (count > deployedServicesMax)
    throw invalid(`a deployment may have ${deployedServicesMax} services, and this one has ${count}: split the stack`)
}

/** Why a stack cannot have a network or service of that name. */
export function describeForeignObject(kind: 'network' | 'service', name: string, stack: string): string {
  const remedy =
    kind === 'network'
      ? 'write "external: true" to use it, or another name'
      : 'remove it, or give the stack another name'
  return `${kind} ${name} exists and is not of the stack ${stack}: ${remedy}`
}
