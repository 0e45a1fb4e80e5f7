import { strict as assert } from 'node:assert'
import type { Socket } from 'node:net'
import type { TableRow } from '#agent/network/tables/cluster-tables.js'
import { must } from '#base/assert.js'
import type { NetworkEndpoint } from '#model/networks/network-table.js'
import { execOk } from '#sys/exec.js'
import { eventually } from '../support/eventually.js'
import { IdleClient } from '../support/networks/idle-client.js'
import { Mesh, port } from '../support/networks/mesh.js'

describe('idle connections to a task on another node', function () {
  this.timeout(120_000)
  let mesh: Mesh
  let shell: string
  let clients: IdleClient[]
  /** To a task that stays. */
  let bystander: IdleClient

  const echo = (socket: Socket): void => {
    mesh.closers.push({ close: () => socket.destroy() })
    socket.pipe(socket)
  }
  const serveEcho = async (netns: string): Promise<void> => {
    for (const family of [4, 6] as const) await mesh.serve(netns, 6379, family, '', echo)
  }
  const open = async (netns: string, address: string, to = 6379): Promise<IdleClient> => {
    const client = await IdleClient.open(netns, address, to)
    mesh.closers.push(client)
    await client.exchange('hello')
    return client
  }
  const cluster = () => must(mesh.nodes[0].cluster, 'the node runs')
  const setLink = (state: 'up' | 'down'): Promise<string> =>
    execOk('nsenter', [`--net=${mesh.nodes[1].hostNetns}`, 'ip', 'link', 'set', 'eth0', state])
  const setSilent = async (...nodeIds: string[]): Promise<void> => {
    await cluster().setLostNodes(new Set(nodeIds))
    await cluster().closeStaleConnections(false)
  }
  const send = async (kind: 'complete' | 'incremental', rows: TableRow[]): Promise<void> => {
    await mesh.nodes[0].apply(kind, rows)
    await cluster().closeStaleConnections(kind === 'complete')
  }
  const rowsOfTask = (nodeDown?: NetworkEndpoint['nodeDown']): TableRow[] =>
    mesh.placesOf('web', 2, 10, nodeDown ? { serving: false, nodeDown } : {})
  const removal = (): TableRow[] => rowsOfTask().map((row) => ({ ...row, action: 'remove' }))
  const assertAllReset = async (): Promise<void> => {
    await eventually('all clients have an error', () => {
      assert.deepEqual(
        clients.filter(({ error }) => error === undefined).map(({ address }) => address),
        [],
      )
      return true
    })
    await bystander.exchange('still here')
  }
  const assertAllWork = async (): Promise<void> => {
    for (const client of clients) await client.exchange('still here')
  }

  beforeEach(async () => {
    mesh = new Mesh({ ports: [port('tcp', 8080, 6379)] })
    await mesh.start()
    await serveEcho(await mesh.task())
    shell = await mesh.shell()
    await serveEcho(await mesh.task('near', 0, 11))
    clients = await Promise.all([
      ...['10.0.1.2', 'fd00:2::2', '10.0.1.10', 'fd00:2::10'].map((address) => open(shell, address)),
      ...['10.77.0.1', 'fd77::1'].map((address) => open(mesh.outside, address, 8080)),
    ])
    await mesh.both('incremental', mesh.placesOf('near', 1, 11))
    bystander = await open(shell, '10.0.1.11')
  })
  afterEach(() => mesh.close())

  it('are reset once the node is silent and down, at its virtual IP, its address and its published port', async () => {
    await setLink('down')
    await setSilent('n2')
    await send('incremental', rowsOfTask('waiting'))
    await assertAllReset()
  })

  it('survive a silence that ends before the node is down, and new tables meanwhile', async () => {
    await setSilent('n2')
    await send('complete', mesh.rows())
    await setSilent()
    await assertAllWork()
  })

  it('survive while only the daemon of the node is dead, until the task is replaced', async () => {
    await send('incremental', rowsOfTask('waiting'))
    await assertAllWork()
    await send('incremental', rowsOfTask('replaced'))
    await assertAllReset()
  })

  it('are reset when the task turns out to have ended during a silence', async () => {
    await setLink('down')
    await setSilent('n2')
    await setSilent()
    await send('incremental', removal())
    await assertAllReset()
  })

  it('are reset by a daemon that has restarted meanwhile', async () => {
    const [node] = mesh.nodes
    node.stop()
    await setLink('down')
    await node.start(['shell', 'near'])
    await send('complete', [...mesh.rows(), ...mesh.placesOf('near', 1, 11), ...rowsOfTask('replaced')])
    await assertAllReset()
  })

  it('are reset when it stops being the primary, except those to its own addresses', async () => {
    await send('incremental', mesh.placesOf('web', 2, 10, { role: 'primary' }))
    await assertAllWork()
    await send('incremental', mesh.placesOf('web', 2, 10, { role: 'replica', serving: false }))
    const direct = clients.splice(2, 2)
    await assertAllReset()
    for (const client of direct) await client.exchange('still here')
  })

  it("are left to the slot's next task, which has the same address", async () => {
    await setSilent('n2')
    await send('incremental', [...removal(), ...mesh.placesOf('next', 2, 10)])
    await assertAllReset()
    await setSilent()
    const later = await open(shell, '10.0.1.10')
    await send('complete', [...mesh.rows(), ...removal(), ...mesh.placesOf('next', 2, 10)])
    await later.exchange('still here')
  })
})
