import { findImageChange } from '#model/images/image-change.js'
import type { ServiceSpec } from '#model/service.js'
import type { Exchange } from '../exchange.js'

/**
 * The notices that this client gets among its warnings. Only skep's own get any: Docker's client prints each warning
 * beside the ID of the service, where scripts expect nothing else from an ordinary command.
 */
export function noticesFor(exchange: Exchange, notices: string[] = []): string[] {
  return getsNotices(exchange) ? notices : []
}

export function getsNotices({ headers }: Exchange): boolean {
  return /^skep(\/|$)/.test(headers['user-agent'] ?? '')
}

/** Every client hears of another local build, because `--force` and Docker's client 29 take one without being asked for it. */
export function describeNewBuild(old: ServiceSpec, next: ServiceSpec): string[] {
  const change = findImageChange(old, next, false)
  return change?.kind === 'build'
    ? [`${change.text}. If you did not mean to take that build, roll the service back`]
    : []
}
