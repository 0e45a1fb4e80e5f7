import type { Exchange } from '../exchange.js'

/**
 * The notices that this client gets among its warnings. Only skep's own get any: Docker's client prints each warning
 * beside the ID of the service, where scripts expect nothing else from an ordinary command.
 */
export function noticesFor({ headers }: Exchange, ...lists: (string[] | undefined)[]): string[] {
  return /^skep(\/|$)/.test(headers['user-agent'] ?? '') ? lists.flatMap((notices) => notices ?? []) : []
}
