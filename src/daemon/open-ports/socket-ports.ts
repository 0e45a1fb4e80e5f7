import { readFile } from 'node:fs/promises'
import { basename } from 'node:path'
import { findSocketOwners, type ListeningSocket } from '#engine/kernel/listening-sockets.js'
import type { OpenPort } from '#model/monitoring/open-ports.js'
import { isOpenAt } from '#model/networks/port-access.js'
import { findDaemonUse, findDelegatedUse, type OwnPorts, type PortUse } from './own-ports.js'

export interface SocketPortsDeps {
  own: OwnPorts
  /** The ports that rules or the daemon pass on to containers. */
  published: readonly OpenPort[]
  /** The processes of the containers on the host's network. */
  containers: ReadonlyMap<number, PortUse>
}

/** The commands of skep that listen for as long as they run. */
const listeningCommands = ['dashboard', 'port-forward']

/** The host's sockets with their owners, except for those with which the daemon reserves or relays published ports. */
export async function describeSockets(sockets: readonly ListeningSocket[], deps: SocketPortsDeps): Promise<OpenPort[]> {
  const { own, published, containers } = deps
  // The kernel's sockets have no process, so a search for them would read the descriptors of all.
  const others = sockets.filter(({ protocol, port }) => !findDelegatedUse(own, protocol, port))
  const owners = await findSocketOwners(others.map(({ inode }) => inode))
  const useOf = async ({ protocol, address, port, inode }: ListeningSocket): Promise<PortUse | undefined> => {
    const pid = owners.get(inode)
    if (pid === undefined) return findDelegatedUse(own, protocol, port) ?? { Kind: 'program', Name: '' }
    if (pid !== process.pid) return containers.get(pid) ?? { Kind: 'program', Name: await readProgramName(pid) }
    const isPublished = published.some(
      (one) =>
        one.Protocol === protocol &&
        one.Port === port &&
        isOpenAt({ address: one.Address, allowedSubnets: [] }, address),
    )
    return isPublished ? undefined : findDaemonUse(own, protocol, port)
  }
  // Several sockets may share a port (SO_REUSEPORT).
  const ports = new Map<string, OpenPort>()
  for (const socket of sockets) {
    const use = await useOf(socket)
    const port = use && { Address: socket.address, Port: socket.port, Protocol: socket.protocol, ...use }
    if (port) ports.set(JSON.stringify(port), port)
  }
  return [...ports.values()]
}

/** Without its arguments, which may hold passwords. Empty if it has ended. */
async function readProgramName(pid: number): Promise<string> {
  const read = (file: string): Promise<string> => readFile(`/proc/${pid}/${file}`, 'utf8').catch(() => '')
  const words = (await read('cmdline')).split('\0')
  const isSkep = words.some((word) => basename(word) === 'skep')
  const command = words.find((word) => listeningCommands.includes(word))
  return isSkep && command ? `skep ${command}` : (await read('comm')).trim()
}
