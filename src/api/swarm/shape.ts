import { clusterSpec, type ClusterSpec } from '#model/cluster.js'
import { defaultClusterSpec } from '#model/defaults.js'
import type { SwarmInitRequest, SwarmJoinRequest } from '#model/engine-api/swarm.js'
import type { ReadmitRequest } from '#model/hosts/readmission.js'
import { count, flag, listOf, oneOf, shape, subnet, text } from '#model/schema/json-check.js'

export const availability = oneOf('active', 'pause', 'drain')

export const initBody = shape<Omit<SwarmInitRequest, 'Spec'> & { Spec?: ClusterSpec }>({
  ListenAddr: text,
  AdvertiseAddr: text,
  DataPathAddr: text,
  DataPathPort: count,
  DefaultAddrPool: listOf(subnet),
  SubnetSize: count,
  ForceNewCluster: flag,
  AutoLockManagers: flag,
  Availability: availability,
  Spec: (value, path) => clusterSpec.fromJson(value, path, defaultClusterSpec()),
})

export const joinBody = shape<SwarmJoinRequest>({
  ListenAddr: text,
  AdvertiseAddr: text,
  DataPathAddr: text,
  RemoteAddrs: listOf(text),
  JoinToken: text,
  Availability: availability,
})

export const readmitBody = shape<ReadmitRequest>({ Nodes: listOf(text), All: flag })

export const unlockBody = shape<{ UnlockKey?: string }>({ UnlockKey: text })
