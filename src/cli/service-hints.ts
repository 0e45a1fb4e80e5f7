import { unlessAborted } from '#base/abort.js'
import { listSome } from '#base/list-some.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { Context } from './context.js'
import { escapeInLines } from './terminal-text.js'

/** A manager without a quorum must not hold up the error. */
const listTimeoutMs = 3_000

/** Docker's errors for a missing object. They end with the name that the user typed. */
const missingContainer = /No such container: (\S+)$/gm
const missingService = /no such (?:task or )?service: (\S+)$|: service (\S+) not found$/gm

/**
 * Follows `errors` with a hint if the user has named a service where a container is expected, or has left the stack's
 * prefix out of a service's name. Prints nothing if the daemon cannot list services.
 */
export async function printServiceHints(context: Context, errors: string): Promise<void> {
  const { command = '' } = context
  const isForContainers = command.startsWith('container ')
  if (!isForContainers && !command.startsWith('service ')) return
  const matches = [...errors.matchAll(isForContainers ? missingContainer : missingService)]
  if (matches.length === 0) return
  const services = await unlessAborted(context.api.services.list(), AbortSignal.timeout(listTimeoutMs)).catch(() => [])
  const hints = [...new Set(matches.map(([, first, second]) => first ?? second ?? ''))].flatMap((ref) => {
    const names = namesMeantBy(ref, services)
    if (names.length === 0) return []
    return isForContainers ? hintForContainer(ref, names) : hintForService(ref, names)
  })
  for (const hint of hints) context.stderr.write(`${escapeInLines(hint)}\n`)
}

/** The service of this name, or else those that have it as their key in a Compose file. */
function namesMeantBy(ref: string, services: readonly SwarmService[]): string[] {
  if (services.some(({ Spec }) => Spec?.Name === ref)) return [ref]
  return services
    .flatMap(({ Spec }) => {
      const stack = Spec?.Labels?.[stackLabel]
      return stack !== undefined && Spec?.Name === `${stack}_${ref}` ? [Spec.Name] : []
    })
    .sort()
}

function hintForContainer(ref: string, names: readonly string[]): string {
  const [first = ref] = names
  const remedy = 'Use "skep service", or "skep compose" in the directory of its stack.'
  if (names.length > 1) return `Did you mean one of the services ${listSome(names)}? ${remedy}`
  return first === ref
    ? `${ref} is a service, not a container. ${remedy}`
    : `Did you mean the service ${first}? ${remedy}`
}

function hintForService(ref: string, names: readonly string[]): string[] {
  if (names.includes(ref)) return []
  return [`Did you mean ${names.length > 1 ? 'one of the services' : 'the service'} ${listSome(names)}?`]
}
