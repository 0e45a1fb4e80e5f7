import { NodeMoves } from '#agent/data/moves/node-moves.js'
import { NodeStandbys } from '#agent/data/standby/node-standbys.js'
import type { Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import type { RunningUser } from '#engine/volume/volume-record.js'
import type { Peers } from '#wire/peer/peers.js'
import type { AgentHost, AgentSettings } from './agent-host.js'
import type { VolumeMoments } from '#engine/volume/volume-moments.js'
import { CopiedVolumes } from './copied-volumes.js'
import { findDirectoryWriters, findRunningUsers } from './volume-users.js'

export interface VolumeTransfersDeps {
  parts: AgentHost
  moments: VolumeMoments
  config: AgentSettings
  peers: Peers
  isTask(taskId: string): boolean
  isCutOff(): boolean
  clock: Clock
  log: Logger
}

/** The parts of a node that send its volumes to other nodes and receive theirs: moves and standby copies. */
export class VolumeTransfers {
  readonly moves: NodeMoves
  readonly standbys: NodeStandbys
  readonly copiedVolumes: CopiedVolumes

  constructor(deps: VolumeTransfersDeps) {
    const runningUsers = (volume: string): RunningUser[] => findRunningUsers(deps.parts, volume, deps.isTask)
    this.moves = new NodeMoves({
      volumes: deps.parts.volumes,
      moments: deps.moments,
      records: deps.parts.db.bucket('volume-moves'),
      peers: deps.peers,
      runningUsers,
      directoryWriters: (directory) => findDirectoryWriters(deps.parts, directory, deps.isTask),
      files: deps.parts.engine.context.files,
      onSuperseded: () => this.copiedVolumes.check(),
      keepMs: deps.config['keep-moved-volumes'] / 1e6,
      environment: process.env,
      clock: deps.clock,
      log: deps.log.child({ part: 'volumes' }),
    })
    this.standbys = new NodeStandbys({
      volumes: deps.parts.volumes,
      moments: deps.moments,
      records: deps.parts.db.bucket('volume-standbys'),
      runningUsers,
      isCutOff: () => deps.isCutOff(),
      onAdopted: (volumes) => this.moves.departures.forget(volumes),
      peers: deps.peers,
      environment: process.env,
      clock: deps.clock,
      log: deps.log.child({ part: 'volumes' }),
    })
    this.copiedVolumes = new CopiedVolumes(deps.parts, deps.clock, deps.log.child({ part: 'volumes' }))
  }

  begin(describeAgain: () => void): void {
    this.moves.begin()
    this.standbys.begin()
    this.copiedVolumes.begin(describeAgain)
  }

  /** Stops all copying. The next daemon goes on from what is stored. */
  async end(): Promise<void> {
    await this.moves.end()
    this.copiedVolumes.end()
    await this.standbys.end()
  }

  /** For a node that has left its swarm. */
  async clear(): Promise<void> {
    await this.moves.clear()
    this.copiedVolumes.end()
    await this.standbys.clear()
  }
}
