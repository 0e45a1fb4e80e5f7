import type { Cluster } from './cluster.js'
import type { BackupRecord } from './data/backup-record.js'
import type { VolumeLocation } from './data/volume-location.js'
import type { VolumeMove } from './data/volume-move.js'
import type { VolumeStandby } from './data/volume-standby.js'
import type { AcmeAccount, HttpAuthority, HttpCertificate } from './http-certificate.js'
import type { Network } from './network.js'
import type { Node } from './node.js'
import type { Config, Secret } from './secret.js'
import type { Service } from './service.js'
import type { Task } from './task.js'
import type { Volume } from './volume.js'

/** The tables of the replicated store with their types. Objects are immutable: change a copy and write that. */
export interface ObjectsByKind {
  node: Node
  service: Service
  task: Task
  network: Network
  secret: Secret
  config: Config
  volume: Volume
  volumeLocation: VolumeLocation
  volumeMove: VolumeMove
  volumeBackup: BackupRecord
  volumeStandby: VolumeStandby
  httpCertificate: HttpCertificate
  acmeAccount: AcmeAccount
  httpAuthority: HttpAuthority
  cluster: Cluster
}
/** The name of a table. */
export type ObjectKind = keyof ObjectsByKind
