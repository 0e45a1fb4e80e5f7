import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'
import { strict as assert } from 'node:assert'

const foundations = ['src/sys', 'src/model', 'src/base']
const containerParts = [
  'agent/engine/containers',
  'agent/engine/runtime',
  'agent/engine/image',
  'agent/engine/snapshot',
  'agent/engine/kernel',
]

const withWire = [...foundations, 'src/wire', 'src/pki']
/** What other parts must know of a feature, such as the node of a volume. They use only the store and each other. */
const rules = ['activities', 'data', 'http', 'orchestrator', 'specs', 'stack-copies', 'stacks', 'trust', 'users'].map(
  (feature) => `manager/${feature}/rules`,
)
const onStore = ['src/model', 'src/base', 'manager/store', ...rules]
const onOrchestrator = [...onStore, 'manager/scheduler', 'manager/orchestrator']

const networkBase = [...foundations, 'agent/engine/kernel', 'agent/engine/network']

/** The layers that each layer may import besides itself. A file belongs to the layer with the longest matching path. */
const layers: Record<string, readonly string[]> = {
  'src/base': [],
  'src/model': ['src/base'],
  'src/sys': ['src/model', 'src/base'],
  'src/pki': ['src/model', 'src/base'],
  'src/wire': ['src/pki', 'src/sys', 'src/model', 'src/base'],
  'src/buildkit': foundations,
  // The client of image registries, for the engine and the command line.
  'src/registry': foundations,
  'src/api': ['src/buildkit', 'src/model', 'src/base'],
  'src/client': ['src/model', 'src/base'],
  // The user's contexts and credentials, in the files of Docker's client.
  'src/client/config': [
    'src/client',
    'src/client/config/contexts/sign-in-transport',
    'src/sys',
    'src/model',
    'src/base',
  ],
  // The one file with which clients reach an issuer, through the same proxies as the daemon.
  'src/client/config/contexts/sign-in-transport': ['src/registry', 'src/sys'],
  // The one file that needs both the API and the user's credentials, for the command line and the dashboard.
  'src/client/service-images': ['src/client', 'src/client/config', 'src/model', 'src/base'],
  'src/compose': ['src/sys', 'src/model', 'src/base'],
  // The dashboard's page runs in a browser, and imports only types from its server.
  'src/dashboard': [],
  'src/dashboard/server': ['src/dashboard', 'src/client', 'src/client/service-images', ...foundations],
  'src/dashboard/page': ['src/dashboard', 'src/dashboard/server', 'src/model', 'src/base'],
  'src/cli': [
    'src/dashboard/server',
    'src/compose',
    'src/registry',
    'src/client',
    'src/client/config',
    'src/client/config/contexts/sign-in-transport',
    'src/client/service-images',
    'src/model',
    'src/base',
    'src/sys',
  ],
  // The modules that other programs import from the package.
  'src/library': ['src/client', 'src/client/config', 'src/model', 'src/base'],
  'src/daemon': [
    'src/api',
    'src/buildkit',
    'src/registry',
    'src/client',
    'src/wire',
    'src/pki',
    'src/sys',
    'src/model',
    'src/base',
    'manager',
    'manager/*',
    'agent',
    'agent/*',
    'agent/engine/*',
    'src/node',
  ],
  'src/node': [
    'src/api',
    'src/buildkit',
    'src/registry',
    'src/client',
    'src/wire',
    'src/pki',
    'src/sys',
    'src/model',
    'src/base',
    'manager',
    'manager/*',
    'agent',
    'agent/*',
    'agent/engine/*',
  ],

  // The manager, from the bottom: store > rules > specs > scheduler > orchestrator > activities, data and stacks >
  // control > changes. Its own files wire them.
  manager: [...withWire, 'manager/*'],
  'manager/store': withWire,
  ...Object.fromEntries(rules.map((layer) => [layer, [...onStore, 'src/pki']])),
  'manager/raft/core': ['src/base'],
  'manager/raft/wal': ['src/base', 'src/sys', 'manager/raft/core'],
  'manager/raft': [...withWire, 'manager/raft/core', 'manager/raft/wal', 'manager/store'],
  'manager/leadership': [...withWire, 'manager/store', 'manager/raft', 'manager/raft/core'],
  'manager/membership': [
    ...withWire,
    'manager/store',
    'manager/raft',
    'manager/raft/*',
    'manager/trust',
    'manager/control',
    'manager/dispatcher',
  ],
  'manager/trust': [...withWire, 'manager/store'],
  'manager/specs': [...onStore, 'src/pki'],
  'manager/history': [...onStore, 'src/pki'],
  'manager/users': [...onStore, 'src/pki'],
  'manager/allocator': onStore,
  'manager/scheduler': onStore,
  'manager/orchestrator': [...onStore, 'manager/specs', 'manager/scheduler'],
  'manager/dispatcher': [...withWire, 'manager/store', ...rules, 'manager/specs'],
  'manager/monitoring': [...withWire, 'manager/store', 'manager/stacks/rules'],
  'manager/monitoring/problems': [...onStore, 'src/pki', 'manager/http', 'manager/monitoring'],
  'manager/http': [...onStore, 'src/pki'],
  'manager/http/acme': [...onStore, 'src/pki', 'src/registry', 'src/sys'],
  'manager/monitoring/alerts': onStore,
  'manager/monitoring/alerts/senders': [...foundations, 'src/registry', 'manager/monitoring/alerts'],
  'manager/activities': [...onOrchestrator, 'manager/specs', 'manager/monitoring'],
  // The balancer moves the members of clusters with their volumes.
  'manager/activities/balance': [...onOrchestrator, 'manager/data'],
  'manager/stack-copies': onStore,
  'manager/stack-copies/schedule': onStore,
  'manager/stack-copies/snapshots': [...onStore, 'manager/stacks'],
  'manager/stack-copies/drill': [...onOrchestrator, 'manager/stacks'],
  // A failover chooses among the copies of a volume, and the loops that make those read the state of moves.
  'manager/data': [...onOrchestrator, 'manager/specs', 'manager/volume-copies'],
  'manager/volume-copies': [...onOrchestrator, 'manager/data'],
  'manager/volume-copies/restore': [...onOrchestrator, 'manager/data', 'manager/volume-copies', 'manager/control'],
  // It runs the rules of the scheduler and of failovers on a scratch copy of the store.
  'manager/forecast': [...onOrchestrator, 'manager/data', 'manager/specs'],
  'manager/stacks': [...onOrchestrator, 'manager/specs'],
  'manager/sources': [...onStore, 'src/pki', 'src/sys', 'manager/specs'],
  'manager/control': [
    ...withWire,
    'manager/store',
    ...rules,
    'manager/specs',
    'manager/sources',
    'manager/stacks',
    'manager/activities',
    'manager/activities/balance',
    'manager/data',
    'manager/monitoring/alerts',
    'manager/monitoring/problems',
    'manager/history',
    'manager/users',
  ],
  'manager/stack-copies/restore': [
    ...onOrchestrator,
    'manager/specs',
    'manager/stacks',
    'manager/data',
    'manager/volume-copies/restore',
    'manager/control',
    'manager/changes',
  ],
  'manager/stack-copies/fork': [
    ...onOrchestrator,
    'manager/specs',
    'manager/stacks',
    'manager/data',
    'manager/volume-copies',
    'manager/control',
    'manager/stack-copies/restore',
  ],
  'manager/stack-copies/moments': [
    ...onOrchestrator,
    'manager/specs',
    'manager/stacks',
    'manager/volume-copies',
    'manager/control',
    'manager/stack-copies/restore',
    'manager/stack-copies/fork',
  ],
  'manager/changes': [...onOrchestrator, 'manager/specs', 'manager/stacks', 'manager/control', 'manager/allocator'],
  'manager/operations': [...onStore, 'manager/stacks', 'manager/stack-copies/restore'],
  'manager/undo': [
    ...onOrchestrator,
    'manager/stacks',
    'manager/control',
    'manager/changes',
    'manager/stack-copies/restore',
    'manager/stack-copies/snapshots',
  ],
  'manager/swarm-backup': [
    ...withWire,
    'manager/store',
    'manager/trust',
    'manager/history',
    'manager/volume-copies/restore',
    'manager/stack-copies/rules',
    'manager/stack-copies/recovery',
  ],
  'manager/stack-copies/recovery': [
    'manager/stack-copies/restore',
    ...onStore,
    'manager/specs',
    'manager/stacks',
    'manager/data',
    'manager/volume-copies',
    'manager/volume-copies/restore',
  ],

  // The agent makes a host a member of a swarm: task manager > executor > engine.
  agent: ['src/wire', 'src/pki', 'src/sys', 'src/model', 'src/base', 'agent/*'],
  'agent/identity': ['src/wire', 'src/pki', 'src/sys', 'src/model', 'src/base'],
  'agent/data': [...foundations, 'src/wire', 'agent/engine/volume'],
  'agent/data/csi': ['src/wire', ...foundations, 'agent/engine/plugin-protocol', 'agent/engine/kernel'],
  'agent/usage': ['src/wire', ...foundations, 'agent/engine/containers'],
  'agent/logs': [
    'src/wire',
    'src/pki',
    'src/sys',
    'src/model',
    'src/base',
    'agent/executor',
    'agent/engine/containers',
    'agent/engine/log-drivers',
  ],
  'agent/data/backups': [
    ...foundations,
    'src/registry',
    'agent/engine/volume',
    'agent/engine/kernel',
    'agent/engine/snapshot',
  ],
  'agent/data/backups/catalog': [...foundations, 'src/wire', 'agent/data/backups', 'agent/engine/image'],
  'agent/http': [
    ...foundations,
    'agent/engine/kernel',
    'agent/engine/network',
    'agent/engine/runtime',
    'agent/network/tables',
  ],
  'agent/executor': [
    'src/wire',
    ...foundations,
    'agent/engine/containers',
    'agent/engine/image',
    'agent/engine/network',
    'agent/engine/volume',
  ],

  // The swarm's networking on a node, on top of the engine's networks.
  'agent/network': [
    ...networkBase,
    'agent/engine/network/*',
    'agent/engine/plugin-protocol',
    'agent/http',
    'agent/network/*',
  ],
  'agent/network/ingress': [...networkBase, 'agent/engine/network/*', 'agent/network/tables', 'agent/network/vip'],
  'agent/network/http': [...networkBase, 'agent/engine/network/*', 'agent/network/tables'],
  'agent/network/vip': [...networkBase, 'agent/engine/network/firewall', 'agent/network/tables'],
  'agent/network/trace': [...networkBase, 'agent/network/tables'],
  'agent/network/tables': [...foundations, 'agent/engine/network'],
  'agent/network/probe': [...foundations, 'agent/engine/kernel'],

  // The container engine knows nothing of swarms: containers > {runtime, image, snapshot, network, volume} > kernel.
  'agent/engine/containers': [
    ...foundations,
    'agent/engine/log-drivers',
    'agent/engine/runtime',
    'agent/engine/image',
    'agent/engine/snapshot',
    'agent/engine/network',
    'agent/engine/volume',
    'agent/engine/plugin-protocol',
    'agent/engine/kernel',
  ],
  'agent/engine/plugin': [...foundations, 'src/registry', ...containerParts, 'agent/engine/plugin-protocol'],
  'agent/engine/plugin-protocol': [...foundations, 'agent/engine/kernel'],
  'agent/engine/build': [...foundations, 'src/registry', ...containerParts, 'agent/engine/packages'],
  'agent/engine/packages': [...foundations, 'agent/engine/kernel', 'agent/engine/snapshot'],
  'agent/engine/scan': [
    ...foundations,
    ...containerParts,
    'agent/engine/packages',
    'agent/engine/build',
    'agent/engine/file-threads',
  ],
  // Threads and processes that do the slow file work of other parts, which get them handed in.
  'agent/engine/file-threads': [...foundations, 'agent/engine/build', 'agent/engine/image', 'agent/engine/snapshot'],
  'agent/engine/file-processes': [
    ...foundations,
    ...containerParts,
    'agent/engine/volume',
    'agent/engine/file-threads',
  ],
  'agent/engine/runtime': [...foundations, 'agent/engine/kernel'],
  'agent/engine/image': [...foundations, 'src/registry', 'agent/engine/kernel', 'agent/engine/snapshot'],
  'agent/engine/snapshot': [...foundations, 'agent/engine/kernel'],
  'agent/engine/network': [...networkBase, 'agent/engine/plugin-protocol', 'agent/engine/network/*'],
  'agent/engine/network/drivers': [...networkBase, 'agent/engine/plugin-protocol', 'agent/engine/network/firewall'],
  'agent/engine/network/ports': [...networkBase, 'agent/engine/network/firewall'],
  'agent/engine/network/firewall': networkBase,
  'agent/engine/volume': [
    ...foundations,
    'agent/engine/kernel',
    'agent/engine/plugin-protocol',
    'agent/engine/snapshot',
  ],
  'agent/engine/log-drivers': [...foundations, 'agent/engine/kernel', 'agent/engine/plugin-protocol'],
  'agent/engine/kernel': foundations,
}

