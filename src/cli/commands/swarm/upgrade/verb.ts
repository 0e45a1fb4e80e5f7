import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { withTimeout } from '#base/clock.js'
import { invalid, unavailable } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { configFolder } from '#client/config/contexts/endpoint.js'
import { isAtLeast } from '#model/release.js'
import { verb } from '../../../command.js'
import type { Context } from '../../../context.js'
import { Faults, warn } from '../../../hosts/faults.js'
import { installPackage, runsPackage, stagePackage } from '../../../hosts/install.js'
import { nameOf } from '../../../hosts/node-hosts.js'
import {
  ensureUnlocked,
  keepsQuorumWithout,
  oneAtATime,
  readUnlockKey,
  report,
  sortManagersFirst,
  waitForHost,
} from '../../../hosts/one-at-a-time.js'
import { packageFlags } from '../../../hosts/packages.js'
import { ServiceCheck, serviceCheckFlags, settleTimeoutMs } from '../../../hosts/service-check.js'
import { passphraseFlags, readPassphrase, writeBackup } from '../backup.js'
import { adviseOnStall } from './advice.js'
import { isAhead, isManager, isPackaged, surveySwarm, type Survey, type Target } from './survey.js'

export const upgrade = verb({
  name: 'upgrade',
  summary: 'Upgrade skep on all nodes over ssh, one at a time',
  details:
    "Backs up the swarm to ~/.skep/backups, then upgrades the hosts, the leader last. After each host, waits for the quorum and for the tasks of all services. Containers keep running. First lists the published ports that the hosts' firewalls will close, and goes on only if --allow-degraded names their services and containers. Stops at the first failure, and prints the commands that finish the upgrade or take it back. Until the last manager is upgraded, --package with the number of the previous release goes back to the package that the hosts have kept.",
  flags: {
    ...serviceCheckFlags,
    ...packageFlags,
    ...passphraseFlags,
    timeout: flag.duration('Timeout for each step on a host', { default: 300e9 }),
  },
  async run({ context, flags }) {
    const timeoutMs = flags.timeout / 1e6
    if (timeoutMs <= 0) throw invalid('--timeout must be more than 0, such as 5m')
    const faults = new Faults()
    const survey = await surveySwarm(context, flags.package, faults)
    const { packages, goesBack, absent } = survey
    const getPassphrase = (): Promise<string> => readPassphrase(context, flags['passphrase-file'], 'twice')
    // A person is asked only when nothing else is in the way.
    const isAsked = context.stdin.isTTY && flags['passphrase-file'] === undefined
    const passphrase = isAsked || goesBack ? undefined : await faults.attempt('backup', getPassphrase)
    // The services may be degraded by the very release that is taken back.
    const services = new ServiceCheck(() => !goesBack)
    const allowed = checkClosingPorts(context, survey, flags['allow-degraded'], faults)
    await services.begin(context, allowed, Math.min(timeoutMs, settleTimeoutMs), faults)
    faults.throwIfAny()

    const pending = await listPending(context, survey)
    if (pending.length > 0) {
      const names = pending.map(({ name }) => name).join(', ')
      if (goesBack) context.stdout.write(`Taking ${names} back to skep ${packages.version}.\n`)
      else {
        context.stdout.write(`Upgrading ${names} to skep ${packages.version}, after a backup.\n`)
        await backUp(context, survey.targets, passphrase ?? (await getPassphrase()))
      }
      await Promise.all(
        pending.map((target) => faults.attempt(target.name, () => stagePackage(context, target, packages.for(target)))),
      )
      faults.throwIfAny('No host was changed. Correct this, and run the command again:')
      const unlockKey = await readUnlockKey(context.api)
      const flagWords = (['package', 'allow-degraded', 'passphrase-file'] as const).flatMap((name) =>
        [flags[name] ?? []].flat().flatMap((value) => [`--${name}`, value]),
      )
      const known = { survey, flagWords, backupFolder: backupFolder(context), locksManagers: unlockKey !== undefined }
      await oneAtATime(context, pending, {
        timeoutMs,
        services,
        work: (target) => changeHost(context, target, survey, { timeoutMs, unlockKey, services }),
        advise: (failed, remaining) => adviseOnStall(context, { ...known, failed, remaining }),
      })
    }
    const behind = absent.filter((node) => node.Description?.Engine?.EngineVersion !== packages.version).map(nameOf)
    context.stdout.write(
      behind.length === 0
        ? `All nodes run skep ${packages.version}.\n`
        : `All nodes run skep ${packages.version}, except those that are down: ${behind.sort().join(', ')}. Run this command again when they are back.\n`,
    )
  },
})

