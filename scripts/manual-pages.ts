import { globalFlags } from '#client/config/contexts/endpoint.js'
import { daemonPage, markdownPages } from '#cli/manual/markdown.js'
import { optionsOf } from '#cli/manual/pages.js'
import { sections } from '#cli/tree.js'
import { fileKeys, flagOnly } from '#daemon/config.js'
import { daemonFlags } from '#daemon/flags.js'

/** The key of daemon.json that sets what a flag sets. */
function keyOf(flag: string): string | undefined {
  if ((flagOnly as readonly string[]).includes(flag)) return undefined
  if (/^(http|https|no)-proxy$/.test(flag)) return `proxies.${flag}`
  return Object.entries(fileKeys).find(([, name]) => name === flag)?.[0] ?? flag
}

/** All that stands in docs/cli, by file name. */
export function cliDocs(): Map<string, string> {
  const pages = markdownPages(sections, optionsOf(globalFlags))
  return pages.set('skepd.md', daemonPage(optionsOf(daemonFlags), keyOf))
}
