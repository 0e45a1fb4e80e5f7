import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { withTimeout } from '#base/clock.js'
import { invalid, unavailable } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { configFolder } from '#client/config/contexts/endpoint.js'
import type { Node } from '#model/engine-api/swarm.js'
import { firstRelease, isAtLeast, releaseBefore } from '#model/release.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { Faults, warn } from '../../hosts/faults.js'
import { readFacts } from '../../hosts/host-facts.js'
import { installPackage, keptPackagePath, runsPackage, stagePackage } from '../../hosts/install.js'
import { nameOf, reachNodes, type NodeHost } from '../../hosts/node-hosts.js'
import {
  ensureUnlocked,
  keepsQuorumWithout,
  oneAtATime,
  readUnlockKey,
  report,
  sortManagersFirst,
  waitForHost,
} from '../../hosts/one-at-a-time.js'
import { packageFlags, Packages, type ExaminedHost } from '../../hosts/packages.js'
import { ServiceCheck, serviceCheckFlags, settleTimeoutMs } from '../../hosts/service-check.js'
import { passphraseFlags, readPassphrase, writeBackup } from './backup.js'

interface Target extends NodeHost, ExaminedHost {
  /** It is a manager that does not start, because it is too old for the swarm. */
  isTooOld: boolean
}

/** Earlier releases cannot back up the swarm, and lose their tasks during a slow restart. */
const releaseMin = '0.2.0'
const byHand = 'upgrade it by hand, as docs/operate/upgrade.md says'

/** The release that the host ran when the command began. */
const releaseOf = ({ facts }: Target): string => facts.info?.ServerVersion ?? ''
const isPackaged = ({ facts }: Target): boolean => facts.packageState !== ''
const isManager = ({ node }: Target): boolean => node.ManagerStatus !== undefined

export const upgrade = verb({
  name: 'upgrade',
  summary: 'Upgrade skep on all nodes over ssh, one at a time',
  details:
    'Backs up the swarm to ~/.skep/backups, then upgrades the managers first. After each host, waits for the quorum and for the tasks of all services. Containers keep running. Stops at the first failure; run it again to continue.',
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
    const { targets, packages } = await checkSwarm(context, flags.package, faults)
    const getPassphrase = (): Promise<string> => readPassphrase(context, flags['passphrase-file'], 'twice')
    // A person is asked only when nothing else is in the way.
    const isAsked = context.stdin.isTTY && flags['passphrase-file'] === undefined
    const passphrase = isAsked ? undefined : await faults.attempt('backup', getPassphrase)
    const services = new ServiceCheck()
    await services.begin(context, flags['allow-degraded'], Math.min(timeoutMs, settleTimeoutMs), faults)
    faults.throwIfAny()

    const packaged = targets.filter(isPackaged)
    await packages.make(context, packaged)
    const areDone = await Promise.all(packaged.map((target) => runsPackage(target, packages.for(target))))
    // A manager that does not start comes first, because the quorum needs it while the others restart.
    const pending = sortManagersFirst(packaged.filter((_, index) => !areDone[index])).sort(
      (a, b) => Number(b.isTooOld) - Number(a.isTooOld),
    )
    if (pending.length > 0) {
      context.stdout.write(
        `Upgrading ${pending.map(({ name }) => name).join(', ')} to skep ${packages.version}, after a backup.\n`,
      )
      await backUp(context, targets, passphrase ?? (await getPassphrase()))
      await Promise.all(
        pending.map((target) => faults.attempt(target.name, () => stagePackage(context, target, packages.for(target)))),
      )
      faults.throwIfAny('No host was upgraded. Correct this, and run the command again:')
      const unlockKey = await readUnlockKey(context.api)
      await oneAtATime(context, pending, {
        timeoutMs,
        services,
        work: (target) => upgradeHost(context, target, packages, { timeoutMs, unlockKey, services }),
        advise: (failed, remaining) => advise(context, failed, remaining, unlockKey !== undefined),
      })
    }
    context.stdout.write(`All nodes run skep ${packages.version}.\n`)
  },
})