/** Adds a fault for each port that closes, unless its user is `allowed`. Returns those of them that are no containers. */
function checkClosingPorts(
  context: Context,
  { closingPorts }: Survey,
  allowed: readonly string[],
  faults: Faults,
): string[] {
  for (const { host, user, text } of closingPorts) {
    if (allowed.includes(user)) warn(context, host, text)
    else faults.add(host, `${text}. To let it close, continue with --allow-degraded ${user}`)
  }
  return allowed.filter((name) => !closingPorts.some(({ user, isService }) => user === name && !isService))
}

/**
 * The hosts that need the package, in their order. Those that the swarm lacks come first, because the quorum needs them
 * while the others restart. The last manager comes after the workers, because it ends the way back.
 */
async function listPending(context: Context, { targets, packages, goesBack }: Survey): Promise<Target[]> {
  const packaged = targets.filter((one) => isPackaged(one) && (!goesBack || isAhead(one, packages.version)))
  await packages.make(context, packaged)
  const areDone = await Promise.all(packaged.map((target) => runsPackage(target, packages.for(target))))
  const pending = sortManagersFirst(packaged.filter((_, index) => !areDone[index]))
  const lastManager = pending.findLast(isManager)
  const rank = (one: Target): number => (one.isStalled || !one.facts.info ? -1 : Number(one === lastManager))
  return pending.sort((a, b) => rank(a) - rank(b))
}

const backupFolder = ({ globals, environment }: Context): string => join(configFolder(globals, environment), 'backups')

/** A release cannot restore the backups of a later one. So the oldest manager writes it, and no file is replaced. */
async function backUp(context: Context, targets: readonly Target[], passphrase: string): Promise<void> {
  const managers = targets.filter((one) => isManager(one) && one.facts.info?.Swarm?.ControlAvailable)
  const oldest = managers.find((one) => managers.every((other) => isAtLeast(other.release, one.release)))
  const writer = must(oldest, 'a swarm has a manager')
  const time = new Date(context.clock.nowMs()).toISOString().replace(/[-:]|\.\d+/g, '')
  const file = `${writer.name}-${writer.release}-${time}.backup`.replace(/[^\w.-]/g, '_')
  mkdirSync(backupFolder(context), { recursive: true, mode: 0o700 })
  await writeBackup({ ...context, api: writer.host.api }, join(backupFolder(context), file), passphrase)
}

async function changeHost(
  context: Context,
  target: Target,
  { packages, absent, goesBack }: Survey,
  { timeoutMs, unlockKey, services }: { timeoutMs: number; unlockKey: string | undefined; services: ServiceCheck },
): Promise<void> {
  const { id, name } = target
  const isRunning = target.facts.info !== undefined
  if (isRunning && !goesBack)
    await waitForHost(context, name, timeoutMs, () => services.listUpgradeWaits(context.api, id))
  if (isRunning && isManager(target)) {
    await waitForHost(context, name, timeoutMs, async () => {
      const managers = (await context.api.nodes.list()).filter((node) => node.ManagerStatus)
      if (keepsQuorumWithout(managers, id)) return []
      const awaited = managers.filter(({ ID }) => ID !== id && !absent.some((one) => one.ID === ID))
      if (awaited.some((node) => node.ManagerStatus?.Reachability !== 'reachable'))
        return ['the other managers would have no quorum without it']
      report(context, name, 'the other managers are no majority, so the swarm takes no changes while this one restarts')
      return []
    })
  }
  await withTimeout(
    context.clock,
    timeoutMs,
    installPackage(context, target, packages.for(target), target.release),
    () => unavailable('the installation timed out, and is still running on the host'),
  )
  await waitForHost(context, name, timeoutMs, async () => {
    await ensureUnlocked(target, unlockKey)
    const reported = (await context.api.nodes.inspect(id)).Description?.Engine?.EngineVersion ?? ''
    const isSame = isAtLeast(reported, packages.version) && isAtLeast(packages.version, reported)
    return isSame ? [] : [`the node still reports skep ${reported}`]
  })
}
