// Writes the pages that follow from the declarations in the source: docs/cli, and the pages in manual-tables.ts.
//   npm run docs
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { cliDocs } from './manual-pages.js'
import { pageUpdates } from './manual-tables.js'

const docs = join(import.meta.dirname, '../docs/cli')
const pages = cliDocs()
mkdirSync(docs, { recursive: true })
for (const [name, text] of pages) writeFileSync(join(docs, name), text)
for (const name of readdirSync(docs)) if (!pages.has(name)) rmSync(join(docs, name))
for (const [page, update] of Object.entries(pageUpdates)) {
  const path = join(import.meta.dirname, '..', page)
  writeFileSync(path, update(readFileSync(path, 'utf8')))
}
