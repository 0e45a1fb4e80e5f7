import { strict as assert } from 'node:assert'
import { isIP } from 'node:net'
import packet from 'dns-packet'
import { messageOf } from '#base/errors.js'
import type { LabHost } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'
import { connectFrom } from '../../lab/underlay.js'
import { Connection } from './connection.js'
import { isRunning, listContainers, type RunningContainer } from './containers.js'

/** Starts an idle task on every host, in whose network namespace an `Application` can work. */
export async function createApplicationService(manager: LabHost, networks: readonly string[]): Promise<void> {
  await manager.skep(
    ...'service create -d --name app --mode global --hostname app-{{.Node.Hostname}} --stop-signal KILL'.split(' '),
    ...networks.map((network) => `--network=${network}`),
    ...'--no-resolve-image busybox sleep 1d'.split(' '),
  )
}

/**
 * A client on the clusters' networks, which looks names up and keeps its connections. It works in the test's process, with
 * the namespace of a task of the service `app`. When that task ends, it goes on from another host.
 */
export class Application implements Disposable {
  private task: RunningContainer | undefined
  private readonly connections = new Map<string, Connection>()

  constructor(
    private readonly lab: Lab,
    private readonly options: { timeoutMs: number; hosts?: readonly LabHost[] },
  ) {}

  /** Returns a client in the same task, with connections of its own. */
  clone(): Application {
    this.findNamespace()
    const clone = new Application(this.lab, this.options)
    clone.task = this.task
    return clone
  }

  /** Runs one exchange with `HOST:PORT` within the timeout. After a failure, the next one gets a new connection. */
  async talk<T>(target: string, exchange: (connection: Connection, isNew: boolean) => Promise<T>): Promise<T> {
    const netns = this.findNamespace()
    const [host = '', port] = target.split(':')
    let connection = this.connections.get(target)
    let isLate = false
    const timer = setTimeout(() => {
      isLate = true
      connection?.[Symbol.dispose]()
    }, this.options.timeoutMs)
    try {
      if (connection?.isOpen) return await exchange(connection, false)
      const address = isIP(host) ? host : await lookUp((connection = open(netns, '127.0.0.11', 53)), host)
      connection = open(netns, address, Number(port))
      this.connections.set(target, connection)
      return await exchange(connection, true)
    } catch (cause) {
      connection?.[Symbol.dispose]()
      const reason = isLate ? `timed out after ${this.options.timeoutMs} ms` : messageOf(cause)
      throw new Error(`${target}: ${reason}`, { cause })
    } finally {
      clearTimeout(timer)
    }
  }

  [Symbol.dispose](): void {
    for (const connection of this.connections.values()) connection[Symbol.dispose]()
  }

  private findNamespace(): string {
    if (!this.task || !isRunning(this.task)) {
      this[Symbol.dispose]()
      const { hosts = this.lab.hosts } = this.options
      this.task = listContainers(this.lab).find(({ host, hostname }) => hosts.includes(host) && /^app-/.test(hostname))
    }
    assert.ok(this.task, 'the service app has no task')
    return `/proc/${this.task.pid}/ns/net`
  }
}

const open = (netns: string, address: string, port: number): Connection =>
  new Connection(connectFrom(netns, address, port))

async function lookUp(nameServer: Connection, name: string): Promise<string> {
  using connection = nameServer
  connection.send(packet.streamEncode({ type: 'query', questions: [{ type: 'A', name }] }))
  const { answers = [] } = packet.decode(await connection.read((await connection.read(2)).readUInt16BE()))
  const [address] = answers.flatMap((answer) => (answer.type === 'A' ? [answer.data] : []))
  assert.ok(address, 'the name has no address')
  return address
}
