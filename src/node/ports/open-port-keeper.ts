import { realpathSync } from 'node:fs'
import { proxyDirectoryOf } from '#agent/http/proxy-directory.js'
import type { Clock } from '#base/clock.js'
import { familyOf } from '#base/ip-family.js'
import type { Logger } from '#base/log.js'
import { hostGateways } from '#engine/containers/files/etc-files.js'
import { listListeners } from '#engine/kernel/listeners.js'
import type { AgentHost } from '../agent-host.js'
import { listDockerContainers, ofSkep } from './host-containers.js'
import { findProgramOfSocket, type HostProgram } from './host-programs.js'
import { PortKeeper } from './port-keeper.js'

interface OpenDeps {
  parts: Pick<AgentHost, 'db' | 'engine' | 'networks' | 'networkTables'>
  execRoot: string
  findDockerRoot(): Promise<string>
  isBeingReplaced(containerId: string): boolean
  clock: Clock
  log: Logger
}

const root = '/'
const programsMax = 256

/** The keeper of this host's ports. */
export async function openPortKeeper(deps: OpenDeps): Promise<PortKeeper> {
  const { parts, isBeingReplaced, clock, log } = deps
  const { engine, networks } = parts
  let dockerRoot = await deps.findDockerRoot()
  // A claim that waits meets the same socket every few seconds.
  const programs = new Map<number, HostProgram | undefined>()
  return new PortKeeper({
    records: parts.db.bucket('port-waits'),
    listContainers() {
      // For the next look: dockerd may be started later, with a directory of its own.
      deps.findDockerRoot().then(
        (found) => (dockerRoot = found),
        (err: unknown) => log.warn("cannot find Docker's data directory", { err }),
      )
      return [
        ...engine.all().map((one) => ofSkep(one, networks.published(one.id))),
        ...listDockerContainers(root, dockerRoot),
      ]
    },
    listListeners: (protocol) => networks.kernel.run(() => listListeners(protocol)),
    findProgram(inode) {
      if (programs.size >= programsMax) programs.clear()
      if (!programs.has(inode)) programs.set(inode, findProgramOfSocket(root, inode))
      return programs.get(inode)
    },
    isOwn: ({ pid, directory }) =>
      pid === process.pid || directory.startsWith(proxyDirectoryOf(realpathSync(deps.execRoot))),
    findHostAddress: () => findHostAddress(parts),
    isBeingReplaced,
    knowsClaims: () => parts.networkTables.isComplete,
    root,
    clock,
    log,
  })
}

function findHostAddress({ engine, networks }: OpenDeps['parts']): string {
  const hasBridge = networks.networks.all().some(({ name }) => name === 'bridge')
  const gateway = (hasBridge ? hostGateways(engine.context) : []).find((address) => familyOf(address) === 4)
  return gateway ?? networks.dataPath?.address ?? 'HOST'
}
