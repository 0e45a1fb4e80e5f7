import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { repositoryRoot } from '../../lab/lab-paths.js'
import { measurePageBytes } from '../../support/dashboard/dashboard-size.js'

describe("the dashboard's pages", () => {
  it('are at most 150 kB gzipped before the terminal', async () => {
    const script = join(repositoryRoot, 'scripts/build-dashboard.mjs')
    const { buildDashboard } = (await import(script)) as {
      buildDashboard: (root: string, out: string) => Promise<void>
    }
    const out = mkdtempSync(join(tmpdir(), 'skep-pages-'))
    try {
      await buildDashboard(repositoryRoot, out)
      const { beforeTerminal } = measurePageBytes(out)
      assert.ok(beforeTerminal > 0 && beforeTerminal <= 150_000, `${beforeTerminal} bytes`)
    } finally {
      rmSync(out, { recursive: true })
    }
  })
})