/** Directories without I/O, or for a browser. They import no modules of Node.js, and only the packages in `externalInPure`. */
const pure = ['src/base', 'src/model', 'manager/raft/core', 'agent/engine/runtime/bundle', 'src/dashboard/page']
const externalInPure: Record<string, readonly string[]> = {
  'src/base': ['nanoid', 'yaml'],
  'src/model': ['croner', 'ipaddr.js'],
  'src/dashboard/page': ['preact', '@preact/signals', 'uplot', '@xterm/xterm', '@xterm/addon-fit', 'anser'],
}

/** Packages that only one directory may use. */
const owners: Record<string, string> = { koffi: 'agent/engine/kernel' }

const root = resolve(import.meta.dirname, '../..')
const layerNames = Object.keys(layers).sort((a, b) => b.length - a.length)
const layerOf = (file: string): string | undefined =>
  layerNames.find((layer) => file.startsWith(`${layer}/`) || file.startsWith(`${layer}.`))

function* sources(folder: string): Generator<string> {
  for (const entry of readdirSync(join(root, folder), { withFileTypes: true })) {
    const path = join(folder, entry.name)
    if (entry.isDirectory()) {
      if (path !== 'src/wire/gen' && path !== 'src/buildkit/gen') yield* sources(path)
    } else if (/\.tsx?$/.test(path)) yield path
  }
}

