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

const countNft = (tables: Tables, kind: keyof NftObject): number => tables[5].nftables.filter((one) => one[kind]).length

const measures: [name: string, tolerance: number, count: (tables: Tables) => number][] = [
  ['interfaces', 8, (tables) => tables[0].length],
  ['neighbours', 15, (tables) => tables[1].length],
  ['routes', 10, (tables) => tables[2].length],
  ['routing rules', 4, (tables) => tables[3].length],
  ['FDB entries', 25, (tables) => tables[4].length],
  ['nftables tables', 2, (tables) => countNft(tables, 'table')],
  ['nftables chains', 8, (tables) => countNft(tables, 'chain')],
  ['nftables rules', 20, (tables) => countNft(tables, 'rule')],
  [
    'nftables set elements',
    20,
    (tables) => tables[5].nftables.flatMap(({ set, map }) => (set ?? map)?.elem ?? []).length,
  ],
  ['conntrack entries', 300, (tables) => tables[6]],
]

/**
 * Counts the entries of the kernel's network tables: in a host's namespace, plus in the fullest one that its daemon has
 * created. A sum of all would rise and fall with each container, and hide a slow leak.
 */
export async function measureKernelTables(host: LabHost): Promise<Reading[]> {
  const namespaces = netnsFilesOf(host.folder)
  const lines = (await host.runOk('sh', ['-c', listAllTables, listTables, ...namespaces])).split('\n')
  const all: Tables[] = []
  while (lines.length > 0) all.push(lines.splice(0, 7).map((line) => JSON.parse(line) as unknown) as Tables)
  return [
    { name: 'network namespaces', value: namespaces.length, tolerance: 3 },
    ...measures.map(([name, tolerance, count]) => {
      const [own = 0, ...others] = all.map(count)
      return { name, value: own + Math.max(0, ...others), tolerance }
    }),
  ]
}
