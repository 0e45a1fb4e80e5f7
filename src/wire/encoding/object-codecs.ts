import type { Cluster } from '#model/cluster.js'
import type { VolumeMove } from '#model/data/volume-move.js'
import type { Network } from '#model/network.js'
import type { Node } from '#model/node.js'
import type { Config, Secret } from '#model/secret.js'
import type { Service } from '#model/service.js'
import type { Task } from '#model/task.js'
import type { Volume } from '#model/volume.js'
import { storedCodec, type Codec } from './codec.js'
import { rowCodec } from './row-codec.js'
import { skep } from '#wire/gen/skep.js'

export const nodeCodec = rowCodec<Node>('node', skep.v1.Node)
export const serviceCodec = rowCodec<Service>('service', skep.v1.Service)
export const taskCodec = rowCodec<Task>('task', skep.v1.Task)
export const networkCodec = rowCodec<Network>('network', skep.v1.Network)
export const secretCodec = rowCodec<Secret>('secret', skep.v1.Secret)
export const configCodec = rowCodec<Config>('config', skep.v1.Config)
export const volumeCodec = rowCodec<Volume>('volume', skep.v1.Volume)
export const volumeMoveCodec = rowCodec<VolumeMove>('volumeMove', skep.v1.VolumeMove)
export const clusterCodec = rowCodec<Cluster>('cluster', skep.v1.Cluster)

/** The codec of the store's changes, whose type follows from the store's tables. */
export const storeChangeCodecOf = <Change extends object>(): Codec<Change> => storedCodec(skep.v1.StoreChange)
