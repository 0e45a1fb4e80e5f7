import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs'
import { dirname } from 'node:path'

/**
 * Fills a directory if it is missing. It appears only when it is complete, also if several commands fill it at a time.
 */
export async function fillOnce(folder: string, fill: (draft: string) => void | Promise<void>): Promise<void> {
  if (existsSync(folder)) return
  mkdirSync(dirname(folder), { recursive: true, mode: 0o700 })
  const draft = mkdtempSync(`${folder}.`)
  try {
    await fill(draft)
    renameSync(draft, folder)
  } catch (thrown) {
    // Another command may have filled it meanwhile.
    if (!existsSync(folder)) throw thrown
  } finally {
    rmSync(draft, { recursive: true, force: true })
  }
}
