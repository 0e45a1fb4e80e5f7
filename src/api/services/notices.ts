import { findImageChange } from '#model/images/image-change.js'
import type { ServiceSpec } from '#model/service.js'
import type { Exchange } from '../exchange.js'

/**
 * The notices that this client gets among its warnings. Only skep's own get any: Docker's client prints each warning
 * beside the ID of the service, where scripts expect nothing else from an ordinary command.
 */
export function noticesFor(exchange: Exchange, ...lists: (string[] | undefined)[]): string[] {
  return getsNotices(exchange) ? lists.flatMap((notices) => notices ?? []) : []
}

export function getsNotices({ headers }: Exchange): boolean {
  return /^skep(\/|$)/.test(headers['user-agent'] ?? '')
}

/**
 * Says that an update has changed the image, unless the client has named the new one. Every client hears of another local
 * build, because `--force` and Docker's client 29 take one without being asked for it.
 */
export function describeNewImage(
  exchange: Exchange,
  old: ServiceSpec,
  next: ServiceSpec,
  isRollback: boolean,
): string[] {
  const change = findImageChange(old, next, isRollback)
  if (!change) return []
  return change.kind === 'build' && !isRollback ? [change.text] : noticesFor(exchange, [change.text])
}
