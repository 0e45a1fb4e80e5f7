import { strict as assert } from 'node:assert'
import { AttachedNetworks, type AttachmentManagers } from '#agent/executor/attached-networks.js'
import { AttachmentController } from '#agent/executor/attachment-controller.js'
import type { NetworkController } from '#engine/network/controller.js'
import type { EndpointInfo, EndpointSettings } from '#engine/network/types.js'
import { nullLogger } from '#base/log.js'
import { conflict, notFound, StatusError, unavailable } from '#base/errors.js'
import type { Task } from '#model/task.js'
import { ManualClock, settle } from '#test/support/clocks/manual-clock.js'
import { clusterNetwork } from '#test/support/networks/network-rows.js'
import { task } from '#test/support/cluster/objects.js'

/** The part of the network controller that attachments use. At first, it knows only the local network `bridge`. */
class FakeController {
  readonly endpoints: EndpointInfo[] = []
  known = new Map([['bridge', { id: 'bridge', name: 'bridge', scope: 'local' }]])
  failure: Error | undefined
  readonly settings: EndpointSettings[] = []
  find(ref: string) {
    const found = [...this.known.values()].find(({ id, name }) => id === ref || name === ref)
    if (!found) throw notFound(`network ${ref} not found`)
    return { ...found, containers: {} }
  }
  async connect(containerId: string, networkId: string, settings: EndpointSettings) {
    if (this.failure) throw this.failure
    this.settings.push(settings)
    const endpoint = {
      containerId,
      containerName: settings.containerName,
      networkId,
      networkName: networkId,
      ipv4Address: settings.ipv4Address ?? '',
      ipv6Address: settings.ipv6Address ?? '',
    } as EndpointInfo
    this.endpoints.push(endpoint)
    return endpoint
  }
  async disconnect(containerId: string, ref: string) {
    this.drop(({ containerId: id, networkId }) => id === containerId && networkId === this.find(ref).id)
  }
  async removeSandbox(containerId: string) {
    this.drop((endpoint) => endpoint.containerId === containerId)
  }
  async rename(containerId: string, containerName: string) {
    for (const endpoint of this.endpointsOf(containerId)) endpoint.containerName = containerName
  }
  endpointsOf(containerId: string) {
    return this.endpoints.filter((endpoint) => endpoint.containerId === containerId)
  }
  private drop(which: (endpoint: EndpointInfo) => boolean) {
    for (const endpoint of this.endpoints.filter(which)) this.endpoints.splice(this.endpoints.indexOf(endpoint), 1)
  }
}

const attachment = (id: string, containerId: string, address: string): Task => ({
  ...task(id, {
    serviceId: '',
    annotations: { name: 'one', labels: {} },
    networks: [
      {
        network: clusterNetwork('net', { attachable: true }),
        addresses: [`${address}/24`],
        aliases: [],
        driverOptions: {},
      },
    ],
  }),
  meta: { version: 1, createdAtMs: 0, updatedAtMs: 0 },
  spec: { attachment: { containerId }, networks: [], forceUpdate: 0, runtime: 'attachment' },
})
const signal = new AbortController().signal

