/** Reads the input rules of a host's firewalls over ssh, for a host whose daemon cannot tell them. */
import { invalid } from '#base/errors.js'
import { groupBy } from '#base/group.js'
import { mayClosePorts, type InputFilter } from '#model/firewall/closed-ports.js'
import { parseFilterTable } from '#model/firewall/filter-table.js'
import { filtersInput, translateNftFilters, type NftChain, type NftTable } from '#model/firewall/nft-filters.js'
import type { RemoteHost } from './remote-host.js'

const listingCharactersMax = 64 * 1024 * 1024

/** Asking the old iptables would make its tables. nft 1.0.6 garbles the JSON of a table with flags, so each is listed alone. */
export const inputRulesScript = `exec 2>/dev/null
for ip in ip ip6; do
  nft list table $ip filter >/dev/null && echo "== iptables \${ip}tables-nft" && \${ip}tables-nft -S
  grep -qs filter /proc/net/\${ip}_tables_names && echo "== iptables \${ip}tables-legacy" && \${ip}tables-legacy -S
done
nft list tables | while read -r _ family table; do
  case $table in skep | skep-*) continue ;; esac
  nft -t list table "$family" "$table" | grep -q 'flags.*dormant' && continue
  echo "== nftables $family $table" && nft -j list table "$family" "$table" && echo
done
true`

interface NftObject {
  chain?: NftChain
  rule?: { chain: string; expr: unknown[] }
  set?: { name: string; elem?: unknown[] }
  map?: { name: string; elem?: unknown[] }
}

export async function readInputRules(host: RemoteHost): Promise<InputFilter[]> {
  let listing = ''
  const session = await host.start(['sh', '-c', inputRulesScript])
  for await (const text of session.end().setEncoding('utf8') as AsyncIterable<string>) {
    listing += text
    if (listing.length > listingCharactersMax) throw invalid('its firewall has too many rules to read them')
  }
  return parseInputRules(listing)
}

/** Throws for a table that cannot be read. */
export function parseInputRules(listing: string): InputFilter[] {
  const parts = listing
    .split(/^== /m)
    .slice(1)
    .map((part) => ({ title: part.slice(0, part.indexOf('\n')), text: part.slice(part.indexOf('\n') + 1) }))
  const ofIptables = parts.flatMap(({ title, text }): InputFilter[] => {
    const [kind, name = ''] = title.split(' ')
    const table = kind === 'iptables' ? parseFilterTable(text) : undefined
    return table?.chains.has('INPUT') ? [{ program: { name }, family: name.startsWith('ip6') ? 6 : 4, table }] : []
  })
  const isListed = ({ family, table, name }: NftChain): boolean =>
    table === 'filter' &&
    name === 'INPUT' &&
    ofIptables.some((one) => 'program' in one && one.program.name === `${family}tables-nft`)
  const ofNftables = parts
    .filter(({ title }) => title.startsWith('nftables '))
    .flatMap(({ text }) => {
      const { nftables: objects } = JSON.parse(text) as { nftables: NftObject[] }
      return objects
        .flatMap(({ chain }) => (chain && filtersInput(chain, 'skep') && !isListed(chain) ? chain : []))
        .flatMap((chain) => translateNftFilters(chain, tableOf(objects)))
    })
  return [...ofIptables, ...ofNftables].filter(mayClosePorts)
}

function tableOf(objects: readonly NftObject[]): NftTable {
  const rules = groupBy(
    objects.flatMap(({ rule }) => rule ?? []),
    ({ chain }) => chain,
  )
  return {
    chains: new Map([...rules].map(([chain, ofChain]) => [chain, ofChain.map(({ expr }) => expr)])),
    readElements: (kind, name) => objects.find((one) => one[kind]?.name === name)?.[kind]?.elem ?? [],
  }
}
