// Writes the man pages of the packages, compressed, into the directories of their sections.
//   node --import tsx scripts/package/write-man-pages.ts DIRECTORY VERSION
// It runs on laptops, so of the daemon it may import only the declaration of the flags.
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { globalFlags } from '#client/config/contexts/endpoint.js'
import { daemonManPage, manPages } from '#cli/manual/man.js'
import { optionsOf } from '#cli/manual/pages.js'
import { sections } from '#cli/tree.js'
import { daemonFlags } from '#daemon/flags.js'

const [directory, version] = process.argv.slice(2)
if (directory === undefined || version === undefined) throw new Error('name a directory and a version')

const commands = sections.flatMap((section) => section.commands)
const pages = new Map(manPages(commands, optionsOf(globalFlags), version))
pages.set('skepd.8', daemonManPage(optionsOf(daemonFlags), version))
for (const [name, text] of pages) {
  const section = join(directory, `man${name.slice(-1)}`)
  mkdirSync(section, { recursive: true })
  writeFileSync(join(section, `${name}.gz`), gzipSync(text, { level: 9 }))
}
