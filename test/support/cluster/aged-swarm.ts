import { strict as assert } from 'node:assert'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import type { Clock } from '#base/clock.js'
import { Scope } from '#base/scope.js'
import { swarmBackend } from '#daemon/backends/swarm.js'
import type { Manager } from '#manager/manager.js'
import type { ClusterSpec } from '#model/cluster.js'
import type { Node, NodeRole } from '#model/node.js'
import type { SwarmNode } from '#node/swarm-node.js'
import { issueNodeCertificate } from '#pki/node-certificate.js'
import { createReturnProof } from '#pki/return-proof.js'
import { systemClock } from '#sys/system-clock.js'
import { writeFileAtomic } from '#sys/atomic-file.js'
import { runLine } from '../../unit/cli/support/run-line.js'
import { FakeDaemon, fakeDeps } from '../api/fake-backends.js'
import { eventually } from '../eventually.js'
import { loopbackNode, loopbackOptions } from './loopback-node.js'

export const dayMs = 24 * 3600_000

/** A real node on loopback that can be switched off and on, with the swarm's part of the API. */
export class LoopbackHost {
  id = ''
  private running: SwarmNode | undefined

  constructor(
    readonly name: string,
    readonly dataRoot: string,
  ) {}

  get isOn(): boolean {
    return this.running !== undefined
  }
  get node(): SwarmNode {
    return must(this.running, `${this.name} is on`)
  }
  get member(): NonNullable<SwarmNode['membership']> {
    return must(this.node.membership, `${this.name} takes part`)
  }

  async on(clock: Clock = systemClock): Promise<void> {
    this.running = loopbackNode(this.dataRoot, clock)
    await this.running.start()
  }

  async off(): Promise<void> {
    await this.running?.[Symbol.asyncDispose]()
    this.running = undefined
  }

  readonly skep = async (words: string[]): ReturnType<typeof runLine> => {
    await using daemon = await FakeDaemon.start(Object.assign(fakeDeps(), { swarm: this.backend }))
    return await runLine(words, { host: daemon.host })
  }

  /** Waits until the error in its `info` matches, and returns it. */
  error(pattern: RegExp): Promise<string> {
    return eventually(`${this.name} says ${pattern}`, () => {
      const { Error: text = '' } = this.backend.localInfo()
      assert.match(text, pattern)
      return text
    })
  }

  /** Waits until it has a session, and a certificate of full length. */
  async isBack(): Promise<void> {
    const isRenewed = (): boolean =>
      this.member.identity.expiresAtMs > Date.now() + dayMs && this.member.identity.isValid
    await eventually(`${this.name} is back`, () => isRenewed() && this.member.session.state.connected, {
      timeoutMs: 30_000,
    })
    assert.equal(this.member.identity.nodeId, this.id)
  }

  private get backend(): ReturnType<typeof swarmBackend> {
    return swarmBackend(this.node, () => Promise.reject(new Error('not expected')), systemClock)
  }
}

/** TLS reads the machine's clock, so this swarm gets old by certificates that are dated back. */
export class AgedSwarm implements AsyncDisposable {
  readonly hosts: LoopbackHost[] = []
  private readonly scope = new Scope()

  /** The hosts are named h1, h2 and so on. The first one is a manager. */
  async found(others: readonly NodeRole[], change: (spec: ClusterSpec) => void = () => undefined): Promise<void> {
    const root = await mkdtemp(join(tmpdir(), 'skep-aged-'))
    this.scope.defer(() => rm(root, { recursive: true, force: true }))
    const founding = await loopbackOptions()
    founding.spec.dispatcher = { heartbeatPeriodNs: 1e9 }
    change(founding.spec)
    for (const role of [undefined, ...others]) {
      const name = `h${this.hosts.length + 1}`
      const host = new LoopbackHost(name, join(root, name))
      this.hosts.push(host)
      this.scope.defer(() => host.off())
      await host.on()
      if (role) {
        const joinToken = (await this.leader.control.getCluster()).rootCa.joinTokens[role]
        await host.node.join({ ...(await loopbackOptions()), remoteAddrs: [founding.advertiseAddr], joinToken })
      } else await host.node.init(founding)
      host.id = host.member.identity.nodeId
      await this.changeNode(host, (node) => ({ ...node, spec: { ...node.spec, name, labels: { rack: name } } }))
    }
    const count = 1 + others.filter((role) => role === 'manager').length
    const votes = (): number => this.leader.raft.members().filter(({ learner }) => !learner).length
    const knowsAll = ({ member }: LoopbackHost): boolean => member.managers.known.length === count
    await eventually('all managers vote and are known', () => votes() === count && this.hosts.every(knowsAll))
  }

  host(n: number): LoopbackHost {
    return must(this.hosts[n - 1], `there is a host ${n}`)
  }

  get leader(): Manager {
    return must(
      this.managers.find(({ isLeader }) => isLeader),
      'there is a leader',
    )
  }

  stored(host: LoopbackHost): Node {
    return must(this.leader.store.view().get('node', host.id), `${host.name} is a member`)
  }

  changeNode(host: LoopbackHost, change: (node: Node) => Node): Promise<void> {
    return this.leader.store.update((tx) => tx.update('node', change(must(tx.get('node', host.id), 'a member'))))
  }

  /** Switches hosts off, as if they had got their certificates so many days ago. */
  async offFor(days: number, hosts: readonly LoopbackHost[] = this.hosts): Promise<void> {
    const { store } = this.leader
    const { rootCa, id: clusterId } = must(store.view().list('cluster')[0], 'there is a cluster')
    const certificates = new Map<LoopbackHost, string>()
    for (const host of hosts) {
      const { identity } = host.member
      const certificatePem = await issueNodeCertificate(rootCa, {
        csrPem: await createReturnProof(identity.current().keyPem, false),
        nodeId: host.id,
        role: identity.role,
        clusterId,
        validityMs: 90 * dayMs,
        nowMs: Date.now() - days * dayMs,
      })
      certificates.set(host, certificatePem)
      await this.changeNode(host, (node) => ({ ...node, certificate: { ...node.certificate, certificatePem } }))
    }
    const { index } = store.view()
    await eventually('all managers have that', () => this.managers.every((one) => one.store.view().index >= index))
    await Promise.all(hosts.map((host) => host.off()))
    for (const [{ dataRoot }, pem] of certificates)
      await writeFileAtomic(join(dataRoot, 'swarm', 'certificates', 'swarm-node.crt'), pem)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.scope[Symbol.asyncDispose]()
  }

  private get managers(): Manager[] {
    return this.hosts.flatMap((host) => (host.isOn && host.node.membership?.manager) || [])
  }
}
