import { invalid } from '#base/errors.js'
import type { SwarmSpec } from '#model/engine-api/swarm.js'
import { flag, type FlagValues } from '#base/flags.js'
import { applyCronjobFlags, cronjobFlags } from './cronjob-flags.js'
import { parseExternalCa } from './external-ca.js'
import { applyHttpFlags, httpFlags } from './http-flags.js'

/** Flags that `init` and `update` share. */
export const swarmSpecFlags = {
  ...httpFlags,
  ...cronjobFlags,
  'api-address': flag.list('Additional DNS names or addresses at which users reach the managers'),
  'api-port': flag.int('TLS port on which managers serve the API to users; 0 disables it (default 0)', {
    valueName: 'port',
  }),
  autolock: flag.bool('Lock each manager when it restarts, until it is given the unlock key'),
  'cert-expiry': flag.duration("How long a node's certificate lasts (default 2160h)"),
  cleanup: flag.string('Remove unused images of services, and rotate task logs ("auto", "off") (default "auto")'),
  'data-path-mtu': flag.int(
    "MTU of the path between the hosts (576 - 9216), for all overlay networks and routes; 0 uses the interfaces' MTU (default 0)",
    { valueName: 'bytes' },
  ),
  'dispatcher-heartbeat': flag.duration('How often nodes tell the managers that they are alive (default 5s)'),
  'external-ca': flag.list("Have another CA sign the nodes' certificates, as protocol=cfssl,url=URL", {
    valueName: 'external-ca',
  }),
  'max-snapshots': flag.int('How many older Raft snapshots a manager keeps', { valueName: 'uint' }),
  rebalance: flag.string('Rebalance tasks when a node comes back ("auto", "off") (default "off")'),
  'snapshot-interval': flag.int('Write a Raft snapshot after this many changes (default 10000)', { valueName: 'uint' }),
  'stack-history-limit': flag.int('Number of revisions to keep per stack (default 10)', { valueName: 'uint' }),
  'task-history-limit': flag.int('How many tasks of each replica stay listed (default 5)'),
} as const

/** Applies the given flags to a spec. */
export function applySwarmFlags(
  spec: SwarmSpec,
  flags: Partial<FlagValues<typeof swarmSpecFlags>>,
  given: ReadonlySet<string>,
): void {
  applyHttpFlags(spec, flags, given)
  applyCronjobFlags(spec, flags, given)
  if (flags['api-port'] !== undefined) spec.Skep = { ...spec.Skep, API: { ...spec.Skep?.API, Port: flags['api-port'] } }
  if (given.has('api-address')) {
    const Addresses = (flags['api-address'] ?? []).flatMap((list) => list.split(',')).filter((one) => one !== '')
    spec.Skep = { ...spec.Skep, API: { ...spec.Skep?.API, Addresses } }
  }
  if (flags.rebalance !== undefined) spec.Skep = { ...spec.Skep, Rebalance: autoOrOff('rebalance', flags.rebalance) }
  if (flags.cleanup !== undefined) spec.Skep = { ...spec.Skep, Cleanup: autoOrOff('cleanup', flags.cleanup) }
  if (flags['data-path-mtu'] !== undefined) spec.Skep = { ...spec.Skep, DataPathMTU: flags['data-path-mtu'] }
  if (flags['stack-history-limit'] !== undefined)
    spec.Skep = { ...spec.Skep, StackHistoryLimit: flags['stack-history-limit'] }
  if (flags.autolock !== undefined && given.has('autolock'))
    spec.EncryptionConfig = { AutoLockManagers: flags.autolock }
  if (flags['task-history-limit'] !== undefined)
    spec.Orchestration = { TaskHistoryRetentionLimit: flags['task-history-limit'] }
  if (flags['dispatcher-heartbeat'] !== undefined) spec.Dispatcher = { HeartbeatPeriod: flags['dispatcher-heartbeat'] }
  if (flags['cert-expiry'] !== undefined) spec.CAConfig = { ...spec.CAConfig, NodeCertExpiry: flags['cert-expiry'] }
  if (flags['external-ca'] && flags['external-ca'].length > 0)
    spec.CAConfig = { ...spec.CAConfig, ExternalCAs: flags['external-ca'].map(parseExternalCa) }
  if (flags['snapshot-interval'] !== undefined)
    spec.Raft = { ...spec.Raft, SnapshotInterval: flags['snapshot-interval'] }
  if (flags['max-snapshots'] !== undefined) spec.Raft = { ...spec.Raft, KeepOldSnapshots: flags['max-snapshots'] }
}

function autoOrOff(flagName: string, word: string): 'auto' | 'off' {
  if (word === 'auto' || word === 'off') return word
  throw invalid(`invalid --${flagName} ${JSON.stringify(word)}: use auto or off`)
}
