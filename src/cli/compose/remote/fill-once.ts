import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs'
import { dirname } from 'node:path'

/**
 * Fills a directory if it is missing. It appears only when it is complete, also if several commands fill it at a time.
 */
export async function fillOnce(place: string, fill: (draft: string) => void | Promise<void>): Promise<void> {
  if (existsSync(place)) return
  mkdirSync(dirname(place), { recursive: true, mode: 0o700 })
  const draft = mkdtempSync(`${place}.`)
  try {
    await fill(draft)
    renameSync(draft, place)
  } catch (thrown) {
    // Another command may have filled it meanwhile.
    if (!existsSync(place)) throw thrown
  } finally {
    rmSync(draft, { recursive: true, force: true })
  }
}
