import { existsSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import axe from 'axe-core'
import { chromium, type Browser, type BrowserContextOptions, type Page } from 'playwright-core'
import type { LabHost } from '../../lab/lab-host.js'
import { startDashboard, type DashboardProcess } from './dashboard-process.js'

/** Headless Chromium that resolves no names, so that it reaches only 127.0.0.1, and the lab's host on which it runs. */
export function launchBrowser(host?: LabHost): Promise<Browser> {
  const candidates = (process.env['PATH'] ?? '').split(delimiter).map((directory) => join(directory, 'chromium'))
  const executablePath = candidates.find((path) => existsSync(path))
  if (executablePath === undefined) throw new Error('chromium is not installed: run scripts/setup.sh')
  const rules = '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1'
  if (!host) return chromium.launch({ executablePath, args: [rules] })
  const onHost = join(host.folder, 'chromium')
  writeFileSync(onHost, `#!/bin/sh\nexec nsenter --net='${host.netns}' '${executablePath}' "$@"\n`, { mode: 0o755 })
  return chromium.launch({ executablePath: onHost, args: [`${rules}, EXCLUDE ${host.ipv4}`] })
}

export interface DashboardSession extends AsyncDisposable {
  dashboard: DashboardProcess
  /** Signed in, on the overview. `page.goto('/nodes')` opens another page. */
  page: Page
  /** Uncaught errors and violations of the content security policy. */
  errors: string[]
}

/** Starts the dashboard and a browser, and signs in. */
export async function openDashboard(
  host: string,
  { flags, env, ...options }: BrowserContextOptions & { flags?: readonly string[]; env?: NodeJS.ProcessEnv } = {},
): Promise<DashboardSession> {
  const dashboard = await startDashboard(host, flags, env)
  let browser: Browser | undefined
  const stop = async (): Promise<void> => {
    await browser?.close()
    await dashboard[Symbol.asyncDispose]()
  }
  try {
    browser = await launchBrowser()
    const context = await browser.newContext({ baseURL: dashboard.origin, viewport: wide, ...options })
    const page = await context.newPage()
    const errors: string[] = []
    page.on('pageerror', (error) => errors.push(error.message))
    page.on(
      'console',
      (message) => /Content Security Policy|Trusted/.test(message.text()) && errors.push(message.text()),
    )
    await page.goto(await dashboard.takeSignInUrl())
    await page.getByRole('heading', { level: 1 }).waitFor()
    return { dashboard, page, errors, [Symbol.asyncDispose]: stop }
  } catch (thrown) {
    await stop()
    throw thrown
  }
}

/** The serious and critical findings of axe-core on the page as it is. */
export async function findAccessibilityFaults(page: Page): Promise<string[]> {
  await page.evaluate(axe.source)
  const { violations } = await page.evaluate<axe.AxeResults>('axe.run({ resultTypes: ["violations"] })')
  return violations
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .flatMap(({ id, nodes }) => nodes.map(({ html, failureSummary }) => `${id}: ${html}: ${failureSummary}`))
}

const wide = { width: 1280, height: 800 }
const looks = [
  { name: 'light', colorScheme: 'light', viewport: wide },
  { name: 'dark', colorScheme: 'dark', viewport: wide },
  { name: 'narrow', colorScheme: 'light', viewport: { width: 390, height: 800 } },
] as const

/** Shows the page light, dark and narrow, and calls `visit` for each look. */
export async function forEachLook(page: Page, visit: (name: string) => Promise<unknown>): Promise<void> {
  for (const { name, colorScheme, viewport } of looks) {
    await page.emulateMedia({ colorScheme })
    await page.setViewportSize(viewport)
    await page.locator(`html[data-theme=${colorScheme}]`).waitFor()
    await visit(name)
  }
  await page.setViewportSize(wide)
}
