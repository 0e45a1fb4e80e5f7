import { strict as assert } from 'node:assert'
import { longWait } from './console-page.js'

const ofBuild = /^(#\d+ |\[\+\] Building |$)/
const ofSlowStart = /^(\S+ is still starting\. |If its instructions name |The log goes on: )/

/**
 * Checks what a good deployment of the shop has printed. The lines of long waits do not count, because they depend on the
 * machine's load: `test/unit/cli/deploy-output.test.ts` checks when they come.
 */
export function assertQuiet(lines: readonly string[], { isFirst }: { isFirst: boolean }): void {
  const isSlowLog = (line: string): boolean =>
    lines.includes(`${line.split(' | ')[0]} is still starting. Its log follows.`)
  const own = lines.filter(
    (line) => ![ofBuild, longWait, ofSlowStart].some((one) => one.test(line)) && !isSlowLog(line),
  )
  assert.ok(own.length <= (isFirst ? 25 : 10), own.join('\n'))
  assert.doesNotMatch(own.join('\n'), /^(note|warning|attention|problem)\b|defaults|out of \d|data was checked/im)
}
