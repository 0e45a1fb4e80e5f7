import { invalid } from '#base/errors.js'
import { normalizeMomentChoice } from '#model/backups/moment-choice.js'
import type { SwarmInitRequest, SwarmSpec } from '#model/engine-api/swarm.js'
import { flag } from '#base/flags.js'
import { noun, verb } from '../../command.js'
import { packageFlags } from '../../hosts/packages.js'
import { backup, passphraseFlags, restoreSwarm } from './backup.js'
import { ca } from './ca.js'
import { confirmDroppedManagers } from './force-new-cluster.js'
import { encryptionWarning, portsNotice, portsWarning } from './ports.js'
import { rebalance } from './rebalance.js'
import { planRecovery, recoverSwarm } from './recover.js'
import { openRestoreSource } from './restore-source.js'
import { resume } from './resume.js'
import { joinToken, leave, unlock, unlockKey, unlockKeyText, update } from './tokens.js'
import { initOnHost } from './init-host.js'
import { upgrade } from './upgrade/verb.js'
import { warnOfCronjobZone } from './cronjob-flags.js'
import { applySwarmFlags, swarmSpecFlags } from './spec-flags.js'

const availabilities = ['active', 'pause', 'drain'] as const

/** Returns `active`, `pause` or `drain`. Throws `invalid` for anything else. */
export function availabilityOf(text: string): 'active' | 'pause' | 'drain' {
  const availability = availabilities.find((one) => one === text.toLowerCase())
  if (!availability) {
    throw invalid(`invalid availability "${text}", only active, pause and drain are supported`)
  }
  return availability
}

const flagsOfNewSwarms = [
  ...Object.keys(swarmSpecFlags),
  ...['data-path-port', 'default-addr-pool', 'default-addr-pool-mask-length'],
]