describe('cluster networks of containers that users start', () => {
  let controller: FakeController
  let attached: AttachedNetworks
  let clock: ManualClock
  let restarted: string[]
  let detached: string[]
  let disconnected: string[]
  let renamed: string[]
  /** Whether the managers refuse new names, because there is no leader. */
  let hasNoLeader: boolean
  /** Answers a container's request for an attachment, as the managers do. */
  let onAttach: (containerId: string) => Promise<{ attachmentId: string; networkId: string }>
  let reachable: Promise<void>

  beforeEach(() => {
    controller = new FakeController()
    clock = new ManualClock()
    ;[restarted, detached, disconnected, renamed, hasNoLeader] = [[], [], [], [], false]
    reachable = Promise.resolve()
    attached = new AttachedNetworks({ controller: controller as unknown as NetworkController, clock, log: nullLogger })
    attached.serve({
      isOfTask: (id) => id === 'task',
      disconnect: async (containerId, networkId) => {
        disconnected.push(`${containerId}/${networkId}`)
        await attached.disconnect(containerId, networkId)
      },
      restart: async (id) => void restarted.push(id),
    })
    onAttach = async (containerId) => ({ attachmentId: `a-${containerId}`, networkId: 'net' })
  })
  const managers: AttachmentManagers = {
    waitUntilConnected: () => reachable,
    attach: ({ containerId }) => onAttach(containerId),
    detach: async (id) => void detached.push(id),
    rename: async (id, name) => {
      if (hasNoLeader) throw unavailable('no leader')
      renamed.push(`${id} ${name}`)
    },
    find: async (ref) =>
      ref === 'net'
        ? clusterNetwork('net', { attachable: true })
        : Promise.reject(notFound(`network ${ref} not found`)),
  }
  const controllerOf = (one: Task): AttachmentController =>
    new AttachmentController(one, { attached, networks: { ensure: async () => 'net', release: async () => undefined } })
  /** Assigns the attachment to the node: its network becomes known, and the container may use it. */
  const assigned = (one: Task): Promise<void> => {
    controller.known.set('net', { id: 'net', name: 'net', scope: 'swarm' })
    return controllerOf(one).start(signal)
  }
  const refused = async (work: Promise<unknown>, kind: string, message: string): Promise<void> => {
    await assert.rejects(work, (thrown: StatusError) => {
      assert.deepEqual([thrown.kind, thrown.message], [kind, message])
      return true
    })
  }

  it('are joined with the address from the managers, whether their answer or the assignment comes first', async () => {
    attached.follow(managers)
    // The answer comes first.
    const first = attached.connect('c1', 'net', { containerName: 'one', macAddress: '02:00:00:00:00:01' })
    await settle()
    const started = assigned(attachment('a-c1', 'c1', '10.0.1.5'))
    assert.equal((await first).ipv4Address, '10.0.1.5')
    await started
    // Every node calculates the MAC address from the IP address, so the requested one is ignored.
    assert.deepEqual(controller.settings, [{ containerName: 'one', ipv4Address: '10.0.1.5' }])
    // The assignment comes first.
    let answer: () => void = () => undefined
    onAttach = async (containerId) => {
      await new Promise<void>((resolve) => (answer = resolve))
      return { attachmentId: `a-${containerId}`, networkId: 'net' }
    }
    const second = attached.connect('c2', 'net', { containerName: 'two' })
    await settle()
    const early = assigned(attachment('a-c2', 'c2', '10.0.1.6'))
    answer()
    assert.equal((await second).ipv4Address, '10.0.1.6')
    await early
  })

  it('are left when a container disconnects or stops, which ends the task and informs the managers', async () => {
    attached.follow(managers)
    for (const [id, leave] of [
      ['c1', () => attached.disconnect('c1', 'net')],
      ['c2', () => attached.removeSandbox('c2')],
    ] as const) {
      const one = attachment(`a-${id}`, id, '10.0.1.5')
      const connected = attached.connect(id, 'net', { containerName: id })
      await assigned(one)
      await connected
      const over = controllerOf(one).wait(signal)
      await leave()
      await over
    }
    assert.deepEqual(detached, ['a-c1', 'a-c2'])
    assert.deepEqual(controller.endpoints, [])
  })

  it('are disconnected when the managers remove the attachment', async () => {
    attached.follow(managers)
    const one = attachment('a-c1', 'c1', '10.0.1.5')
    const connected = attached.connect('c1', 'net', { containerName: 'one' })
    await assigned(one)
    await connected
    await controllerOf(one).remove()
    await controllerOf(one).remove()
    assert.deepEqual(disconnected, ['c1/net'])
    assert.deepEqual(controller.endpoints, [])
  })

  it('are recognized by their addresses after a restart of the daemon', async () => {
    attached.follow(managers)
    controller.known.set('net', { id: 'net', name: 'net', scope: 'swarm' })
    await controller.connect('c1', 'net', { containerName: 'one', ipv4Address: '10.0.1.5' })
    // The first is an earlier attachment of the container, and the second belongs to a removed container.
    await controllerOf(attachment('old', 'c1', '10.0.1.4')).wait(signal)
    await controllerOf(attachment('gone', 'c9', '10.0.1.9')).wait(signal)
    const one = attachment('a-c1', 'c1', '10.0.1.5')
    await controllerOf(one).start(signal)
    const over = controllerOf(one).wait(signal)
    await attached.removeSandbox('c1')
    await over
    assert.deepEqual(detached, ['a-c1'])
  })

  it('report a new name of the container to the managers, later if there is no leader', async () => {
    attached.follow(managers)
    const connected = attached.connect('c1', 'net', { containerName: 'one' })
    await assigned(attachment('a-c1', 'c1', '10.0.1.5'))
    await connected
    await attached.rename('c1', 'two')
    assert.deepEqual(renamed, ['a-c1 two'])
    hasNoLeader = true
    await attached.rename('c1', 'three')
    assert.deepEqual(renamed, ['a-c1 two'])
    hasNoLeader = false
    attached.reachable()
    await settle()
    attached.reachable()
    await settle()
    assert.deepEqual(renamed, ['a-c1 two', 'a-c1 three'])
    // This container was renamed shortly before the daemon ended.
    await controller.connect('c2', 'net', { containerName: 'new', ipv4Address: '10.0.1.6' })
    await controllerOf(attachment('a-c2', 'c2', '10.0.1.6')).start(signal)
    await settle()
    assert.deepEqual(renamed.slice(2), ['a-c2 new'])
    await attached.rename('c9', 'on no network of the swarm')
    assert.equal(renamed.length, 3)
  })

  it('report new names one after another, and again if the leader changed during the call', async () => {
    const answers: ((failure?: Error) => void)[] = []
    const asked: string[] = []
    attached.follow({
      ...managers,
      rename: (_id, name) => {
        asked.push(name)
        return new Promise((resolve, reject) => answers.push((failure) => (failure ? reject(failure) : resolve())))
      },
    })
    const connected = attached.connect('c1', 'net', { containerName: 'one' })
    await assigned(attachment('a-c1', 'c1', '10.0.1.5'))
    await connected
    const second = attached.rename('c1', 'two')
    const third = attached.rename('c1', 'three')
    const fourth = attached.rename('c1', 'four')
    await settle()
    assert.deepEqual(asked, ['two'])
    answers[0]?.()
    await settle()
    assert.deepEqual(asked, ['two', 'four'])
    attached.reachable()
    answers[1]?.(unavailable('the leader changed'))
    await settle()
    assert.deepEqual(asked, ['two', 'four', 'four'])
    answers[2]?.()
    await Promise.all([second, third, fourth])
    const fifth = attached.rename('c1', 'five')
    await settle()
    answers[3]?.()
    await fifth
    assert.deepEqual(asked.slice(3), ['five'])
  })

  it('report refusals of the managers with Docker’s messages, and leave nothing behind', async () => {
    attached.follow(managers)
    onAttach = () => Promise.reject(new StatusError('forbidden', 'network net not manually attachable'))
    await refused(
      attached.connect('c1', 'net', { containerName: 'one' }),
      'forbidden',
      'Could not attach to network net: rpc error: code = PermissionDenied desc = network net not manually attachable',
    )
    onAttach = () => Promise.reject(notFound('network net not found'))
    await refused(attached.connect('c1', 'net', { containerName: 'one' }), 'notFound', 'network net not found')
    onAttach = () => Promise.reject(conflict('address 10.0.1.5 is in use already'))
    await refused(
      attached.connect('c1', 'net', { containerName: 'one' }),
      'conflict',
      'Could not attach to network net: address 10.0.1.5 is in use already',
    )
    // If joining fails on this node, the attachment is released, and its task ends.
    onAttach = async () => ({ attachmentId: 'a-c1', networkId: 'net' })
    controller.failure = conflict('no namespace')
    const failing = attached.connect('c1', 'net', { containerName: 'one' })
    await assert.rejects(assigned(attachment('a-c1', 'c1', '10.0.1.5')), /no namespace/)
    await assert.rejects(failing, /no namespace/)
    assert.deepEqual(detached, ['a-c1'])
  })

  it('fail after some time if the container or the assignment is missing', async () => {
    attached.follow(managers)
    const alone = attached.connect('c1', 'net', { containerName: 'one' })
    const unclaimed = controllerOf(attachment('other', 'c2', '10.0.1.5')).start(signal)
    const both = Promise.all([
      assert.rejects(alone, /attaching to network failed, make sure your network options are correct/),
      assert.rejects(unclaimed, /no container waits for this attachment/),
    ])
    await settle()
    await clock.advance(20_000)
    await both
    assert.deepEqual(detached, ['a-c1'])
  })

  it('wait for the managers, and restart containers whose wait was too long', async () => {
    reachable = new Promise(() => undefined)
    const lost = attached.connect('c1', 'net', { containerName: 'one' })
    const failed = assert.rejects(lost, /Could not attach to network net/)
    await settle()
    attached.follow({
      ...managers,
      waitUntilConnected: (late) =>
        new Promise((_, reject) => late.addEventListener('abort', () => reject(late.reason as Error), { once: true })),
    })
    await settle()
    await clock.advance(20_000)
    await failed
    attached.reachable()
    attached.reachable()
    assert.deepEqual(restarted, ['c1'])
  })

  it('need no managers for local networks, containers of tasks, and hosts outside a swarm', async () => {
    attached.follow({ ...managers, attach: () => Promise.reject(unavailable('the managers must not be asked')) })
    await attached.connect('c1', 'bridge', { containerName: 'one' })
    await attached.connect('task', 'net', { containerName: 'web.1', ipv4Address: '10.0.1.9' })
    assert.equal(await attached.nameOf('net'), 'net')
    attached.follow('none')
    await attached.connect('c1', 'anything', { containerName: 'one' })
    assert.deepEqual(
      controller.endpoints.map(({ networkId }) => networkId),
      ['bridge', 'net', 'anything'],
    )
    await assert.rejects(attached.nameOf('net'), /network net not found/)
  })
})