async function checkSwarm(
  context: Context,
  packagePaths: readonly string[],
  faults: Faults,
): Promise<{ targets: Target[]; packages: Packages }> {
  const nodes = await context.api.nodes.list()
  context.stdout.write(`Checking ${nodes.map(nameOf).sort().join(', ')}.\n`)
  const needed = (await context.api.system.info()).Swarm?.Skep?.OldestRelease?.Release ?? firstRelease
  const isTooOld = ({ ManagerStatus: status, Description: description }: Node): boolean =>
    status !== undefined && !isAtLeast(description?.Engine?.EngineVersion ?? needed, needed)
  const ready = nodes.filter(({ Status: status }) => status?.State === 'ready')
  for (const node of nodes) {
    const { Message: message = '' } = node.Status ?? {}
    if (node.Skep?.Cause === 'outdated') faults.add(nameOf(node), message)
    else if (!ready.includes(node))
      faults.add(nameOf(node), 'it is down: start or unlock skepd there, or remove it with "skep node rm"')
    else if (node.ManagerStatus && node.ManagerStatus.Reachability !== 'reachable' && !isTooOld(node))
      faults.add(nameOf(node), 'the leader does not reach this manager: "skep doctor" says why')
  }
  const examine = (one: NodeHost): Promise<Target | undefined> =>
    faults.attempt(one.name, async () => ({ ...one, isTooOld: isTooOld(one.node), facts: await readFacts(one.host) }))
  const examined = await Promise.all((await reachNodes(context, ready, faults)).map(examine))
  const targets = examined.filter((one) => one !== undefined)
  const packages = await Packages.read(packagePaths, targets, faults)
  const previous = releaseBefore(packages.version)
  for (const target of targets) {
    const { name, facts } = target
    const release = releaseOf(target)
    if (!facts.info) faults.add(name, `skepd does not answer: start it (${facts.silence})`)
    else if (!isAtLeast(packages.version, release))
      faults.add(name, `it runs skep ${release}, which is newer than ${packages.version}: name a newer --package`)
    else if (!isAtLeast(release, releaseMin)) faults.add(name, `it runs skep ${release}: ${byHand}`)
    else if (nodes.length > 1 && !isAtLeast(release, previous))
      faults.add(
        name,
        `it runs skep ${release}, which does not work with ${packages.version}: first upgrade the swarm to ${previous} with --package`,
      )
    else if (isPackaged(target)) packages.check(context, target, faults)
    else if (release !== packages.version) faults.add(name, `its skep is not from the Debian package: ${byHand}`)
    else warn(context, name, `its skep ${release} is not from the Debian package, and stays as it is`)
  }
  return { targets, packages }
}

const backupFolder = ({ globals, environment }: Context): string => join(configFolder(globals, environment), 'backups')

/** A release cannot restore the backups of a later one. So the oldest manager writes it, and no file is replaced. */
async function backUp(context: Context, targets: readonly Target[], passphrase: string): Promise<void> {
  const managers = targets.filter((one) => isManager(one) && !one.isTooOld)
  const oldest = managers.find((one) => managers.every((other) => isAtLeast(releaseOf(other), releaseOf(one))))
  const writer = must(oldest, 'a swarm has a manager')
  const time = new Date(context.clock.nowMs()).toISOString().replace(/[-:]|\.\d+/g, '')
  const file = `${writer.name}-${releaseOf(writer)}-${time}.backup`.replace(/[^\w.-]/g, '_')
  mkdirSync(backupFolder(context), { recursive: true, mode: 0o700 })
  await writeBackup({ ...context, api: writer.host.api }, join(backupFolder(context), file), passphrase)
}

async function upgradeHost(
  context: Context,
  target: Target,
  packages: Packages,
  { timeoutMs, unlockKey, services }: { timeoutMs: number; unlockKey: string | undefined; services: ServiceCheck },
): Promise<void> {
  const { id, name } = target
  await waitForHost(context, name, timeoutMs, () => services.listUpgradeWaits(context.api, id))
  if (isManager(target)) {
    await waitForHost(context, name, timeoutMs, async () => {
      const managers = (await context.api.nodes.list()).filter((node) => node.ManagerStatus)
      if (keepsQuorumWithout(managers, id)) return []
      if (managers.length > 2) return ['the other managers would have no quorum without it']
      report(context, name, 'with fewer than three managers, the swarm takes no changes while this one restarts')
      return []
    })
  }
  await withTimeout(context.clock, timeoutMs, installPackage(context, target, packages.for(target)), () =>
    unavailable('the installation timed out, and is still running on the host'),
  )
  await waitForHost(context, name, timeoutMs, async () => {
    await ensureUnlocked(target, unlockKey)
    const reported = (await context.api.nodes.inspect(id)).Description?.Engine?.EngineVersion ?? ''
    return isAtLeast(reported, packages.version) ? [] : [`the node still reports skep ${reported}`]
  })
}

function advise(context: Context, failed: Target, remaining: readonly Target[], locksManagers: boolean): string {
  const { name, host, facts } = failed
  const release = releaseOf(failed)
  const isKept = facts.keptPackages.includes(keptPackagePath(release))
  const file = isKept ? keptPackagePath(release) : `./skep_${release}_${facts.architecture}.deb`
  const restore = `restore a backup of ${release} from ${backupFolder(context)}`
  return [
    ...(remaining.length > 0 ? [`Not upgraded yet: ${remaining.map((one) => one.name).join(', ')}.`] : []),
    `To continue, find the cause with "skep doctor", or with "journalctl -u skepd" on ${host.url}. Once skepd and the services run again, repeat this command.`,
    `To go back, ${isKept ? '' : `copy the old package to ${name}, and `}run "dpkg -i ${file}" as root on ${name}, then on the hosts before it.`,
    ...(locksManagers ? ['A manager that has restarted needs "skep swarm unlock".'] : []),
    ...(remaining.some(isManager)
      ? []
      : [
          `Once the swarm has used a feature of the new release, a manager cannot go back. Then ${restore}: see docs/operate/upgrade.md#go-back.`,
        ]),
  ].join('\n')
}
