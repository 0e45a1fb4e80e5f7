import type { Swarm } from '#model/engine-api/swarm.js'
import type { SystemInfo } from '#model/engine-api/system.js'
import type { Scope } from '../scope.js'
import { pick } from './values.js'

/** Leaves out the join tokens, and settings that may hold tokens: labels, external CAs, log options and ACME. */
export function filterSwarm(_scope: Scope, swarm: Swarm): Swarm {
  const { Spec: spec } = swarm
  return {
    ...pick(swarm, 'ID', 'Version', 'CreatedAt', 'UpdatedAt', 'TLSInfo', 'RootRotationInProgress'),
    ...pick(swarm, 'DefaultAddrPool', 'SubnetSize', 'DataPathPort'),
    Spec: {
      ...pick(spec, 'Name', 'Orchestration', 'Raft', 'Dispatcher', 'EncryptionConfig'),
      CAConfig: pick(spec?.CAConfig, 'NodeCertExpiry'),
      Skep: {
        ...pick(spec?.Skep, 'SwarmCronjob', 'Rebalance', 'StackHistoryLimit', 'Cleanup', 'DataPathMTU'),
        HTTP: pick(spec?.Skep?.HTTP, 'HTTPPort', 'HTTPSPort'),
      },
    },
  }
}

/** Warnings name networks and the host's weak spots, and the URL of a mirror may hold a password. */
export function filterHostInfo(_scope: Scope, info: SystemInfo): SystemInfo {
  return { ...info, Warnings: [], RegistryConfig: pick(info.RegistryConfig ?? {}, 'InsecureRegistryCIDRs') }
}
