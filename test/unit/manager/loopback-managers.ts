import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { idSource } from '#base/id.js'
import { nullLogger } from '#base/log.js'
import type { Scope } from '#base/scope.js'
import { Manager, type ManagerOptions } from '#manager/manager.js'
import { foundCluster } from '#manager/trust/ca/found-cluster.js'
import { defaultClusterSpec } from '#model/defaults.js'
import { systemClock } from '#sys/system-clock.js'
import { systemRng } from '#sys/system-rng.js'
import { fixedIdentity } from '#wire/grpc/tls-identity.js'
import { eventually } from '../../support/eventually.js'
import { freePort } from '../../support/free-port.js'
import { node } from '../../support/cluster/objects.js'
import { TestCluster } from '../wire/test-cluster.js'

/** Starts a manager with the directory and address of this name, and returns it with the address. */
type StartManager = (name: string, over: Pick<ManagerOptions, 'identity' | 'start'>) => Promise<[Manager, string]>

/** Real managers over loopback, the first of which founds the cluster. */
export async function startManagers(
  scope: Scope,
  count: number,
): Promise<{ managers: Manager[]; cluster: TestCluster; start: StartManager }> {
  const ids = idSource(systemRng)
  const dir = await mkdtemp(join(tmpdir(), 'skep-reads-'))
  scope.defer(() => rm(dir, { recursive: true, force: true }))
  const founded = await foundCluster({
    spec: defaultClusterSpec(),
    defaultAddressPool: ['10.0.0.0/8'],
    subnetSize: 24,
    dataPathPort: 4789,
    availability: 'drain',
    address: '127.0.0.1',
    nowMs: systemClock.nowMs(),
    ids,
  })
  const { certPem, keyPem } = founded.cluster.rootCa
  const cluster = new TestCluster({ certPem, keyPem }, founded.cluster.id)
  const addresses = new Map<string, string>()
  const start: StartManager = async (name, over) => {
    const address = addresses.get(name) ?? `127.0.0.1:${await freePort()}`
    addresses.set(name, address)
    const common = { clock: systemClock, rng: systemRng, log: nullLogger, ids }
    const manager = scope.use(
      await Manager.start({
        dir: join(dir, name),
        listenAddress: address,
        advertiseAddress: address,
        ...common,
        ...over,
      }),
    )
    await manager.leaderKnown(AbortSignal.timeout(30_000))
    return [manager, address]
  }
  const [first, address] = await start('m0', {
    identity: fixedIdentity(founded.identity),
    start: { kind: 'found', founded },
  })
  const managers = [first]
  for (let n = 1; n < count; n++) {
    const id = ids.objectId()
    const spec = { name: '', labels: {}, role: 'manager', availability: 'drain' } as const
    await first.store.update((tx) => tx.create('node', node(id, { spec })))
    const joins = { kind: 'join', managers: [address] } as const
    managers.push((await start(`m${n}`, { identity: await cluster.identity(id, 'manager'), start: joins }))[0])
    await eventually('the new manager votes', () => first.raft.members().filter((one) => !one.learner).length === n + 1)
  }
  return { managers, cluster, start }
}
