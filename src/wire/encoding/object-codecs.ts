import type { Cluster } from '#model/cluster.js'
import type { VolumeMove } from '#model/data/volume-move.js'
import type { Network } from '#model/network.js'
import type { Node } from '#model/node.js'
import type { ObjectKind, ObjectsByKind } from '#model/objects.js'
import type { Config, Secret } from '#model/secret.js'
import type { Service } from '#model/service.js'
import type { Task, TaskStatus } from '#model/task.js'
import type { Volume } from '#model/volume.js'
import { codec, storedCodec, type Codec } from './codec.js'
import { skep } from '#wire/gen/skep.js'
import { shareMessages } from './shared-messages.js'

// The tasks of a service have these in common. The last three are most of the copy that each has of its networks.
const { TaskSpec, Endpoint, Annotations, NetworkSpec, Ipam, Driver } = skep.v1
for (const type of [TaskSpec, Endpoint, Annotations, NetworkSpec, Ipam, Driver]) shareMessages(type)

export const nodeCodec = codec<Node>(skep.v1.Node)
export const serviceCodec = codec<Service>(skep.v1.Service)
export const taskCodec = codec<Task>(skep.v1.Task)
export const taskStatusCodec = codec<TaskStatus>(skep.v1.TaskStatus)
export const networkCodec = codec<Network>(skep.v1.Network)
export const secretCodec = codec<Secret>(skep.v1.Secret)
export const configCodec = codec<Config>(skep.v1.Config)
export const volumeCodec = codec<Volume>(skep.v1.Volume)
export const volumeMoveCodec = codec<VolumeMove>(skep.v1.VolumeMove)
export const clusterCodec = codec<Cluster>(skep.v1.Cluster)

/** The codec of each table's objects. */
export const objectCodecs: { readonly [K in ObjectKind]: Codec<ObjectsByKind[K]> } = {
  node: nodeCodec,
  service: serviceCodec,
  task: taskCodec,
  network: networkCodec,
  secret: secretCodec,
  config: configCodec,
  volume: volumeCodec,
  volumeLocation: codec(skep.v1.VolumeLocation),
  volumeMove: volumeMoveCodec,
  volumeBackup: codec(skep.v1.BackupRecord),
  volumeStandby: codec(skep.v1.VolumeStandby),
  httpCertificate: codec(skep.v1.HttpCertificate),
  acmeAccount: codec(skep.v1.AcmeAccount),
  httpAuthority: codec(skep.v1.HttpAuthority),
  cluster: clusterCodec,
}

/** At most one of these, named as its table. */
export type AnyObject = Partial<ObjectsByKind>

/** One change of one object. `object` fields are named as the tables. A removal has only an `id`. */
export interface StoreAction extends AnyObject {
  action: 'create' | 'update' | 'remove' | 'progress'
  table: ObjectKind
  id: string
  progress?: TaskProgress | undefined
}

/** An update of a task in which all other fields stay. */
export interface TaskProgress extends Pick<Task, 'desiredState'> {
  updatedAtMs: number
  nodeId?: Task['nodeId'] | undefined
  status?: TaskStatus | undefined
}

/** The content of one transaction of the store. */
export interface StoreChange {
  actions: StoreAction[]
  /** The time of the leader's decision. */
  timeMs: number
  /** The user's write that made it. */
  writeId?: string | undefined
  /** Only in snapshots. */
  released: ReleasedAddress[]
}

/** An address that had lost its owner shortly before. */
export interface ReleasedAddress {
  networkId: string
  address: string
}

export const storeChangeCodec = storedCodec<StoreChange>(skep.v1.StoreChange)
