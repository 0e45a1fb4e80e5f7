import type { LabHost } from '../../lab/lab-host.js'
import { netnsFilesOf } from '../../lab/lab-paths.js'
import type { Reading } from './growth.js'

/** Prints seven lines of JSON for the current network namespace. */
const listTables = `set -e
printf 'link\\nneighbour show nud all\\nroute show table all\\nrule\\n' | ip -json -batch -
bridge -json fdb
nft --json list ruleset
cat /proc/sys/net/netfilter/nf_conntrack_count`

/** A container's namespace may be gone when its turn comes. The first one is the host's own. */
const listAllTables = `sh -c "$0" || exit
for netns; do tables=$(nsenter --net="$netns" sh -c "$0") && echo "$tables"; done; true`

interface NftObject {
  table?: object
  chain?: object
  rule?: object
  set?: { elem?: unknown[] }
  map?: { elem?: unknown[] }
}
type Tables = [unknown[], unknown[], unknown[], unknown[], unknown[], { nftables: NftObject[] }, number]

/** Counts the entries of the kernel's network tables, in a host's namespace and in all that its daemon has created. */
export async function measureKernelTables(host: LabHost): Promise<Reading[]> {
  const namespaces = netnsFilesOf(host.folder)
  const lines = (await host.runOk('sh', ['-c', listAllTables, listTables, ...namespaces])).split('\n')
  const all: Tables[] = []
  while (lines.length > 0) all.push(lines.splice(0, 7).map((line) => JSON.parse(line) as unknown) as Tables)
  const sum = (count: (tables: Tables) => number): number => all.reduce((total, tables) => total + count(tables), 0)
  const nft = all.flatMap((tables) => tables[5].nftables)
  const elements = nft.flatMap(({ set, map }) => (set ?? map)?.elem ?? [])
  return [
    { name: 'network namespaces', value: namespaces.length, tolerance: 3 },
    { name: 'interfaces', value: sum((tables) => tables[0].length), tolerance: 15 },
    { name: 'neighbours', value: sum((tables) => tables[1].length), tolerance: 30 },
    { name: 'routes', value: sum((tables) => tables[2].length), tolerance: 30 },
    { name: 'routing rules', value: sum((tables) => tables[3].length), tolerance: 10 },
    { name: 'FDB entries', value: sum((tables) => tables[4].length), tolerance: 30 },
    { name: 'nftables tables', value: nft.filter(({ table }) => table).length, tolerance: 6 },
    { name: 'nftables chains', value: nft.filter(({ chain }) => chain).length, tolerance: 12 },
    { name: 'nftables rules', value: nft.filter(({ rule }) => rule).length, tolerance: 20 },
    { name: 'nftables set elements', value: elements.length, tolerance: 15 },
    { name: 'conntrack entries', value: sum((tables) => tables[6]), tolerance: 400 },
  ]
}