function importsOf(file: string): string[] {
  const text = readFileSync(join(root, file), 'utf8')
  const found = text.matchAll(
    /^\s*(?:import|export)\s(?:[^'"`;]*?\sfrom\s+)?['"]([^'"]+)['"]|\bimport\(\s*['"]([^'"]+)['"]\s*\)/gm,
  )
  return [...found].map((match) => (match[1] ?? match[2]) as string)
}

/** The directory that each alias of package.json stands for: `#base` for `src/base`. */
const aliases = Object.entries(
  (JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { imports: Record<string, string> }).imports,
).map(([from, to]) => ({ prefix: from.slice(0, from.indexOf('*')), folder: to.slice('./'.length, to.indexOf('*')) }))

/** The file of the project that an import names, from its root; undefined for a package. */
function pathOf(file: string, target: string): string | undefined {
  if (target.startsWith('.')) return relative(root, resolve(root, dirname(file), target))
  const alias = aliases.find(({ prefix }) => target.startsWith(prefix))
  return alias && alias.folder + target.slice(alias.prefix.length)
}

describe('the layers', () => {
  const files = ['src', 'agent', 'manager'].flatMap((folder) => [...sources(folder)])

  it('leave the proof that a stack works to the judge, and the success of a revision to the file that needs that proof', () => {
    const having = (pattern: RegExp, among = files): string[] =>
      among.filter((file) => pattern.test(readFileSync(join(root, file), 'utf8')))
    assert.deepEqual(having(/\bas (Proof|StackVerdict|Judgement)\b/), [
      'src/model/upgrade/stack-rows.ts',
      'manager/stacks/judge.ts',
    ])
    const withRevisions = having(
      /\bStoredRevision\b|\brevisions\b/,
      files.filter((file) => file.startsWith('manager/')),
    )
    assert.deepEqual(having(/\bhasWorked: (?!_)|\boutcome: 'completed'/, withRevisions), [
      'manager/stacks/revision-verdict.ts',
    ])
  })

  it('contain every source file', () => {
    assert.deepEqual(
      files.filter((file) => layerOf(file) === undefined),
      [],
    )
  })

  it('have a line for each directory of the source, the manager, the agent and the engine', () => {
    const folders = files.map((file) => /^(?:agent\/engine|agent|manager|src)\/[^/]+(?=\/)/.exec(file)?.[0])
    assert.deepEqual(
      [...new Set(folders)].filter((folder) => folder !== undefined && !(folder in layers)),
      [],
    )
  })

  it('import only the layers and packages that they may', () => {
    const wrong: string[] = []
    for (const file of files) {
      const from = layerOf(file)
      if (from === undefined) continue
      const allowed = layers[from] ?? []
      for (const target of importsOf(file)) {
        const path = pathOf(file, target)
        if (path === undefined) {
          const external =
            target.startsWith('node:') || !/^[@a-z]/.test(target)
              ? target
              : target
                  .split('/')
                  .slice(0, target.startsWith('@') ? 2 : 1)
                  .join('/')
          const pureHome = pure.find((folder) => file.startsWith(`${folder}/`))
          if (pureHome && !(externalInPure[pureHome] ?? []).includes(external))
            wrong.push(`${file}: ${target} in a pure module`)
          const owner = owners[external]
          if (owner && !file.startsWith(`${owner}/`)) wrong.push(`${file}: only ${owner} uses ${external}`)
          continue
        }
        const to = layerOf(path)
        if (to === from) continue
        const isAllowed =
          to !== undefined && allowed.some((one) => (one.endsWith('/*') ? to.startsWith(one.slice(0, -1)) : one === to))
        if (!isAllowed) wrong.push(`${file}: ${from} may not import ${target} (${to ?? 'no layer'})`)
      }
    }
    assert.deepEqual(wrong, [])
  })

  it("keep the swarm's networking out of the engine", () => {
    const importsIt = (file: string): boolean =>
      importsOf(file).some((target) => pathOf(file, target)?.startsWith('agent/network/'))
    assert.deepEqual(
      files.filter((file) => file.startsWith('agent/engine/') && importsIt(file)),
      [],
    )
  })

  it('have no cycle of imports in the networking, not even of types', () => {
    const networking = files.filter((file) => /^agent\/(engine\/)?network\//.test(file))
    const left = new Map(
      networking.map((file) => [file, importsOf(file).map((target) => pathOf(file, target)?.replace(/js$/, 'ts'))]),
    )
    // Files that import none of the others drop out, until only cycles and their importers are left.
    for (let size = Infinity; left.size < size;) {
      size = left.size
      for (const [file, targets] of left) if (!targets.some((target) => left.has(target ?? ''))) left.delete(file)
    }
    assert.deepEqual([...left.keys()], [])
  })

  it('start programs only in src/sys/exec.ts and agent/engine/kernel', () => {
    const spawning = files.filter((file) => importsOf(file).includes('node:child_process'))
    assert.deepEqual(
      spawning.filter((file) => file !== 'src/sys/exec.ts' && !file.startsWith('agent/engine/kernel/')),
      [],
    )
  })
})
