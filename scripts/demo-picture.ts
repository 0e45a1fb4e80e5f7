/**
 * Makes the README's picture of a terminal, docs/demo.svg, from the output of the demo.
 *     npm run demo | node --import tsx scripts/demo-picture.ts && npm run demo -- down
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { excerptDemo } from '../examples/demo/excerpt.js'

const fontPx = 13
/** Common monospaced fonts are up to 0.61 of their size wide. */
const columnPx = fontPx * 0.61
const rowPx = 19
const marginPx = 18
const titleBarPx = 32
const title = 'Lines from the output of "npm run demo"'

const styles = [
  [/^== /, 'fill="#79c0ff"'],
  [/^h\d# /, 'fill="#fff" font-weight="bold"'],
  [/^✔ /, 'fill="#56d364"'],
] as const

const escapeXml = (line: string): string =>
  line.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')

function drawRow(line: string, row: number): string {
  const style = styles.find(([pattern]) => pattern.test(line))?.[1] ?? 'fill="#b1bac4"'
  const y = titleBarPx + marginPx / 2 + row * rowPx
  return line && `<text x="${marginPx}" y="${y}" ${style} xml:space="preserve">${escapeXml(line)}</text>\n`
}

// The picture leaves out the first and the last step, so its headings have no numbers.
const rows = excerptDemo(await text(process.stdin)).flatMap((line) =>
  line.startsWith('== ') ? ['', line.replace(/\d\/\d +/, '')] : [line],
)
const width = Math.ceil(Math.max(...rows.map((line) => line.length)) * columnPx) + 2 * marginPx
const height = titleBarPx + marginPx / 2 + rows.length * rowPx

writeFileSync(
  join(import.meta.dirname, '../docs/demo.svg'),
  `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" font-size="${fontPx}" font-family="ui-monospace, Menlo, Consolas, 'DejaVu Sans Mono', monospace">
<title>${title}</title>
<rect width="100%" height="100%" rx="8" fill="#161b22"/>
<text x="50%" y="21" text-anchor="middle" fill="#9198a1">${title}</text>
<path d="M0 ${titleBarPx}H${width}" stroke="#30363d"/>
${rows.map(drawRow).join('')}</svg>
`,
)
