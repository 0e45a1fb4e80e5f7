import { strict as assert } from 'node:assert'
import { existsSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import axe from 'axe-core'
import { chromium, type Browser, type BrowserContext, type BrowserContextOptions, type Page } from 'playwright-core'
import type { LabHost } from '../../lab/lab-host.js'
import { startDashboard, type DashboardProcess } from './dashboard-process.js'

/** The first lacks the browser's own user interface, which takes more CPU time than the pages. Only Debian has it. */
const programs = ['chromium-headless-shell', 'chromium']

/** Headless Chromium that reaches only 127.0.0.1, the lab's host on which it runs, and the addresses of the names in `sites`. */
export function launchBrowser(host?: LabHost, sites: Record<string, string> = {}): Promise<Browser> {
  const directories = (process.env['PATH'] ?? '').split(delimiter)
  const candidates = programs.flatMap((program) => directories.map((directory) => join(directory, program)))
  const executablePath = candidates.find((path) => existsSync(path))
  if (executablePath === undefined) throw new Error('chromium is not in PATH: on Debian, run scripts/setup.sh --long')
  const known = Object.entries(sites).map(([name, address]) => `MAP ${name} ${address}, `)
  const rules = `--host-resolver-rules=${known.join('')}MAP * ~NOTFOUND, EXCLUDE 127.0.0.1`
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

export interface DashboardOptions extends BrowserContextOptions {
  flags?: readonly string[]
  env?: NodeJS.ProcessEnv
  /** Without one, the session starts its own. Sessions in one browser share no cookies. */
  browser?: Browser
  /** The host of the lab on which the command runs. */
  on?: LabHost
  /** Called with the command's port, before the browser connects to it. */
  forward?(port: number): Promise<void>
}

/** Starts the dashboard, opens it in a browser, and signs in. */
export async function openDashboard(
  host: string,
  { flags, env, browser, on, forward, ...options }: DashboardOptions = {},
): Promise<DashboardSession> {
  const dashboard = await startDashboard(host, flags, env, on)
  let ownBrowser: Browser | undefined
  let context: BrowserContext | undefined
  const stop = async (): Promise<void> => {
    await (ownBrowser ?? context)?.close()
    await dashboard[Symbol.asyncDispose]()
  }
  try {
    await forward?.(Number(new URL(dashboard.origin).port))
    browser ??= ownBrowser = await launchBrowser(on)
    context = await browser.newContext({ baseURL: dashboard.origin, viewport: wide, ...options })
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

/** The serious and critical findings of axe-core on the page as it is, by its default rules or by the named ones. */
export async function findAccessibilityFaults(page: Page, rules?: string[]): Promise<string[]> {
  if (await page.evaluate('typeof axe === "undefined"')) await page.evaluate(axe.source)
  const options = JSON.stringify({ resultTypes: ['violations'], runOnly: rules })
  const violations = await page.evaluate<axe.Result[]>(`axe.run(${options}).then(({ violations }) => violations)`)
  return violations
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .flatMap(({ id, nodes }) => nodes.map(({ html, failureSummary }) => `${id}: ${html}: ${failureSummary}`))
}

const wide = { width: 1280, height: 800 }
const colourRules = ['color-contrast', 'link-in-text-block']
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

/**
 * Asserts that each look is accessible and fits the window. With `SCREENSHOTS=DIRECTORY`, it also leaves a picture of
 * each there.
 */
export function checkLooks(page: Page, name: string): Promise<void> {
  const directory = process.env['SCREENSHOTS']
  return forEachLook(page, async (look) => {
    if (directory) await page.screenshot({ path: join(directory, `${name}-${look}.png`), fullPage: true })
    // The dark look differs from the light one only in its colours.
    assert.deepEqual(await findAccessibilityFaults(page, look === 'dark' ? colourRules : undefined), [], look)
    assert.ok(await page.evaluate('document.documentElement.scrollWidth <= innerWidth'), `${look} is too wide`)
  })
}
