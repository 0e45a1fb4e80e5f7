import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { onAbort } from '#base/abort.js'
import { startDetached } from '#sys/exec.js'
import { isWindows } from '#sys/portable-files.js'

/**
 * Opens the URL in the user's browser, if there is one. Every user of the machine can read a program's arguments, so the
 * browser gets a private file that leads to the URL. Aborting the signal removes that file.
 */
export function openBrowser(url: string, environment: NodeJS.ProcessEnv, signal: AbortSignal): void {
  const program = findOpener(environment)
  if (program === undefined) return
  try {
    const directory = mkdtempSync(join(tmpdir(), 'skep-dashboard-'))
    onAbort(signal, () => rmSync(directory, { recursive: true, force: true }))
    const file = join(directory, 'open.html')
    writeFileSync(file, `<!doctype html><meta http-equiv="refresh" content="0;url=${url}">\n`, { mode: 0o600 })
    startDetached(program, [pathToFileURL(file).href], environment)
  } catch {
    // The user has the printed address.
  }
}

function findOpener({ BROWSER, DISPLAY, WAYLAND_DISPLAY, SSH_CONNECTION }: NodeJS.ProcessEnv): string | undefined {
  if (BROWSER) return BROWSER === 'none' ? undefined : BROWSER
  if (process.platform === 'darwin') return SSH_CONNECTION ? undefined : 'open'
  if (isWindows()) return SSH_CONNECTION ? undefined : 'explorer.exe'
  return DISPLAY || WAYLAND_DISPLAY ? 'xdg-open' : undefined
}
