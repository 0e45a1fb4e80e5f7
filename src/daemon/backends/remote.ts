import { once } from 'node:events'
import { Socket } from 'node:net'
import type { RemoteBackend } from '#api/remote/backend.js'
import type { ApiServer } from '#api/server.js'
import { managerNeeded } from '#api/swarm/manager-needed.js'
import { TimeLimit, type Clock } from '#base/clock.js'
import { conflict, errnoOf, messageOf, StatusError, unavailable } from '#base/errors.js'
import type { Engine } from '#engine/containers/engine.js'
import { inNetns } from '#engine/kernel/netns.js'
import { openSocket } from '#engine/kernel/socket.js'
import { connectNode, locateCurrentTask } from '#node/remote-nodes.js'
import type { SwarmNode } from '#node/swarm-node.js'
import type { TunnelServices } from '#wire/tunnel/tunnel-server.js'
import type { DaemonConfig } from '../config.js'

/** On loopback, only a program that accepts no more connections takes this long. */
const connectTimeoutMs = 2_500

/** What managers reach on this node. Throws `forbidden` if its configuration says no. */
export function tunnelServices(config: DaemonConfig, server: ApiServer | undefined): TunnelServices {
  if (!config['manager-access'])
    throw new StatusError('forbidden', '"manager-access" is off in its configuration: run the command on that node')
  if (!server) throw unavailable('its daemon is starting')
  return { api: (stream, user) => server.serveManager(stream, user) }
}

export function remoteBackend(swarm: SwarmNode, engine: Engine, clock: Clock): RemoteBackend {
  return {
    async locateTask(ref) {
      const { manager, identity } = swarm.membership ?? {}
      if (!manager || !identity || engine.context.store.findIfThere(ref)) return undefined
      return locateCurrentTask(manager, identity.nodeId, ref, clock)
    },

    async connectNode(ref, user) {
      // Throws the reason why this host is no manager.
      swarm.control()
      const manager = swarm.membership?.manager
      if (!manager) throw managerNeeded.worker()
      return connectNode(manager, ref, user)
    },

    async connectPort(ref, port) {
      const { isUp, record } = engine.find(ref)
      const pid = isUp ? record.state.process?.pid : undefined
      if (!pid) throw conflict(`container ${record.name} is not running`)
      const fd = inNetns(`/proc/${pid}/ns/net`, () => openSocket({ protocol: 'tcp', family: 4 }))
      const socket = new Socket({ fd, allowHalfOpen: true }).on('error', () => undefined)
      using limit = new TimeLimit(clock, connectTimeoutMs, () => new Error('it accepts no connection'))
      try {
        await once(socket.connect(port, '127.0.0.1'), 'connect', { signal: limit.signal })
        return socket.setNoDelay()
      } catch (thrown) {
        socket.destroy()
        const isClosed = errnoOf(thrown) === 'ECONNREFUSED'
        const reason = isClosed ? 'nothing listens there' : messageOf(limit.signal.reason ?? thrown)
        throw unavailable(`cannot connect to 127.0.0.1:${port} in container ${record.name}: ${reason}`, thrown)
      }
    },
  }
}
