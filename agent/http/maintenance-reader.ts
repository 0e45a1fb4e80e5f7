import type { NetworkService } from '#model/networks/network-table.js'
import { maintenanceKeyPrefix, type MaintenanceRow, type MaintenanceRules } from '#model/stacks/stack-maintenance.js'
import { digestOf } from '#sys/digest.js'

/** A stack's row, parsed. */
export interface StackPage {
  value: string
  digest: string
  rules: MaintenanceRules | undefined
  page: Uint8Array | undefined
}

/** By the names of the stacks. */
export type StackPages = ReadonlyMap<string, StackPage>

/** Reads the stacks' rows of the proxies' network. Returns `previous` itself if none has changed. */
export function readStackPages(rows: ReadonlyMap<string, string>, previous: StackPages): StackPages {
  const stacks = new Map<string, StackPage>()
  for (const [key, value] of rows) {
    if (!key.startsWith(maintenanceKeyPrefix)) continue
    const stack = key.slice(maintenanceKeyPrefix.length)
    const known = previous.get(stack)
    stacks.set(stack, known?.value === value ? known : parseRow(value))
  }
  const isSame = stacks.size === previous.size && [...stacks].every(([stack, one]) => previous.get(stack) === one)
  return isSame ? previous : stacks
}

function parseRow(value: string): StackPage {
  const { rules, page } = JSON.parse(value) as MaintenanceRow
  return { value, digest: digestOf(value), rules, page: page === undefined ? undefined : Buffer.from(page, 'base64') }
}

export const stackPageOf = (stacks: StackPages, { stack }: NetworkService): StackPage | undefined =>
  stack === undefined ? undefined : stacks.get(stack)

/** The users' pages by the IDs of the services. */
export function pagesOf(services: Iterable<NetworkService>, stacks: StackPages): Map<string, Uint8Array> {
  const pages = new Map<string, Uint8Array>()
  for (const service of services) {
    const page = stackPageOf(stacks, service)?.page
    if (page) pages.set(service.serviceId, page)
  }
  return pages
}
