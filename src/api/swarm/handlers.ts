import { invalid } from '#base/errors.js'
import { clusterSpec } from '#model/cluster.js'
import { defaultClusterSpec, defaults } from '#model/defaults.js'
import { filterChanges } from '../access/filters/streams.js'
import { filterSwarm } from '../access/filters/system.js'
import type { Exchange } from '../exchange.js'
import type { Handler, Route } from '../route.js'
import type { ApiDeps } from '../backends.js'
import type { SwarmBackend } from './backend.js'
import { encodeSwarm } from './encode.js'
import { initBody, joinBody, readmitBody, unlockBody } from './shape.js'

export function swarmRoutes({ swarm }: Pick<ApiDeps, 'swarm'>): Route[] {
  const handlers = swarmHandlers(swarm)
  return [
    { method: 'GET', path: '/swarm', handle: handlers.inspect },
    { method: 'POST', path: '/swarm/init', handle: handlers.init },
    { method: 'POST', path: '/swarm/join', handle: handlers.join },
    { method: 'POST', path: '/swarm/leave', handle: handlers.leave },
    { method: 'POST', path: '/swarm/update', handle: handlers.update },
    { method: 'GET', path: '/swarm/unlockkey', handle: handlers.unlockKey },
    { method: 'POST', path: '/swarm/unlock', handle: handlers.unlock },
    { method: 'POST', path: '/skep/v1/swarm/resume', handle: handlers.resume },
    { method: 'POST', path: '/skep/v1/swarm/readmit', handle: handlers.readmit },
    { method: 'GET', path: '/skep/v1/watch', handle: (exchange) => streamChanges(swarm, exchange) },
  ]
}

async function streamChanges(swarm: SwarmBackend, exchange: Exchange): Promise<void> {
  const lines = exchange.filter(swarm.watch(exchange.signal), filterChanges)
  exchange.startStream('application/x-ndjson')
  for await (const line of lines) await exchange.write(`${JSON.stringify(line)}\n`)
  exchange.end()
}

const auditedLengthMax = 256

/** Docker's limits for the VXLAN port. */
const dataPathPortMin = 1024
const dataPathPortMax = 49_151

function swarmHandlers(swarm: SwarmBackend) {
  const inspect: Handler = async (exchange) => {
    exchange.json(200, exchange.filter(encodeSwarm(await swarm.control().getCluster()), filterSwarm))
  }

  const init: Handler = async (exchange) => {
    const body = await exchange.readJson(initBody)
    const port = body.DataPathPort ?? 0
    if (port !== 0 && (port < dataPathPortMin || port > dataPathPortMax)) {
      throw invalid(`invalid data path port (${port}): it must be between ${dataPathPortMin} and ${dataPathPortMax}`)
    }
    const subnetSize = body.SubnetSize ?? 0
    if (subnetSize !== 0 && subnetSize > 29)
      throw invalid(`subnet size ${subnetSize} is out of range: it must be at most 29`)
    const spec = body.Spec ?? defaultClusterSpec()
    const nodeId = await swarm.init({
      listenAddr: listenAddress(body.ListenAddr),
      advertiseAddr: body.AdvertiseAddr ?? '',
      dataPathAddr: body.DataPathAddr ?? '',
      dataPathPort: port,
      defaultAddrPool:
        body.DefaultAddrPool === undefined || body.DefaultAddrPool.length === 0
          ? [...defaults.addressPool]
          : body.DefaultAddrPool,
      subnetSize: subnetSize === 0 ? defaults.subnetSize : subnetSize,
      forceNewCluster: body.ForceNewCluster ?? false,
      availability: body.Availability ?? 'active',
      spec: body.AutoLockManagers === true ? { ...spec, encryption: { autoLockManagers: true } } : spec,
    })
    exchange.json(200, nodeId)
  }

  const join: Handler = async (exchange) => {
    const body = await exchange.readJson(joinBody)
    if ((body.RemoteAddrs ?? []).length === 0) throw invalid('at least 1 RemoteAddr is required to join')
    if (body.RemoteAddrs?.includes('')) throw invalid('invalid remoteAddr "": the address of a manager is expected')
    await swarm.join({
      listenAddr: listenAddress(body.ListenAddr),
      advertiseAddr: body.AdvertiseAddr ?? '',
      dataPathAddr: body.DataPathAddr ?? '',
      remoteAddrs: body.RemoteAddrs ?? [],
      joinToken: body.JoinToken ?? '',
      availability: body.Availability ?? 'active',
    })
    exchange.empty(200)
  }

  const leave: Handler = async (exchange) => {
    await swarm.leave(exchange.query.flag('force'))
    exchange.empty(200)
  }

  const update: Handler = async (exchange) => {
    const { query } = exchange
    const version = query.wholeNeeded('version', 'swarm version')
    const control = swarm.control()
    const { spec: current } = await control.getCluster()
    const spec = await exchange.readJson((value, path) => clusterSpec.fromJson(value, path, current), current)
    const rotate = {
      workerToken: query.flag('rotateWorkerToken'),
      managerToken: query.flag('rotateManagerToken'),
      managerUnlockKey: query.flag('rotateManagerUnlockKey'),
    }
    await control.updateCluster(version, spec, rotate, exchange.actor)
    exchange.empty(200)
  }

  const unlockKey: Handler = async (exchange) => {
    exchange.json(200, { UnlockKey: await swarm.unlockKey() })
  }

  const unlock: Handler = async (exchange) => {
    const { UnlockKey: key = '' } = await exchange.readJson(unlockBody)
    if (key === '') throw invalid('the unlock key is missing: see "docker swarm unlock-key" on an unlocked manager')
    await swarm.unlock(key)
    exchange.empty(200)
  }

  const resume: Handler = async (exchange) => {
    await swarm.control().resumeSchedules()
    exchange.empty(200)
  }

  const readmit: Handler = async (exchange) => {
    const { Nodes: refs = [], All: isForAll = false } = await exchange.readJson(readmitBody)
    if (isForAll === refs.length > 0) throw invalid('name the nodes to readmit in Nodes, or else set All')
    if (refs.includes('')) throw invalid('invalid node "": the name or id of a node is expected')
    exchange.audited?.noteClient({ Object: isForAll ? 'all' : refs.join().slice(0, auditedLengthMax) })
    const { actor, signal } = exchange
    exchange.json(200, await swarm.readmit({ refs: isForAll ? undefined : refs, actor, signal }))
  }

  return { inspect, init, join, leave, update, unlockKey, unlock, resume, readmit }
}

export function listenAddress(given: string | undefined): string {
  return given === undefined || given === '' ? `0.0.0.0:${defaults.remoteApiPort}` : given
}
