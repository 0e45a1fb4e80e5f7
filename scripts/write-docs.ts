// Writes the pages that follow from the declarations in the source, and man pages for packages.
//   npm run docs                 docs/cli, and the pages in manual-tables.ts
//   npm run docs -- --man DIR    man pages into DIR
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { globalFlags } from '#client/config/contexts/endpoint.js'
import { daemonManPage, manPages } from '#cli/manual/man.js'
import { optionsOf } from '#cli/manual/pages.js'
import { sections } from '#cli/tree.js'
import { version } from '#cli/version.js'
import { daemonFlags } from '#daemon/flags.js'
import { cliDocs } from './manual-pages.js'
import { pageUpdates } from './manual-tables.js'

function write(folder: string, pages: ReadonlyMap<string, string>): void {
  mkdirSync(folder, { recursive: true })
  for (const [name, text] of pages) writeFileSync(join(folder, name), text)
}

const [option, folder] = process.argv.slice(2)
if (option === undefined) {
  const docs = join(import.meta.dirname, '../docs/cli')
  const pages = cliDocs()
  write(docs, pages)
  for (const name of readdirSync(docs)) if (!pages.has(name)) rmSync(join(docs, name))
  for (const [page, update] of Object.entries(pageUpdates)) {
    const path = join(import.meta.dirname, '..', page)
    writeFileSync(path, update(readFileSync(path, 'utf8')))
  }
} else if (option === '--man' && folder !== undefined) {
  const commands = sections.flatMap((section) => section.commands)
  write(folder, manPages(commands, optionsOf(globalFlags), version))
  write(folder, new Map([['skepd.8', daemonManPage(optionsOf(daemonFlags), version)]]))
} else {
  console.error('usage: npm run docs [-- --man FOLDER]')
  process.exitCode = 2
}
