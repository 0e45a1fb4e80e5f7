import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { connect, type AddressInfo, type Socket } from 'node:net'
import { StatusError } from '#base/errors.js'
import { DockerManagers } from '#cli/migrate/docker-managers.js'
import type { Host, Swarms } from '#cli/migrate/hosts.js'
import { findImageFaults, type ImageCopy } from '#cli/migrate/images.js'
import { findStoppingInDocker } from '#cli/migrate/wait.js'
import { QuickClock } from '../../support/clocks/quick-clock.js'

describe("the images of Docker's services", () => {
  const image = { Created: '2024-01-01T00:00:00Z', RootFS: { Layers: ['a'] }, Config: { Cmd: ['serve'] } }
  function copyOf(name: string, id: string, found?: object, store = 'io.containerd.snapshotter.v1'): ImageCopy {
    const inspect = () => (found ? Promise.resolve(found) : Promise.reject(new StatusError('notFound', id)))
    const host = { name: 'h1', docker: { images: { inspect } }, dockerInfo: { DriverStatus: [['driver-type', store]] } }
    return { name, id, host: host as unknown as Host }
  }
  const faultsOf = async (...copies: ImageCopy[]): Promise<string> => (await findImageFaults(copies)).join('\n')

  it('may have different ids under one tag, but not different content', async () => {
    const compare = (change: object): Promise<string> =>
      faultsOf(copyOf('web:1', 'pulled', image), copyOf('web:1', 'loaded', { ...image, ...change }))
    assert.equal(await compare({ Config: { Cmd: ['serve'], User: '', Volumes: null } }), '')
    assert.match(await compare({ Config: { Cmd: ['work'] } }), /several images named web:1/)
    assert.match(await compare({ RootFS: { Layers: ['b'] } }), /several images named web:1/)
  })

  it('are refused if a build has deleted them', async () => {
    assert.match(await faultsOf(copyOf('web:1', 'gone')), /h1: tasks run an earlier web:1/)
  })

  it("may be named by an id, except in containerd's store", async () => {
    const id = `sha256:${'a'.repeat(64)}`
    assert.equal(await faultsOf(copyOf(id, id, image, 'overlay2')), '')
    assert.match(await faultsOf(copyOf(id, id, image)), /has another id in skep/)
  })
})

describe("requests to Docker's managers", () => {
  const election = 'rpc error: code = DeadlineExceeded desc = context deadline exceeded'
  let errors: string[]
  const server = createServer(({ method }, response) => {
    const message = method === 'POST' ? errors.shift() : undefined
    response.writeHead(message ? 500 : 200, { 'content-type': 'application/json' }).end(JSON.stringify({ message }))
  })
  const dial = (): Promise<Socket> => Promise.resolve(connect((server.address() as AddressInfo).port, '127.0.0.1'))
  function update(answers: string[], managers = [dial]): Promise<unknown> {
    errors = answers
    const context = { clock: new QuickClock(), signal: new AbortController().signal }
    return new DockerManagers(context, '/unused.sock', managers).json('POST', '/services/db/update')
  }

  before(() => once(server.listen(0, '127.0.0.1'), 'listening'))
  after(() => server.close().closeAllConnections())

  it('are repeated during an election, but not for ever and not after a refusal', async () => {
    assert.deepEqual(await update([election, election]), {})
    await assert.rejects(update(Array<string>(100).fill(election)), /deadline exceeded/)
    await assert.rejects(update(['update out of sequence']), /out of sequence/)
  })

  it('stay with the next manager once one is lost', async () => {
    let attempts = 0
    const lost = (): Promise<Socket> => Promise.reject(new Error(`attempt ${++attempts} has failed`))
    assert.deepEqual(await update([election], [lost, dial]), {})
    assert.equal(attempts, 1)
  })
})

describe('undoing a move', () => {
  it("waits for the stack's tasks that are stopping, unless their node is down", async () => {
    const task = {
      ID: 'slow',
      ServiceID: 'db',
      NodeID: 'ready',
      DesiredState: 'shutdown',
      Status: { State: 'running' },
    }
    const others = [
      { NodeID: 'down' },
      { ServiceID: 'web' },
      { DesiredState: 'running' },
      { Status: { State: 'shutdown' } },
    ]
    const docker = {
      tasks: {
        list: () => [
          task,
          { ...task, ID: 'slow too' },
          ...others.map((change) => ({ ...task, ServiceID: 'other', ...change })),
        ],
      },
      nodes: { list: () => ['ready', 'down'].map((State) => ({ ID: State, Status: { State } })) },
    }
    assert.deepEqual(
      await findStoppingInDocker(
        { docker } as unknown as Swarms,
        ['db', 'other'].map((ID) => ({ ID, Spec: { Name: ID } })),
      ),
      ['db has not stopped: see "docker service ps db"'],
    )
  })
})
