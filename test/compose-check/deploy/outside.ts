/** What the containers find outside their hosts: a registry, a name server, and a journal of what they do. */
import { createSocket } from 'node:dgram'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { decode, encode, RECURSION_AVAILABLE } from 'dns-packet'
import { inNetns } from '#engine/kernel/netns.js'
import type { Lab } from '../../lab/lab.js'
import { LabClient } from '../../support/http/lab-client.js'
import { startLabRegistry } from '../../support/registries/lab-registry.js'
import { uploadImage } from '../../support/registries/upload-image.js'
import { otherResolver } from './features/network.js'
import { outsideAddress, probeImages } from './images.js'

export interface JournalEntry {
  /** The address of the container's host. */
  from: string
  project: string
  service: string
  event: string
}

export interface Outside extends Disposable {
  journal: JournalEntry[]
}

const noSuchName = 3

/** The registry ends with the lab. */
export async function startOutside(lab: Lab): Promise<Outside> {
  const { outside } = lab
  await outside.runOk('ip', ['address', 'add', `${otherResolver}/24`, 'dev', 'eth0'])
  await startLabRegistry(outside, join(outside.folder, 'registry'))
  using mirror = new LabClient(outside, `http://${outsideAddress}:5000`, { address: outsideAddress })
  for (const image of probeImages) await uploadImage(mirror, image)

  const journal: JournalEntry[] = []
  const server = createServer((socket) => {
    const from = socket.remoteAddress?.replace('::ffff:', '') ?? ''
    socket.on('error', () => undefined)
    socket.once('data', (line) => {
      const [project = '', service = '', ...words] = line.toString().trim().split(' ')
      journal.push({ from, project, service, event: words.join(' ') })
      socket.end()
    })
  })
  // Without an address to look up, Node.js opens the socket at once, and so in the namespace.
  inNetns(outside.netns, () => server.listen(7000))
  const resolvers = [outsideAddress, otherResolver].map((address) => startResolver(outside.netns, address))
  return {
    journal,
    [Symbol.dispose]() {
      server.close()
      for (const resolver of resolvers) resolver.close()
    },
  }
}

/** Knows only `resolver.test`, so that no other look-up waits for a timeout. */
function startResolver(netns: string, address: string): { close(): void } {
  const socket = createSocket({ type: 'udp4', lookup: (name, _options, done) => done(null, name, 4) })
  socket.on('message', (message, sender) => {
    const { id, questions = [] } = decode(message)
    const answers = questions
      .filter(({ name, type }) => name === 'resolver.test' && type === 'A')
      .map(({ name }) => ({ name, type: 'A' as const, data: address }))
    const flags = RECURSION_AVAILABLE | (answers.length > 0 ? 0 : noSuchName)
    socket.send(encode({ type: 'response', id, flags, questions, answers }), sender.port, sender.address)
  })
  inNetns(netns, () => socket.bind(53, address))
  return socket
}
