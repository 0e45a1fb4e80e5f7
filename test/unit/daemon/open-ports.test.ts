import { strict as assert } from 'node:assert'
import { unavailable } from '#base/errors.js'
import { openPortsText } from '#cli/commands/system/open-ports.js'
import { reportOpenPorts } from '#daemon/open-ports/swarm-ports.js'
import type { HostOpenPorts } from '#model/monitoring/open-ports.js'
import type { NodeDescription } from '#model/node.js'
import { questions } from '#model/questions/questions.js'
import type { SwarmNode } from '#node/swarm-node.js'
import { systemClock } from '#sys/system-clock.js'
import { nodesAnswering } from '../../support/cluster/asked-nodes.js'
import { node } from '../../support/cluster/objects.js'
import { FakeDaemon } from '../cli/support/fake-daemon.js'
import { runLine } from '../cli/support/run-line.js'

const hostWith = (Hostname: string, Name: string): HostOpenPorts => ({
  Hostname,
  NodeID: Hostname,
  Addresses: [],
  Ports: [{ Address: '0.0.0.0', Port: 22, Protocol: 'tcp', Kind: 'program', Name }],
})

describe('the open ports of a swarm', () => {
  it('are unknown on a node that is down or silent, and no node speaks for another', async () => {
    const running = (engineVersion: string): { description: NodeDescription } => ({
      description: { engineVersion } as NodeDescription,
    })
    const nodes = [
      ...['own', 'new', 'silent'].map((id) => node(id, running('0.5.0'))),
      node('down', { ...running('0.5.0'), status: { state: 'down', message: '', address: '' } }),
    ]
    const askNode = nodesAnswering(questions.openPorts, (id) =>
      id === 'silent' ? Promise.reject(unavailable('it has no session')) : hostWith('own', 'sshd'),
    )
    const manager = { control: { askNode }, store: { view: () => ({ list: () => nodes }) } }
    const swarm = { membership: { manager } } as unknown as SwarmNode
    const deps = { swarm, clock: systemClock }
    const { Hosts } = await reportOpenPorts(hostWith('own', 'sshd'), deps, new AbortController().signal)
    assert.deepEqual(
      Hosts.map(({ Hostname, Ports, Unknown }) => [Hostname, Unknown ?? Ports.length]),
      [
        ['own', 1],
        ['down', 'It is not connected to the managers.'],
        ['new', 1],
        ['silent', 'It has not answered. It has no session.'],
      ],
    )
  })

  it("are shown without the control characters in a program's name", () => {
    assert.ok(!openPortsText({ Hosts: [hostWith('h1', 'a\u001b[2Kb')], Notes: [] }).includes('\u001b'))
  })

  it('need a daemon that knows them', async () => {
    await using daemon = await FakeDaemon.start({ 'GET /skep/v1/open-ports': new Error('page not found') })
    const { code, stderr } = await runLine('doctor --ports', { host: daemon.host })
    assert.equal(code, 1)
    assert.match(stderr, /Docker's engine or another release of skep: it lacks GET \S+open-ports/)
  })
})