const init = verb({
  name: 'init',
  summary: 'Start a new swarm, with one host as its first manager',
  details:
    'With an ssh address, checks that host, installs skep on it, and makes the new swarm the current context. The ssh user must be root or have sudo, whose password is asked for on a terminal. After a failure, run the same command again. With a recovery file, --from brings back all stacks with their images and data, and exits with 1 unless all of them run. It refuses while the original swarm answers, except with --force-new-cluster.',
  usage: '[ssh://[USER@]HOST[:PORT]]',
  maxArgs: 1,
  flags: {
    ...swarmSpecFlags,
    'advertise-addr': flag.string(
      'Where other nodes reach this one: an IP address or interface, with an optional :PORT',
    ),
    at: flag.string(
      'With a recovery file, use the backups up to a time such as "2027-01-31 14:00", an age such as 2h, or an id',
      {
        valueName: 'moment',
      },
    ),
    availability: flag.string(
      'Whether the node takes tasks ("active"), takes no new ones ("pause") or gives all up ("drain")',
      { default: 'active' },
    ),
    'data-path-addr': flag.string('IP address or interface that carries overlay networks'),
    'data-path-port': flag.int('UDP port of overlay networks, from 1024 to 49151 (default 4789)', {
      valueName: 'uint32',
    }),
    'default-addr-pool': flag.list('Range from which overlay networks get their subnets, such as 10.20.0.0/16', {
      valueName: 'ipNetSlice',
    }),
    'default-addr-pool-mask-length': flag.int('Prefix length of each subnet taken from that range', {
      default: 24,
      valueName: 'uint32',
    }),
    'force-new-cluster': flag.bool(
      "Keep this manager's state and drop all other managers, to recover from a lost quorum",
    ),
    from: flag.string('Restore the swarm from its recovery file, or from a file of "skep swarm backup"', {
      valueName: 'file',
    }),
    ...packageFlags,
    ...passphraseFlags,
    plan: flag.bool('With a recovery file, show what would come back, and create no swarm'),
    'listen-addr': flag.string('Where to accept other nodes: an IP address or interface, with an optional :PORT', {
      default: '0.0.0.0:2377',
      valueName: 'node-addr',
    }),
  },
  async run({ context, args: [url], flags, given }) {
    if (url === undefined && given.has('package')) throw invalid('--package needs a host: add ssh://HOST')
    const refuseBareHost = (what: string): void => {
      if (url !== undefined)
        throw invalid(`${what} is for a host that has skep: run "skep -H ${url} swarm init" with the same flags`)
    }
    const refuseRecoveryFlags = (): void => {
      const name = ['at', 'plan'].find((one) => given.has(one))
      if (name !== undefined) throw invalid(`--${name} needs --from with a recovery file`)
    }
    const { stdout } = context
    if (flags.from !== undefined) {
      const other = flagsOfNewSwarms.find((name) => given.has(name))
      if (other !== undefined)
        throw invalid(`--${other} cannot be used with --from: the backup has the swarm's settings`)
      const request = {
        listenAddr: flags['listen-addr'],
        advertiseAddr: flags['advertise-addr'] ?? '',
        dataPathAddr: flags['data-path-addr'] ?? '',
        availability: availabilityOf(flags.availability),
      }
      const force = flags['force-new-cluster']
      using source = openRestoreSource(flags.from)
      if ('place' in source) {
        if (given.has('passphrase-file'))
          throw invalid('a recovery file has no passphrase: leave out --passphrase-file')
        const at = flags.at === undefined ? '' : normalizeMomentChoice(flags.at, context.clock.nowMs())
        const host = { url, packagePaths: flags.package }
        if (flags.plan) return await planRecovery(context, source.place, at, host)
        return await recoverSwarm(context, source.place, { ...request, force, at }, host)
      }
      refuseRecoveryFlags()
      refuseBareHost('a file of "skep swarm backup"')
      if (force) throw invalid('--force-new-cluster cannot be used with --from, unless that names a recovery file')
      await restoreSwarm(context, source.backup, flags['passphrase-file'], request)
    } else {
      refuseRecoveryFlags()
      if (given.has('force-new-cluster')) refuseBareHost('--force-new-cluster')
      if (given.has('passphrase-file')) throw invalid('--passphrase-file needs --from FILE')
      const spec: SwarmSpec = {}
      applySwarmFlags(spec, flags, given)
      warnOfCronjobZone(context, flags['cronjob-zone'])
      const request: SwarmInitRequest = {
        ListenAddr: flags['listen-addr'],
        AdvertiseAddr: flags['advertise-addr'] ?? '',
        DataPathAddr: flags['data-path-addr'] ?? '',
        DataPathPort: flags['data-path-port'] ?? 0,
        DefaultAddrPool: flags['default-addr-pool'].flatMap((pool) => pool.split(',')),
        SubnetSize: flags['default-addr-pool-mask-length'],
        ForceNewCluster: flags['force-new-cluster'],
        Availability: availabilityOf(flags.availability),
        AutoLockManagers: flags.autolock,
        Spec: spec,
      }
      if (url !== undefined) {
        await initOnHost(context, url, request, flags.package)
        return 0
      }
      if (request.ForceNewCluster) await confirmDroppedManagers(context)
      const nodeId = await context.api.swarm.init(request)
      stdout.write(`Swarm initialized: current node (${nodeId}) is now a manager.\n\n`)
    }
    const { api } = context
    const [swarm, info] = await Promise.all([api.swarm.inspect(), api.system.info()])
    const address = info.Swarm?.RemoteManagers?.[0]?.Addr ?? ''
    stdout.write(
      `To add a worker to this swarm, run the following command:\n\n    skep swarm join --token ${swarm.JoinTokens?.Worker ?? ''} ${address}\n\n` +
        "To add a manager to this swarm, run 'skep swarm join-token manager' and follow the instructions.\n\n",
    )
    stdout.write(portsNotice(info))
    context.stderr.write(portsWarning(info))
    if (flags.autolock || swarm.Spec?.EncryptionConfig?.AutoLockManagers) {
      const key = await api.swarm.unlockKey()
      stdout.write(unlockKeyText(key))
    }
    return 0
  },
})

const join = verb({
  name: 'join',
  summary: 'Make this host a node of an existing swarm',
  usage: 'HOST:PORT',
  minArgs: 1,
  flags: {
    'advertise-addr': flag.string(
      'Where other nodes reach this one: an IP address or interface, with an optional :PORT',
    ),
    availability: flag.string(
      'Whether the node takes tasks ("active"), takes no new ones ("pause") or gives all up ("drain")',
      { default: 'active' },
    ),
    'data-path-addr': flag.string('IP address or interface that carries overlay networks'),
    'listen-addr': flag.string('Where to accept other nodes: an IP address or interface, with an optional :PORT', {
      default: '0.0.0.0:2377',
    }),
    token: flag.string(`What "skep swarm join-token" printed; it decides the node's role`),
  },
  async run({ context: { api, stdout, stderr }, args, flags }) {
    await api.swarm.join({
      ListenAddr: flags['listen-addr'],
      AdvertiseAddr: flags['advertise-addr'] ?? '',
      DataPathAddr: flags['data-path-addr'] ?? '',
      RemoteAddrs: args,
      JoinToken: flags.token ?? '',
      Availability: availabilityOf(flags.availability),
    })
    const info = await api.system.info()
    stdout.write(`This node joined a swarm as a ${info.Swarm?.ControlAvailable ? 'manager' : 'worker'}.\n`)
    stdout.write(portsNotice(info))
    stderr.write(portsWarning(info) + encryptionWarning(info))
  },
})

export const swarm = noun('swarm', 'Create, recover and configure the swarm', [
  init,
  join,
  joinToken,
  leave,
  update,
  unlock,
  unlockKey,
  ca,
  backup,
  rebalance,
  resume,
  upgrade,
])
