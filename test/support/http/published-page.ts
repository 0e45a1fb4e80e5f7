import { strict as assert } from 'node:assert'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { eventually } from '../eventually.js'

/**
 * Asks a host's port 8080 from the lab's outside machine, until `count` different pages have matched the pattern.
 * The pages of `webImage` differ by task. Returns them sorted.
 */
export function waitForPages(lab: Lab, host: LabHost, pattern: RegExp, count = 1): Promise<string[]> {
  const pages = new Set<string>()
  return eventually(
    `${host.name} serves ${count} different pages that match ${pattern}`,
    async () => {
      const { body } = await lab.outside.http(`http://${host.ipv4}:8080/`)
      assert.match(body, pattern)
      return pages.add(body).size === count && [...pages].sort()
    },
    { timeoutMs: 60_000, everyMs: 100 },
  )
}
