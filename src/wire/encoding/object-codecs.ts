import type { Cluster } from '#model/cluster.js'
import type { VolumeMove } from '#model/data/volume-move.js'
import type { Network } from '#model/network.js'
import type { Node } from '#model/node.js'
import type { Config, Secret } from '#model/secret.js'
import type { Service } from '#model/service.js'
import type { Task } from '#model/task.js'
import type { Volume } from '#model/volume.js'
import { codec, storedCodec, type Codec } from './codec.js'
import { skep } from '#wire/gen/skep.js'

export const nodeCodec = codec<Node>(skep.v1.Node)
export const serviceCodec = codec<Service>(skep.v1.Service)
export const taskCodec = codec<Task>(skep.v1.Task)
export const networkCodec = codec<Network>(skep.v1.Network)
export const secretCodec = codec<Secret>(skep.v1.Secret)
export const configCodec = codec<Config>(skep.v1.Config)
export const volumeCodec = codec<Volume>(skep.v1.Volume)
export const volumeMoveCodec = codec<VolumeMove>(skep.v1.VolumeMove)
export const clusterCodec = codec<Cluster>(skep.v1.Cluster)

/** The codec of the store's changes, whose type follows from the store's tables. */
export const storeChangeCodecOf = <Change extends object>(): Codec<Change> => storedCodec(skep.v1.StoreChange)
